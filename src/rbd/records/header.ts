// The image header, `rbd_header.ID`, with the same omap keys as Ceph's cls_rbd. Every change is one compound operation, guarded by the
// object version that it was computed from. A header is therefore always consistent, and no update is lost.

import { compareUtf8, decodeName, EMPTY_BYTES, ownCopy } from '../../base/mod.ts'
import {
  type Codec,
  childSpec,
  encode,
  groupSpec,
  ImageFeature,
  imageParent,
  imageSnap,
  list,
  milliseconds,
  msOf,
  OpFeature,
  SnapKind,
  SnapProtection,
  s64,
  str,
  timeOf,
  trashSnapDetails,
  u8,
  u64,
  type Value,
} from '../../ceph/encoding/mod.ts'
import { isCode, type Striping } from '../../librados/mod.ts'
import type { IoCtx, WriteOp } from '../../librados/types.ts'
import { RadosError } from '../../librados/types.ts'
import { corrupt, decodeStored, encodeU64 } from './encoding.ts'
import { checkReadable } from './features.ts'
import { headerObject, METADATA_PREFIX, snapChildrenKey, snapshotKey } from './names.ts'

/** Objects of 4 KiB to 32 MiB. */
export const ORDER_MIN = 12
export const ORDER_MAX = 25
const REMOVAL_KEY = 'removing'
const CHANGE_ATTEMPTS_MAX = 100

export interface SnapRecord {
  readonly id: number
  readonly name: string
  readonly size: number
  readonly protection: keyof typeof SnapProtection
  readonly flags: number
  /** 'trash' means that the snapshot's removal has started. */
  readonly namespace: keyof typeof SnapKind
  /** The namespace-specific data, preserved as stored. */
  readonly details?: Uint8Array
  readonly timestampMs: number
  /** The number of format 2 clones. */
  readonly childCount: number
  /** The number of bytes in which the snapshot overlaps the parent, or undefined if it has no parent. */
  readonly parentOverlap: number | undefined
}
export interface ParentSpec {
  readonly poolId: number
  readonly namespace: string
  readonly imageId: string
  readonly snapId: number
}
export interface ParentRecord extends ParentSpec {
  /** The head's overlap with the parent, or undefined if only snapshots refer to the parent. */
  readonly headOverlap: number | undefined
}
export type ChildSpec = Value<typeof childSpec>
export interface Header {
  readonly id: string
  /** The version of the header object, used to guard changes. */
  readonly version: number
  readonly size: number
  readonly order: number
  readonly features: number
  readonly opFeatures: number
  readonly flags: number
  readonly objectPrefix: string
  readonly snapSeq: number
  /** Newest first. */
  readonly snaps: readonly SnapRecord[]
  readonly snapLimit: number
  /** The format 2 clones, by snapshot id. */
  readonly children: ReadonlyMap<number, readonly ChildSpec[]>
  readonly parent: ParentRecord | undefined
  readonly group: Value<typeof groupSpec> | undefined
  readonly stripeUnit: number
  readonly stripeCount: number
  readonly dataPoolId: number | undefined
  readonly createdMs: number
  readonly accessedMs: number
  readonly modifiedMs: number
  readonly metadata: ReadonlyMap<string, string>
}

export const layoutOf = ({ order, stripeUnit, stripeCount }: Header): Striping => ({ objectSize: 2 ** order, stripeUnit, stripeCount })
export const sameParent = (a: ParentSpec, b: ParentSpec): boolean =>
  a.poolId === b.poolId && a.namespace === b.namespace && a.imageId === b.imageId && a.snapId === b.snapId

export const encodeSnap = (snap: SnapRecord): Uint8Array =>
  encode(imageSnap, {
    ...snap,
    protection: SnapProtection[snap.protection],
    namespace: { kind: SnapKind[snap.namespace], details: snap.details ?? EMPTY_BYTES },
    time: timeOf(snap.timestampMs),
  })

const keyOf = <K extends string>(table: Readonly<Record<K, number>>, value: number): K | undefined =>
  (Object.keys(table) as K[]).find((key) => table[key] === value)

