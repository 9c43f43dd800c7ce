// `sepiola fs`: the list of the file commands, which are those of cephfs-shell. The commands that manage file systems go to the monitors.
// `fs ls`, `fs get` and `fs rm` exist in both sets; without an argument that begins with '/', they are monitor commands.
import { SepiolaError } from '../../base/mod.ts'
import { unmountOnAbort } from '../../cephfs/unmount-on-abort.ts'
import { type Command, command, flagRows, type Session } from '../common/declaration.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import { findAmongFlags, namesOf, type RunnableTool, unknownCommand } from '../common/tool.ts'
import { ATTRIBUTE_COMMANDS } from './attributes.ts'
import { type FileSession, MOUNT_FLAGS, PATH } from './command.ts'
import { TREE_COMMANDS } from './commands.ts'
import { remotePath } from './files.ts'
import { serve } from './serve.ts'
import { TRANSFER_COMMANDS } from './transfer.ts'

const SHARED_WITH_MONITORS: ReadonlySet<string> = new Set(['ls', 'get', 'rm'])

/** Declares a command that rank 0 of the file system answers under the same name. */
const scrubCommand = (name: string, summary: string, args: Command['arguments'] = {}): Command =>
  command({
    prefix: 'sepiola fs',
    name,
    summary,
    arguments: args,
    minArguments: 0,
    sharedFlags: { fs: MOUNT_FLAGS.fs },
    async run({ args, flags, io, connect }) {
      const { tellMdsDaemon } = await import('../ceph/tell/run.ts')
      return tellMdsDaemon(flags.fs === undefined ? '0' : `${flags.fs}:0`, [...name.split(' '), ...args], io, connect)
    },
  })

const SCRUB_COMMANDS = [
  scrubCommand('scrub start', 'Starts a scrub, in which the metadata server checks a directory tree for damage.', {
    PATH,
    '[recursive,repair,force]': '',
  }),
  scrubCommand('scrub status', 'Shows the progress of the scrub.'),
  scrubCommand('scrub abort', 'Aborts the scrub.'),
  scrubCommand('scrub pause', 'Pauses the scrub.'),
  scrubCommand('scrub resume', 'Resumes a paused scrub.'),
]

/** Returns true for a file command and false for a monitor command. */
export function isFileCommand([verb = '', ...rest]: readonly string[]): boolean {
  if (!namesOf(fsTool).some((name) => name.split(' ')[0] === verb)) return false
  return !SHARED_WITH_MONITORS.has(verb) || rest.some((word) => word.startsWith('/'))
}

const mounting =
  ({ io, connect }: Session): FileSession['withFiles'] =>
  async ({ fs, root }, action) => {
    const { mount } = await import('./mount.ts')
    const mounted = await mount(connect, { fs, root: remotePath(root ?? '/'), signal: io.signal }).catch((error: { code?: unknown }) => {
      if (error.code !== 'EACCES' || root !== undefined) throw error
      throw new SepiolaError(
        'EACCES',
        'this key has no access to the root of the file system; use --root DIR to mount the directory that the key is authorised for',
      )
    })
    using _cutOff = io.cutOff && unmountOnAbort(mounted, io.cutOff)
    try {
      await action(mounted)
    } finally {
      await mounted.unmount()
    }
  }

async function runOnMonitors(words: readonly string[], { globals, io, connect }: Session): Promise<number> {
  const { cephCommands } = await import('../ceph/commands.ts')
  if (namesOf(cephCommands).some((name) => `${name} `.startsWith(`fs ${words[1]} `)))
    return (await import('../ceph/mon-command.ts')).runMonCommand(words, globals, io, connect)
  const files = fsTool.commands.map(({ name, summary }) => ({ name: `fs ${name}`, summary }))
  throw unknownCommand({ ...cephCommands, commands: [...cephCommands.commands, ...files] }, words)
}

export const fsTool: RunnableTool<Command<FileSession>> = {
  name: 'fs',
  commands: [...TREE_COMMANDS, ...TRANSFER_COMMANDS, ...ATTRIBUTE_COMMANDS, ...SCRUB_COMMANDS, serve],
  notes: [
    { title: 'All file commands also accept these options', rows: flagRows(MOUNT_FLAGS) },
    `The following 'sepiola fs' commands manage whole file systems, as in Ceph: ls, status [NAME], get NAME, dump, new, set, fail, rm NAME, volume ...,
add_data_pool and rm_data_pool. For details, run for example 'sepiola help fs volume'.`,
  ],
  async run(argv, session) {
    if (!isFileCommand(argv)) return runOnMonitors(['fs', ...argv], session)
    const { command, args } = findAmongFlags(fsTool, argv)
    const own = {
      ...session,
      connect: sepiolaOnly(session.connect, `fs ${argv[0]}`, "use Ceph's own file system clients, such as ceph-fuse"),
    }
    return command.run(args, { ...own, withFiles: mounting(own) })
  },
}
