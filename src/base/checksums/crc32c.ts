// CRC-32C (Castagnoli), computed by `assembly/crc32c.ts`.
import { crc32cWasm } from '../generated/wasm.ts'
import { instantiate } from '../wasm.ts'

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  prepare(): number
  update(crc: number, length: number): number
}
/** The size of each copy into WebAssembly memory, small enough to stay in the CPU cache. */
const BATCH_BYTES = 64 << 10
/** Shorter input is faster to checksum in JavaScript than to copy. */
const COPY_BYTES_MIN = 40

const { memory, prepare, update } = instantiate<Exports>(crc32cWasm)
const batch = new Uint8Array(memory.buffer, prepare(), BATCH_BYTES)
const tables = new Int32Array(memory.buffer.slice(0, 4 * 1024))

/** @param previous the checksum of the preceding data, or 0 at the start. */
export function crc32c(data: Uint8Array, previous = 0): number {
  return ~(data.length < COPY_BYTES_MIN ? inPlace(~previous, data) : inBatches(~previous, data)) >>> 0
}

function inBatches(crc: number, data: Uint8Array): number {
  for (let at = 0; at < data.length; at += BATCH_BYTES) {
    const part = data.length <= BATCH_BYTES ? data : data.subarray(at, at + BATCH_BYTES)
    batch.set(part)
    crc = update(crc, part.length)
  }
  return crc
}

function inPlace(crc: number, data: Uint8Array): number {
  const { length } = data
  const table = tables
  let at = 0
  for (; at + 4 <= length; at += 4) {
    const low = table[768 + ((crc & 255) ^ data[at]!)]! ^ table[512 + (((crc >>> 8) & 255) ^ data[at + 1]!)]!
    crc = low ^ (table[256 + (((crc >>> 16) & 255) ^ data[at + 2]!)]! ^ table[(crc >>> 24) ^ data[at + 3]!]!)
  }
  for (; at < length; at++) crc = (crc >>> 8) ^ table[(crc & 255) ^ data[at]!]!
  return crc
}
