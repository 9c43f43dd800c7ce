// The picture of a cluster at one moment, as every live view draws it.
//
// - A picture is plain JSON, and never changes. What is alike at the same place of two pictures in a row is the same object, at every depth:
//   `a.crush === b.crush`, `a.pgs[7] === b.pgs[7]`. So `===` tells what must be drawn anew, and only the rest travels (patch.ts).
// - `daemons` and `partition` come from the machine, and are always fresh. The rest is the monitors' word: while they are silent, their last.
// - Times are milliseconds since 1970, by the server's clock.

export interface Picture {
  readonly atMs: number
  /** Present while the monitors do not answer. If they never have, `epoch` is 0 and their lists are empty. */
  readonly silence?: MonitorOutage
  /** Of a moment before the recording began: made from an old map alone. It has no daemons, quorum, health or figures; its PGs are 'unknown'. */
  readonly isFromMap?: true
  readonly health: Health
  /** Monitors, OSDs, metadata servers, gateways: in this order. */
  readonly daemons: readonly Daemon[]
  /** Groups of daemons that cannot reach each other; one that is in no group reaches all. Empty: no partition. */
  readonly partition: readonly (readonly string[])[]
  readonly quorum: Quorum
  /** Of the OSD map. */
  readonly epoch: number
  /** Those of `ceph osd set`: noout, norecover, ... */
  readonly flags: readonly string[]
  /** The buckets of the CRUSH map, without the shadows of device classes. A root is one without `parent`. */
  readonly crush: readonly CrushNode[]
  /** In the order of their ids, which may have gaps. */
  readonly osds: readonly Osd[]
  /** In the order of their ids. */
  readonly pools: readonly Pool[]
  /** By pool, then by seed. */
  readonly pgs: readonly Pg[]
  /** The largest first; at most FLOWS_MAX. */
  readonly flows: readonly Flow[]
  readonly totals: Totals
}

export interface MonitorOutage {
  /** When they last answered, or were first asked. */
  readonly sinceMs: number
  readonly cause: string
}

export type Severity = 'HEALTH_WARN' | 'HEALTH_ERR'
export interface Health {
  readonly status: 'HEALTH_OK' | Severity | 'unknown'
  readonly checks: readonly HealthCheck[]
}
export interface HealthCheck {
  /** OSD_DOWN */
  readonly code: string
  readonly severity: Severity
  readonly summary: string
  readonly detail: readonly string[]
  readonly isMuted: boolean
}

export interface Daemon {
  /** osd.0 */
  readonly name: string
  readonly kind: 'mon' | 'osd' | 'mds' | 'rgw'
  /** Of its process, which the monitors may not know yet. One that was killed is 'dead', or 'stopped' if it ran inline. */
  readonly state: 'running' | 'starting' | 'paused' | 'stopped' | 'dead'
  /** How a dead one ended. */
  readonly ended?: string
  /** What is injected, as the command line names it: 'disk-slow 50', 'disk-full'. */
  readonly faults: readonly string[]
  /** Of a metadata server that holds a rank: 'up:active', 'up:replay', ... */
  readonly rankState?: string
}

export interface Quorum {
  /** mon.a, mon.b */
  readonly members: readonly string[]
  /** mon.a; '' if none is known. */
  readonly leader: string
  /** When it won the last election. */
  readonly sinceMs: number
  readonly electionEpoch: number
}

export interface CrushNode {
  /** Negative. */
  readonly id: number
  readonly name: string
  /** root, rack, host, ... */
  readonly type: string
  /** As `ceph osd tree` prints it. */
  readonly weight: number
  readonly parent?: number
  /** Buckets (negative) and OSDs. */
  readonly children: readonly number[]
}

export interface Osd {
  readonly id: number
  readonly isUp: boolean
  readonly isIn: boolean
  /** Its bucket; absent if CRUSH has no place for it. */
  readonly parent?: number
  readonly deviceClass: string
  /** In CRUSH. */
  readonly weight: number
  /** 0 (out) to 1. */
  readonly reweight: number
  /** full, nearfull, backfillfull, destroyed, noout, ... */
  readonly flags: readonly string[]
  /** How many PGs have it in their acting set. */
  readonly pgs: number
  /** Both 0 if it has not reported, or is out. */
  readonly usedBytes: number
  readonly totalBytes: number
  /** The map has it up, but it did not answer when it was last asked for its counters. */
  readonly isSilent?: true
}

export interface Pool {
  readonly id: number
  readonly name: string
  readonly size: number
  readonly minSize: number
  readonly pgNum: number
  /** Absent: replicated. */
  readonly erasure?: { readonly k: number; readonly m: number }
  /** The name of its CRUSH rule. */
  readonly rule: string
  /** rbd, rgw, cephfs */
  readonly applications: readonly string[]
  readonly objects: number
  /** What users have stored, what that takes with all copies, and how much more they could store. */
  readonly storedBytes: number
  readonly usedBytes: number
  readonly availBytes: number
}

/** In `up` and `acting`: a shard without an OSD. As `primary`: none. */
export const NO_OSD = -1
export interface Pg {
  /** 1.a */
  readonly id: string
  readonly pool: number
  /** Ceph's words: active+undersized+degraded */
  readonly state: string
  /** Where CRUSH wants it, and who serves it. */
  readonly up: readonly number[]
  readonly acting: readonly number[]
  readonly primary: number
  readonly objects: number
  readonly bytes: number
  /** Copies that lack, copies on the wrong OSD, and objects of which no copy is to be found. */
  readonly degraded: number
  readonly misplaced: number
  readonly unfound: number
}

export const FLOWS_MAX = 200
/** Data that recovery or backfill has brought from one OSD to another since the sample before. */
export interface Flow {
  readonly from: number
  readonly to: number
  readonly objectsPerSecond: number
  readonly bytesPerSecond: number
}

export interface Totals {
  readonly objects: number
  readonly storedBytes: number
  /** Of all disks. */
  readonly usedBytes: number
  readonly totalBytes: number
  /** As a PG's. */
  readonly degraded: number
  readonly misplaced: number
  readonly unfound: number
}
