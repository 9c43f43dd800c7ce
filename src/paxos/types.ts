// The types of the Paxos module: the core's input events, its effects, and the messages between monitors. They are modelled on the classic
// form of Ceph's Elector, Paxos and Monitor (probe, sync). Monitors are identified by rank, from 0 to count-1. Times are milliseconds on
// the local monotonic clock.
//
// Membership is itself committed. A value is chosen by the members that result from committing all earlier values. Therefore:
// - The driver must step the core with 'members' as soon as a write changes the membership, before any other event or read.
// - Only monitors with the same membership elect and accept together. Any other monitor is a "stranger": it only learns this monitor's
//   committed range, and provides or fetches a full copy. Values are never shared across a membership change.
// - No lease survives a change. The whole quorum suspended its leases to accept it, and the leases of earlier terms have expired.

/** One store entry in a full copy of the store. */
export interface StoreEntry {
  readonly prefix: string
  readonly key: string
  readonly value: Uint8Array
}

export interface PendingValue {
  readonly pn: number
  readonly version: number
  readonly value: Uint8Array
}

/** The state that survives a crash. */
export interface PersistedState {
  readonly electionEpoch: number
  /** No proposal with a lower number than this will be accepted. */
  readonly acceptedPn: number
  /** The last proposal number this monitor chose itself. */
  readonly lastPn: number
  readonly firstCommitted: number
  readonly lastCommitted: number
  /** The last value accepted; it may or may not have been committed. */
  readonly pending: PendingValue | undefined
  /** True if this monitor has lost its promises. It must not vote until it has copied the store from a quorum that excludes it. */
  readonly forgot: boolean
}
export const INITIAL_STATE: PersistedState = {
  electionEpoch: 0,
  acceptedPn: 0,
  lastPn: 0,
  firstCommitted: 0,
  lastCommitted: 0,
  pending: undefined,
  forgot: false,
}

/** Read access to committed values, for sharing them with peers. A 'persist' effect must be visible here immediately. */
export interface PaxosStorage {
  value(version: number): Uint8Array | undefined
  /** Returns the current state produced by all committed values. */
  snapshot(): readonly StoreEntry[]
}

/** The rank of a monitor that is not yet or no longer a member. It probes, and provides and fetches copies, but never votes. */
export const NO_RANK = -1

interface Membership {
  readonly rank: number
  readonly count: number
}
export interface PaxosConfig extends Membership {
  readonly leaseMs: number
  readonly electionTimeoutMs: number
  readonly maxVersions: number
  /** False while a monitor of an earlier release may take part. Links are then not judged, and elections follow ranks alone. */
  readonly watchesLinks: boolean
}

/** A lease grant: a round number, the peon's last stamp echoed back, and the last round that a majority has confirmed (see lease.ts). */
export interface Grant {
  readonly round: number
  readonly echo: number
  readonly confirmed: number
}
export interface GrantAck {
  readonly round: number
  readonly stamp: number
}
/** The time for which monitors outside the new quorum might still serve reads under a lease from an earlier term (`reign` is its epoch). */
export interface GuardReport {
  readonly reign: number
  readonly remainingMs: number
  readonly exact: boolean
}
export interface Versions {
  readonly first: number
  readonly last: number
}

export type PaxosMessage =
  | { readonly op: 'probe'; readonly epoch: number }
  | {
      readonly op: 'probe-reply'
      readonly epoch: number
      readonly quorum: readonly number[]
      readonly have: Versions
      /** True if the sender is the leader and has every committed value. */
      readonly active: boolean
      /** True if the sender is the leader. */
      readonly leads: boolean
    }
  | {
      readonly op: 'ping' | 'pong'
      /** The time of the ping, on its sender's clock. */
      readonly stamp: number
      /** True if the message is padded to more than any packet. */
      readonly isLarge: boolean
      /** True if the sender trusts its link to the receiver (see link-watch.ts). */
      readonly trusts: boolean
      /** True if the sender's process has just been busy or paused. */
      readonly stalled: boolean
      /** The duration of the sender's slowest recent sync (see sync-times.ts). */
      readonly syncMs: number
    }
  /** The candidate with the lowest `handicap` wins, and then the candidate with the lowest rank. */
  | { readonly op: 'propose'; readonly epoch: number; readonly have: Versions; readonly handicap: number }
  | { readonly op: 'ack'; readonly epoch: number; readonly have: Versions; readonly stamp: number }
  | { readonly op: 'victory'; readonly epoch: number; readonly quorum: readonly number[] }
  | ({ readonly op: 'collect'; readonly epoch: number; readonly pn: number; readonly have: Versions } & Grant)
  | ({
      readonly op: 'last'
      readonly epoch: number
      readonly pn: number
      readonly have: Versions
      readonly pending: PendingValue | undefined
      /** Committed values the leader lacks: versions from `valuesFrom` on. */
      readonly valuesFrom: number
      readonly values: readonly Uint8Array[]
      readonly guard: GuardReport
    } & GrantAck)
  | ({ readonly op: 'begin'; readonly epoch: number; readonly pn: number; readonly version: number; readonly value: Uint8Array } & Grant)
  | ({ readonly op: 'accept'; readonly epoch: number; readonly pn: number; readonly version: number } & GrantAck)
  | ({ readonly op: 'commit'; readonly epoch: number; readonly pn: number; readonly version: number } & Grant)
  | { readonly op: 'share'; readonly epoch: number; readonly valuesFrom: number; readonly values: readonly Uint8Array[] }
  | ({ readonly op: 'lease'; readonly epoch: number; readonly version: number } & Grant)
  | ({ readonly op: 'lease-ack'; readonly epoch: number } & GrantAck)
  | { readonly op: 'sync-get'; readonly cookie: number; readonly chunk: number }
  | {
      readonly op: 'sync-chunk'
      readonly cookie: number
      readonly chunk: number
      readonly end: boolean
      readonly entries: readonly StoreEntry[]
      readonly valuesFrom: number
      readonly values: readonly Uint8Array[]
      readonly have: Versions
    }
  | { readonly op: 'sync-gone'; readonly cookie: number }

