// Types for the recorded log, events and samples of a cluster, and the routes that deliver them.
//
//   GET api/live/stream                  Updates, as Server-Sent Events; the first update of a connection is complete
//   GET api/live/moment?at=MS            the Picture at a time
//   GET api/live/series?of=NAME&last=MS  the Points of a Subject
import type { Patch } from './patch.ts'

export const LINES_MAX = 2000
export const EVENTS_MAX = 2000
export const SAMPLES_KEPT_MS = 3_600_000

export interface Update {
  /** A patch against the last picture sent on this connection. */
  readonly picture?: Patch
  readonly lines: readonly SequencedEntry<Line>[]
  readonly events: readonly SequencedEntry<ClusterEvent>[]
  readonly sample?: Sample
}
/** `seq` gives the order in which the server received the entries, which can differ from the order of their timestamps. */
export type SequencedEntry<T> = T & { readonly seq: number }

/** Log levels in order of increasing severity. */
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
  /** The time of the first picture that shows the event. */
  readonly atMs: number
  readonly kind: (typeof EVENT_KINDS)[number]
  readonly epoch?: number
  readonly changes: readonly Change[]
}
/** One change within an event. The dashboard formats it in the selected language. */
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

/** A chart's subject. Pools are identified by ID, so a re-created pool starts a new series. */
export type Subject = 'cluster' | `pool.${number}` | `osd.${number}`
/** Rates per second, except for mean latencies (`...Ms`) and used space. */
export const MEASURES = ['reads', 'writes', 'readBytes', 'writeBytes', 'recoveryBytes', 'readMs', 'writeMs', 'usedBytes'] as const
export type Measure = (typeof MEASURES)[number]
/** Values in the order of MEASURES. null means unknown, or a latency without operations. */
export type Values = readonly (number | null)[]
export interface Sample {
  readonly atMs: number
  readonly of: Readonly<Partial<Record<Subject, Values>>>
}
export type Point = readonly [atMs: number, ...Values]
