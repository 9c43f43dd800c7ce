// Arenas: buffers for large data, each backed by the memory of its own WebAssembly instance. An arena is page-aligned, so it can be used
// for direct I/O, and it can be hashed in place. Data in any other buffer must be copied once for each of these.
//
// A new arena costs more than an ordinary buffer, and only the garbage collector frees it. Arenas pay off only if they are released and
// reused (buffer-pool.ts). They are therefore created only while a disk enables them, and at a limited rate.
// Data that a client reads is never in an arena, because the application may want to transfer its buffer to another thread.

import { logUnless } from '../expected-errors.ts'
import { pieceSumsWasm } from '../generated/wasm.ts'
import { processLog } from '../log.ts'
import { compile } from '../wasm.ts'
import type { Arena } from './arena-type.ts'
import { ensureMetadata, metadataOf } from './buffer-metadata.ts'

export const ARENA_BYTES_MIN = 512 << 10
/** The limit to which scripts/gen-wasm.ts lets the memory grow. */
export const ARENA_BYTES_MAX = 16 << 20
const PAGE_BYTES = 64 << 10
/** The module's initial memory is reserved for its own use. */
export const ARENA_DATA_AT = 5 * PAGE_BYTES
/** The limit for all arenas: in use, released, or lost to the garbage collector. By default it allows 16 writes of 4 MiB, with a margin. */
let bytesMax = 80 << 20
export function limitArenas(maxBytes: number): void {
  bytesMax = maxBytes
}

let instantiate: (() => Arena) | undefined
/** Creates an arena that has no space for data yet. */
export const newArena = (): Arena => (instantiate ??= compile<Arena>(pieceSumsWasm))()
const capacityOf = ({ memory }: Arena): number => memory.buffer.byteLength - ARENA_DATA_AT

interface Spare {
  readonly arena: Arena
  readonly capacity: number
}
/** The released arenas, oldest first. */
const spares: Spare[] = []
/** The remaining budget for new arenas. Undefined if arenas are disabled. */
let allowedBytes: number | undefined
let onGrown: ((memory: object, bytes: number) => void) | undefined

/**
 * Adds to the budget for new arenas, as far as the limit allows.
 * @param grown is called whenever an arena gains space.
 * @param livingBytes the space of the arenas that have not been collected.
 */
export function allowArenas(bytes: number, grown?: typeof onGrown, livingBytes = 0): void {
  onGrown = grown
  allowedBytes = Math.min((allowedBytes ?? 0) + bytes, bytesMax - livingBytes)
}
/** Disables arenas and drops the released arenas. */
export function forbidArenas(): void {
  allowedBytes = undefined
  spares.length = 0
}

/** Returns uninitialised memory in an arena, or undefined if the caller must use an ordinary buffer. */
export function allocateArena(length: number): Uint8Array | undefined {
  if (length < ARENA_BYTES_MIN || length > ARENA_BYTES_MAX) return undefined
  const arena = takeSpare(length) ?? makeNew(length)
  if (!arena) return undefined
  const { buffer } = arena.memory
  ensureMetadata(buffer).arena = arena
  return new Uint8Array(buffer, ARENA_DATA_AT, length)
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
  return best.arena
}

function makeNew(length: number): Arena | undefined {
  if (allowedBytes === undefined || allowedBytes < length) return undefined
  try {
    const arena = newArena()
    return enlarge(arena, length) ? arena : undefined
  } catch (error) {
    logUnless(error, processLog, 'cannot create a memory arena', 'RangeError')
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
    onGrown?.(arena.memory, missing)
    return true
  } catch (error) {
    logUnless(error, processLog, 'cannot enlarge a memory arena', 'RangeError')
    forbidArenas()
    return false
  }
}

/** Releases an arena. Existing views of it become empty, so they never show other data. */
export function freeArena(arena: Arena): void {
  // Growing, even by zero, detaches the old buffer.
  arena.memory.grow(0)
  if (allowedBytes !== undefined) spares.push({ arena, capacity: capacityOf(arena) })
}

/** Returns the arena that holds the data, if any. */
export const arenaOf = ({ buffer }: Uint8Array): Arena | undefined => metadataOf(buffer)?.arena
