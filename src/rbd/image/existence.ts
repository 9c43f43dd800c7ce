// The checks that an image or snapshot still exists, without which its absent objects are not holes. A removal deletes the data first and
// the header last, so the header alone does not show that the data is intact.
import { absent } from '../../librados/mod.ts'
import { Owner, unlessAbsent } from '../../librados/pool/holes.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { type DirectoryEntry, isNamed } from '../records/directory.ts'
import { readHeadState, readSnap, type SnapRecord } from '../records/header.ts'
import { TRASH } from '../records/names.ts'
import { isRemovedThroughTrash } from '../records/trash.ts'

/** A removed snapshot keeps its data while clones depend on it. */
export const isIntact = ({ namespace, childCount }: SnapRecord): boolean => namespace !== 'trash' || childCount > 0

/**
 * Sepiola marks the header. librbd takes the image's name away and marks its entry in the trash, so only an image without its name
 * depends on the trash. A key that may not read the trash cannot see that mark, and must rely on a watch, which prevents a removal.
 * @returns the image's current size. @throws RadosError ENOENT, EPERM.
 */
export async function checkNoRemoval(
  io: IoCtx,
  { id, name }: DirectoryEntry,
  action: string,
  { signal, isWatched }: { readonly signal: AbortSignal | undefined; readonly isWatched: boolean },
): Promise<number> {
  const readMark = async () => !(await absent(isNamed(io, id, name, signal), 'EPERM', 'EACCES')) && isRemovedThroughTrash(io, id, signal)
  // The trash entry outlasts the header, so it is read first.
  const isMarkedByLibrbd = await absent(readMark(), 'EPERM', 'EACCES')
  const head = await unlessAbsent(readHeadState(io, id, signal))
  if (!head) throw new RadosError('ENOENT', `cannot ${action}: it has been removed`)
  if (isMarkedByLibrbd || head.hasRemovalMark)
    throw new RadosError('ENOENT', `cannot ${action}: its removal has begun; if that was interrupted, remove it again`)
  if (isMarkedByLibrbd === undefined && !isWatched) {
    const advice = `open it by its current name, or let the key read the object ${TRASH}`
    throw new RadosError('EPERM', `cannot ${action}: it does not have that name, and may be being removed; ${advice}`)
  }
  return head.size
}

/** The owner of the data objects of an image's head. */
export class HeadOwner extends Owner {
  /** The size that the last check found. Without a watch, that is the only way to learn of a shrink. */
  size = Number.POSITIVE_INFINITY

  /** @param isWatched whether this client watches the header and has seen no change to it. Nobody begins to remove a watched image. */
  constructor(io: IoCtx, image: DirectoryEntry, isWatched: () => boolean) {
    // A removal may have begun before the watch, so the watch is a proof only after one check.
    let isChecked = false
    const check = async (signal: AbortSignal | undefined): Promise<void> => {
      const wasWatched = isWatched()
      this.size = await checkNoRemoval(io, image, `read image ${io.poolName}/${image.name}`, { signal, isWatched: wasWatched })
      isChecked ||= wasWatched
    }
    super(check, () => isChecked && isWatched())
  }
}

/** A watch proves nothing here, because watchers are notified only after a snapshot's data has been released. */
export function snapshotOwner(io: IoCtx, id: string, snapId: number, name: string, isProven?: () => boolean): Owner {
  return new Owner(async (signal) => {
    const snap = await unlessAbsent(readSnap(io, id, snapId, signal))
    if (!snap || !isIntact(snap)) throw new RadosError('ENOENT', `cannot read snapshot ${name}: it has been removed`)
  }, isProven)
}
