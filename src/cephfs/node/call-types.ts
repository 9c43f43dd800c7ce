// Options and results of the calls on a file system that have no file of their own.
import type { EncodingOptions } from './args.ts'
import type { OptionNames } from './option-names.ts'

export interface StatOptions {
  bigint?: boolean
  signal?: AbortSignal
}
export interface WriteFileOptions extends EncodingOptions {
  mode?: number | string
  flag?: string | number
  flush?: boolean
  signal?: AbortSignal
}
export interface ReadFileOptions extends EncodingOptions {
  flag?: string | number
  /** Read into this, or into what it returns for the file's size. */
  buffer?: NodeJS.ArrayBufferView | ((size: number) => NodeJS.ArrayBufferView)
  signal?: AbortSignal
}
export const STAT_OPTIONS: OptionNames<StatOptions> = { bigint: true, signal: true }
export const WRITE_FILE_OPTIONS: OptionNames<WriteFileOptions> = { encoding: true, mode: true, flag: true, flush: true, signal: true }
export const READ_FILE_OPTIONS: OptionNames<ReadFileOptions> = { encoding: true, flag: true, buffer: true, signal: true }

/** A directory that goes with all that is in it when it is disposed of. */
export interface DisposableDirectory extends AsyncDisposable {
  readonly path: string
  remove(): Promise<void>
}
