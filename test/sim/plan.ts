// The plan of a run: the shape of the cluster, the clients and the faults that scenario.ts draws from the seed.

/**
 * OSDs take over from one another, one upon the next; copies are brought up to date object by object, again and again from where that stopped;
 * monitors lead, follow and are cut off in turn while clients ask all of them; disks fail for moments where one copy may be all there is.
 */
export type Theme = 'takeOvers' | 'backfills' | 'monitors' | 'disks'

export interface Plan {
  readonly store: 'block' | 'memory'
  readonly commitMs: number
  readonly pgNum: number
  readonly size: number
  readonly objects: number
  readonly clients: number
  readonly workloadMs: number
  /** Of each client, about. */
  readonly operations: number
  readonly depth: number
  readonly faults: readonly string[]
  readonly faultLanes: number
  /** Whether clients take snapshots. */
  readonly snapshots: boolean
  readonly faultGapMsMax: number
  /** Clients with locks, watches and counts beside those that read and write. */
  readonly coordination: boolean
  readonly options: Readonly<Record<string, number>>
  readonly osds: number
  /** SimWorldOptions.rareSites. */
  readonly rareSites: number
  /** Clients do operations of every kind, not of the first alone. */
  readonly everyOperation: boolean
  /** Clients that swap links of a ring; one that makes and removes pools. */
  readonly ring: boolean
  readonly pools: boolean
  /** Clients that write each object once. */
  readonly arrivals: boolean
  /** Clients that ask the monitors. */
  readonly askers: boolean
  /** One OSD's disk rots while clients use it. */
  readonly rot: boolean
  /** Power is cut before the stores are checked at the end. */
  readonly endsByPowerLoss: boolean
  /** pg_num and pgp_num go up and down. */
  readonly changePgNum: boolean
  /** What the run is about, where it is not about everything. */
  readonly theme?: Theme
  /** By how much faults are shorter than usual. */
  readonly hurry?: number
  /** Of each block store's write-ahead log. */
  readonly logBytes?: number
  /** Of the pool; absent: as its size gives it. */
  readonly minSize?: number
  /** Clients give some of their operations up after about so long. */
  readonly patienceMs?: number
}
