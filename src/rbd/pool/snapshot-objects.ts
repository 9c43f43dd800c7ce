// Access to the RADOS objects of an image's snapshot, for backups.
import { range } from '../../base/mod.ts'
import { absent, objectCount, type Striping } from '../../librados/mod.ts'
import type { IoCtx } from '../../librados/types.ts'
import { isIntact } from '../image/existence.ts'
import { ImageSession } from '../image/session.ts'
import { openDataPool } from '../image/view.ts'
import { type Header, type ParentSpec, readHeader, type SnapRecord } from '../records/header.ts'
import { dataObject } from '../records/names.ts'

export interface SnapshotObjects {
  /** The data pool, at the snapshot. */
  readonly io: IoCtx
  /** The snapshot's name. */
  readonly snapshot: string
  readonly layout: Striping
  readonly size: number
  /** The snapshot from which absent objects are inherited, and the number of bytes to which that applies. */
  readonly parent: (ParentSpec & { readonly overlap: number }) | undefined
  /** The numbers of the objects that may exist, in ascending order. */
  readonly candidates: Iterable<number>
  oid(objectNo: number): string
  /** Whether the snapshot still exists. Its objects read as absent once it has been removed, so ask after reading them. */
  stillExists(): Promise<boolean>
}

const findIntact = (header: Header | undefined, snapId: number): SnapRecord | undefined =>
  header?.snaps.find((snap) => snap.id === snapId && isIntact(snap))

/** @returns undefined if the image or the snapshot does not exist. */
export async function snapshotObjects(io: IoCtx, imageId: string, snapId: number): Promise<SnapshotObjects | undefined> {
  const session = await absent(ImageSession.open(io, imageId, imageId, { readOnly: true, withoutParent: true }))
  if (!session) return undefined
  try {
    const { header, layout } = session
    const snap = findIntact(header, snapId)
    if (!snap) return undefined
    const count = objectCount(layout, snap.size)
    const overlap = snap.parentOverlap ?? 0
    return {
      io: (await openDataPool(io, header)).withSnap(snapId),
      snapshot: snap.name,
      layout,
      size: snap.size,
      parent: header.parent && overlap > 0 ? { ...header.parent, overlap } : undefined,
      candidates: (await session.snapshotStates(snap))?.existing(0, count) ?? range(0, count),
      oid: (objectNo) => dataObject(header.objectPrefix, objectNo),
      stillExists: async () => findIntact(await absent(readHeader(io, imageId)), snapId) !== undefined,
    }
  } finally {
    await session.close()
  }
}
