// CRC-64/NVME, computed by `assembly/crc64nvme.ts`. The module is compiled on first use.
import { crc64nvmeWasm } from '../generated/wasm.ts'
import { arenaOf } from '../memory/arenas.ts'
import { instantiate } from '../wasm.ts'

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  prepare(): number
  update(crc: bigint, from: number, length: number): bigint
}
/** The bytes that are folded at a time, few enough to stay in the CPU cache. */
const BATCH_BYTES = 16 << 10

let loaded: { readonly batch: Uint8Array; readonly update: Exports['update'] } | undefined
function load(): NonNullable<typeof loaded> {
  const { memory, prepare, update } = instantiate<Exports>(crc64nvmeWasm)
  return { batch: new Uint8Array(memory.buffer, prepare(), BATCH_BYTES), update }
}

/** @param previous the checksum of the preceding data, or 0 at the start. */
export function crc64nvme(data: Uint8Array, previous = 0n): bigint {
  const inPlace = arenaOf(data)?.crc64
  let crc = ~previous
  for (let at = 0; at < data.length; at += BATCH_BYTES) {
    const length = Math.min(BATCH_BYTES, data.length - at)
    crc = inPlace ? inPlace(crc, data.byteOffset + at, length) : ofCopy(crc, length === data.length ? data : data.subarray(at, at + length))
  }
  return BigInt.asUintN(64, ~crc)
}

function ofCopy(crc: bigint, part: Uint8Array): bigint {
  loaded ??= load()
  loaded.batch.set(part)
  return loaded.update(crc, loaded.batch.byteOffset, part.length)
}
