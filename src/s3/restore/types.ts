// The types of a restore. The dashboard's page uses them too, so this file imports nothing.

/** One key, or all keys with a prefix. */
export interface Root {
  readonly key: string
  readonly isPrefix: boolean
}

/**
 * The state to restore. A time includes the versions that were written at or before it. With `onlyDeleted`, keys that exist now are left
 * alone. `deleted` brings back the keys of each root's latest deletion, or all deleted keys.
 */
export type Goal = { readonly atMs: number; readonly onlyDeleted?: boolean } | { readonly deleted: 'latest' | 'all' }

export interface RestoreRequest {
  readonly bucket: string
  /** They must not overlap. */
  readonly roots: readonly Root[]
  readonly goal: Goal
  /** Whether keys with a gap in their history are restored from the versions that remain. */
  readonly includesUncertain: boolean
}

/** Why the version that was current at the time may have been removed for good (gaps.ts). */
export type Gap = 'marker' | 'unversioned' | 'lifecycle'

/** What a restore does to a key. */
export const CHANGES = ['returned', 'changed', 'removed'] as const
/**
 * Why a restore leaves a key alone. With a gap, a key is `uncertain` if the remaining versions would give it some state, and `expired` if
 * it is deleted and has no version to bring back. A `skipped` key was written after the preview.
 */
export const PROBLEMS = ['uncertain', 'expired', 'unreadable', 'skipped', 'failed'] as const
export const OUTCOMES = [...CHANGES, ...PROBLEMS] as const
export type Outcome = (typeof OUTCOMES)[number]

export interface KeyResult {
  readonly key: string
  readonly outcome: Outcome
  /** The version that is copied, or would be. */
  readonly versionId?: string | undefined
  readonly gap?: Gap | undefined
  /** The server's reason for `unreadable` and `failed`. */
  readonly error?: string | undefined
}

/** What a preview must say about the whole bucket: old versions expire, the lifecycle rules are unknown, or versioning is suspended. */
export type Warning = 'expiry' | 'unknownRules' | 'suspended'

export interface RestoreSummary {
  readonly counts: Readonly<Record<Outcome, number>>
  /** The bytes that are copied. */
  readonly bytes: number
  /** The keys that stay deleted, because they were deleted before their root's latest deletion. */
  readonly deletedEarlier: number
  readonly warnings: readonly Warning[]
  /** Identifies a preview, and is needed to carry it out. */
  readonly previewId: string
  /** After a restore that has changed something, the time whose state undoes it. */
  readonly undoMs?: number | undefined
}

/** A key at a past time. With a gap, the version may be the wrong one, or missing. */
export interface PastKey {
  readonly key: string
  readonly versionId?: string | undefined
  readonly size?: number | undefined
  readonly modifiedMs?: number | undefined
  readonly gap?: Gap | undefined
}
