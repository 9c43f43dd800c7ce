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

type Parent = Value<typeof imageParent>
type ParentSpec = Value<typeof parentSpec>
const flatParent = struct({ poolId: s64, imageId: str, snapId: s64, overlap: u64 })

const showsParent = ({ parentOverlap }: ImageSnap): boolean => parentOverlap !== undefined
const isSame = (a: ParentSpec, b: ParentSpec): boolean => compareBytes(encode(parentSpec, a), encode(parentSpec, b)) === 0

async function parentOf(object: ClassObject): Promise<Parent> {
  return object.exists ? header.parent.orDefault(object) : fail('ENOENT')
}
const flat = (parent: Parent): Parent => (parent.namespace === '' ? parent : fail('EXDEV'))

/** Removes the parent if neither the head nor one of `snaps` refers to it. @returns whether the image is still a clone. */
export async function dropUnusedParent(object: ClassObject, snaps: readonly ImageSnap[]): Promise<boolean> {
  const parent = await header.parent.find(object)
  if (parent?.headOverlap !== undefined || snaps.some(showsParent)) return true
  if (parent) await header.parent.discard(object)
  return false
}

/** A detached head may be reattached to the same parent. Any other change of parent requires `replace`. */
async function attach(object: ClassObject, spec: ParentSpec, overlap: number, replace: boolean): Promise<void> {
  await requireFeature(object, 'layering')
  if (spec.poolId < 0 || spec.imageId === '' || spec.snapId === SNAP_HEAD || overlap === 0) fail('EINVAL')
  const old = await header.parent.find(object)
  if (old && !replace && (old.headOverlap !== undefined || !isSame(old, spec))) fail('EEXIST')
  await header.parent.set(object, { ...spec, headOverlap: Math.min(overlap, Number(await header.size.get(object))) })
}

async function detach(object: ClassObject, parent: Parent): Promise<void> {
  await requireFeature(object, 'layering')
  if (parent.headOverlap === undefined) fail('ENOENT')
  const showing = (await header.snaps.values(object)).filter(showsParent)
  if (showing.length > 0 && !(await hasFeature(object, 'deep-flatten')))
    return header.parent.set(object, { ...parent, headOverlap: undefined })
  for (const snap of showing) await storeSnap(object, { ...snap, parentOverlap: undefined })
  await header.parent.remove(object)
  await switchOpFeature(object, 'clone-child', false)
}

export const parentMethods: ObjectClass = {
  parent_get: reads(nothing, parentSpec, parentOf),

  parent_overlap_get: reads(s64, optional(u64), async (object, snapId) => {
    if (!(await hasFeature(object, 'layering'))) return undefined
    return snapId === SNAP_HEAD ? (await header.parent.find(object))?.headOverlap : (await snapAt(snapId).get(object)).parentOverlap
  }),

  parent_attach: writes(struct({ spec: parentSpec, overlap: u64, replace: trailing(bool) }), (object, { spec, overlap, replace }) =>
    attach(object, spec, overlap, replace),
  ),
  parent_detach: writes(nothing, async (object) => detach(object, await parentOf(object))),

  get_parent: reads(s64, flatParent, async (object, snapId) => {
    const parent = flat(await parentOf(object))
    if (snapId === SNAP_HEAD) return { ...parent, overlap: parent.headOverlap }
    const overlap = (await snapAt(snapId).find(object))?.parentOverlap
    if (overlap === undefined) return parentSpec.absent
    return parent.poolId < 0 ? fail('EINVAL') : { ...parent, overlap }
  }),
  set_parent: writes(flatParent, (object, { overlap, ...spec }) => attach(object, { ...spec, namespace: '' }, overlap, false)),
  remove_parent: writes(nothing, async (object) => detach(object, flat(await parentOf(object)))),
}
