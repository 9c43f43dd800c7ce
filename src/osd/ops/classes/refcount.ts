// The object class `refcount`: a shared object with tagged references (after Ceph's cls_refcount). The object is deleted with its last
// reference. With implicit_ref, an object without a count has one reference with the empty tag, which any tag can release.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8 } from '../../../base/mod.ts'
import { bool, encode, list, section, str } from '../../../ceph/encoding/mod.ts'
import { fail } from '../result.ts'
import { eitherInput } from './encodings.ts'
import { type ClassObject, decodeState, type ObjectClass } from './types.ts'

const ATTR = 'refcount'
const WILDCARD = ''
const TAG_BYTES_MAX = 256

const cephOp = section(1, 1, { tag: str, implicitRef: bool })
const cephReadOp = section(1, 1, { implicitRef: bool })
const cephRefs = section(1, 1, { refs: list(str) })

interface Counts {
  readonly refs: Set<string>
  /** The tags that were already released. Releasing them again has no effect. */
  readonly retired: Set<string>
}

async function load(object: ClassObject, implicit: boolean): Promise<Counts> {
  const bytes = await object.xattr(ATTR)
  if (!bytes) return { refs: new Set(implicit && object.isReadable ? [WILDCARD] : []), retired: new Set() }
  const { refs, retired } = decodeState(pb.RefcountState, 'a reference count', bytes)
  return { refs: new Set(refs), retired: new Set(retired) }
}
const store = (object: ClassObject, { refs, retired }: Counts): Promise<void> =>
  object.setXattr(ATTR, pb.RefcountState.encode({ refs: [...refs], retired: [...retired] }))

async function get(object: ClassObject, input: Uint8Array): Promise<void> {
  const { tag, implicitRef } = eitherInput(object, pb.RefcountOp, cephOp, input)
  // Only native clients create an object by taking a reference to it.
  if (object.caller.speaksCeph && !object.isReadable) fail('ENOENT')
  if (tag.length > TAG_BYTES_MAX) fail('E2BIG')
  const counts = await load(object, implicitRef)
  counts.refs.add(tag)
  // Ceph never releases a tag twice, even if it has been taken again.
  if (!object.caller.speaksCeph) counts.retired.delete(tag)
  await store(object, counts)
}

async function put(object: ClassObject, input: Uint8Array): Promise<void> {
  const { tag, implicitRef } = eitherInput(object, pb.RefcountOp, cephOp, input)
  if (!object.isReadable) fail('ENOENT')
  const counts = await load(object, implicitRef)
  if (counts.refs.size === 0) fail('EINVAL')
  if (counts.retired.has(tag)) return
  const found = counts.refs.has(tag) ? tag : implicitRef && counts.refs.has(WILDCARD) ? WILDCARD : undefined
  if (found === undefined) return
  counts.refs.delete(found)
  counts.retired.add(tag)
  if (counts.refs.size === 0) await object.remove()
  else await store(object, counts)
}

async function set(object: ClassObject, input: Uint8Array): Promise<void> {
  const { refs } = eitherInput(object, pb.RefcountRefs, cephRefs, input)
  if (refs.some((tag) => tag.length > TAG_BYTES_MAX)) fail('E2BIG')
  if (refs.length === 0) await object.remove()
  else await store(object, { refs: new Set(refs), retired: new Set() })
}

async function read(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  const { implicitRef } = eitherInput(object, pb.RefcountOp, cephReadOp, input)
  if (!object.isReadable) fail('ENOENT')
  const { refs } = await load(object, implicitRef)
  return object.caller.speaksCeph ? encode(cephRefs, { refs: [...refs].sort(compareUtf8) }) : pb.RefcountRefs.encode({ refs: [...refs] })
}

export const refcountClass: ObjectClass = {
  get: { write: true, run: get },
  put: { write: true, run: put },
  set: { write: true, run: set },
  read: { write: false, run: read },
}
