// The clones of a snapshot. Format 1 clones are listed in `rbd_children` in their own pool, and protection prevents the snapshot's removal.
// Format 2 clones are attached to the snapshot in the parent's header, and their count keeps the snapshot's data.
import { childrenKeys, childrenParent, encode, list, OpFeature, snapAndChild, str } from '../../ceph/encoding/mod.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { lookUpName } from './directory.ts'
import { decodeStored } from './encoding.ts'
import { type ChildSpec, changeHeader, type Header, type ParentSpec, readHeader, sameParent, setChildren, setLineage } from './header.ts'
import { CHILDREN, headerObject } from './names.ts'
import { listNamespaces } from './namespaces.ts'
import { openPoolById } from './pools.ts'

const ATTEMPTS_MAX = 100

export type CloneFormat = 1 | 2
export const cloneFormatOf = ({ opFeatures }: Header): CloneFormat => (opFeatures & OpFeature['clone-child'] ? 2 : 1)

const encodeIds = (ids: readonly string[]): Uint8Array => encode(list(str), ids)
const decodeIds = (bytes: Uint8Array | undefined, what: string): readonly string[] => (bytes ? decodeStored(list(str), bytes, what) : [])

async function changeIds(io: IoCtx, key: string, change: (ids: readonly string[]) => string[]): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const old = (await absent(io.omapGetByKeys(CHILDREN, [key])))?.get(key)
    const ids = change(decodeIds(old, `${io.poolName}/${CHILDREN}`))
    try {
      await io.operate(CHILDREN, (op) => {
        op.create().omapCmp(key, 'eq', old ?? '')
        return ids.length === 0 ? op.omapRmKeys([key]) : op.omapSet([[key, encodeIds(ids)]])
      })
      return
    } catch (error) {
      if (!isCode(error, 'ECANCELED')) throw error
    }
  }
  throw new RadosError('EBUSY', `cannot update ${io.poolName}/${CHILDREN}: other clients keep changing it; try again`)
}

const parentPool = (io: IoCtx, { poolId, namespace, imageId }: ParentSpec): Promise<IoCtx> =>
  openPoolById(io, poolId, namespace, `parent image ${imageId}`)
const specOf = ({ poolId, namespace }: IoCtx, imageId: string): ChildSpec => ({ poolId, namespace, imageId })
const without = (all: readonly ChildSpec[], child: ChildSpec): ChildSpec[] =>
  all.filter(({ poolId, namespace, imageId }) => poolId !== child.poolId || namespace !== child.namespace || imageId !== child.imageId)

/**
 * Repeats a refused change of a parent's header with the method of the class `rbd`. The capability `profile rbd-read-only` permits only these
 * two methods.
 */
const orByClass =
  (pool: IoCtx, method: 'child_attach' | 'child_detach', { imageId, snapId }: ParentSpec, child: ChildSpec) =>
  async (error: unknown): Promise<void> => {
    if (!isCode(error, 'EPERM', 'EACCES')) throw error
    await pool.operate(headerObject(imageId), (op) => op.exec('rbd', method, encode(snapAndChild, { snapId, child })))
  }

/**
 * Registers a clone with its parent. `io` is the clone's pool. @throws RadosError ENOENT if the format is 2 and the snapshot has been
 * removed.
 */
export async function joinParent(io: IoCtx, parent: ParentSpec, id: string, format: CloneFormat = 1): Promise<void> {
  if (format === 1) return changeIds(io, childrenKeys(parent)[0], (ids) => [...new Set([...ids, id])].sort())
  const pool = await parentPool(io, parent)
  await changeHeader(pool, parent.imageId, (header) => {
    if (!header.snaps.some((snap) => snap.id === parent.snapId && snap.namespace !== 'trash')) {
      throw new RadosError('ENOENT', `snapshot ${parent.snapId} of image ${parent.imageId} has been removed`)
    }
    return (op) =>
      setChildren(op, header, parent.snapId, [...without(header.children.get(parent.snapId) ?? [], specOf(io, id)), specOf(io, id)])
  }).catch(orByClass(pool, 'child_attach', parent, specOf(io, id)))
}

export async function leaveParent(io: IoCtx, parent: ParentSpec, id: string, format: CloneFormat): Promise<void> {
  if (format === 2) await absent(detach(io, parent, specOf(io, id)))
  else for (const key of childrenKeys(parent)) await changeIds(io.withFullTry(), key, (ids) => ids.filter((other) => other !== id))
}

async function detach(io: IoCtx, parent: ParentSpec, child: ChildSpec): Promise<void> {
  const pool = (await parentPool(io, parent)).withFullTry()
  await changeHeader(pool, parent.imageId, (header) => {
    const all = header.children.get(parent.snapId) ?? []
    const others = without(all, child)
    return others.length === all.length ? undefined : (op) => setChildren(op, header, parent.snapId, others)
  }).catch(orByClass(pool, 'child_detach', parent, child))
}

