// The RBD object map: two bits of state for each data object of an image, stored in `rbd_object_map.ID[.SNAPHEX]` (Ceph's BitVector<2>).
//
// Layout: u32 length (14), the header { u8 version 1, u8 compat 1, u32 8, u64 objects }, the states (four per byte, the first in the
// highest bits), u32 length of the footer, and the footer { u32 CRC of the header, u32 blocks, u32 CRC-32C of each 4 KiB block of states }.
// The CRC seeds are 0. On the wire the footer is empty.
import { crc32c } from '../../../base/mod.ts'
import { type Codec, decode, encode, list, section, struct, u32, u64 } from '../codecs.ts'
import { BadEncoding } from '../reader.ts'

export const ObjectState = { nonexistent: 0, exists: 1, pending: 2, existsClean: 3 } as const
export type ObjectState = (typeof ObjectState)[keyof typeof ObjectState]
/** As in Ceph, an image with more objects than this cannot have an object map. */
export const OBJECT_MAP_OBJECTS_MAX = 256_000_000
export const OBJECT_MAP_HEADER_BYTES = 18
export const OBJECT_MAP_BLOCK_BYTES = 4096

/** Ceph's CRC-32C: seed 0, no inversion. */
export const objectMapCrc = (block: Uint8Array): number => ~crc32c(block, 0xffff_ffff) >>> 0
/** The offset of a block's checksum in a map of `count` objects. */
export const objectMapCrcOffset = (count: number, block: number): number => OBJECT_MAP_HEADER_BYTES + Math.ceil(count / 4) + 12 + 4 * block

export class ObjectStates {
  readonly count: number
  readonly bytes: Uint8Array
  constructor(count: number, bytes: Uint8Array = new Uint8Array(Math.ceil(count / 4))) {
    this.count = count
    this.bytes = bytes
  }
  get(objectNo: number): ObjectState {
    if (objectNo >= this.count) return ObjectState.nonexistent
    return (((this.bytes[objectNo >>> 2] as number) >>> ((3 - (objectNo & 3)) * 2)) & 3) as ObjectState
  }
  set(objectNo: number, state: ObjectState): void {
    const shift = (3 - (objectNo & 3)) * 2
    const at = objectNo >>> 2
    this.bytes[at] = ((this.bytes[at] as number) & ~(3 << shift)) | (state << shift)
  }
  resized(count: number): ObjectStates {
    const states = new ObjectStates(count)
    states.bytes.set(this.bytes.subarray(0, states.bytes.byteLength))
    for (let n = count; n < states.bytes.byteLength * 4; n++) states.set(n, ObjectState.nonexistent)
    return states
  }
  /** Returns a copy in which `change` is applied to the state of every object that may exist. */
  mapped(change: (state: ObjectState, objectNo: number) => ObjectState): ObjectStates {
    const states = new ObjectStates(this.count, Uint8Array.from(this.bytes))
    for (const objectNo of this.existing()) states.set(objectNo, change(states.get(objectNo), objectNo))
    return states
  }
  /** Applies `next` in place to the states of from <= object < to. @returns whether any state changed. */
  change(from: number, to: number, next: (state: ObjectState) => ObjectState): boolean {
    // The result for a whole byte is computed once per byte value, because a map may have millions of bytes.
    const known: number[] = []
    let changed = false
    for (let n = from; n < to; n = (n | 3) + 1) {
      const at = n >>> 2
      const before = this.bytes[at] as number
      const isWhole = n === at * 4 && n + 4 <= to
      const after = isWhole ? known[before] : undefined
      if (after !== undefined) this.bytes[at] = after
      else {
        for (let i = n; i < Math.min(to, at * 4 + 4); i++) this.set(i, next(this.get(i)))
        if (isWhole) known[before] = this.bytes[at] as number
        changed ||= this.bytes[at] !== before
      }
    }
    return changed
  }
  /** Yields the numbers of the objects that may exist. */
  *existing(from = 0, to = this.count): Generator<number> {
    for (let at = from >>> 2; at * 4 < to; at++) {
      if (this.bytes[at] === 0) continue
      for (let n = Math.max(from, at * 4); n < Math.min(to, at * 4 + 4); n++) if (this.get(n) !== ObjectState.nonexistent) yield n
    }
  }
  block(index: number): Uint8Array {
    return this.bytes.subarray(index * OBJECT_MAP_BLOCK_BYTES, (index + 1) * OBJECT_MAP_BLOCK_BYTES)
  }
  get blocks(): number {
    return Math.ceil(this.bytes.byteLength / OBJECT_MAP_BLOCK_BYTES)
  }
}

const header = section(1, 1, { count: u64 })
const footer = struct({ header: u32, blocks: list(u32) })

/** The start of a map, which holds its object count. */
export const objectCount: Codec<number> = {
  absent: 0,
  read(reader) {
    const { count } = decode(header, reader.bytes())
    if (count > OBJECT_MAP_OBJECTS_MAX)
      throw new BadEncoding(`invalid object map: it has ${count} objects, but the limit is ${OBJECT_MAP_OBJECTS_MAX}`)
    return count
  },
  write: (writer, count) => writer.bytes(encode(header, { count })),
}

const footerOf = (states: ObjectStates): Uint8Array =>
  encode(footer, {
    header: objectMapCrc(encode(header, states)),
    blocks: Array.from({ length: states.blocks }, (_, n) => objectMapCrc(states.block(n))),
  })

/** A whole map in its wire format. Reading copies the states and verifies the checksums if they are present. */
export const sentObjectMap: Codec<ObjectStates> = {
  absent: new ObjectStates(0),
  read(reader) {
    const count = objectCount.read(reader)
    const states = new ObjectStates(count, new Uint8Array(reader.raw(Math.ceil(count / 4))))
    const sums = reader.bytes()
    if (sums.length > 0 && Buffer.compare(sums, footerOf(states)) !== 0)
      throw new BadEncoding('the object map is damaged: its checksum does not match')
    return states
  },
  write(writer, states) {
    objectCount.write(writer, states.count)
    writer.raw(states.bytes).u32(0)
  },
}
/** A whole map in its stored format, which includes checksums. */
export const storedObjectMap: Codec<ObjectStates> = {
  ...sentObjectMap,
  write(writer, states) {
    objectCount.write(writer, states.count)
    writer.raw(states.bytes).bytes(footerOf(states))
  },
}
