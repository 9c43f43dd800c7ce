// Types for statistics of the cluster, its pools and this client, for command results, and for object locations.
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
  /** The name of the CRUSH rule. */
  rule?: string
  application?: string
}
export interface PoolStats {
  readonly id: number
  readonly name: string
  readonly objects: number
  /** The bytes of user data. `usedBytes` also includes replication. */
  readonly storedBytes: number
  readonly usedBytes: number
  readonly maxAvailBytes: number
  /** The expected number of replicas. `degraded` counts the missing replicas, and `unfound` the objects that have no available replica. */
  readonly copies: number
  readonly degraded: number
  readonly unfound: number
  readonly missingOnPrimary: number
  /** The number of client reads. This and the following counters cover the period that the OSDs remember. */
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
  /** 0 on success, or a negative errno. */
  readonly rc: number
  /** The human-readable status or error message. */
  readonly outs: string
  /** The command's output. It is JSON if the command requested that format. */
  readonly out: Uint8Array
}
/** A daemon's reply to a command: a human-readable message and JSON data. */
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
/** The state of an object's replica or shard on one OSD. */
export interface ObjectCopy {
  readonly osd: number
  readonly role: 'primary' | 'replica' | 'stray'
  /**
   * - ok: the replica exists.
   * - absent: the object does not exist on this OSD.
   * - missing: the replica is outdated or absent and awaits recovery.
   * - backfill: backfill has not reached the object yet.
   * - down: the OSD is down.
   * - no answer: the OSD did not reply before the timeout.
   * - no pg: the OSD does not have the PG.
   */
  readonly state: 'ok' | 'absent' | 'missing' | 'backfill' | 'down' | 'no answer' | 'no pg'
  /** The version of this replica, as "epoch'version". */
  readonly version?: string
  /** For a query at a snapshot, the ID of the clone that holds the snapshot's data, or 0 for the head. */
  readonly clone?: number
  /** The version that a missing replica needs. */
  readonly need?: string
  /** The size in bytes. */
  readonly size?: number
  readonly mtime?: Date
  /**
   * For a query with `byte`, the offset of that byte of the replica or shard in the OSD's block file. Absent for a hole or an in-memory
   * store.
   */
  readonly diskOffset?: number
  /** The state of the PG. Only the primary reports it. */
  readonly pgState?: string
}
export interface ObjectPlacement extends ObjectLocation {
  readonly pool: string
  readonly oid: string
  readonly namespace: string
  readonly snap: number
  /** Ceph's 32-bit object hash. */
  readonly hash: number
  /** One entry for each OSD in the acting set, followed by the OSDs that are only in the up set. */
  readonly copies: ObjectCopy[]
}

/** The statistics of this client. */
export interface RadosCounters {
  readonly epoch: number
  readonly opsInFlight: number
  readonly bytesInFlight: number
  readonly opsSent: number
  readonly opsResent: number
  readonly opsCompleted: number
  /** The number of object reads that have been submitted. `writes` counts the writes. */
  readonly reads: number
  readonly writes: number
  readonly osdSessions: number
}

/**
 * A client component that buffers writes or caches reads, such as a mounted file system. It takes part in cluster snapshots and restores.
 */
export interface ClientCache {
  /** Resolves when all buffered changes have been written to the cluster. */
  flush(): Promise<void>
  /** Called after the snapshot has been taken. */
  resume?(): Promise<void>
  /** Called after the cluster has been restored. All cached state must be discarded. */
  drop(): void
}

/** The wire protocol of a connection: Sepiola's own, or Ceph's. */
export type Protocol = 'sepiola' | 'ceph'