function decodeSnap(bytes: Uint8Array, what: string): SnapRecord {
  const { protection, namespace, time, ...snap } = decodeStored(imageSnap, bytes, what)
  if (!Number.isSafeInteger(snap.size)) corrupt(what, `${snap.size} is out of range`)
  return {
    ...snap,
    protection: keyOf(SnapProtection, protection) ?? corrupt(what, 'unknown protection status'),
    namespace: keyOf(SnapKind, namespace.kind) ?? corrupt(what, `unsupported snapshot namespace ${namespace.kind}`),
    details: ownCopy(namespace.details),
    timestampMs: msOf(time),
  }
}

/** Moves a snapshot to the trash namespace. librbd finds trashed snapshots by name, so their names must be unique. */
export const trashed = (snap: SnapRecord): SnapRecord => ({
  ...snap,
  name: `removed-${snap.id}`,
  namespace: 'trash',
  details: encode(trashSnapDetails, { name: snap.name, kind: SnapKind[snap.namespace] }),
})

export const encodeParent = (parent: ParentRecord): Uint8Array => encode(imageParent, parent)

/** @throws RadosError ENOENT, EIO (corrupt; the message names the object and key), EOPNOTSUPP (unsupported features). */
export async function readHeader(io: IoCtx, id: string, signal?: AbortSignal): Promise<Header> {
  const oid = headerObject(id)
  for (let attempt = 0; ; attempt++) {
    const omap = new Map<string, Uint8Array>()
    const [stat, first] = await io.operateRead(oid, (op) => op.stat().omapGet(), { signal })
    try {
      for (let page = first; ; ) {
        for (const [key, value] of page.entries) omap.set(key, value)
        const after = page.entries.at(-1)?.[0]
        if (!page.more || after === undefined) break
        page = (await io.operateRead(oid, (op) => op.assertVersion(stat.version).omapGet({ after }), { signal }))[0]
      }
      return parseHeader(`${io.poolName}/${oid}`, id, stat.version, omap)
    } catch (error) {
      // The header changed between two pages.
      if (!isCode(error, 'ERANGE', 'EOVERFLOW') || attempt === CHANGE_ATTEMPTS_MAX) throw error
    }
  }
}

/** Reads one snapshot's record, or returns undefined if the image has no such snapshot. @throws RadosError ENOENT, EIO. */
export async function readSnap(io: IoCtx, id: string, snapId: number, signal?: AbortSignal): Promise<SnapRecord | undefined> {
  const [oid, key] = [headerObject(id), snapshotKey(snapId)]
  const value = (await io.omapGetByKeys(oid, [key], { signal })).get(key)
  return value && decodeSnap(value, `${io.poolName}/${oid}: key ${key}`)
}

/** Records that the image's data is about to be removed. The mark stays until the header is removed. */
export const markRemoval = (io: IoCtx, id: string): Promise<unknown> =>
  io.operate(headerObject(id), (op) => op.assertExists().omapSet([[REMOVAL_KEY, EMPTY_BYTES]]))

/** @throws RadosError ENOENT if the header is gone. */
export const hasRemovalMark = async (io: IoCtx, id: string, signal?: AbortSignal): Promise<boolean> =>
  (await io.omapGetByKeys(headerObject(id), [REMOVAL_KEY], { signal })).has(REMOVAL_KEY)

/** Reads what decides whether the head's missing data is a hole. @throws RadosError ENOENT if the header is gone. */
export async function readHeadState(io: IoCtx, id: string, signal?: AbortSignal): Promise<{ hasRemovalMark: boolean; size: number }> {
  const oid = headerObject(id)
  const omap = await io.omapGetByKeys(oid, [REMOVAL_KEY, 'size'], { signal })
  const size = decodeStored(u64, omap.get('size') ?? corrupt(`${oid}: key size`, 'the key is missing'), `${oid}: key size`)
  return { hasRemovalMark: omap.has(REMOVAL_KEY), size }
}

