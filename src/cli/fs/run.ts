// `sepiola fs ...`: the file commands of cephfs-shell and the `fs` monitor commands of `ceph`. An argument that begins with '/' is a path.
// `fs ls`, `fs get` and `fs rm` exist in both sets; without a path argument they are monitor commands.

import { SepiolaError } from '../../base/mod.ts'
import { unmountOnAbort } from '../../cephfs/unmount-on-abort.ts'
import type { Globals } from '../common/globals.ts'
import { parseFlags } from '../common/globals.ts'
import type { CliIo, Connect } from '../common/io.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import * as attributes from './attributes.ts'
import type { CommandContext, Flags } from './commands.ts'
import * as commands from './commands.ts'
import { remotePath, type ShellFiles } from './files.ts'
import * as transfer from './transfer.ts'
import { fsTool } from './usage.ts'

const flagSpecs = {
  fs: { type: 'string' },
  root: { type: 'string' },
  long: { type: 'boolean', short: 'l' },
  all: { type: 'boolean', short: 'a' },
  recursive: { type: 'boolean', short: 'R' },
  reverse: { type: 'boolean', short: 'r' },
  'size-sort': { type: 'boolean', short: 'S' },
  'time-sort': { type: 'boolean', short: 't' },
  human: { type: 'boolean', short: 'H' },
  directory: { type: 'boolean', short: 'd' },
  summarize: { type: 'boolean', short: 's' },
  depth: { type: 'string', short: 'L' },
  preserve: { type: 'boolean', short: 'p' },
  parents: { type: 'boolean', short: 'p' },
  mode: { type: 'string', short: 'm' },
  force: { type: 'boolean', short: 'f' },
  symbolic: { type: 'boolean', short: 's' },
  max_bytes: { type: 'string' },
  max_files: { type: 'string' },
} as const
type FlagName = keyof typeof flagSpecs

interface Verb {
  readonly flags: readonly FlagName[]
  /** Short flags that differ from the default for this command. */
  readonly short?: Readonly<Record<string, string>>
  readonly args: readonly [min: number, max: number]
  /** The arguments that are file system paths. The command parses the other arguments itself. */
  readonly paths: 'all' | 'first' | 'from second' | 'last' | 'own'
  readonly run: (run: CommandContext) => Promise<void>
}
const MANY = 10_000
const verbs: Readonly<Record<string, Verb>> = {
  ls: {
    flags: ['long', 'all', 'recursive', 'reverse', 'size-sort', 'time-sort', 'human', 'directory'],
    args: [1, MANY],
    paths: 'all',
    run: commands.ls,
  },
  tree: { flags: ['all', 'depth'], args: [0, 1], paths: 'all', run: commands.tree },
  stat: { flags: [], args: [1, MANY], paths: 'all', run: commands.stat },
  du: { flags: ['summarize', 'all', 'human'], args: [1, MANY], paths: 'all', run: commands.du },
  df: { flags: [], args: [0, 1], paths: 'all', run: commands.df },
  cat: { flags: [], args: [1, MANY], paths: 'all', run: transfer.cat },
  put: {
    flags: ['recursive', 'preserve', 'force'],
    short: { recursive: 'r' },
    args: [1, MANY],
    paths: 'own',
    run: (run) => transfer.put(run, remotePath),
  },
  get: {
    flags: ['recursive', 'preserve', 'force'],
    short: { recursive: 'r' },
    args: [1, MANY],
    paths: 'own',
    run: (run) => transfer.get(run, remotePath),
  },
  cp: { flags: ['recursive', 'preserve'], short: { recursive: 'r' }, args: [2, MANY], paths: 'all', run: transfer.cp },
  mv: { flags: [], args: [2, MANY], paths: 'all', run: commands.mv },
  rm: { flags: ['recursive', 'force'], short: { recursive: 'r' }, args: [1, MANY], paths: 'all', run: commands.rm },
  mkdir: { flags: ['parents', 'mode'], args: [1, MANY], paths: 'all', run: commands.mkdir },
  rmdir: { flags: [], args: [1, MANY], paths: 'all', run: commands.rmdir },
  ln: { flags: ['symbolic'], args: [2, 2], paths: 'last', run: commands.ln },
  touch: { flags: [], args: [1, MANY], paths: 'all', run: commands.touch },
  truncate: { flags: [], args: [2, MANY], paths: 'from second', run: commands.truncate },
  chmod: { flags: [], args: [2, MANY], paths: 'from second', run: commands.chmod },
  getxattr: { flags: [], args: [2, 2], paths: 'first', run: attributes.getxattr },
  setxattr: { flags: [], args: [2, 3], paths: 'first', run: attributes.setxattr },
  rmxattr: { flags: [], args: [2, 2], paths: 'first', run: attributes.rmxattr },
  listxattr: { flags: [], args: [1, 1], paths: 'first', run: attributes.listxattr },
  quota: { flags: ['max_bytes', 'max_files'], args: [2, 2], paths: 'last', run: attributes.quota },
  snap: { flags: [], args: [2, 3], paths: 'own', run: attributes.snap },
  chown: { flags: [], args: [2, MANY], paths: 'from second', run: commands.chown },
}
/** Verbs that are monitor commands when they have no path argument. */
const shared: ReadonlySet<string> = new Set(['ls', 'get', 'rm'])

