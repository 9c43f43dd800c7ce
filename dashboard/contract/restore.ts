// Types for the view of a folder as it was, and for its restore.
import { type Gap, type KeyResult, OUTCOMES, type Outcome, type RestoreSummary } from '../../src/s3/restore/types.ts'
import type { Entry } from './browse.ts'

export { CHANGES, OUTCOMES, type Outcome, PROBLEMS } from '../../src/s3/restore/types.ts'

/** The number of keys that are named for each outcome. */
export const NAMED_MAX = 100

export interface PastEntry extends Entry {
  readonly versionId?: string | undefined
  readonly gap?: Gap | undefined
}

/** An event of a preview or a restore. The last event has a summary or an error. */
export interface RestoreProgress {
  readonly counts: Record<Outcome, number>
  /** The keys that earlier events have not named. */
  readonly keys: KeyResult[]
  summary?: RestoreSummary
  error?: string
}

export const noProgress = (): RestoreProgress => ({
  counts: Object.fromEntries(OUTCOMES.map((outcome) => [outcome, 0])) as Record<Outcome, number>,
  keys: [],
})