function parseHeader(oid: string, id: string, version: number, omap: ReadonlyMap<string, Uint8Array>): Header {
  const bad = (key: string, why: string): never => corrupt(`${oid}: key ${key}`, why)
  const maybe = <T>(key: string, codec: Codec<T, never>): T | undefined => {
    const bytes = omap.get(key)
    return bytes && decodeStored(codec, bytes, `${oid}: key ${key}`)
  }
  const field = <T>(key: string, codec: Codec<T, never>, fallback?: T): T => maybe(key, codec) ?? fallback ?? bad(key, 'the key is missing')
  const number = (key: string, fallback?: number): number => {
    const n = field(key, u64, fallback)
    return Number.isSafeInteger(n) ? n : bad(key, `${n} is out of range`)
  }

  const features = number('features')
  checkReadable(oid, features)
  const order = field('order', u8)
  if (order < ORDER_MIN || order > ORDER_MAX) bad('order', `${order} is outside the range ${ORDER_MIN} to ${ORDER_MAX}`)
  const stripeUnit = number('stripe_unit', 2 ** order)
  const stripeCount = number('stripe_count', 1)
  if (stripeUnit < 1 || 2 ** order % stripeUnit !== 0) bad('stripe_unit', `${stripeUnit} is not a divisor of the object size ${2 ** order}`)
  if (stripeCount < 1) bad('stripe_count', 'the value is zero')
  const objectPrefix = field('object_prefix', str)
  if (!/^rbd_data\./.test(objectPrefix)) bad('object_prefix', "the value does not start with 'rbd_data.'")
  const snapSeq = number('snap_seq', 0)
  const snaps: SnapRecord[] = []
  const children = new Map<number, readonly ChildSpec[]>()
  const metadata = new Map<string, string>()
  for (const [key, value] of omap) {
    if (key.startsWith('snapshot_')) {
      const snap = decodeSnap(value, `${oid}: key ${key}`)
      if (snapshotKey(snap.id) !== key) bad(key, `the value belongs to snapshot ${snap.id}`)
      if (snap.id > snapSeq) bad('snap_seq', `${snapSeq} is lower than the id of snapshot ${snap.id}`)
      snaps.push(snap)
      if (snap.childCount > 0) children.set(snap.id, field(snapChildrenKey(snap.id), list(childSpec)))
    } else if (key.startsWith(METADATA_PREFIX)) metadata.set(key.slice(METADATA_PREFIX.length), decodeName(value))
  }
  const parent = maybe('parent', imageParent)
  return {
    id,
    version,
    size: number('size'),
    order,
    features,
    opFeatures: number('op_features', 0),
    flags: number('flags', 0),
    objectPrefix,
    snapSeq,
    snaps: snaps.sort((a, b) => b.id - a.id),
    snapLimit: field('snap_limit', u64, Number.POSITIVE_INFINITY),
    children,
    parent: parent && parent.poolId >= 0 && parent.imageId !== '' && parent.snapId >= 0 ? parent : undefined,
    group: maybe('rbd_group_ref', groupSpec),
    stripeUnit,
    stripeCount,
    dataPoolId: features & ImageFeature['data-pool'] ? field('data_pool_id', s64) : undefined,
    createdMs: field('create_timestamp', milliseconds, 0),
    accessedMs: field('access_timestamp', milliseconds, 0),
    modifiedMs: field('modify_timestamp', milliseconds, 0),
    metadata,
  }
}

type Settings = 'size' | 'order' | 'features' | 'opFeatures' | 'objectPrefix' | 'parent' | 'stripeUnit' | 'stripeCount' | 'dataPoolId'

export type ImageDates = Pick<Header, 'createdMs' | 'accessedMs' | 'modifiedMs'>
export const dateEntries = ({ createdMs, accessedMs, modifiedMs }: ImageDates): [string, Uint8Array][] => [
  ['create_timestamp', encode(milliseconds, createdMs)],
  ['access_timestamp', encode(milliseconds, accessedMs)],
  ['modify_timestamp', encode(milliseconds, modifiedMs)],
]
export const setSnapLimit = (op: WriteOp, limit: number | undefined): WriteOp =>
  limit === undefined ? op.omapRmKeys(['snap_limit']) : op.omapSet([['snap_limit', encodeU64(limit)]])

