// The checks that an image or snapshot still exists, without which its absent objects are not holes. A removal deletes the data first and
// the header last, so the header alone does not show that the data is intact.
import { absent } from '../../librados/mod.ts'
import { Owner, unlessAbsent } from '../../librados/pool/holes.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { type DirectoryEntry, isNamed } from '../records/directory.ts'
import { hasRemovalMark, readSnap, type SnapRecord } from '../records/header.ts'
import { isRemovedThroughTrash } from '../records/trash.ts'

/** A removed snapshot keeps its data while clones depend on it. */
export const isIntact = ({ namespace, childCount }: SnapRecord): boolean => namespace !== 'trash' || childCount > 0

/**
 * Sepiola marks the header. librbd takes the image's name away and marks its entry in the trash, so only an image without its name
 * depends on the trash. A key that may read neither cannot see that mark. @throws RadosError ENOENT.
 */
export async function checkNoRemoval(
  io: IoCtx,
  { id, name }: DirectoryEntry,
  action: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const isMarkedByLibrbd = async () => !(await isNamed(io, id, name, signal)) && (await isRemovedThroughTrash(io, id, signal))
  // The trash entry outlasts the header, so it is read first.
  const isMarked = (await absent(isMarkedByLibrbd(), 'EPERM', 'EACCES')) || (await unlessAbsent(hasRemovalMark(io, id, signal)))
  if (isMarked === undefined) throw new RadosError('ENOENT', `cannot ${action}: it has been removed`)
  if (isMarked) throw new RadosError('ENOENT', `cannot ${action}: its removal has begun; if that was interrupted, remove it again`)
}

/** @param isWatched whether this client watches the header and has seen no change to it. Nobody begins to remove a watched image. */
export function imageOwner(io: IoCtx, image: DirectoryEntry, isWatched: () => boolean = () => false): Owner {
  // A removal may have begun before the watch, so the watch is a proof only after one check.
  let isChecked = false
  const check = async (signal: AbortSignal | undefined): Promise<void> => {
    const wasWatched = isWatched()
    await checkNoRemoval(io, image, `read image ${io.poolName}/${image.name}`, signal)
    isChecked ||= wasWatched
  }
  return new Owner(check, () => isChecked && isWatched())
}

/** A watch proves nothing here, because watchers are notified only after a snapshot's data has been released. */
export function snapshotOwner(io: IoCtx, id: string, snapId: number, name: string, isProven?: () => boolean): Owner {
  return new Owner(async (signal) => {
    const snap = await unlessAbsent(readSnap(io, id, snapId, signal))
    if (!snap || !isIntact(snap)) throw new RadosError('ENOENT', `cannot read snapshot ${name}: it has been removed`)
  }, isProven)
}
