// Snapshots of an image: made, named, protected, removed, and the head set back to one.

import { isNameLonger, range } from '../../base/mod.ts'
import { ObjectState, ObjectStates } from '../../ceph/encoding/mod.ts'
import { absent, checkText, isCode, objectCount } from '../../librados/mod.ts'
import { type CallOptions, RadosError } from '../../librados/types.ts'
import { listedChildren } from '../records/children.ts'
import { encodeU64 } from '../records/encoding.ts'
import { FLAG_FAST_DIFF_INVALID, FLAG_OBJECT_MAP_INVALID } from '../records/features.ts'
import { type Header, type SnapRecord, setSnap, trashed } from '../records/header.ts'
import { objectMapObject } from '../records/names.ts'
import { saveStates } from '../records/object-map.ts'
import { asParent, changeLineage, finishRemovals, withLineage } from './lineage.ts'
import { type LongCallOptions, objectsToVisit, overObjects, shrink } from './resize.ts'
import { findSnap, type ImageSession } from './session.ts'

const OVERTAKEN_MAX = 100

export interface SnapshotInfo {
  readonly id: number
  readonly name: string
  /** Bytes of the image then. */
  readonly size: number
  /** Also while it is being unprotected. */
  readonly protected: boolean
  readonly timestamp: Date
  readonly namespace: SnapRecord['namespace']
}
export interface SnapshotOptions extends CallOptions {
  /** Users of librbd are not asked to hold still for it. */
  skipQuiesce?: boolean | undefined
  /** It is taken although one of them cannot. */
  ignoreQuiesceError?: boolean | undefined
}
export const snapshotInfo = (snap: SnapRecord): SnapshotInfo => ({
  id: snap.id,
  name: snap.name,
  size: snap.size,
  protected: snap.protection !== 'unprotected',
  timestamp: new Date(snap.timestampMs),
  namespace: snap.namespace,
})

export const isSnapName = (name: string): boolean => /^[^/@]+$/.test(name) && !isNameLonger(name, 1024)
/** @throws RadosError EINVAL. */
function checkSnapName(name: string): void {
  if (!isSnapName(name)) {
    throw new RadosError('EINVAL', `not a snapshot name: '${name}' (1 to 1024 bytes without / and @)`)
  }
  checkText('the snapshot name', name)
}
function checkFree(session: ImageSession, header: Header, name: string): void {
  if (header.snaps.some((snap) => snap.namespace === 'user' && snap.name === name)) {
    throw new RadosError('EEXIST', `image ${session.spec} already has a snapshot '${name}'`)
  }
}

function checkCanAddSnapshot(session: ImageSession, header: Header, name: string): void {
  checkFree(session, header, name)
  if (header.snaps.length < header.snapLimit) return
  throw new RadosError('EDQUOT', `image ${session.spec} has reached its limit of ${header.snapLimit} snapshots`)
}

/** Every write that was acknowledged before is in it. @throws RadosError EEXIST, EDQUOT. */
export async function createSnapshot(session: ImageSession, name: string, options: SnapshotOptions = {}): Promise<number> {
  checkSnapName(name)
  session.checkWritable()
  const create = (): Promise<number> =>
    withLineage(session, options, async () => {
      await finishRemovals(session)
      for (let attempt = 1; ; attempt++) {
        try {
          return await addSnapshot(session, name)
        } catch (error) {
          if (!isCode(error, 'ESTALE') || attempt === OVERTAKEN_MAX) throw error
        }
      }
    })
  // Before the lock is taken: who freezes a file system writes.
  return options.skipQuiesce ? create() : session.peers.quiesced(session.spec, options.ignoreQuiesceError ?? false, create)
}

/** With the gate closed. @throws RadosError ESTALE: the image has no lock, and a snapshot of another client has overtaken this one. */
async function addSnapshot(session: ImageSession, name: string): Promise<number> {
  checkCanAddSnapshot(session, session.header, name)
  const id = await session.bareDataIo.createSelfManagedSnap()
  const states = session.objectMap?.states
  try {
    if (states) await saveStates(session.io, objectMapObject(session.id, id), states)
    await session.change((header) => {
      checkCanAddSnapshot(session, header, name)
      if (header.snapSeq >= id) throw new RadosError('ESTALE', `image ${session.spec} has a newer snapshot than ${id}`)
      const snap: SnapRecord = {
        id,
        name,
        size: header.size,
        protection: 'unprotected',
        flags: header.flags & (FLAG_OBJECT_MAP_INVALID | FLAG_FAST_DIFF_INVALID),
        namespace: 'user',
        timestampMs: session.io.client.env.clock.now(),
        childCount: 0,
        parentOverlap: header.parent?.headOverlap,
      }
      return (op) => setSnap(op.omapSet([['snap_seq', encodeU64(id)]]), snap)
    })
  } catch (error) {
    if (!isCode(error, 'EEXIST', 'EDQUOT', 'ESTALE')) throw error
    await absent(session.io.remove(objectMapObject(session.id, id)))
    await session.bareDataIo.removeSelfManagedSnap(id)
    throw error
  }
  // From here on an object is dirty once it is written to.
  if (states && session.has('fast-diff')) {
    await session.objectMap?.replace(states.mapped((state) => (state === ObjectState.exists ? ObjectState.existsClean : state)))
  }
  return id
}

