// Declares a file command of `sepiola fs`, which receives the mounted file system.
import {
  type Command,
  type CommandLine,
  command,
  type Declaration,
  type Flags,
  type FlagValues,
  type NoFlags,
  type Session,
} from '../common/declaration.ts'
import type { CliIo } from '../common/io.ts'
import { remotePath, type ShellFiles } from './files.ts'

export const PATH = 'an absolute path in the file system'
const PATHS_MAX = 10_000

export const MOUNT_FLAGS = {
  fs: { value: 'NAME', help: 'the file system to use (default: the first file system)' },
  root: { value: 'DIR', help: 'mount DIR as /; required if your key is restricted to that directory' },
}

export interface FileSession extends Session {
  /** Mounts the file system while the action runs. */
  withFiles(flags: FlagValues<typeof MOUNT_FLAGS>, action: (files: ShellFiles) => Promise<void>): Promise<void>
}

interface Mounted {
  readonly files: ShellFiles
  readonly io: CliIo
}
export type FileCall<F extends Flags = NoFlags> = CommandLine<F> & Mounted

interface FileDeclaration<F extends Flags> extends Declaration<F, typeof MOUNT_FLAGS, Mounted, void> {
  /** The arguments that are checked and normalised as paths before the mount (default: all). */
  readonly paths?: 'from second' | 'last' | 'none'
}

export const fileCommand = <const F extends Flags = NoFlags>({ run, paths, ...syntax }: FileDeclaration<F>): Command<FileSession> =>
  command<F, typeof MOUNT_FLAGS, FileSession>({
    prefix: 'sepiola fs',
    sharedFlags: MOUNT_FLAGS,
    ...(Object.keys(syntax.arguments ?? {}).some((word) => word.endsWith('...')) && { maxArguments: PATHS_MAX }),
    ...syntax,
    async run(call) {
      const isPath = (n: number): boolean =>
        !paths || (paths === 'from second' && n > 0) || (paths === 'last' && n === call.args.length - 1)
      const args = call.args.map((word, n) => (isPath(n) ? remotePath(word) : word))
      await call.withFiles(call.flags as FlagValues<typeof MOUNT_FLAGS>, (files) => run({ ...call, args, files }))
      return 0
    },
  })
