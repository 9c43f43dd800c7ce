// Verb: a subcommand of `sepiola rados`, with its argument count and its handler.
import type { RadosIoCtx } from '../../librados/mod.ts'
import type { CliIo } from '../common/io.ts'

export type Args = readonly string[]
/** The command line's flags, by name. */
export type Flags = Readonly<Record<string, string | boolean | undefined>>
export interface Verb {
  readonly args: readonly [min: number, max: number]
  readonly run: (io: RadosIoCtx, args: Args, cli: CliIo, flags: Flags) => Promise<void>
}
export const textFlag = (flags: Flags, name: string): string | undefined => (flags[name] === undefined ? undefined : String(flags[name]))