/** @throws RadosError ENOENT, EBUSY (protected). */
export async function removeSnapshot(session: ImageSession, name: string, options: CallOptions = {}): Promise<void> {
  await withLineage(session, options, async () => {
    await changeLineage(session, (header) => {
      const snap = findSnap(session.spec, header, name)
      if (snap.protection !== 'unprotected') throw new RadosError('EBUSY', `snapshot ${session.spec}@${name} is protected`)
      return { snaps: header.snaps.map((other) => (other === snap ? trashed(snap) : other)) }
    })
    await finishRemovals(session)
  })
}

export async function renameSnapshot(session: ImageSession, from: string, to: string): Promise<void> {
  checkSnapName(to)
  await session.exclusive(() =>
    session.change((header) => {
      const snap = findSnap(session.spec, header, from)
      if (from === to) return undefined
      checkFree(session, header, to)
      return (op) => setSnap(op, { ...snap, name: to })
    }),
  )
}

/** @throws RadosError EBUSY when it is protected already, as `rbd snap protect`. */
export async function protectSnapshot(session: ImageSession, name: string): Promise<void> {
  if (!session.has('layering')) throw new RadosError('EOPNOTSUPP', `image ${session.spec} has no feature layering`)
  await session.exclusive(() =>
    session.change((header) => {
      const snap = findSnap(session.spec, header, name)
      if (snap.protection === 'protected') throw new RadosError('EBUSY', `snapshot ${session.spec}@${name} is already protected`)
      return (op) => setSnap(op, { ...snap, protection: 'protected' })
    }),
  )
}

/** Clones of format 1 are looked for while no new one can be made; those of format 2 need no protection. @throws RadosError EINVAL (not protected), EBUSY (it has clones). */
export async function unprotectSnapshot(session: ImageSession, name: string): Promise<void> {
  await session.exclusive(async () => {
    const setTo = (protection: SnapRecord['protection']): Promise<void> =>
      session.change((header) => {
        const snap = findSnap(session.spec, header, name)
        if (snap.protection === 'unprotected') throw new RadosError('EINVAL', `snapshot ${session.spec}@${name} is not protected`)
        return (op) => setSnap(op, { ...snap, protection })
      })
    await setTo('unprotecting')
    const children = await listedChildren(session.io, asParent(session, session.snap(name).id))
    if (children.length > 0) {
      await setTo('protected')
      const names = children.map((child) => `${child.pool}/${child.image ?? child.id}`)
      throw new RadosError('EBUSY', `snapshot ${session.spec}@${name} has clones: ${names.join(', ')}`)
    }
    await setTo('unprotected')
  })
}

/** The head becomes what the snapshot is. Stopped in between, its objects are partly the one, partly the other: it is to be done again. */
export async function rollbackTo(session: ImageSession, name: string, options: LongCallOptions = {}): Promise<void> {
  await withLineage(session, options, async () => {
    await finishRemovals(session)
    const snap = findSnap(session.spec, session.header, name)
    const target = await session.snapshotStates(snap)
    if (session.header.size > snap.size) await shrink(session, snap.size)
    const { layout } = session
    const objects = objectCount(layout, Math.max(snap.size, session.header.size))
    const map = session.objectMap
    if (map) {
      // Whatever exists now or then may exist while it goes on; and all of it differs from the newest snapshot, for all we know.
      const both = map.states.resized(objects).mapped(() => ObjectState.pending)
      for (const n of target ? target.existing(0, objects) : range(0, objects)) both.set(n, ObjectState.pending)
      await map.replace(both)
    }
    const { dataIo, view } = session
    const exact = new ObjectStates(map ? objects : 0)
    await overObjects(objectsToVisit(session, 0, objects), objects, options, async (objectNo) => {
      await absent(dataIo.rollback(view.oid(objectNo), snap.id))
      if (!map) return
      // A map may say too much, which does no harm unless there is a parent.
      const exists =
        target && !snap.parentOverlap ? target.get(objectNo) !== ObjectState.nonexistent : await absent(dataIo.stat(view.oid(objectNo)))
      if (exists) exact.set(objectNo, ObjectState.exists)
    })
    await changeLineage(session, ({ parent }) => ({ size: snap.size, parent: parent && { ...parent, headOverlap: snap.parentOverlap } }))
    await map?.replace(exact)
  })
}