/** The omap of a new header. */
export function headerEntries(header: Pick<Header, Settings | 'createdMs'>): [string, Uint8Array][] {
  const { order, opFeatures, stripeUnit, stripeCount, dataPoolId, parent, createdMs } = header
  const entries: [string, Uint8Array][] = [
    ['size', encodeU64(header.size)],
    ['order', encode(u8, order)],
    ['features', encodeFeatures(header.features, opFeatures)],
    ['object_prefix', encode(str, header.objectPrefix)],
    ['snap_seq', encodeU64(0)],
    ...dateEntries({ createdMs, accessedMs: createdMs, modifiedMs: createdMs }),
  ]
  if (opFeatures !== 0) entries.push(['op_features', encodeU64(opFeatures)])
  if (dataPoolId !== undefined) entries.push(['data_pool_id', encode(s64, dataPoolId)])
  if (stripeUnit !== 2 ** order || stripeCount !== 1)
    entries.push(['stripe_unit', encodeU64(stripeUnit)], ['stripe_count', encodeU64(stripeCount)])
  if (parent) entries.push(['parent', encodeParent(parent)])
  return entries
}
const encodeFeatures = (features: number, opFeatures: number): Uint8Array =>
  encodeU64(opFeatures === 0 ? features & ~ImageFeature.operations : features | ImageFeature.operations)

/** Computes a change from the current header. Returns undefined if nothing needs to change. */
export type HeaderChange = (header: Header) => ((op: WriteOp) => unknown) | undefined

/** Applies one atomic change to the newest header. @throws the errors of `change`, or EBUSY if other clients keep changing the header. */
export async function changeHeader(io: IoCtx, id: string, change: HeaderChange): Promise<void> {
  for (let attempt = 0; attempt < CHANGE_ATTEMPTS_MAX; attempt++) {
    const header = await readHeader(io, id)
    const build = change(header)
    if (!build) return
    try {
      await io.operate(headerObject(id), (op) => build(op.assertVersion(header.version)))
      return
    } catch (error) {
      if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
    }
  }
  throw new RadosError('EBUSY', `cannot update ${io.poolName}/${headerObject(id)}: other clients keep changing it; try again`)
}

export const snapEntry = (snap: SnapRecord): [string, Uint8Array] => [snapshotKey(snap.id), encodeSnap(snap)]
export const setSnap = (op: WriteOp, snap: SnapRecord): WriteOp => op.omapSet([snapEntry(snap)])

/** Omitted fields stay unchanged. */
export type Lineage = Partial<Pick<Header, 'size' | 'parent' | 'snaps'>>

/**
 * Writes the size, parent and snapshots. Also updates the operation features, and removes the parent record once nothing overlaps the
 * parent.
 */
export function setLineage(op: WriteOp, header: Header, { size, parent = header.parent, snaps = header.snaps }: Lineage): void {
  const entries = new Map<string, Uint8Array>()
  const [before, left] = [new Set(header.snaps), new Set(snaps.map(({ id }) => id))]
  const gone = header.snaps.flatMap(({ id }) => (left.has(id) ? [] : [snapshotKey(id)]))
  for (const snap of snaps) if (!before.has(snap)) entries.set(snapshotKey(snap.id), encodeSnap(snap))
  if (size !== undefined) entries.set('size', encodeU64(size))

  let opFeatures = header.opFeatures & ~(OpFeature['clone-parent'] | OpFeature['snap-trash'])
  if (snaps.some(({ childCount }) => childCount > 0)) opFeatures |= OpFeature['clone-parent']
  if (snaps.some(({ namespace }) => namespace === 'trash')) opFeatures |= OpFeature['snap-trash']
  if (parent && (parent.headOverlap !== undefined || snaps.some(({ parentOverlap }) => parentOverlap !== undefined))) {
    entries.set('parent', encodeParent(parent))
  } else {
    gone.push('parent')
    opFeatures &= ~OpFeature['clone-child']
  }
  entries.set('features', encodeFeatures(header.features, opFeatures))
  if (opFeatures === 0) gone.push('op_features')
  else entries.set('op_features', encodeU64(opFeatures))
  op.omapSet([...entries]).omapRmKeys(gone)
}

/** Sets the format 2 clones of one snapshot. */
export function setChildren(op: WriteOp, header: Header, snapId: number, children: readonly ChildSpec[]): void {
  const sorted = children.toSorted(
    (a, b) => a.poolId - b.poolId || compareUtf8(a.namespace, b.namespace) || compareUtf8(a.imageId, b.imageId),
  )
  if (sorted.length === 0) op.omapRmKeys([snapChildrenKey(snapId)])
  else op.omapSet([[snapChildrenKey(snapId), encode(list(childSpec), sorted)]])
  setLineage(op, header, { snaps: header.snaps.map((snap) => (snap.id === snapId ? { ...snap, childCount: sorted.length } : snap)) })
}
