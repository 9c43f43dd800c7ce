// Statistics of a cluster, its pools and this client, answers to commands, and the place of an object.
import type { PgId } from '../../base/mod.ts'
import type { CallOptions } from './calls.ts'

export interface PoolSummary {
  readonly id: number
  readonly name: string
}
export interface CreatePoolOptions extends CallOptions {
  pgNum?: number
  size?: number
  minSize?: number
  /** CRUSH rule by name. */
  rule?: string
  application?: string
}
export interface PoolStats {
  readonly id: number
  readonly name: string
  readonly objects: number
  /** Bytes of user data, and bytes with all copies. */
  readonly storedBytes: number
  readonly usedBytes: number
  readonly maxAvailBytes: number
  /** Of objects: that there should be, that there are too few of, and objects of which none is to be found. */
  readonly copies: number
  readonly degraded: number
  readonly unfound: number
  readonly missingOnPrimary: number
  /** Operations of clients, and their bytes, for as long as the OSDs remember. */
  readonly reads: number
  readonly readBytes: number
  readonly writes: number
  readonly writeBytes: number
}
export interface ClusterStats {
  readonly totalBytes: number
  readonly usedBytes: number
  readonly availBytes: number
  readonly objects: number
  readonly pools: PoolStats[]
}
export interface CommandResult {
  /** 0 or a negative errno. */
  readonly rc: number
  /** What a human should read. */
  readonly outs: string
  /** The answer, JSON where the command was asked for it. */
  readonly out: Uint8Array
}
/** What an OSD answers a command with: a sentence for people, and JSON. */
export interface TellResult {
  readonly text: string
  readonly json: unknown
}
export interface ObjectLocation {
  readonly epoch: number
  readonly pg: PgId
  readonly up: readonly number[]
  readonly upPrimary: number
  readonly acting: readonly number[]
  readonly actingPrimary: number
}
/** What one OSD has of an object. */
export interface ObjectCopy {
  readonly osd: number
  readonly role: 'primary' | 'replica' | 'stray'
  /** ok: it is there; absent: it is not; missing: an older one or none, to be recovered; backfill: the PG's copy has not come so far; down; no answer; no pg. */
  readonly state: 'ok' | 'absent' | 'missing' | 'backfill' | 'down' | 'no answer' | 'no pg'
  /** "epoch'version" as it is there. */
  readonly version?: string
  /** Asked for a snapshot: the clone that stands for it, 0 the head. */
  readonly clone?: number
  /** Of the version that it lacks. */
  readonly need?: string
  /** Bytes. */
  readonly size?: number
  readonly mtime?: Date
  /** Asked for a `byte` of the copy or shard: where the OSD's block file has it. Absent for a hole, and for a store in memory. */
  readonly diskOffset?: number
  /** The PG's, as its primary has it. */
  readonly pgState?: string
}
export interface ObjectPlacement extends ObjectLocation {
  readonly pool: string
  readonly oid: string
  readonly namespace: string
  readonly snap: number
  /** Ceph's 32-bit object hash. */
  readonly hash: number
  /** Of every OSD in acting, then of those in up alone. */
  readonly copies: ObjectCopy[]
}

/** What the client itself has done and holds. */
export interface RadosCounters {
  readonly epoch: number
  readonly opsInFlight: number
  readonly bytesInFlight: number
  readonly opsSent: number
  readonly opsResent: number
  readonly opsCompleted: number
  /** Operations on objects that have been submitted. */
  readonly reads: number
  readonly writes: number
  readonly osdSessions: number
}

/** Holds changes back or remembers what it has read, as a mounted file system does: a state of the cluster is taken and restored with its help. */
export interface ClientCache {
  /** Resolves when the cluster has all changes. */
  flush(): Promise<void>
  /** The state has been taken. */
  resume?(): Promise<void>
  /** The cluster has been put back to a state: nothing holds any more that is remembered. */
  drop(): void
}
