// Arenas: buffers for large data, each backed by the memory of its own WebAssembly instance. An arena is page-aligned, so it can be used
// for direct I/O, and it can be hashed in place. Data in any other buffer must be copied once for each of these.
//
// A new arena costs more than an ordinary buffer, and only the garbage collector frees it. Arenas pay off only if they are released and
// reused (buffer-pool.ts). They are therefore created only while a disk enables them, and at a limited rate.

import { pieceSumsWasm } from '../generated/wasm.ts'
import { compile } from '../wasm.ts'
import type { Arena } from './arena-type.ts'
import { ensureMetadata, metadataOf } from './buffer-metadata.ts'

export const ARENA_BYTES_MIN = 512 << 10
/** The limit to which scripts/gen-wasm.ts lets the memory grow. */
export const ARENA_BYTES_MAX = 16 << 20
const PAGE_BYTES = 64 << 10
/** The module's initial memory is reserved for its own use. */
const DATA_AT = 5 * PAGE_BYTES
/** Enough for 16 writes of 4 MiB in flight, with a margin. */
const SPARE_BYTES_MAX = 80 << 20

let instantiate: (() => Arena) | undefined
/** Creates an arena that has no space for data yet. */
export const newArena = (): Arena => (instantiate ??= compile<Arena>(pieceSumsWasm))()
const capacityOf = ({ memory }: Arena): number => memory.buffer.byteLength - DATA_AT

/** The released arenas, oldest first. */
const spares: { readonly arena: Arena; readonly capacity: number }[] = []
let spareBytes = 0
/** The remaining budget for new arenas. Undefined if arenas are disabled. */
let allowedBytes: number | undefined
let onMade: ((memory: object) => void) | undefined

/** Adds to the budget for new arenas, up to SPARE_BYTES_MAX. `made` is called for each new arena. */
export function allowArenas(bytes: number, made?: (memory: object) => void): void {
  onMade = made
  allowedBytes = Math.min((allowedBytes ?? 0) + bytes, SPARE_BYTES_MAX)
}
/** Disables arenas and drops the released arenas. */
export function forbidArenas(): void {
  allowedBytes = undefined
  spares.length = spareBytes = 0
}

/** Returns uninitialised memory in an arena, or undefined if the caller must use an ordinary buffer. */
export function allocateArena(length: number): Uint8Array | undefined {
  if (length < ARENA_BYTES_MIN || length > ARENA_BYTES_MAX) return undefined
  const arena = takeSpare(length) ?? makeNew(length)
  if (!arena) return undefined
  const { buffer } = arena.memory
  ensureMetadata(buffer).arena = arena
  return new Uint8Array(buffer, DATA_AT, length)
}

/** Takes the most recently released arena of a suitable size, which may still be in the CPU cache. */
function takeSpare(length: number): Arena | undefined {
  const found = spares.findLastIndex(({ capacity }) => capacity >= length && capacity < 2 * length)
  const [spare] = found < 0 ? [] : spares.splice(found, 1)
  spareBytes -= spare?.capacity ?? 0
  return spare?.arena
}

function makeNew(length: number): Arena | undefined {
  if (allowedBytes === undefined || allowedBytes < length) return undefined
  allowedBytes -= length
  try {
    const arena = newArena()
    arena.memory.grow(Math.ceil(length / PAGE_BYTES))
    onMade?.(arena.memory)
    return arena
  } catch {
    forbidArenas()
    return undefined
  }
}

/** Releases an arena. Existing views of it become empty, so they never show other data. */
export function freeArena(arena: Arena): void {
  // Growing, even by zero, detaches the old buffer.
  arena.memory.grow(0)
  if (allowedBytes === undefined) return
  const capacity = capacityOf(arena)
  spares.push({ arena, capacity })
  spareBytes += capacity
  while (spareBytes > SPARE_BYTES_MAX) spareBytes -= spares.shift()?.capacity ?? 0
}

/** Returns the arena that holds the data, if any. */
export const arenaOf = ({ buffer }: Uint8Array): Arena | undefined => metadataOf(buffer)?.arena
