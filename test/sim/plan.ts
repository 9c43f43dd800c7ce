// The plan of a run: the shape of the cluster, the clients and the faults that scenario.ts draws from the seed.

/**
 * The subject of a themed run:
 * - takeOvers: OSDs take over from one another in quick succession.
 * - backfills: backfills are interrupted and resumed repeatedly.
 * - monitors: monitors lead, follow and are partitioned in turn while clients query all of them.
 * - disks: disks fail briefly while they may hold the only replica.
 * - medium: syncs fail, runs of sectors go bad, and a block file loses its end.
 */
type Theme = 'takeOvers' | 'backfills' | 'monitors' | 'disks' | 'medium'

export interface Plan {
  readonly store: 'block' | 'memory'
  readonly commitMs: number
  readonly pgNum: number
  readonly size: number
  readonly objects: number
  readonly clients: number
  readonly workloadMs: number
  /** The approximate number of operations per client. */
  readonly operations: number
  readonly depth: number
  readonly faults: readonly string[]
  readonly faultLanes: number
  /** Whether clients take snapshots. */
  readonly snapshots: boolean
  readonly faultGapMsMax: number
  /** Whether there are additional clients that use locks, watches and a counter. */
  readonly coordination: boolean
  readonly options: Readonly<Record<string, number>>
  readonly osds: number
  /** SimWorldOptions.rareSites. */
  readonly rareSites: number
  /** Whether clients use every kind of operation, not only the basic kinds. */
  readonly everyOperation: boolean
  /** Whether there are clients that swap the links of a ring. `pools` adds a client that creates and deletes pools. */
  readonly ring: boolean
  readonly pools: boolean
  /** Whether there are clients that write each object once. */
  readonly arrivals: boolean
  /** Whether there are clients that check the monitors for stale reads. */
  readonly askers: boolean
  /** Whether one OSD's disk suffers bit rot under load. */
  readonly rot: boolean
  /** Whether power is cut before the final check of the stores. */
  readonly endsByPowerLoss: boolean
  /** Whether pg_num and pgp_num are raised and lowered. */
  readonly changePgNum: boolean
  /** The focus of the run. A run without a theme mixes all kinds of faults. */
  readonly theme?: Theme
  /** The factor by which faults are shorter than usual. */
  readonly hurry?: number
  /** The size of each block store's write-ahead log. */
  readonly logBytes?: number
  /** The pool's min_size. If absent, it is derived from the pool's size. */
  readonly minSize?: number
  /** The approximate maximum timeout that clients put on some of their writes. */
  readonly patienceMs?: number
}
