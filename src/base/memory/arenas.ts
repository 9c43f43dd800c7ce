// An arena: a buffer for large data that is the memory of a WebAssembly instance of its own. It begins on a page of the machine, so that a disk can
// read and write it as it is, and is hashed where it lies. Data in any other buffer is copied once for each of the two.
//
// A new one costs more than an ordinary buffer, and only the garbage collector frees it. So there are none but while a disk allows them, and few
// new ones in a second: they pay only where they are given back (buffer-pool.ts).

import { pieceSumsWasm } from '../generated/wasm.ts'
import { compile } from '../wasm.ts'
import { ensureMetadata, metadataOf } from './buffer-metadata.ts'

/** What `assembly/piece-sums.ts` exports. */
export interface Arena {
  readonly memory: { readonly buffer: ArrayBuffer; grow(by: number): void }
  sums(from: number, count: number, to: number): void
  xxh64(from: number, length: number): bigint
}

export const ARENA_BYTES_MIN = 512 << 10
/** scripts/gen-wasm.ts lets the memory grow so far. */
export const ARENA_BYTES_MAX = 16 << 20
const PAGE_BYTES = 64 << 10
/** The memory that the module begins with is its own. */
const DATA_AT = 5 * PAGE_BYTES
/** What 16 writes of 4 MiB in flight need, and some. */
const SPARE_BYTES_MAX = 80 << 20

let instantiate: (() => Arena) | undefined
/** With no room for data yet. */
export const newArena = (): Arena => (instantiate ??= compile<Arena>(pieceSumsWasm))()
const capacityOf = ({ memory }: Arena): number => memory.buffer.byteLength - DATA_AT

/** Given back, the oldest first. */
const spares: { readonly arena: Arena; readonly room: number }[] = []
let spareBytes = 0
/** Of new ones; undefined: there are none. */
let allowedBytes: number | undefined
let onMade: ((memory: object) => void) | undefined

/** Lets so many more bytes of new ones be made, up to what is kept. `made` is told of each. */
export function allowArenas(bytes: number, made?: (memory: object) => void): void {
  onMade = made
  allowedBytes = Math.min((allowedBytes ?? 0) + bytes, SPARE_BYTES_MAX)
}
/** None is handed out or kept any more. */
export function forbidArenas(): void {
  allowedBytes = undefined
  spares.length = spareBytes = 0
}

/** Not zeroed. undefined: an ordinary buffer has to do. */
export function allocateArena(length: number): Uint8Array | undefined {
  if (length < ARENA_BYTES_MIN || length > ARENA_BYTES_MAX) return undefined
  const arena = takeSpare(length) ?? makeNew(length)
  if (!arena) return undefined
  const { buffer } = arena.memory
  ensureMetadata(buffer).arena = arena
  return new Uint8Array(buffer, DATA_AT, length)
}

/** The newest that is not much too large: it may still be in the processor's cache. */
function takeSpare(length: number): Arena | undefined {
  const found = spares.findLastIndex(({ room }) => room >= length && room < 2 * length)
  const [spare] = found < 0 ? [] : spares.splice(found, 1)
  spareBytes -= spare?.room ?? 0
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

/** Whoever still has a view of it sees nothing from now on, never another's data. */
export function freeArena(arena: Arena): void {
  // Even by nothing, growing takes the memory from its buffer and gives it another.
  arena.memory.grow(0)
  if (allowedBytes === undefined) return
  const room = capacityOf(arena)
  spares.push({ arena, room })
  spareBytes += room
  while (spareBytes > SPARE_BYTES_MAX) spareBytes -= spares.shift()?.room ?? 0
}

/** The one that the data lies in. */
export const arenaOf = ({ buffer }: Uint8Array): Arena | undefined => metadataOf(buffer)?.arena
