// The clones of a snapshot. Format 1 clones are listed in `rbd_children` in their own pool, and format 2 clones in their parent's header.
import { compareUtf8 } from '../../../../base/mod.ts'
import {
  childrenKeys,
  childrenParent,
  childSpec,
  type ImageSnap,
  list,
  SnapKind,
  s64,
  snapAndChild,
  str,
  struct,
  type Value,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { reads, writes } from '../encodings.ts'
import { hex16, Table } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { switchOpFeature } from './features.ts'
import { snapAt, snapsExcept, storeSnap } from './keys.ts'

type Parent = Value<typeof childrenParent>
type Child = Value<typeof childSpec>

const listed = new Table('', list(str))
const parentAndId = struct({ parent: childrenParent, id: str })

async function idsOf(object: ClassObject, parent: Parent): Promise<Set<string>> {
  const ids = new Set<string>()
  for (const key of childrenKeys(parent)) for (const id of await listed.at(key).orDefault(object)) ids.add(id)
  return ids
}
const sorted = (ids: Set<string>): string[] => [...ids].sort(compareUtf8)
async function storeIds(object: ClassObject, parent: Parent, ids: Set<string>): Promise<void> {
  const keys = childrenKeys(parent)
  if (object.exists || ids.size === 0) await object.omapRm(keys)
  if (ids.size > 0) await listed.at(keys[0]).set(object, sorted(ids))
}

const attached = new Table('snap_children_', list(childSpec))
const compareChildren = (a: Child, b: Child): number =>
  a.poolId - b.poolId || compareUtf8(a.namespace, b.namespace) || compareUtf8(a.imageId, b.imageId)

async function storeAttached(object: ClassObject, snap: ImageSnap, children: readonly Child[], childCount: number): Promise<void> {
  const field = attached.at(hex16(snap.id))
  await (children.length > 0 ? field.set(object, children.toSorted(compareChildren)) : field.discard(object))
  await storeSnap(object, { ...snap, childCount })
}

export const childrenMethods: ObjectClass = {
  get_children: reads(childrenParent, list(str), async (object, parent) => {
    const ids = await idsOf(object, parent)
    return ids.size > 0 ? sorted(ids) : fail('ENOENT')
  }),

  add_child: writes(parentAndId, async (object, { parent, id }) => {
    const ids = await idsOf(object, parent)
    if (ids.has(id)) fail('EEXIST')
    await storeIds(object, parent, ids.add(id))
  }),

  remove_child: writes(parentAndId, async (object, { parent, id }) => {
    const ids = await idsOf(object, parent)
    if (!ids.delete(id)) fail('ENOENT')
    await storeIds(object, parent, ids)
  }),

  children_list: reads(s64, list(childSpec), async (object, snapId) => {
    await snapAt(snapId).get(object)
    return attached.at(hex16(snapId)).get(object)
  }),

  child_attach: writes(snapAndChild, async (object, { snapId, child }) => {
    const snap = await snapAt(snapId).get(object)
    if (snap.namespace.kind === SnapKind.trash) fail('ENOENT')
    const others = await attached.at(hex16(snapId)).orDefault(object)
    if (others.some((other) => compareChildren(other, child) === 0)) fail('EEXIST')
    await storeAttached(object, snap, [...others, child], snap.childCount + 1)
    await switchOpFeature(object, 'clone-parent', true)
  }),

  child_detach: writes(snapAndChild, async (object, { snapId, child }) => {
    const snap = await snapAt(snapId).get(object)
    const all = await attached.at(hex16(snapId)).orDefault(object)
    if (snap.childCount !== all.length) fail('EINVAL')
    const others = all.filter((other) => compareChildren(other, child) !== 0)
    if (others.length === all.length) fail('ENOENT')
    await storeAttached(object, snap, others, others.length)
    if (others.length > 0 || (await snapsExcept(object, snapId)).some(({ childCount }) => childCount > 0)) return
    await switchOpFeature(object, 'clone-parent', false)
  }),
}
