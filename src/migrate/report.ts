// The report of a migration: progress, totals, and everything that it left behind. Items are passed on and counted, never collected.
import { SepiolaError } from '../base/mod.ts'
import { S3Error, ServiceError } from '../rgw/for-migration.ts'

/** Notes can quote a server, so their number is limited. */
const NOTES_MAX = 200

export interface LeftBehind {
  readonly kind: 'bucket' | 'setting' | 'version' | 'attribute' | 'upload' | 'identity'
  /** A bucket, BUCKET/KEY, BUCKET?SETTING, or an identity such as 'user alice'. */
  readonly name: string
  readonly versionId?: string | undefined
  readonly reason: string
}

/** In a dry run, the counts are those of what would be done. */
export interface Totals {
  buckets: number
  identities: number
  settings: number
  /** Versions and delete markers. */
  copied: number
  bytes: number
  deleted: number
  updated: number
  /** The versions that the last pass found on both sides. */
  equal: number
  leftBehind: number
}

export interface Listener {
  leftBehind(item: LeftBehind): void
  /** A general limit of the source or the target. Each text is passed once. */
  note(text: string): void
}

export class Report {
  readonly totals: Totals = { buckets: 0, identities: 0, settings: 0, copied: 0, bytes: 0, deleted: 0, updated: 0, equal: 0, leftBehind: 0 }
  /** For a progress line: the current step, and the versions and bytes that it has dealt with. */
  progress = { step: 'starting', versions: 0, bytes: 0 }
  readonly #listener: Listener
  readonly #notes = new Set<string>()

  constructor(listener: Listener) {
    this.#listener = listener
  }
  leave(item: LeftBehind): void {
    this.totals.leftBehind++
    this.#listener.leftBehind(item)
  }
  note(text: string): void {
    if (this.#notes.has(text) || this.#notes.size >= NOTES_MAX) return
    this.#notes.add(text)
    this.#listener.note(text)
  }
}

/** One item cannot be migrated, and the migration continues. */
export class Refusal extends Error {}

/** Returns why one item failed. @throws the error itself if it is a defect, or if it would affect all other items too. */
export function reasonOf(error: unknown): string {
  if (error instanceof S3Error) return `${error.code}: ${error.message}`
  if (error instanceof Refusal || error instanceof ServiceError) return error.message
  if (error instanceof SepiolaError && !['ENOSPC', 'ESHUTDOWN', 'ECANCELED'].includes(error.code)) return error.message
  throw error
}
