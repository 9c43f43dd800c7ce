// Computes the lifecycle actions that are due for one version. As in AWS, permanent deletion takes precedence over a transition, and a
// transition takes precedence over creating a delete marker.

import { classOf, isArchive, mayMove } from '../../storage/buckets/storage-classes.ts'
import type { ListedVersion } from '../../storage/buckets/versions/list.ts'
import { appliesTo, dueMs, expiryOf, type LifecycleRule } from './rules.ts'

const SMALL_BYTES = 128 << 10

/** A version with its position among the versions of its key. */
export interface RankedVersion extends ListedVersion {
  /** The number of newer noncurrent versions. */
  readonly newer: number
  readonly isOnly: boolean
}
export interface EvaluationContext {
  readonly nowMs: number
  /** The length of a day in seconds, or 0 or less for a real day. */
  readonly daySeconds: number
  readonly keepsVersions: boolean
  /** The minimum object size for transitions: all_storage_classes_128K, varies_by_storage_class, or '' for no minimum. */
  readonly minimum: string
}
export interface DueActions {
  readonly expires: boolean
  readonly moveTo: string | undefined
}

const namesSize = ({ largerThan, smallerThan }: LifecycleRule): boolean => largerThan !== undefined || smallerThan !== undefined

function expires(rule: LifecycleRule, version: RankedVersion, { nowMs, daySeconds }: EvaluationContext): boolean {
  const { latest, marker, newer, isOnly, entry, supersededMs = 0 } = version
  if (!latest) return rule.oldDays !== undefined && newer >= rule.oldKept && dueMs(supersededMs, rule.oldDays, daySeconds) <= nowMs
  if (marker && !isOnly) return false
  if (marker && rule.loneMarkers) return true
  return (expiryOf([rule], entry.mtimeMs, daySeconds)?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs
}

/** Returns the transitions of a rule that are due. */
function movesOf(
  rule: LifecycleRule,
  version: RankedVersion,
  { nowMs, daySeconds, minimum }: EvaluationContext,
): { to: string; atMs: number }[] {
  const { latest, newer, entry, supersededMs } = version
  const isSmall = minimum !== '' && entry.size < SMALL_BYTES && !namesSize(rule)
  return (latest ? rule.transitions : rule.oldTransitions.filter(({ kept }) => newer >= kept))
    .map(({ storageClass: to, days = 0, dateMs }) => ({ to, atMs: dateMs ?? dueMs(supersededMs ?? entry.mtimeMs, days, daySeconds) }))
    .filter(({ to, atMs }) => atMs <= nowMs && (!isSmall || (minimum === 'varies_by_storage_class' && isArchive(to))))
}

/** Returns the actions that are due. Tag filters are ignored, so the caller must filter the rules by tags. */
export function dueOf(rules: readonly LifecycleRule[], version: RankedVersion, moment: EvaluationContext): DueActions {
  const { key, marker, latest, entry } = version
  // A delete marker has no tags and no size.
  const about = rules.filter((rule) =>
    marker ? key.startsWith(rule.prefix) && rule.tags.length === 0 && !namesSize(rule) : appliesTo(rule, key, entry.size),
  )
  const ends = about.some((rule) => expires(rule, version, moment))
  if (marker || (ends && !(latest && moment.keepsVersions))) return { expires: ends, moveTo: undefined }
  const from = classOf(entry)
  const moves = about.flatMap((rule) => movesOf(rule, version, moment)).sort((a, b) => a.atMs - b.atMs)
  const last = moves.reduce((at, { to }) => (mayMove(at, to) ? to : at), from)
  return { expires: ends, moveTo: last === from ? undefined : last }
}
