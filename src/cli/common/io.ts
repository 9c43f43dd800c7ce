// CliIo: the output streams, files and terminal that a command may use. Tests provide their own implementation.
import type { Runner } from '../../../cluster/mod.ts'
import { withNpx } from '../../base/text/quoted-commands.ts'
import type { Rados } from '../../librados/mod.ts'

export interface CliIo {
  /** Writes to standard output without adding a newline. */
  out(text: string | Uint8Array): void
  /** Writes a message and a newline to standard error. */
  err(text: string): void
  /** Reads a file. '-' means standard input. */
  readFile(path: string): Promise<Uint8Array>
  /** Reads standard input as a stream. */
  readStream(): AsyncIterable<Uint8Array>
  /** Writes a file. '-' means standard output. */
  /** With `isSecret`, only the file's owner can read it. */
  writeFile(path: string, data: Uint8Array, options?: { readonly isSecret: boolean }): Promise<void>
  /** Whether standard output is a terminal. If so, a value without a final newline gets one. */
  readonly printsOnTerminal: boolean
  /** Whether standard error is a terminal, so that progress may be shown. */
  readonly interactive: boolean
  /** Whether the command has the process to itself. Only then may it change the umask or tune the garbage collector. */
  readonly ownsProcess?: boolean
  /** Whether the user starts the program as `npx sepiola`, so that suggested commands must begin with these words. */
  readonly needsNpx?: boolean
  /** Replaces the progress line on the terminal. An empty string clears it. */
  progress(text: string): void
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal
  readonly format: 'plain' | 'json' | 'json-pretty'
  /** Controls the daemons when the command runs inside the program that hosts them. Default: the processes of the data directory. */
  readonly runner?: Runner
  /** Closes the command's connection, which fails its pending operations. It cancels a command that does not run in its own process. */
  readonly cutOff?: AbortSignal
}

/** Makes the commands that a text quotes work when they are pasted. The text must be Sepiola's own prose, and neither data nor JSON. */
export const pasteable = ({ needsNpx }: Pick<CliIo, 'needsNpx'>, text: string): string => (needsNpx ? withNpx(text) : text)

/** A command has one connection, so only its first call decides whether it needs a quorum. Default: true. */
export type Connect = (options?: { readonly needsQuorum: boolean }) => Promise<Rados>

export { UsageError } from '../../base/errors.ts'
