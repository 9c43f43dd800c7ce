// Events and effects: the input and the output of a PG's peering.
import type { Eversion, PgId } from '../../base/mod.ts'
import type { MapView } from './intervals.ts'
import type { PgLog, Restore } from './log.ts'
import type { LogDup } from './log-dups.ts'
import type { MissingSet } from './missing.ts'
import type { LogEntry, ObjectKey, PastInterval, PgHistory, PgInfo } from './types.ts'

export type Phase =
  | 'reset'
  | 'getinfo'
  | 'getlog'
  | 'getmissing'
  | 'waitupthru'
  | 'waitacting'
  | 'incomplete'
  | 'down'
  | 'activating'
  | 'active'
  | 'replica'
  | 'stray'

export type PeeringMessage = 'PgQuery' | 'PgNotify' | 'PgLogMsg' | 'PgInfoMsg' | 'PgRemove'

export type Effect =
  | { readonly kind: 'send'; readonly to: number; readonly type: PeeringMessage; readonly body: object }
  /**
   * In one transaction: write the dirty parts of the log, missing set, info and past intervals, remove the `remove` objects, then restore
   * the `restore` objects.
   */
  | { readonly kind: 'persist'; readonly remove: readonly ObjectKey[]; readonly restore: readonly Restore[] }
  /** On the primary: the changes up to `to` are on every shard and are final. */
  | { readonly kind: 'rollForward'; readonly to: Eversion }
  /** Deliver this event once everything persisted so far is durable. */
  | { readonly kind: 'afterCommit'; readonly event: PgEvent }
  | { readonly kind: 'wantUpThru'; readonly epoch: number }
  | { readonly kind: 'wantPgTemp'; readonly osds: readonly number[] }
  | { readonly kind: 'newInterval' }
  /** A member's log ends before a write that it acknowledged. */
  | { readonly kind: 'regressed'; readonly osd: number; readonly to: Eversion }
  /** Every member has activated, so operations and recovery can proceed. */
  | { readonly kind: 'activated' }
  | { readonly kind: 'clean' }
  /** The PG's statistics have changed. */
  | { readonly kind: 'publish' }

export interface LogPart {
  readonly tail: Eversion
  readonly head: Eversion
  readonly entries: readonly LogEntry[]
  /** Present only with a full log. */
  readonly dups?: readonly LogDup[]
}

export type PgEvent =
  | { readonly type: 'advance'; readonly prev: MapView; readonly next: MapView }
  /** `primaryKnows` is set if this replica was just created in response to a message from the primary. */
  | { readonly type: 'activate'; readonly primaryKnows?: boolean }
  | {
      readonly type: 'query'
      readonly from: number
      readonly what: number
      readonly since: Eversion
      readonly epoch: number
      readonly history: PgHistory
    }
  | {
      readonly type: 'notify'
      readonly from: number
      readonly epoch: number
      readonly info: PgInfo
      readonly past: readonly PastInterval[]
      readonly readableMs: number
    }
  | {
      readonly type: 'log'
      readonly from: number
      readonly epoch: number
      readonly info: PgInfo
      readonly log: LogPart
      readonly missing: MissingSet
      readonly past: readonly PastInterval[]
      readonly activate: boolean
      readonly leaseStamp: number
      readonly leaseMs: number
    }
  | {
      readonly type: 'info'
      readonly from: number
      readonly epoch: number
      readonly info: PgInfo
      readonly activated: boolean
      readonly leaseStamp: number
    }
  | { readonly type: 'selfActivated'; readonly epoch: number }
  | { readonly type: 'replicaActivated'; readonly epoch: number; readonly leaseStamp: number }
  /** Repeats the requests that have not been granted yet. */
  | { readonly type: 'retry' }

export interface PgCoreOptions {
  readonly pg: PgId
  readonly whoami: number
  readonly map: MapView
  readonly info: PgInfo
  readonly log?: PgLog
  readonly missing?: MissingSet
  readonly past?: readonly PastInterval[]
  /** The monotonic time in milliseconds. */
  readonly now: () => number
  readonly leaseMs: () => number
  /** The number of versions for which a request is remembered, even after its log entry is trimmed. */
  readonly dupsTracked?: () => number
  /** The time by which every lease confirmed by an earlier incarnation of this OSD has expired. */
  readonly leaseHorizon: number
}

/** The options that all PGs of one OSD share. */
export type CommonOptions = Pick<PgCoreOptions, 'now' | 'leaseMs' | 'leaseHorizon' | 'dupsTracked'>
