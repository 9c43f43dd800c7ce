// A measurement: a piece of work that is done on one side at a time and yields the figures of one or more rows.
import type { Cost } from '../cpu.ts'
import type { Server, Side, SideName } from '../sides/side.ts'

export const LARGE_KEYS = 64

export interface Figure {
  readonly value: number
  /** Microseconds of CPU per operation, of all OSDs, of the other daemons and of the client's process. */
  readonly osdUs?: number
  readonly othersUs?: number
  readonly clientUs?: number
  /** The page faults and system calls of all daemons, per operation. Only a traced turn has `calls`. */
  readonly faults?: number
  readonly calls?: number
  /** Cores that strangers used meanwhile. */
  readonly foreignCores?: number
}

export interface Work<S extends Server = Side> {
  /** Names of rows. */
  readonly rows: readonly string[]
  /** Writes gigabytes. A disk may be slow for a while afterwards, so it is done after all that does not. */
  readonly isHeavy?: boolean
  /** It does not load the side's own processes, so its system calls are not counted. */
  readonly startsOwnServer?: boolean
  /** The program that a row needs. The row is omitted if the program is not installed. */
  readonly needs?: Readonly<Record<string, string>>
  /** Selects the sides that have its rows. Default: all. */
  readonly appliesTo?: (side: SideName) => boolean
  /** For what takes minutes. */
  readonly roundsMax?: number
  /** The figures of the `wanted` rows, and possibly of others. There are none if the work cannot be measured on that side. */
  readonly run: (side: S, options: WorkOptions) => Promise<Record<string, Figure>>
}
export interface WorkOptions {
  readonly seconds: number
  /** The number of small S3 objects in a turn. */
  readonly keys: number
  /** The number of S3 objects of 8 MiB in a turn. Default: `LARGE_KEYS`. */
  readonly largeKeys?: number
  /** Small objects are not removed afterwards. */
  readonly keepSmall: boolean
  wanted(row: string): boolean
}

export function figure(value: number, ops: number, cost: Cost, side: Server): Figure {
  const perOp = (seconds: number): number => (seconds * 1e6) / ops
  return {
    value,
    clientUs: perOp(cost.client),
    ...(side.pids.has('osd.0') && { osdUs: perOp(cost.osds) }),
    ...(side.pids.size > 0 && { othersUs: perOp(cost.others), faults: cost.faults / ops, foreignCores: cost.foreignCores }),
    ...(cost.calls > 0 && { calls: cost.calls / ops }),
  }
}