export type PaxosEvent =
  | { readonly type: 'start' }
  | { readonly type: 'message'; readonly from: number; readonly message: PaxosMessage }
  /**
   * `from` is not a rank, and is used only to address replies. `isAhead` is true if the sender has a later membership than this monitor.
   */
  | { readonly type: 'stranger'; readonly from: number; readonly message: PaxosMessage; readonly isAhead: boolean }
  /**
   * Ranks have been reassigned. `dead` is as in 'lost'. `forgot` is true if this monitor adopts a seat under which another may have voted.
   */
  | ({ readonly type: 'members'; readonly dead: readonly number[]; readonly forgot: boolean } & Membership)
  /**
   * Commits the next value without the second of two monitors, which may never join. Only for the first monitor, after it has been out of
   * quorum for longer than any lease.
   */
  | { readonly type: 'decide-alone'; readonly value: Uint8Array }
  /** The deadline has passed. */
  | { readonly type: 'tick' }
  /** A 'persist' effect with this token is durable. */
  | { readonly type: 'persisted'; readonly token: number }
  /** A 'persist' effect with `sync` has taken this long. It is reported before the effect's messages are sent. */
  | { readonly type: 'synced'; readonly tookMs: number }
  /** Proposes the next value. Only on a writeable leader. */
  | { readonly type: 'propose'; readonly value: Uint8Array }
  /** A peer has connected or reconnected. */
  | { readonly type: 'connected'; readonly rank: number }
  /**
   * A peer's session ended, and its unacknowledged messages are lost. `dead` is true if its port refuses connections, so it is not running.
   */
  | { readonly type: 'lost'; readonly rank: number; readonly dead: boolean }

export interface PersistWrite {
  readonly electionEpoch?: number
  readonly acceptedPn?: number
  readonly lastPn?: number
  readonly pending?: PendingValue
  /** Newly committed values. Each is stored under its version and applied, in order. */
  readonly commits?: readonly { readonly version: number; readonly value: Uint8Array }[]
  /** Values below this version are dropped. */
  readonly firstCommitted?: number
  /** Replaces the entire state and all values. */
  readonly replace?: { readonly entries: readonly StoreEntry[]; readonly valuesFrom: number; readonly values: readonly Uint8Array[] }
  /** Records that this monitor has recovered everything that it may have promised. */
  readonly forgot?: false
}

export interface Send {
  readonly kind: 'send'
  readonly to: number
  readonly message: PaxosMessage
}
/**
 * Effects are applied in order, and writes reach the disk in order. For a 'persist' effect, the driver makes the write visible to
 * PaxosStorage immediately, sends `whenDurable` only once the write is durable, and then reports `token` if there is one. `sync: false`
 * needs no fsync of its own. Messages still waiting at a 'members' event are dropped, because their ranks have been reassigned.
 */
export type Effect =
  | Send
  | {
      readonly kind: 'persist'
      readonly write: PersistWrite
      readonly sync: boolean
      readonly whenDurable: readonly Send[]
      readonly token: number | undefined
    }
  /** Role or quorum has changed. */
  | { readonly kind: 'role' }
  /** The leader is ready for a proposal, after recovery or after a commit. */
  | { readonly kind: 'writeable' }
  /** This monitor holds a valid lease again, so it can serve reads. */
  | { readonly kind: 'readable' }

export type Role = 'probing' | 'synchronizing' | 'electing' | 'leader' | 'peon'

/** Size limits for one batch of shared values, and for one full copy. */
export const SHARE_BYTES_MAX = 8 << 20
export const SYNC_BYTES_MAX = 1 << 30
