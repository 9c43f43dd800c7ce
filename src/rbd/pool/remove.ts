// Removes images: data, object map, header, then the name. Stopped in between, the same call goes on where it ended.

import { checkOptions } from '../../base/mod.ts'
import { absent, objectCount } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { finishRemovals, tidyParent } from '../image/lineage.ts'
import { LONG_CALL_OPTIONS, type LongCallOptions, objectsToVisit, overObjects } from '../image/resize.ts'
import { ImageSession } from '../image/session.ts'
import { cloneFormatOf, leaveAllParents, leaveParent } from '../records/children.ts'
import { listImages, lookUpId, lookUpName, releaseName, removeFromDirectory } from '../records/directory.ts'
import { type Header, type ParentSpec, readHeader } from '../records/header.ts'
import { headerObject, objectMapObject } from '../records/names.ts'
import { openPoolById } from '../records/pools.ts'
import { forgetTrashed, listTrash, lookUpTrashed, setTrashed, type TrashEntry } from '../records/trash.ts'

/** @throws RadosError ENOENT, ENOTEMPTY (it has snapshots), EBUSY (it is open elsewhere), EMLINK (it is in a group). */
export async function removeImage(io: IoCtx, name: string, options: LongCallOptions = {}): Promise<void> {
  checkOptions(options, LONG_CALL_OPTIONS)
  const listed = async (): Promise<string | undefined> => (await listImages(io)).find((image) => image.name === name)?.id
  const id = (await lookUpId(io, name)) ?? (await listed())
  if (id === undefined) {
    // librbd removes an image by way of the trash, and may have been stopped there.
    const entry = (await listTrash(io)).find((trashed) => trashed.name === name && trashed.source === 'removing')
    if (!entry) throw new RadosError('ENOENT', `image ${io.poolName}/${name} does not exist`)
    return removeTrashed(io, entry, options)
  }
  const owner = await lookUpName(io, id)
  if (owner !== undefined && owner !== name) {
    // A rename stopped before it took the old name away: the image is another's by now.
    await releaseName(io, name)
    return
  }
  await removeById(io, name, id, options)
  await releaseName(io, name)
  await removeFromDirectory(io, name, id)
}

export async function removeTrashed(io: IoCtx, entry: TrashEntry, options: LongCallOptions = {}): Promise<void> {
  // Moved there by half, or half restored: it is an image with a name.
  const name = await lookUpName(io, entry.id)
  if (name !== undefined) {
    await releaseName(io, name)
    await removeFromDirectory(io, name, entry.id)
  }
  await removeById(io, entry.name, entry.id, options, () => setTrashed(io.withFullTry(), { ...entry, state: 'removing' }))
  await forgetTrashed(io, entry.id)
}

/** @throws RadosError EMLINK. */
export function checkNoGroup(image: string, { group }: Header): void {
  if (group) throw new RadosError('EMLINK', `image ${image} belongs to a group: Ceph's 'rbd group image rm' takes it out`)
}

function checkNoSnapshots(image: string, snaps: Header['snaps']): void {
  if (snaps.length === 0) return
  const what = snaps.every(({ namespace }) => namespace === 'trash')
    ? 'removed snapshots that clones still show: those must be flattened or removed first'
    : `${snaps.length} snapshots: they must be removed first`
  throw new RadosError('ENOTEMPTY', `image ${image} has ${what}`)
}

/** All of an image but its name. `onBegin`: nothing stands in the way, and nothing is gone yet. */
async function removeById(io: IoCtx, name: string, id: string, options: LongCallOptions, onBegin?: () => Promise<unknown>): Promise<void> {
  const header = await absent(readHeader(io, id))
  if (!header) {
    await leaveAllParents(io, id)
    await absent(io.remove(objectMapObject(id)))
    return
  }
  const session = await ImageSession.open(io, name, id, { withoutParent: true })
  try {
    checkNoSnapshots(session.spec, session.snaps)
    checkNoGroup(session.spec, session.header)
    if ((await session.peers.list()).length > 0) {
      throw new RadosError(
        'EBUSY',
        `image ${session.spec} is open elsewhere (it has watchers); a client that crashed is forgotten within 30 s`,
      )
    }
    await session.exclusive(async () => {
      await finishRemovals(session)
      checkNoSnapshots(session.spec, session.header.snaps)
      await onBegin?.()
      const objects = objectCount(session.layout, session.header.size)
      const { dataIo, view } = session
      await overObjects(objectsToVisit(session, 0, objects), objects, options, (objectNo) => absent(dataIo.remove(view.oid(objectNo))))
      if (header.parent) await leaveParent(io, header.parent, id, cloneFormatOf(header))
    })
    await tidyParent(io, header)
    await absent(io.remove(objectMapObject(id)))
    await session.releaseLock()
    await absent(io.remove(headerObject(id)))
  } finally {
    await session.close()
  }
  // What stays here is left to `trash purge`.
  if (header.parent) await absent(removeWaitingParent(io, header.parent), 'ENOTEMPTY', 'EBUSY', 'EPERM', 'EACCES', 'EOPNOTSUPP')
}

/** librbd can put a removed parent in the trash, to go with its last clone (rbd_move_parent_to_trash_on_remove). */
async function removeWaitingParent(io: IoCtx, { poolId, namespace, imageId }: ParentSpec): Promise<void> {
  const pool = await openPoolById(io, poolId, namespace, `parent image ${imageId}`)
  const entry = await lookUpTrashed(pool, imageId)
  if (entry.source !== 'user_parent' || entry.state !== 'normal') return
  if (entry.deferredUntil.getTime() <= io.client.env.clock.now()) await removeTrashed(pool, entry)
}
