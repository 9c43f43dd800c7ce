// The snapshots in an image's header. A removed snapshot that still has clones stays in the trash under a random name until its last clone
// is detached.
import { compareBytes } from '../../../../base/mod.ts'
import {
  bits64,
  type Codec,
  encode,
  groupSnapDetails,
  type ImageSnap,
  list,
  OpFeature,
  SNAP_HEAD,
  SnapKind,
  type SnapNamespace,
  SnapProtection,
  s64,
  section,
  snapNamespace,
  str,
  struct,
  time,
  timeOf,
  trailing,
  trashSnapDetails,
  USER_SNAP,
  u8,
  u32,
  u64,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { cephInput, nothing, reads, writes } from '../encodings.ts'
import { Table } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { changeOpFeatures, requireFeature, switchOpFeature } from './features.ts'
import { drawUuid } from './ids.ts'
import { header, NO_SNAP_LIMIT, SNAP_PREFIX, snapAt, snapsExcept, storeSnap } from './keys.ts'
import { mirrorSnapDetails } from './mirroring/snapshots.ts'
import { isOldHeader, readOldHeader } from './old-format.ts'
import { dropUnusedParent } from './parents.ts'

const snapKeys = new Table(SNAP_PREFIX, nothing)
const snapInfo = section(1, 1, { id: s64, namespace: snapNamespace, name: str, size: u64, time, childCount: u32 })
const detailsByKind: Readonly<Record<number, Codec<unknown, never>>> = {
  [SnapKind.user]: nothing,
  [SnapKind.group]: groupSnapDetails,
  [SnapKind.trash]: trashSnapDetails,
  [SnapKind.mirror]: mirrorSnapDetails,
}

const isTrash = ({ namespace }: Pick<ImageSnap, 'namespace'>): boolean => namespace.kind === SnapKind.trash
/** Names are unique within a snapshot namespace. The whole trash is one namespace. */
const isNamed = (snap: ImageSnap, name: string, { kind, details }: SnapNamespace): boolean =>
  snap.name === name && snap.namespace.kind === kind && (isTrash(snap) || compareBytes(snap.namespace.details, details) === 0)

/** Fails with EINVAL for the head. */
const snapshot = async (object: ClassObject, id: number): Promise<ImageSnap> => (id === SNAP_HEAD ? fail('EINVAL') : snapAt(id).get(object))
async function unprotected(object: ClassObject, id: number): Promise<ImageSnap> {
  const snap = await snapAt(id).get(object)
  return snap.protection === SnapProtection.unprotected ? snap : fail('EBUSY')
}

export const snapshotMethods: ObjectClass = {
  get_snapcontext: reads(nothing, struct({ seq: u64, newestFirst: list(u64) }), async (object) => ({
    seq: (await header.snapSeq.find(object)) ?? (object.caller.speaksCeph ? fail('ENOENT') : 0),
    newestFirst: (await snapKeys.names(object)).map((hex) => Number.parseInt(hex, 16)).reverse(),
  })),

  snapshot_get: reads(s64, snapInfo, snapshot),
  get_snapshot_name: reads(s64, struct({ name: str }), snapshot),
  get_snapshot_timestamp: reads(s64, struct({ time }), snapshot),
  get_protection_status: reads(s64, struct({ protection: u8 }), async (object, id) =>
    object.exists ? snapshot(object, id) : fail('ENOENT'),
  ),

  set_protection_status: writes(struct({ id: s64, protection: u8 }), async (object, { id, protection }) => {
    await requireFeature(object, 'layering')
    if (protection > SnapProtection.protected) fail('EINVAL')
    await storeSnap(object, { ...(await snapshot(object, id)), protection })
  }),

  // ESTALE means that a newer snapshot was added first. The client then requests another id from the monitors.
  snapshot_add: writes(struct({ name: str, id: bits64, namespace: trailing(snapNamespace) }), async (object, added) => {
    const { name, namespace } = added
    const id = Number(added.id)
    cephInput(detailsByKind[namespace.kind] ?? fail('EINVAL'), namespace.details)
    // Monitors never allocate ids that are too large for a number. This also rejects the id of the head.
    if (BigInt(id) !== added.id) fail('EINVAL')
    if (id < (await header.snapSeq.get(object))) fail('ESTALE')
    const limit = await header.snapLimit.orDefault(object)
    // Ceph checks the limit as it meets each snapshot, so a limit of 0 still allows one.
    for (const [index, other] of (await header.snaps.values(object)).entries()) {
      if (index + 1 >= limit) fail('EDQUOT')
      if (other.id === id || isNamed(other, name, namespace)) fail('EEXIST')
    }
    await storeSnap(object, {
      id,
      name,
      namespace,
      size: Number(await header.size.get(object)),
      protection: SnapProtection.unprotected,
      flags: await header.flags.orDefault(object),
      time: timeOf(object.nowMs),
      childCount: 0,
      parentOverlap: (await header.parent.find(object))?.headOverlap,
    })
    await header.snapSeq.set(object, id)
    if (isTrash(added)) await switchOpFeature(object, 'snap-trash', true)
  }),

  snapshot_rename: writes(struct({ id: s64, name: str }), async (object, { id, name }) => {
    if ((await header.snaps.values(object)).some((other) => isNamed(other, name, USER_SNAP))) fail('EEXIST')
    const snap = await snapAt(id).get(object)
    if (snap.namespace.kind !== SnapKind.user) fail('EINVAL')
    await storeSnap(object, { ...snap, name })
  }),

  snapshot_trash_add: writes(s64, async (object, id) => {
    const snap = await unprotected(object, id)
    if (isTrash(snap)) fail('EEXIST')
    const details = encode(trashSnapDetails, { name: snap.name, kind: snap.namespace.kind })
    await storeSnap(object, { ...snap, name: drawUuid(object), namespace: { kind: SnapKind.trash, details } })
    await switchOpFeature(object, 'snap-trash', true)
  }),

  snapshot_remove: writes(s64, async (object, id) => {
    if ((await unprotected(object, id)).childCount > 0) fail('EBUSY')
    await snapAt(id).discard(object)
    const left = await snapsExcept(object, id)
    const isClone = await dropUnusedParent(object, left)
    const unused = (isClone ? 0 : OpFeature['clone-child']) | (left.some(isTrash) ? 0 : OpFeature['snap-trash'])
    if (unused !== 0) await changeOpFeatures(object, 0, unused)
  }),

  snapshot_get_limit: reads(nothing, u64, (object) => header.snapLimit.orDefault(object)),

  snapshot_set_limit: writes(u64, async (object, limit) => {
    if (limit === NO_SNAP_LIMIT) return header.snapLimit.remove(object)
    const snaps = isOldHeader(object) ? (await readOldHeader(object)).snaps : await snapKeys.names(object)
    if (snaps.length > limit) fail('ERANGE')
    await header.snapLimit.set(object, limit)
  }),
}
