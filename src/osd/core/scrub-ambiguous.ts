// Decides by a PG's counts about objects that some members have, as many or more lack, and no log reaches back to: removed, or lost? Every
// write has carried the counts on, so they tell where they fit one answer alone. What they do not tell stays as it is, for somebody to look
// at.
import type { ObjectKey } from './types.ts'

export interface AmbiguousObject {
  readonly oid: ObjectKey
  readonly bytes: number
  /** More members lack it than have it. */
  readonly mostLackIt: boolean
}

/**
 * `left`: what the PG counts beyond all that is certain. 'there': all of them should be there. 'removed': none should, and most members say so, too:
 * counts alone are not enough to remove anything.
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