/** Converts a cross-namespace clone from an earlier release to format 2. In format 1, librbd cannot find it from its parent. */
export async function upgradeClone(io: IoCtx, clone: Header): Promise<void> {
  const { parent, id } = clone
  if (!parent || parent.namespace === io.namespace || cloneFormatOf(clone) === 2) return
  await joinParent(io, parent, id, 2)
  await changeHeader(
    io,
    id,
    (header) => (op) => setLineage(op, { ...header, opFeatures: header.opFeatures | OpFeature['clone-child'] }, {}),
  )
  await leaveParent(io, parent, id, 1)
}

/** Removes a clone from every parent's list. This is for a clone whose header was never written. */
export async function leaveAllParents(io: IoCtx, id: string): Promise<void> {
  const keys: string[] = []
  try {
    for await (const [key, value] of io.omapEntries(CHILDREN)) {
      if (decodeIds(value, `${io.poolName}/${CHILDREN}`).includes(id)) keys.push(key)
    }
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
  }
  for (const key of keys) await changeIds(io.withFullTry(), key, (ids) => ids.filter((other) => other !== id))
}

/** A clone of a snapshot. */
export interface ChildImage {
  readonly pool: string
  readonly namespace: string
  readonly id: string
  /** The image's name, or undefined if it is in the trash or being created. */
  readonly image: string | undefined
}

/**
 * Returns the clone that an entry refers to, or undefined if a crash left a stale entry. A clone that cannot be inspected is assumed to
 * exist.
 */
async function lookUpChild(pool: IoCtx, id: string, parent: ParentSpec): Promise<ChildImage | undefined> {
  let image: string | undefined
  try {
    // Read the name before the header. A new clone has its name before its entry, and keeps it until it has a header.
    image = await lookUpName(pool, id)
    const header = await absent(readHeader(pool, id))
    if (header ? !(header.parent && sameParent(header.parent, parent)) : image === undefined) return undefined
  } catch (error) {
    if (!isCode(error, 'EPERM', 'EACCES', 'EOPNOTSUPP')) throw error
  }
  return { pool: pool.poolName, namespace: pool.namespace, id, image }
}

/** Returns the encoded lists of a snapshot's clones in one pool. `profile rbd` may read those of other pools only through the class `rbd`. */
async function idListsIn(pool: IoCtx, parent: ParentSpec): Promise<Uint8Array[]> {
  try {
    return [...(await pool.omapGetByKeys(CHILDREN, childrenKeys(parent))).values()]
  } catch (error) {
    if (!isCode(error, 'EPERM', 'EACCES')) throw error
    return pool.operateRead(CHILDREN, (op) => op.exec('rbd', 'get_children', encode(childrenParent, parent)))
  }
}

/** Returns the format 1 clones in all pools, and removes stale entries. */
export async function listedChildren(io: IoCtx, parent: ParentSpec): Promise<ChildImage[]> {
  const children: ChildImage[] = []
  const unlessShut = <T>(call: Promise<T>): Promise<T | undefined> => absent(call, 'EACCES', 'EPERM', 'EOPNOTSUPP')
  await io.client.waitForLatestOsdMap()
  for (const { name } of io.client.listPools()) {
    const root = name === io.poolName ? io : await absent(io.client.openPool(name))
    if (!root) continue
    // Earlier releases also created format 1 clones across namespaces.
    for (const namespace of new Set([parent.namespace, '', ...((await unlessShut(listNamespaces(root))) ?? [])])) {
      const pool = root.withNamespace(namespace)
      const lists = (await unlessShut(idListsIn(pool, parent))) ?? []
      for (const id of new Set(lists.flatMap((value) => decodeIds(value, `${name}/${CHILDREN}`)))) {
        const child = await lookUpChild(pool, id, parent)
        if (child) children.push(child)
        else await unlessShut(leaveParent(pool, parent, id, 1))
      }
    }
  }
  return children
}

/** Returns the format 2 clones, and removes stale entries. */
export async function attachedChildren(io: IoCtx, parent: ParentSpec): Promise<ChildImage[]> {
  const children: ChildImage[] = []
  const header = await readHeader(await parentPool(io, parent), parent.imageId)
  for (const spec of header.children.get(parent.snapId) ?? []) {
    const pool = await absent(openPoolById(io, spec.poolId, spec.namespace, `clone ${spec.imageId}`))
    const child = pool && (await lookUpChild(pool, spec.imageId, parent))
    if (child) children.push(child)
    else await absent(detach(io, parent, spec), 'EACCES', 'EPERM')
  }
  return children
}

export const childrenOf = async (io: IoCtx, parent: ParentSpec): Promise<ChildImage[]> => [
  ...(await listedChildren(io, parent)),
  ...((await absent(attachedChildren(io, parent))) ?? []),
]
