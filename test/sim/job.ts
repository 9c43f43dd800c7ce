// A job (one seed of one workload) and its outcome: the types that the runs, the campaign and the command line share.
import type { workloadNames } from '../../src/lab-contract/seeds.ts'

export type WorkloadName = (typeof workloadNames)[number]

export interface RunOptions {
  /** Clients take no snapshots, as before there were any. Objects alone. */
  readonly snapshots?: boolean
  /** Objects of an erasure-coded pool. */
  readonly erasure?: boolean
  /** Some clients speak Ceph's protocol. */
  readonly ceph?: boolean
  /** Nothing that came later than the first frame: kinds of faults, of operations, of cluster changes, rare timings. */
  readonly plain?: boolean
  /** pg_num goes up and down, whatever the seed says. Objects alone. */
  readonly pgNum?: boolean
}
export interface Job extends RunOptions {
  readonly workload: WorkloadName
  readonly seed: number
  /** Runs it a second time: the same seed must be the same run. */
  readonly twice?: boolean
}
export type Counts = Readonly<Record<string, number>>
export interface Outcome {
  readonly workload: WorkloadName
  readonly seed: number
  readonly ok: boolean
  /** One line of what happened. */
  readonly line: string
  /** What went wrong; empty when nothing did. */
  readonly report: string
  readonly traceHash: string
  readonly virtualMs: number
  readonly wallMs: number
  /** From healing to everything clean; 0 where that is not measured. */
  readonly convergedAfterMs: number
  readonly faults: Counts
  readonly operations: Counts
  /** Rare timings inside the code, by site. */
  readonly rare?: Counts
}
