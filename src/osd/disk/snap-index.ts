// The index of a PG's clones by snapshot (Ceph's SnapMapper), which saves trimming from scanning every object. It is an omap with one key
// per snapshot and clone. It is updated by recovery and by the transactions that create and trim clones. The index never lacks a clone. It
// may list a clone that a log merge dropped, and the trimmer removes such entries.
import { pb } from '../../../proto/mod.ts'
import type { Change } from '../../store/mod.ts'
import type { ObjectStore, StoreOp } from '../../store/types.ts'
import { keyOf, type ObjectKey, objectFromPb } from '../core/mod.ts'
import { shortKey } from './pg-store.ts'

/** The index object, which every PG has in addition to PG_META. */
export const SNAP_INDEX: ObjectKey = { hash: 0, namespace: '', name: '', snap: 1 }
const prefixOf = (snap: number): string => snap.toString(16).padStart(14, '0')
const indexKey = (snap: number, clone: ObjectKey): string => `${prefixOf(snap)}/${shortKey(keyOf(clone))}`

export function indexed(clone: ObjectKey, snaps: readonly number[]): Change {
  const value = pb.ObjectId.encode(clone)
  return { op: 'omapSet', oid: SNAP_INDEX, pairs: snaps.map((snap) => [indexKey(snap, clone), value] as const) }
}
export const unindexed = (clone: ObjectKey, snaps: readonly number[]): Change => ({
  op: 'omapRm',
  oid: SNAP_INDEX,
  keys: snaps.map((snap) => indexKey(snap, clone)),
})

export const unindexedKeys = (cid: string, keys: readonly string[]): StoreOp => ({ op: 'omapRm', cid, oid: SNAP_INDEX, keys })

/** Returns up to `max` clones indexed under the snapshots [first, first + count). */
export async function clonesOf(
  store: ObjectStore,
  cid: string,
  first: number,
  count: number,
  max: number,
): Promise<{ key: string; clone: ObjectKey }[]> {
  const { pairs } = await store.omapRange(cid, SNAP_INDEX, { gte: prefixOf(first), lt: prefixOf(first + count), max })
  return pairs.map(([key, value]) => ({ key, clone: objectFromPb(pb.ObjectId.decode(value)) }))
}
