// The lifecycle of snapshots and clones. A removed snapshot stays in the snapshot trash until no format 2 clone needs it. A clone detaches
// from its parent once neither its head nor any snapshot overlaps the parent. One removal can therefore trigger another, up the chain of
// parents.
import { ObjectState, type ObjectStates } from '../../ceph/encoding/mod.ts'
import { absent } from '../../librados/mod.ts'
import { type CallOptions, type IoCtx, RadosError } from '../../librados/types.ts'
import { attachedChildren, cloneFormatOf, leaveParent } from '../records/children.ts'
import { type Header, type Lineage, type ParentSpec, readHeader, type SnapRecord, setLineage } from '../records/header.ts'
import { objectMapObject } from '../records/names.ts'
import { saveStates } from '../records/object-map.ts'
import { openPoolById } from '../records/pools.ts'
import { ImageSession } from './session.ts'

export const asParent = ({ io, id }: ImageSession, snapId: number): ParentSpec => ({
  poolId: io.poolId,
  namespace: io.namespace,
  imageId: id,
  snapId,
})

/** Like `session.exclusive`, for a change that may detach the image from its parent. The parent is cleaned up after writes resume. */
export async function withLineage<T>(session: ImageSession, options: CallOptions, action: () => Promise<T>): Promise<T> {
  const before = session.header
  const result = await session.exclusive(action, options)
  if (!session.header.parent) await tidyParent(session.io, before)
  return result
}

/** Changes the image's size, parent or snapshots. The gate must be closed. */
export async function changeLineage(session: ImageSession, change: (header: Header) => Lineage): Promise<void> {
  const before = session.header
  await session.change((header) => {
    const lineage = change(header)
    return (op) => setLineage(op, header, lineage)
  })
  if (before.parent && !session.header.parent) await leaveParent(session.io, before.parent, session.id, cloneFormatOf(before))
}

/** Removes a trashed snapshot that only a former clone needed. If that fails, the next change to the parent's snapshots removes it. */
export async function tidyParent(io: IoCtx, clone: Header): Promise<void> {
  const { parent } = clone
  if (!parent || cloneFormatOf(clone) === 1) return
  try {
    const pool = await openPoolById(io, parent.poolId, parent.namespace, `parent image ${parent.imageId}`)
    if (!(await readHeader(pool, parent.imageId)).snaps.some(isUnused)) return
    const session = await ImageSession.open(pool, parent.imageId, parent.imageId)
    await withLineage(session, {}, () => finishRemovals(session)).finally(() => session.close())
  } catch (error) {
    if (!(error instanceof RadosError)) throw error
  }
}
const isUnused = ({ namespace, childCount }: SnapRecord): boolean => namespace === 'trash' && childCount === 0

/** Removes the trashed snapshots that no clone needs. This runs before other snapshot operations. The gate must be closed. */
export async function finishRemovals(session: ImageSession): Promise<void> {
  for (const snap of session.header.snaps.filter(({ namespace }) => namespace === 'trash')) {
    if (snap.childCount > 0 && (await attachedChildren(session.io, asParent(session, snap.id))).length > 0) continue
    await mergeIntoNewer(session, snap)
    await session.bareDataIo.removeSelfManagedSnap(snap.id)
    await absent(session.io.remove(objectMapObject(session.id, snap.id)))
    await changeLineage(session, ({ snaps }) => ({ snaps: snaps.filter(({ id }) => id !== snap.id) }))
  }
}

/** Merges a removed snapshot's dirty objects into the object map of the next snapshot or the head. */
async function mergeIntoNewer(session: ImageSession, snap: SnapRecord): Promise<void> {
  if (!session.has('fast-diff')) return
  const removed = await session.snapshotStates(snap)
  const newer = session.header.snaps.filter(({ id }) => id > snap.id).at(-1)
  const dirty = (states: ObjectStates): ObjectStates =>
    states.mapped((state, objectNo) =>
      state === ObjectState.existsClean && removed?.get(objectNo) !== ObjectState.existsClean ? ObjectState.exists : state,
    )
  if (newer) {
    const states = await session.snapshotStates(newer)
    if (states) await saveStates(session.io, objectMapObject(session.id, newer.id), dirty(states))
  } else if (session.objectMap) await session.objectMap.replace(dirty(session.objectMap.states))
}
