// The clones of a snapshot. Those of format 1 are listed in `rbd_children` of their own pool, and the snapshot's protection keeps it for them.
// Those of format 2 are attached to the snapshot in the parent's header, where their count keeps it.
import { childrenKeys, encode, list, OpFeature, str } from '../../ceph/encoding/mod.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { lookUpName } from './directory.ts'
import { decodeStored } from './encoding.ts'
import { type ChildSpec, changeHeader, type Header, type ParentSpec, readHeader, sameParent, setChildren, setLineage } from './header.ts'
import { CHILDREN } from './names.ts'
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
  throw new RadosError('EBUSY', `${io.poolName}/${CHILDREN} is changed by others all the time`)
}

const parentPool = (io: IoCtx, { poolId, namespace, imageId }: ParentSpec): Promise<IoCtx> =>
  openPoolById(io, poolId, namespace, `parent image ${imageId}`)
const specOf = ({ poolId, namespace }: IoCtx, imageId: string): ChildSpec => ({ poolId, namespace, imageId })
const without = (all: readonly ChildSpec[], child: ChildSpec): ChildSpec[] =>
  all.filter(({ poolId, namespace, imageId }) => poolId !== child.poolId || namespace !== child.namespace || imageId !== child.imageId)

/** `io`: the clone's pool. @throws RadosError ENOENT: in format 2, the snapshot has been removed. */
export async function joinParent(io: IoCtx, parent: ParentSpec, id: string, format: CloneFormat = 1): Promise<void> {
  if (format === 1) return changeIds(io, childrenKeys(parent)[0], (ids) => [...new Set([...ids, id])].sort())
  await changeHeader(await parentPool(io, parent), parent.imageId, (header) => {
    if (!header.snaps.some((snap) => snap.id === parent.snapId && snap.namespace !== 'trash')) {
      throw new RadosError('ENOENT', `snapshot ${parent.snapId} of image ${parent.imageId} has been removed`)
    }
    return (op) =>
      setChildren(op, header, parent.snapId, [...without(header.children.get(parent.snapId) ?? [], specOf(io, id)), specOf(io, id)])
  })
}

export async function leaveParent(io: IoCtx, parent: ParentSpec, id: string, format: CloneFormat): Promise<void> {
  if (format === 2) await absent(detach(io, parent, specOf(io, id)))
  else for (const key of childrenKeys(parent)) await changeIds(io.withFullTry(), key, (ids) => ids.filter((other) => other !== id))
}

async function detach(io: IoCtx, parent: ParentSpec, child: ChildSpec): Promise<void> {
  await changeHeader((await parentPool(io, parent)).withFullTry(), parent.imageId, (header) => {
    const all = header.children.get(parent.snapId) ?? []
    const others = without(all, child)
    return others.length === all.length ? undefined : (op) => setChildren(op, header, parent.snapId, others)
  })
}

/** Gives format 2 to a clone that an earlier release made across namespaces: in format 1 librbd does not see it from its parent. */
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

/** Takes a clone out of every parent's list: for one whose header never came to be. */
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

export interface ChildImage {
  readonly pool: string
  readonly namespace: string
  readonly id: string
  /** Undefined: it is in the trash, or being made. */
  readonly image: string | undefined
}

/** The clone that an entry names; undefined where a crash has left the entry behind. One that we cannot look at counts. */
async function lookUpChild(pool: IoCtx, id: string, parent: ParentSpec): Promise<ChildImage | undefined> {
  let image: string | undefined
  try {
    // In this order: a new clone has its name before its entry, and keeps it until it has a header.
    image = await lookUpName(pool, id)
    const header = await absent(readHeader(pool, id))
    if (header ? !(header.parent && sameParent(header.parent, parent)) : image === undefined) return undefined
  } catch (error) {
    if (!isCode(error, 'EPERM', 'EACCES', 'EOPNOTSUPP')) throw error
  }
  return { pool: pool.poolName, namespace: pool.namespace, id, image }
}

/** Clones of format 1 in all pools. Entries that were left behind are cleared away. */
export async function listedChildren(io: IoCtx, parent: ParentSpec): Promise<ChildImage[]> {
  const children: ChildImage[] = []
  const unlessShut = <T>(call: Promise<T>): Promise<T | undefined> => absent(call, 'EACCES', 'EPERM', 'EOPNOTSUPP')
  await io.client.waitForLatestOsdMap()
  for (const { name } of io.client.listPools()) {
    const root = name === io.poolName ? io : await absent(io.client.openPool(name))
    if (!root) continue
    // Earlier releases made such clones across namespaces too.
    for (const namespace of new Set([parent.namespace, '', ...((await unlessShut(listNamespaces(root))) ?? [])])) {
      const pool = root.withNamespace(namespace)
      const lists = (await unlessShut(pool.omapGetByKeys(CHILDREN, childrenKeys(parent)))) ?? []
      for (const id of new Set([...lists].flatMap(([, value]) => decodeIds(value, `${name}/${CHILDREN}`)))) {
        const child = await lookUpChild(pool, id, parent)
        if (child) children.push(child)
        else await unlessShut(leaveParent(pool, parent, id, 1))
      }
    }
  }
  return children
}

/** The same for format 2. */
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
