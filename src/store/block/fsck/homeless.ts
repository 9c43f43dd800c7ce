// Gives a collection to the objects that have none, because a collection's record is lost.
import type { KvOp } from '../../../env/mod.ts'
import { lostCollection } from '../../damage.ts'
import { kvOp } from '../checkpoint.ts'
import { collectionKey } from '../keys.ts'
import { encodeCollection, type PartRange, replaced, wholePart } from '../parts.ts'

/**
 * Returns the record of a lost collection for a part. After a split, other collections may still own ranges of the part.
 * @param owned those ranges. @param newId returns an unused ID.
 */
export function lostCollectionOp(id: number, owned: readonly PartRange[], newId: () => number): KvOp {
  let parts = wholePart(id)
  for (const { from, to } of owned) parts = replaced(parts, from, to, [{ from, to, id: newId() }])
  const cid = lostCollection(owned.length === 0 ? id : newId())
  return kvOp(collectionKey(cid), encodeCollection({ cid, parts }))
}
