// The reports of PGs and OSDs, and the monitor's view of a PG.
import type { pb } from '../../../../proto/mod.ts'
import type { PgId } from '../../../base/mod.ts'
import type { UpActing } from '../../../maps/mod.ts'

export type PgReport = ReturnType<typeof pb.PgStat.decode>
export type OsdReport = ReturnType<typeof pb.OsdStat.decode> & {
  /** The number of OSDs that report the same file system, including this OSD. It is updated in place. */
  readonly sharing: { readonly osds: number }
}

export interface PgState {
  /** The states in Ceph's order, joined by +. */
  readonly state: string
  readonly states: ReadonlySet<string>
}
/** The PGs of one pool that are in the same state. */
export interface StateGroup extends PgState {
  readonly pool: number
  readonly count: number
}
/** A view is updated in place by later reports and maps. */
export interface PgView extends PgState {
  readonly pg: PgId
  readonly id: string
  readonly placed: UpActing
  /** Undefined if the PG has not been reported. */
  readonly report: PgReport | undefined
  readonly sinceMs: number
}
