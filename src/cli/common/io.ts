// CliIo: the output, files and terminal that a command may use. Tests hand in their own.
import type { Runner } from '../../../cluster/mod.ts'
import type { Rados } from '../../librados/mod.ts'

export interface CliIo {
  /** A line for the user's eyes or a pipe; no newline is added. */
  out(text: string | Uint8Array): void
  /** A sentence for stderr; a newline is added. */
  err(text: string): void
  /** '-' is standard input. */
  readFile(path: string): Promise<Uint8Array>
  /** Standard input as it comes. */
  readStream(): AsyncIterable<Uint8Array>
  /** '-' is standard output. */
  /** With `isSecret`, only the file's owner can read it. */
  writeFile(path: string, data: Uint8Array, options?: { readonly isSecret: boolean }): Promise<void>
  /** Standard output is a terminal: a value without a line end gets one. */
  readonly printsOnTerminal: boolean
  /** Standard error is a terminal: progress may be shown. */
  readonly interactive: boolean
  /** Replaces the progress line on the terminal; '' takes it away. Nothing in a pipe. */
  progress(text: string): void
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal
  readonly format: 'plain' | 'json' | 'json-pretty'
  /** The cluster's daemons, where the command runs inside a program that has them. Default: the processes of its directory. */
  readonly runner?: Runner
  /** Closes the command's connection, which fails whatever still waits for the cluster. For a command that has no process of its own to end. */
  readonly cutOff?: AbortSignal
}

export type Connect = () => Promise<Rados>

export { UsageError } from '../../base/errors.ts'
