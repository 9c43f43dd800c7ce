// Resolution of ambiguous objects from the PG's object and byte counts. An object is ambiguous if at least half of the members lack it and
// no log reaches back to it, so it may have been either deleted or lost. Every write updates the counts, so they decide the question if
// they match only one explanation. Objects that remain ambiguous are left unchanged for an operator to examine.
import type { ObjectKey } from './types.ts'

export interface AmbiguousObject {
  readonly oid: ObjectKey
  readonly bytes: number
  /** Whether more members lack the object than have it. */
  readonly mostLackIt: boolean
}

/**
 * `left` is the PG's counts minus all unambiguous objects. Returns 'there' if all ambiguous objects should exist. Returns 'removed' if none
 * should exist and most members lack each of them, because the counts alone never justify a deletion.
 */
export function resolveByCounts(
  doubts: readonly AmbiguousObject[],
  left: { readonly objects: number; readonly bytes: number },
): 'there' | 'removed' | undefined {
  if (doubts.length === 0) return undefined
  const bytes = doubts.reduce((sum, doubt) => sum + doubt.bytes, 0)
  if (left.objects === doubts.length && left.bytes === bytes) return 'there'
  if (left.objects === 0 && left.bytes === 0 && doubts.every(({ mostLackIt }) => mostLackIt)) return 'removed'
  return undefined
}
