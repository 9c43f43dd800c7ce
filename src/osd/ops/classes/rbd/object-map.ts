// Object map methods. A corrupt map fails with EINVAL, after which librbd marks it invalid and continues without it.
import { compareBytes } from '../../../../base/mod.ts'
import {
  encode,
  OBJECT_MAP_BLOCK_BYTES,
  OBJECT_MAP_HEADER_BYTES,
  OBJECT_MAP_OBJECTS_MAX,
  ObjectState,
  ObjectStates,
  objectCount,
  objectMapCrc,
  objectMapCrcOffset,
  optional,
  sentObjectMap,
  storedObjectMap,
  struct,
  u8,
  u64,
  type Value,
  Writer,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { decodeOr, nothing, reads, writes } from '../encodings.ts'
import type { ClassObject, ObjectClass } from '../types.ts'

const OBJECTS_PER_BLOCK = 4 * OBJECT_MAP_BLOCK_BYTES
/** Only two bits of a given state are stored. */
const stateOf = (given: number): ObjectState => (given & 3) as ObjectState
const update = struct({ from: u64, to: u64, state: u8, only: optional(u8) })

async function load(object: ClassObject): Promise<ObjectStates> {
  return object.size === 0 ? fail('ENOENT') : decodeOr('EINVAL', storedObjectMap, await object.read(0, object.size))
}
const store = (object: ClassObject, states: ObjectStates): Promise<void> => object.writeFull(encode(storedObjectMap, states))

function checksumsOf(states: ObjectStates): Uint8Array {
  const writer = new Writer(4 * states.blocks)
  for (let n = 0; n < states.blocks; n++) writer.u32(objectMapCrc(states.block(n)))
  return writer.finish()
}

/** This runs before the first write to each data object, so it reads and writes only the blocks in its range and their checksums. */
async function updateRange(object: ClassObject, { from, to, state, only }: Value<typeof update>): Promise<void> {
  if (!object.exists) fail('ENOENT')
  const count = decodeOr('EINVAL', objectCount, await object.read(0, OBJECT_MAP_HEADER_BYTES))
  if (from >= to || to > count) fail('ERANGE')
  const firstBlock = Math.floor(from / OBJECTS_PER_BLOCK)
  const first = firstBlock * OBJECTS_PER_BLOCK
  const part = new ObjectStates(Math.min(count, Math.ceil(to / OBJECTS_PER_BLOCK) * OBJECTS_PER_BLOCK) - first)
  const statesAt = OBJECT_MAP_HEADER_BYTES + first / 4
  const checksumsAt = objectMapCrcOffset(count, firstBlock)
  part.bytes.set(await object.read(statesAt, part.bytes.length))
  if (compareBytes(await object.read(checksumsAt, 4 * part.blocks), checksumsOf(part)) !== 0) fail('EINVAL')

  const isMeant = (old: ObjectState): boolean =>
    only === undefined || old === only || (only === ObjectState.exists && old === ObjectState.existsClean)
  let differs = false
  part.change(from - first, to - first, (old) => {
    if (!isMeant(old)) return old
    differs ||= old !== state
    return stateOf(state)
  })
  if (!differs) return
  await object.write(part.bytes, statesAt)
  await object.write(checksumsOf(part), checksumsAt)
}

export const objectMapMethods: ObjectClass = {
  object_map_load: reads(nothing, sentObjectMap, load),
  object_map_save: writes(sentObjectMap, store),
  object_map_update: writes(update, updateRange),

  // Added objects get `state`, and removed objects must already have it.
  object_map_resize: writes(struct({ count: u64, state: u8 }), async (object, { count, state }) => {
    if (count > OBJECT_MAP_OBJECTS_MAX) fail('EINVAL')
    const old = object.size === 0 ? new ObjectStates(0) : await load(object)
    if (count < old.count && (state !== stateOf(state) || old.change(count, old.count, () => stateOf(state)))) fail('ESTALE')
    // As in Ceph, the unused bits of the last byte keep their values.
    const states = new ObjectStates(count)
    states.bytes.set(old.bytes.subarray(0, states.bytes.length))
    states.change(old.count, state === ObjectState.nonexistent ? Math.min(count, old.count + 3) : count, () => stateOf(state))
    await store(object, states)
  }),

  // Marks every existing object as unchanged since the new snapshot.
  object_map_snap_add: writes(nothing, async (object) => {
    const states = await load(object)
    if (states.change(0, states.count, (old) => (old === ObjectState.exists ? ObjectState.existsClean : old))) await store(object, states)
  }),

  // Objects that were dirty in the removed snapshot become dirty in the next one.
  object_map_snap_remove: writes(sentObjectMap, async (object, removed) => {
    const states = await load(object)
    let changed = false
    for (const n of states.existing()) {
      if (states.get(n) !== ObjectState.existsClean || (n < removed.count && removed.get(n) !== ObjectState.exists)) continue
      states.set(n, ObjectState.exists)
      changed = true
    }
    if (changed) await store(object, states)
  }),
}
