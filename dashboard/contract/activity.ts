// The activity history, as the page shows it.
import type { ActivityEvent, ActivityGap, ActivityState } from '../../src/rgw/workers/activity/events.ts'

export type { ActivityGap }

/** The choices of the page's filter, with the kinds of events in each. */
export const activityTopics = {
  deletions: ['deletion'],
  replacements: ['replacement'],
  changes: ['setting', 'rights'],
  'sign-ins': ['sign-in', 'authentication-failure'],
  failures: ['authentication-failure', 'refusal', 'error'],
} as const satisfies Record<string, readonly ActivityEvent['kind'][]>
export type ActivityTopic = keyof typeof activityTopics

/** Similar events in quick succession, such as the deletions in one folder. The fields of `ActivityEvent` describe the newest. */
export interface ActivityRow extends ActivityEvent {
  readonly count: number
  /** Whether the sender is a server's root user, whose ID the owner has not chosen. */
  readonly isRoot: boolean
  /** The time of the oldest event. */
  readonly firstMs: number
  /** The first few keys. */
  readonly keys: readonly string[]
  /** The deepest folder that contains all keys. */
  readonly folder: string
  /** Whether the bucket has kept the previous content of every object. */
  readonly isRestorable: boolean
  /** Whether the next page may have further events of this row. */
  readonly isPartial: boolean
}

export interface ActivityPage extends ActivityState {
  readonly rows: readonly (ActivityRow | ActivityGap)[]
  /** Continues with earlier events. */
  readonly cursor?: number | undefined
}
