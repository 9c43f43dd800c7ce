// The parent of a clone. The header stores the parent once. The head and each snapshot store their overlap, the number of parent bytes that
// they expose. get_parent, set_parent and remove_parent serve clients without namespace support, and fail with EXDEV if the parent is in a
// namespace.
import { compareBytes } from '../../../../base/mod.ts'
import {
  bool,
  encode,
  type ImageSnap,
  type imageParent,
  optional,
  parentSpec,
  SNAP_HEAD,
  s64,
  str,
  struct,
  trailing,
  u64,
  type Value,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { hasFeature, requireFeature, switchOpFeature } from './features.ts'
import { header, snapAt, storeSnap } from './keys.ts'

type ParentSpec = Value<typeof parentSpec>
const flatParent = struct({ poolId: s64, imageId: str, snapId: s64, overlap: u64 })

const showsParent = ({ parentOverlap }: ImageSnap): boolean => parentOverlap !== undefined
const isSame = (a: ParentSpec, b: ParentSpec): boolean => compareBytes(encode(parentSpec, a), encode(parentSpec, b)) === 0

async function parentOf(object: ClassObject): Promise<Value<typeof imageParent>> {
  return object.exists ? header.parent.orDefault(object) : fail('ENOENT')
}
async function flatParentOf(object: ClassObject): Promise<Value<typeof imageParent>> {
  const parent = await parentOf(object)
  return parent.namespace === '' ? parent : fail('EXDEV')
}

/** Removes the parent once neither the head nor any snapshot refers to it. */
export async function dropUnusedParent(object: ClassObject, snaps: readonly ImageSnap[]): Promise<void> {
  if ((await parentOf(object)).headOverlap !== undefined || snaps.some(showsParent)) return
  await header.parent.remove(object)
  await switchOpFeature(object, 'clone-child', false)
}

/** A detached head may be reattached to the same parent. Any other change of parent requires `replace`. */
async function attach(object: ClassObject, spec: ParentSpec, overlap: number, replace: boolean): Promise<void> {
  await requireFeature(object, 'layering')
  if (spec.poolId < 0 || spec.imageId === '' || spec.snapId === SNAP_HEAD || overlap === 0) fail('EINVAL')
  const old = await header.parent.find(object)
  if (old && !replace && (old.headOverlap !== undefined || !isSame(old, spec))) fail('EEXIST')
  await header.parent.set(object, { ...spec, headOverlap: Math.min(overlap, Number(await header.size.get(object))) })
}

async function detach(object: ClassObject, parent: Value<typeof imageParent>): Promise<void> {
  await requireFeature(object, 'layering')
  if (parent.headOverlap === undefined) fail('ENOENT')
  await header.parent.set(object, { ...parent, headOverlap: undefined })
  const showing = (await header.snaps.values(object)).filter(showsParent)
  const isDeep = await hasFeature(object, 'deep-flatten')
  if (isDeep) for (const snap of showing) await storeSnap(object, { ...snap, parentOverlap: undefined })
  await dropUnusedParent(object, isDeep ? [] : showing)
}

export const parentMethods: ObjectClass = {
  parent_get: reads(nothing, parentSpec, parentOf),

  parent_overlap_get: reads(s64, optional(u64), async (object, snapId) => {
    if (snapId === SNAP_HEAD) return (await parentOf(object)).headOverlap
    const snap = await snapAt(snapId).find(object)
    return !snap && (await hasFeature(object, 'layering')) ? fail('ENOENT') : snap?.parentOverlap
  }),

  parent_attach: writes(struct({ spec: parentSpec, overlap: u64, replace: trailing(bool) }), (object, { spec, overlap, replace }) =>
    attach(object, spec, overlap, replace),
  ),
  parent_detach: writes(nothing, async (object) => detach(object, await parentOf(object))),

  get_parent: reads(s64, flatParent, async (object, snapId) => {
    const parent = await flatParentOf(object)
    if (snapId === SNAP_HEAD) return { ...parent, overlap: parent.headOverlap }
    const overlap = (await snapAt(snapId).find(object))?.parentOverlap
    return overlap === undefined ? parentSpec.absent : { ...parent, overlap }
  }),
  set_parent: writes(flatParent, (object, { overlap, ...spec }) => attach(object, { ...spec, namespace: '' }, overlap, false)),
  remove_parent: writes(nothing, async (object) => detach(object, await flatParentOf(object))),
}
