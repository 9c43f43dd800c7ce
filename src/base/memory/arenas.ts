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
/** By default enough for 16 writes of 4 MiB in flight, with a margin. */
let spareBytesMax = 80 << 20
export function limitSpareArenas(maxBytes: number): void {
  spareBytesMax = maxBytes
}

let instantiate: (() => Arena) | undefined
/** Creates an arena that has no space for data yet. */
export const newArena = (): Arena => (instantiate ??= compile<Arena>(pieceSumsWasm))()
const capacityOf = ({ memory }: Arena): number => memory.buffer.byteLength - DATA_AT

interface Spare {
  readonly arena: Arena
  readonly capacity: number
}
/** The released arenas, oldest first. */
const spares: Spare[] = []
let spareBytes = 0
/** The remaining budget for new arenas. Undefined if arenas are disabled. */
let allowedBytes: number | undefined
let onMade: ((memory: object) => void) | undefined

/** Adds to the budget for new arenas, up to the limit of the spares. `made` is called for each new arena. */
export function allowArenas(bytes: number, made?: (memory: object) => void): void {
  onMade = made
  allowedBytes = Math.min((allowedBytes ?? 0) + bytes, spareBytesMax)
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

/**
 * Takes the smallest released arena that is large enough, or else enlarges the largest. So there are never more arenas than were in use
 * together. Among equals it takes the most recently released, which may still be in the CPU cache.
 */
function takeSpare(length: number): Arena | undefined {
  const misfit = (capacity: number): number => (capacity >= length ? capacity - length : ARENA_BYTES_MAX + length - capacity)
  const best = spares.reduce<Spare | undefined>((a, b) => (a && misfit(a.capacity) < misfit(b.capacity) ? a : b), undefined)
  if (!best || !enlarge(best.arena, length)) return undefined
  spares.splice(spares.indexOf(best), 1)
  spareBytes -= best.capacity
  return best.arena
}

function makeNew(length: number): Arena | undefined {
  if (allowedBytes === undefined || allowedBytes < length) return undefined
  try {
    const arena = newArena()
    onMade?.(arena.memory)
    return enlarge(arena, length) ? arena : undefined
  } catch {
    forbidArenas()
    return undefined
  }
}

/** Gives an arena space for `length` bytes, within the budget. */
function enlarge(arena: Arena, length: number): boolean {
  const missing = length - capacityOf(arena)
  if (missing <= 0) return true
  if (allowedBytes === undefined || allowedBytes < missing) return false
  allowedBytes -= missing
  try {
    arena.memory.grow(Math.ceil(missing / PAGE_BYTES))
    return true
  } catch {
    forbidArenas()
    return false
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
  while (spareBytes > spareBytesMax) spareBytes -= spares.shift()?.capacity ?? 0
}

/** Returns the arena that holds the data, if any. */
export const arenaOf = ({ buffer }: Uint8Array): Arena | undefined => metadataOf(buffer)?.arena
