// CRC-64/NVME, computed by `assembly/crc64nvme.ts`. The module is compiled on first use.
import { crc64nvmeWasm } from '../generated/wasm.ts'
import { instantiate } from '../wasm.ts'

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  prepare(): number
  update(crc: bigint, length: number): bigint
}
/** The size of each copy into WebAssembly memory, small enough to stay in the CPU cache. */
const BATCH_BYTES = 16 << 10

let loaded: { readonly batch: Uint8Array; readonly update: Exports['update'] } | undefined
function load(): NonNullable<typeof loaded> {
  const { memory, prepare, update } = instantiate<Exports>(crc64nvmeWasm)
  return { batch: new Uint8Array(memory.buffer, prepare(), BATCH_BYTES), update }
}

/** @param previous the checksum of the preceding data, or 0 at the start. */
export function crc64nvme(data: Uint8Array, previous = 0n): bigint {
  loaded ??= load()
  let crc = ~previous
  for (let at = 0; at < data.length; at += BATCH_BYTES) {
    const part = data.length <= BATCH_BYTES ? data : data.subarray(at, at + BATCH_BYTES)
    loaded.batch.set(part)
    crc = loaded.update(crc, part.length)
  }
  return BigInt.asUintN(64, ~crc)
}
