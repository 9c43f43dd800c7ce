// The object map, `rbd_object_map.ID[.SNAPHEX]` (Ceph's BitVector<2>). Two bits per data object record whether it may exist and whether it
// was written since the newest snapshot.
// The map is persisted before the data write, so it may list an absent object but never misses an existing object.
import { reportedElsewhere } from '../../base/mod.ts'
import {
  OBJECT_MAP_BLOCK_BYTES as BLOCK_BYTES,
  encode,
  OBJECT_MAP_HEADER_BYTES as HEADER_BYTES,
  OBJECT_MAP_OBJECTS_MAX,
  ObjectState,
  type ObjectStates,
  objectMapCrc,
  objectMapCrcOffset,
  storedObjectMap,
  u32,
} from '../../ceph/encoding/mod.ts'
import { absent } from '../../librados/mod.ts'
import { type IoCtx, RadosError, type WriteOp } from '../../librados/types.ts'
import { decodeStored } from './encoding.ts'
import { LOCK_NAME } from './names.ts'

const BLOCKS_PER_OP = 64
const READ_BYTES = 4 << 20

/** Writes a whole map. Blocks that list only nonexistent objects are left as holes. */
function writeStates(op: WriteOp, states: ObjectStates): void {
  const all = encode(storedObjectMap, states)
  op.create().truncate(0).write(all.subarray(0, HEADER_BYTES), 0)
  for (let n = 0; n < states.blocks; n++) {
    const block = states.block(n)
    if (block.some((byte) => byte !== 0)) op.write(block, HEADER_BYTES + n * BLOCK_BYTES)
  }
  const footerAt = HEADER_BYTES + states.bytes.byteLength
  op.write(all.subarray(footerAt), footerAt)
}

/**
 * Breaks the lock that librbd holds on the map while it changes it. The new owner of the image calls this to remove a previous owner's
 * lock.
 */
export async function breakMapLock(io: IoCtx, oid: string): Promise<void> {
  for (const locker of (await io.lockInfo(oid, LOCK_NAME)).lockers) await absent(io.breakLock(oid, LOCK_NAME, locker))
}

export const saveStates = (io: IoCtx, oid: string, states: ObjectStates): Promise<unknown> =>
  io.operate(oid, (op) => writeStates(op, states))

/** @throws RadosError ENOENT, EIO (corrupt). */
export async function loadStates(io: IoCtx, oid: string, signal?: AbortSignal): Promise<ObjectStates> {
  const what = `${io.poolName}/${oid}`
  const { size } = await io.stat(oid, { signal })
  const all = new Uint8Array(Math.min(size, OBJECT_MAP_OBJECTS_MAX))
  for (let at = 0; at < all.byteLength; at += READ_BYTES) {
    const { extents, data } = await io.sparseRead(oid, { offset: at, length: Math.min(READ_BYTES, all.byteLength - at), signal })
    let from = 0
    for (const { offset, length } of extents) {
      all.set(data.subarray(from, from + length), offset)
      from += length
    }
  }
  return decodeStored(storedObjectMap, all, what)
}

/** An object map in memory, used while the exclusive lock is held. The updates of concurrent writes are batched into one operation. */
export class ObjectMap {
  readonly #io: IoCtx
  readonly #oid: string
  #states: ObjectStates
  /** Blocks changed in memory and not yet in the object. */
  readonly #dirty = new Set<number>()
  /** The flush in flight, and the blocks that it persists. */
  #flushing: { blocks: ReadonlySet<number>; done: Promise<void> } | undefined

  constructor(io: IoCtx, oid: string, states: ObjectStates) {
    this.#io = io
    this.#oid = oid
    this.#states = states
  }
  get states(): ObjectStates {
    return this.#states
  }
  mayExist(objectNo: number): boolean {
    return this.#states.get(objectNo) !== ObjectState.nonexistent
  }
  exists(objectNo: number): boolean {
    return this.mayExist(objectNo) && this.#states.get(objectNo) !== ObjectState.pending
  }

  /** Sets the objects' state and resolves once it is persisted. Needs no I/O if that state is already stored. */
  async set(objects: readonly number[], state: ObjectState): Promise<void> {
    const wait = new Set<number>()
    for (const objectNo of objects) {
      if (objectNo >= this.#states.count) {
        throw new RadosError(
          'EIO',
          `the object map ${this.#io.poolName}/${this.#oid} is too short: it has ${this.#states.count} entries and none for object ${objectNo}; run 'sepiola rbd object-map rebuild'`,
        )
      }
      const block = Math.floor((objectNo >>> 2) / BLOCK_BYTES)
      if (this.#states.get(objectNo) !== state) {
        this.#states.set(objectNo, state)
        this.#dirty.add(block)
      }
      wait.add(block)
    }
    const pending = (blocks: ReadonlySet<number>): boolean => [...wait].some((block) => blocks.has(block))
    for (;;) {
      if (this.#flushing && pending(this.#flushing.blocks)) await this.#flushing.done
      else if (pending(this.#dirty)) await (this.#flushing ? this.#flushing.done.catch(reportedElsewhere) : this.#flush())
      else return
    }
  }

  #flush(): Promise<void> {
    const blocks = new Set([...this.#dirty].slice(0, BLOCKS_PER_OP))
    for (const block of blocks) this.#dirty.delete(block)
    const states = this.#states
    const write = async (): Promise<void> => {
      // Yield once, so that other writers in this turn join the batch. Later changes mark the block dirty again.
      await undefined
      for (const block of this.#dirty) if (blocks.size < BLOCKS_PER_OP) blocks.add(block) && this.#dirty.delete(block)
      try {
        await this.#io.operate(this.#oid, (op) => {
          op.assertExists()
          // Write a single-block map whole, so that the OSD need not read the old bytes around the block and its checksum.
          if (states.blocks === 1) return void op.write(encode(storedObjectMap, states), 0)
          for (const block of blocks) {
            const bytes = states.block(block).slice()
            op.write(bytes, HEADER_BYTES + block * BLOCK_BYTES)
            op.write(encode(u32, objectMapCrc(bytes)), objectMapCrcOffset(states.count, block))
          }
        })
      } catch (error) {
        for (const block of blocks) this.#dirty.add(block)
        throw error
      } finally {
        this.#flushing = undefined
      }
    }
    const done = write()
    this.#flushing = { blocks, done }
    return done
  }

  /** Replaces the whole map, possibly with a different size. No other change may be in progress. */
  async replace(states: ObjectStates): Promise<void> {
    await saveStates(this.#io, this.#oid, states)
    this.#dirty.clear()
    this.#states = states
  }
}
