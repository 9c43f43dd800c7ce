// The keys of an image's header, `rbd_header.ID`, that several method groups share.
import { bits64, type ImageSnap, imageParent, imageSnap, u64, withDefault } from '../../../../ceph/encoding/mod.ts'
import { Field, hex16, Table } from '../fields.ts'
import type { ClassObject } from '../types.ts'

/** The largest u64, as the decoder rounds it. */
export const NO_SNAP_LIMIT = 2 ** 64
export const SNAP_PREFIX = 'snapshot_'

export const header = {
  size: new Field('size', bits64),
  features: new Field('features', u64),
  flags: new Field('flags', u64),
  parent: new Field('parent', imageParent),
  snapSeq: new Field('snap_seq', u64),
  snapLimit: new Field('snap_limit', withDefault(u64, NO_SNAP_LIMIT)),
  snaps: new Table(SNAP_PREFIX, imageSnap),
}

export const snapAt = (id: number): Field<ImageSnap> => header.snaps.at(hex16(id))
export const storeSnap = (object: ClassObject, snap: ImageSnap): Promise<void> => snapAt(snap.id).set(object, snap)
export const snapsExcept = async (object: ClassObject, id: number): Promise<ImageSnap[]> =>
  (await header.snaps.values(object)).filter((snap) => snap.id !== id)