/** Returns true for a file command and false for a monitor command. */
export function isFileCommand([verb = '', ...rest]: readonly string[]): boolean {
  if (verb === 'serve' || verb === 'scrub') return true
  if (!Object.hasOwn(verbs, verb)) return false
  return !shared.has(verb) || rest.some((word) => word.startsWith('/'))
}

export interface ParsedCommand {
  readonly verb: Verb
  readonly paths: readonly string[]
  readonly flags: Flags
}
/** @throws UsageError. */
export function parseFileCommand([name = '', ...rest]: readonly string[]): ParsedCommand {
  const verb = verbs[name] as Verb
  const specs: Record<string, { type: 'string' | 'boolean'; short?: string }> = { fs: flagSpecs.fs, root: flagSpecs.root }
  for (const flag of verb.flags) specs[flag] = { ...flagSpecs[flag], ...(verb.short?.[flag] !== undefined && { short: verb.short[flag] }) }
  const { values, positionals } = parseFlags(rest, specs, {
    min: verb.args[0],
    max: verb.args[1],
    usage: fsTool.usages[name] ?? "'sepiola help fs'",
  })
  const paths = positionals.map((word, n) => {
    const isPath =
      verb.paths === 'all' || (verb.paths === 'from second' && n > 0) || (verb.paths === 'last' && n === positionals.length - 1)
    return isPath ? remotePath(word) : word
  })
  return { verb, paths, flags: values as Flags }
}

export async function runFileCommand({ verb, paths, flags }: ParsedCommand, files: ShellFiles, io: CliIo): Promise<void> {
  await verb.run({ files, io, paths, flags })
}

export async function runFs(argv: string[], globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  const connectToFiles = sepiolaOnly(connect, `fs ${argv[0]}`, "use Ceph's own file system clients, such as ceph-fuse")
  if (argv[0] === 'scrub') return (await import('../ceph/tell/run.ts')).tellRank(argv, io, connectToFiles)
  if (argv[0] === 'serve') return (await import('./serve.ts')).runServe(argv.slice(1), globals, io, connectToFiles)
  if (!isFileCommand(argv)) {
    const { cephTool } = await import('../ceph/tool.ts')
    if (!Object.keys(cephTool.usages).some((prefix) => prefix.startsWith('fs ') && prefix.split(' ')[1] === argv[0]))
      throw (await import('../ceph/unknown-command.ts')).unknownTopLevelCommand(
        ['fs', ...argv],
        Object.keys(fsTool.usages).map((name) => `fs ${name}`),
      )
    return (await import('../ceph/mon-command.ts')).runMonCommand(['fs', ...argv], globals, io, connect)
  }
  const parsed = parseFileCommand(argv)
  const { mount } = await import('./mount.ts')
  const { fs, root } = parsed.flags as { fs?: string; root?: string }
  const mounted = await mount(connectToFiles, { fs, root: remotePath(root ?? '/'), signal: io.signal }).catch(
    (error: { code?: unknown }) => {
      if (error.code !== 'EACCES' || root !== undefined) throw error
      throw new SepiolaError(
        'EACCES',
        'this key has no access to the root of the file system; use --root DIR to mount the directory that the key is authorised for',
      )
    },
  )
  using _cutOff = io.cutOff && unmountOnAbort(mounted, io.cutOff)
  try {
    await runFileCommand(parsed, mounted, io)
  } finally {
    await mounted.unmount()
  }
  return 0
}
