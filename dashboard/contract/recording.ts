// The recording of a cluster beside its pictures: log, events and samples, and how all of it reaches the page.
//
//   GET api/live/stream                  Updates, as Server-Sent Events; the first of a connection has everything
//   GET api/live/moment?at=MS            the Picture of a moment
//   GET api/live/series?of=NAME&last=MS  the Points of a Subject
import type { Patch } from './patch.ts'

export const LINES_MAX = 2000
export const EVENTS_MAX = 2000
export const SAMPLES_KEPT_MS = 3_600_000

export interface Update {
  /** Against the picture that this connection was sent last. */
  readonly picture?: Patch
  readonly lines: readonly SequencedEntry<Line>[]
  readonly events: readonly SequencedEntry<ClusterEvent>[]
  readonly sample?: Sample
}
/** In the order in which the server has learnt of them, which need not be that of their times. */
export type SequencedEntry<T> = T & { readonly seq: number }

/** The mildest first. */
export const LEVELS = ['debug', 'info', 'sec', 'warn', 'error'] as const
export interface Line {
  readonly atMs: number
  readonly who: string
  readonly level: (typeof LEVELS)[number]
  /** cluster or audit */
  readonly channel: string
  readonly text: string
}

export const EVENT_KINDS = ['fault', 'epoch', 'health', 'quorum'] as const
export interface ClusterEvent {
  /** The picture of this moment is the first that shows it. */
  readonly atMs: number
  readonly kind: (typeof EVENT_KINDS)[number]
  readonly epoch?: number
  readonly changes: readonly Change[]
}
/** The page puts it in words. */
export interface Change {
  readonly what: FaultChange | OsdChange | MapChange | MonitorChange
  /** Daemons, a pool, a flag, a health code, or a count of PGs. */
  readonly who: string
  readonly detail?: string
}
type FaultChange = 'ended' | 'started' | 'paused' | 'resumed' | 'injected' | 'relieved' | 'damaged' | 'partitioned' | 'healed'
type OsdChange = 'added' | 'removed' | 'up' | 'down' | 'in' | 'out' | 'upThru' | 'lost'
type MapChange =
  | 'created'
  | 'poolCreated'
  | 'poolRemoved'
  | 'poolSet'
  | 'osdSet'
  | 'snapshots'
  | 'flagSet'
  | 'flagUnset'
  | 'crush'
  | 'pgTemp'
  | 'pgTempOver'
  | 'upmap'
  | 'fenced'
  | 'unfenced'
  | 'other'
type MonitorChange = 'raised' | 'cleared' | 'healthy' | 'elected' | 'silent' | 'answering'

/** Pools by id, so that a new pool of an old name begins anew. */
export type Subject = 'cluster' | `pool.${number}` | `osd.${number}`
/** Per second, but for the mean time of an operation (`...Ms`) and the space that is used. */
export const MEASURES = ['reads', 'writes', 'readBytes', 'writeBytes', 'recoveryBytes', 'readMs', 'writeMs', 'usedBytes'] as const
export type Measure = (typeof MEASURES)[number]
/** In the order of MEASURES. null: not known, or no operation to take the time of. */
export type Values = readonly (number | null)[]
export interface Sample {
  readonly atMs: number
  readonly of: Readonly<Partial<Record<Subject, Values>>>
}
export type Point = readonly [atMs: number, ...Values]
