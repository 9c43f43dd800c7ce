// xxHash (XXH64, XXH32), using the WebAssembly of the xxhash-wasm package.

import { arenaOf } from '../memory/arenas.ts'
import { instantiate } from '../wasm.ts'
import { xxhashBinary } from './xxhash-binary.ts'

interface Exports {
  readonly mem: { readonly buffer: ArrayBuffer; grow(pages: number): void }
  xxh32(from: number, length: number, seed: number): number
  xxh64(from: number, length: number, seed: bigint): bigint
  init64(state: number, seed: bigint): void
  update64(state: number, from: number, length: number): void
  digest64(state: number): bigint
}
const { mem, xxh32: hash32, xxh64: hash64, init64, update64, digest64 } = instantiate<Exports>(xxhashBinary())
const STATE_BYTES = 88
const PAGE_BYTES = 65_536
/** The size of each copy for XXH64. It stays in the CPU cache and bounds the WebAssembly memory, which never shrinks. */
const BATCH_BYTES = 64 << 10
let memory = new Uint8Array(mem.buffer)

function reserve(end: number): void {
  if (end <= memory.length) return
  mem.grow(Math.ceil((end - memory.length) / PAGE_BYTES))
  memory = new Uint8Array(mem.buffer)
}
/** Copies the bytes into the WebAssembly memory. */
function place(bytes: Uint8Array, at = 0): void {
  reserve(at + bytes.length)
  memory.set(bytes, at)
}

/** XXH32 of the first `length` bytes, an unsigned 32-bit number. */
export function xxh32(bytes: Uint8Array, seed = 0, length = bytes.length): number {
  place(bytes)
  return hash32(0, length, seed) >>> 0
}
/** XXH32 of two strings in a row, which have one character per byte. */
export function xxh32OfLatin1(first: string, second: string): number {
  const length = first.length + second.length
  reserve(length)
  const bytes = memory
  for (let i = 0; i < first.length; i++) bytes[i] = first.charCodeAt(i)
  for (let i = 0; i < second.length; i++) bytes[first.length + i] = second.charCodeAt(i)
  return hash32(0, length, 0) >>> 0
}
/** XXH64 of the bytes. */
export function xxh64(bytes: Uint8Array, seed = 0n): bigint {
  if (bytes.length > BATCH_BYTES) {
    const arena = seed === 0n ? arenaOf(bytes) : undefined
    if (arena) return BigInt.asUintN(64, arena.xxh64(bytes.byteOffset, bytes.length))
    const hash = createXxh64(seed)
    hash.update(bytes)
    return hash.digest()
  }
  place(bytes)
  return BigInt.asUintN(64, hash64(0, bytes.length, seed))
}
/** Creates a streaming XXH64. */
export function createXxh64(seed = 0n): { update(chunk: Uint8Array): void; digest(): bigint } {
  memory.fill(0, 0, STATE_BYTES)
  init64(0, seed)
  const state = memory.slice(0, STATE_BYTES)
  return {
    update(chunk) {
      memory.set(state)
      for (let at = 0; at < chunk.length; at += BATCH_BYTES) {
        const batch = chunk.length <= BATCH_BYTES ? chunk : chunk.subarray(at, at + BATCH_BYTES)
        place(batch, STATE_BYTES)
        update64(0, STATE_BYTES, batch.length)
      }
      state.set(memory.subarray(0, STATE_BYTES))
    },
    digest() {
      memory.set(state)
      return BigInt.asUintN(64, digest64(0))
    },
  }
}
