// Image removal. It removes the data, the object map, the header and then the name. Repeating an interrupted removal completes it.
// A mark in the header is set first, so that readers do not take the removed objects for holes.

import { absent, objectCount } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { finishRemovals, tidyParent } from '../image/lineage.ts'
import { type LongCallOptions, objectsToVisit, overObjects } from '../image/resize.ts'
import { ImageSession } from '../image/session.ts'
import { cloneFormatOf, leaveAllParents, leaveParent } from '../records/children.ts'
import { listImages, lookUpId, lookUpName, releaseName, removeFromDirectory } from '../records/directory.ts'
import { type Header, markRemoval, type ParentSpec, readHeader } from '../records/header.ts'
import { headerObject, objectMapObject } from '../records/names.ts'
import { openPoolById } from '../records/pools.ts'
import { forgetTrashed, listTrash, lookUpTrashed, setTrashed, type TrashEntry } from '../records/trash.ts'

/**
 * Removes an image. @throws RadosError ENOENT, ENOTEMPTY if it has snapshots, EBUSY if another client has it open, or EMLINK if it belongs
 * to a group.
 */
export async function removeImage(io: IoCtx, name: string, options: LongCallOptions = {}): Promise<void> {
  const listed = async (): Promise<string | undefined> => (await listImages(io)).find((image) => image.name === name)?.id
  const id = (await lookUpId(io, name)) ?? (await listed())
  if (id === undefined) {
    // librbd removes an image through the trash, and may have been interrupted there.
    const entry = (await listTrash(io)).find((trashed) => trashed.name === name && trashed.source === 'removing')
    if (!entry) throw new RadosError('ENOENT', `image ${io.poolName}/${name} does not exist`)
    return removeTrashed(io, entry, options)
  }
  const owner = await lookUpName(io, id, options.signal)
  if (owner !== undefined && owner !== name) {
    // An interrupted rename left the old name behind. The image now has another name, so remove only this name.
    await releaseName(io, name)
    return
  }
  await removeImageWithId(io, name, id, options)
}

/** Removes the image with this id. If another image has taken the name after an interrupted removal, that image keeps it. */
export async function removeImageWithId(io: IoCtx, name: string, id: string, options: LongCallOptions): Promise<void> {
  await removeById(io, name, id, options)
  if ((await lookUpId(io, name)) === id) await releaseName(io, name)
  await removeFromDirectory(io, name, id)
}

export async function removeTrashed(io: IoCtx, entry: TrashEntry, options: LongCallOptions = {}): Promise<void> {
  // After an interrupted move or restore, the image still has a name.
  const name = await lookUpName(io, entry.id, options.signal)
  if (name !== undefined) {
    await releaseName(io, name)
    await removeFromDirectory(io, name, entry.id)
  }
  await removeById(io, entry.name, entry.id, options, () => setTrashed(io.withFullTry(), { ...entry, state: 'removing' }))
  await forgetTrashed(io, entry.id)
}

/** @throws RadosError EMLINK. */
export function checkNoGroup(image: string, { group }: Header): void {
  if (group)
    throw new RadosError('EMLINK', `image ${image} belongs to a group; remove it from the group first with Ceph's 'rbd group image rm'`)
}

function checkNoSnapshots(image: string, snaps: Header['snaps']): void {
  if (snaps.length === 0) return
  const what = snaps.every(({ namespace }) => namespace === 'trash')
    ? 'removed snapshots that clones still depend on; flatten or remove the clones first'
    : `${snaps.length} ${snaps.length === 1 ? 'snapshot; remove it' : 'snapshots; remove them'} first`
  throw new RadosError('ENOTEMPTY', `cannot remove image ${image}: it has ${what}`)
}

/** Removes everything of an image except its name. `onBegin` is called after all checks have passed and before any data is removed. */
async function removeById(io: IoCtx, name: string, id: string, options: LongCallOptions, onBegin?: () => Promise<unknown>): Promise<void> {
  const header = await absent(readHeader(io, id))
  if (!header) {
    await leaveAllParents(io, id)
    await absent(io.remove(objectMapObject(id)))
    return
  }
  const session = await ImageSession.open(io, name, id, { withoutParent: true, signal: options.signal })
  try {
    checkNoSnapshots(session.spec, session.snaps)
    checkNoGroup(session.spec, session.header)
    if ((await session.peers.list()).length > 0) {
      throw new RadosError(
        'EBUSY',
        `cannot remove image ${session.spec}: another client has it open (it has watchers); close it there, or wait 30 s if that client has crashed`,
      )
    }
    await session.exclusive(async () => {
      await finishRemovals(session)
      checkNoSnapshots(session.spec, session.header.snaps)
      await onBegin?.()
      await markRemoval(io.withFullTry(), id)
      // A client may have opened the image since the watchers were listed.
      await session.announceChange()
      const objects = objectCount(session.layout, session.header.size)
      const { dataIo, view } = session
      await overObjects(objectsToVisit(session, 0, objects), objects, options, (objectNo) => absent(dataIo.remove(view.oid(objectNo))))
      if (header.parent) await leaveParent(io, header.parent, id, cloneFormatOf(header))
    }, options)
    await tidyParent(io, header)
    await absent(io.remove(objectMapObject(id)))
    await session.releaseLock()
    await absent(io.remove(headerObject(id)))
  } finally {
    await session.close()
  }
  // If this fails, `trash purge` removes the parent later.
  if (header.parent) await absent(removeWaitingParent(io, header.parent), 'ENOTEMPTY', 'EBUSY', 'EPERM', 'EACCES', 'EOPNOTSUPP')
}

/** Removes a parent that librbd moved to the trash until its last clone is removed (rbd_move_parent_to_trash_on_remove). */
async function removeWaitingParent(io: IoCtx, { poolId, namespace, imageId }: ParentSpec): Promise<void> {
  const pool = await openPoolById(io, poolId, namespace, `parent image ${imageId}`)
  const entry = await lookUpTrashed(pool, imageId)
  if (entry.source !== 'user_parent' || entry.state !== 'normal') return
  if (entry.deferredUntil.getTime() <= io.client.env.clock.now()) await removeTrashed(pool, entry)
}
