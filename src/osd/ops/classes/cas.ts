// The object class `cas`: content-addressed chunks, shared by the objects that refer to them (after Ceph's cls_cas). A chunk is deleted
// with its last reference.
import { pb } from '../../../../proto/mod.ts'
import { compareBytes } from '../../../base/mod.ts'
import { fail } from '../result.ts'
import { type ClassObject, decodeInput, decodeState, type ObjectClass } from './types.ts'

const ATTR = 'chunk_refs'
const SOURCE_CHARS_MAX = 1024
/** The maximum encoded size of the references, which must fit into an attribute. */
const SOURCES_MAX = 48 << 10

async function load(object: ClassObject): Promise<Map<string, number>> {
  const bytes = await object.xattr(ATTR)
  if (!bytes) return new Map()
  return new Map(decodeState(pb.CasRefs, 'the references of a chunk', bytes).refs.map(({ source, count }) => [source ?? '', count ?? 0]))
}
async function store(object: ClassObject, refs: ReadonlyMap<string, number>): Promise<void> {
  const bytes = pb.CasRefs.encode({ refs: [...refs].map(([source, count]) => ({ source, count })) })
  if (bytes.length > SOURCES_MAX) fail('E2BIG')
  await object.setXattr(ATTR, bytes)
}
async function addRef(object: ClassObject, source: string): Promise<void> {
  if (source === '') fail('EINVAL')
  if (source.length > SOURCE_CHARS_MAX) fail('E2BIG')
  const refs = await load(object)
  await store(object, refs.set(source, (refs.get(source) ?? 0) + 1))
}

/** Creates the chunk with its first reference. Fails with ENOMSG if the chunk exists with different content. */
async function createOrGetRef(object: ClassObject, input: Uint8Array): Promise<void> {
  const { source, data } = decodeInput(pb.CasOp, input)
  if (!object.exists) await object.writeFull(data)
  else if (object.size !== data.length || compareBytes(await object.read(0, object.size), data) !== 0) fail('ENOMSG')
  await addRef(object, source)
}
async function getRef(object: ClassObject, input: Uint8Array): Promise<void> {
  if (!object.exists) fail('ENOENT')
  await addRef(object, decodeInput(pb.CasOp, input).source)
}
/** Fails with ENOLINK if the reference does not exist. */
async function putRef(object: ClassObject, input: Uint8Array): Promise<void> {
  const { source } = decodeInput(pb.CasOp, input)
  if (!object.exists) fail('ENOENT')
  const refs = await load(object)
  const count = refs.get(source) ?? fail('ENOLINK')
  if (count > 1) refs.set(source, count - 1)
  else refs.delete(source)
  if (refs.size === 0) await object.remove()
  else await store(object, refs)
}
async function readRefs(object: ClassObject): Promise<Uint8Array> {
  if (!object.exists) fail('ENOENT')
  return pb.CasRefs.encode({ refs: [...(await load(object))].map(([source, count]) => ({ source, count })) })
}

export const casClass: ObjectClass = {
  chunk_create_or_get_ref: { write: true, run: createOrGetRef },
  chunk_get_ref: { write: true, run: getRef },
  chunk_put_ref: { write: true, run: putRef },
  chunk_read_refs: { write: false, run: readRefs },
}
