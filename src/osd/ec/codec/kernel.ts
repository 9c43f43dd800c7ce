// The coding kernels, which compute linear combinations of chunks. One kernel uses WebAssembly SIMD, and a plain one serves as the
// reference.
import { multiply } from './field.ts'
import { moduleBytes } from './wasm.ts'

export interface Kernel {
  /** `to[i]` = sum over j of rows[i][j] * from[j], byte by byte. All chunks have the same length. */
  combine(rows: readonly (readonly number[])[], from: readonly Uint8Array[], to: readonly Uint8Array[]): void
}

export const plainKernel: Kernel = {
  combine(rows, from, to): void {
    for (const [i, row] of rows.entries()) {
      const out = to[i] as Uint8Array
      out.fill(0)
      for (const [j, chunk] of from.entries()) {
        const products = Uint8Array.from({ length: 256 }, (_, x) => multiply(row[j] as number, x))
        for (let at = 0; at < out.length; at++) out[at] = (out[at] as number) ^ (products[chunk[at] as number] as number)
      }
    }
  },
}

const SOURCES_MAX = 32
const BLOCK_BYTES = 8192
const PAGE_BYTES = 65_536

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  dot(to: number, from: number, k: number, tables: number, length: number): void
  sum(to: number, from: number, k: number, length: number): void
}

/** The parts of the WebAssembly API that are used. TypeScript declares its types only in the browser library. */
interface Wasm {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object) => { readonly exports: unknown }
}

const POINTERS_AT = 0
const TABLES_AT = SOURCES_MAX * 4
const TO_AT = TABLES_AT + SOURCES_MAX * 32
const FROM_AT = TO_AT + BLOCK_BYTES
const END = FROM_AT + SOURCES_MAX * BLOCK_BYTES

let loaded: { readonly exports: Exports; readonly bytes: Uint8Array } | undefined
function load(): { readonly exports: Exports; readonly bytes: Uint8Array } {
  if (loaded) return loaded
  const { Module, Instance } = (globalThis as unknown as { WebAssembly: Wasm }).WebAssembly
  const exports = new Instance(new Module(moduleBytes(Math.ceil(END / PAGE_BYTES)))).exports as Exports
  const bytes = new Uint8Array(exports.memory.buffer)
  const pointers = new Uint32Array(exports.memory.buffer, POINTERS_AT, SOURCES_MAX)
  for (let j = 0; j < SOURCES_MAX; j++) pointers[j] = FROM_AT + j * BLOCK_BYTES
  return (loaded = { exports, bytes })
}

/** The products of a factor with every low and every high nibble. */
const nibbleTables = new Map<number, Uint8Array>()
function tablesOf(factor: number): Uint8Array {
  let tables = nibbleTables.get(factor)
  if (!tables) {
    tables = Uint8Array.from({ length: 32 }, (_, x) => multiply(factor, x < 16 ? x : (x - 16) << 4))
    nibbleTables.set(factor, tables)
  }
  return tables
}

/** At most 32 sources. */
export const vectorKernel: Kernel = {
  combine(rows, from, to): void {
    const { exports, bytes } = load()
    const length = to[0]?.length ?? 0
    const k = from.length
    for (let at = 0; at < length; at += BLOCK_BYTES) {
      const size = Math.min(BLOCK_BYTES, length - at)
      const whole = (size + 63) & ~63
      for (let j = 0; j < k; j++) bytes.set((from[j] as Uint8Array).subarray(at, at + size), FROM_AT + j * BLOCK_BYTES)
      for (const [i, row] of rows.entries()) {
        if (row.every((factor) => factor === 1)) exports.sum(TO_AT, POINTERS_AT, k, whole)
        else {
          for (let j = 0; j < k; j++) bytes.set(tablesOf(row[j] as number), TABLES_AT + j * 32)
          exports.dot(TO_AT, POINTERS_AT, k, TABLES_AT, whole)
        }
        ;(to[i] as Uint8Array).set(bytes.subarray(TO_AT, TO_AT + size), at)
      }
    }
  },
}
