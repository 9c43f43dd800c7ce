// The checks that an image or snapshot still exists, without which its absent objects are not holes. A removal deletes the data first and
// the header last, so the header alone does not show that the data is intact.
import { absent } from '../../librados/mod.ts'
import { Owner, unlessAbsent } from '../../librados/pool/holes.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { readSnap, type SnapRecord } from '../records/header.ts'
import { headerObject } from '../records/names.ts'
import { isBeingRemoved } from '../records/trash.ts'

/** A removed snapshot keeps its data while clones depend on it. */
export const isIntact = ({ namespace, childCount }: SnapRecord): boolean => namespace !== 'trash' || childCount > 0

const removed = (what: string): RadosError => new RadosError('ENOENT', `cannot read ${what}: it has been removed`)

/** A trash that is forbidden or damaged does not block the action. @throws RadosError ENOENT. */
export async function checkNoRemoval(io: IoCtx, id: string, action: string, signal: AbortSignal | undefined): Promise<void> {
  if (await absent(isBeingRemoved(io, id, signal), 'EPERM', 'EACCES', 'EIO'))
    throw new RadosError('ENOENT', `cannot ${action}: its removal has begun; if that was interrupted, remove it again`)
}

/** @param isWatched whether this client watches the header and has seen no change to it. Nobody begins to remove a watched image. */
export function imageOwner(io: IoCtx, id: string, name: string, isWatched: () => boolean = () => false): Owner {
  // A removal may have begun before the watch, so the watch is a proof only after one check.
  let isChecked = false
  const check = async (signal: AbortSignal | undefined): Promise<void> => {
    const wasWatched = isWatched()
    // The trash entry outlasts the header, so it is read first.
    await checkNoRemoval(io, id, `read image ${name}`, signal)
    if (!(await unlessAbsent(io.stat(headerObject(id), { signal })))) throw removed(`image ${name}`)
    isChecked ||= wasWatched
  }
  return new Owner(check, () => isChecked && isWatched())
}

/** A watch proves nothing here, because watchers are notified only after a snapshot's data has been released. */
export function snapshotOwner(io: IoCtx, id: string, snapId: number, name: string, isProven?: () => boolean): Owner {
  return new Owner(async (signal) => {
    const snap = await unlessAbsent(readSnap(io, id, snapId, signal))
    if (!snap || !isIntact(snap)) throw removed(`snapshot ${name}`)
  }, isProven)
}
