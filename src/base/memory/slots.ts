// Slots: buffers of one size, through which a gateway moves large data between a socket and a local block file. Like an arena, a slot is the
// memory of its own WebAssembly instance, so it is aligned for direct I/O and is hashed in place. It is also shared memory, so an OSD on
// another thread writes from it without a copy.
//
// Shared memory cannot be detached, so a stale view would show the next user's bytes. The code that takes a slot therefore returns it
// itself, and lends views only for the duration of a call.
import { logUnless } from '../expected-errors.ts'
import { slotWasm } from '../generated/wasm.ts'
import { processLog } from '../log.ts'
import { compile } from '../wasm.ts'
import type { Arena } from './arena-type.ts'
import { ARENA_DATA_AT } from './arenas.ts'
import { ensureMetadata, metadataOf } from './buffer-metadata.ts'
import { markExclusive, releaseBuffer } from './buffer-pool.ts'
import { allocateRounded } from './slabs.ts'

export const SLOT_BYTES = 1 << 20
/** Less data is not worth a slot. */
const SLOT_USE_MIN = SLOT_BYTES / 8

/** The most recently used is last. */
const unused: Arena[] = []
/** How many of the first of those have not been used since the last call of `dropIdleSlots`. */
let idleCount = 0
/** The slots that are in use or unused. Each reserves 8 GiB of address space. */
let living = 0
let livingMax = 32
let instantiate: (() => Arena & { prepare(): number }) | undefined

/** Sets the total size of this thread's slots. */
export function limitSlots(maxBytes: number): void {
  livingMax = Math.floor(maxBytes / SLOT_BYTES)
}

/** Leaves the slots that have not been used since the last call to the garbage collector, which alone can free them. */
export function dropIdleSlots(): void {
  living -= unused.splice(0, idleCount).length
  idleCount = unused.length
}

function createSlot(): Arena | undefined {
  if (living >= livingMax) return undefined
  try {
    instantiate ??= compile(slotWasm)
    const slot = instantiate()
    slot.prepare()
    ensureMetadata(slot.memory.buffer).arena = slot
    living++
    return slot
  } catch (error) {
    logUnless(error, processLog, 'cannot create a memory slot', 'RangeError')
    livingMax = 0
    return undefined
  }
}

/** Returns uninitialised memory of at most SLOT_BYTES. It is an ordinary buffer if it is small, or if no slot is left. */
export function takeSlot(length: number): Uint8Array {
  const slot = length > SLOT_USE_MIN ? (unused.pop() ?? createSlot()) : undefined
  idleCount = Math.min(idleCount, unused.length)
  return slot ? new Uint8Array(slot.memory.buffer, ARENA_DATA_AT, length) : allocateRounded(length)
}

/** Releases the result of `takeSlot`, exactly once. A pinned slot is never reused, because an OSD may still write from it. */
export function returnSlot(bytes: Uint8Array): void {
  const metadata = isShared(bytes) ? metadataOf(bytes.buffer) : undefined
  if (!metadata?.arena) releaseBuffer(markExclusive(bytes))
  else if (metadata.isPinned) living--
  else {
    metadata.summed = undefined
    unused.push(metadata.arena)
  }
}

/** Whether the bytes are in shared memory, such as the slot of another thread. */
export const isShared = ({ buffer }: Uint8Array): boolean => buffer[Symbol.toStringTag] === 'SharedArrayBuffer'

/** Whether the bytes are in a slot of this thread. */
export const isInSlot = (bytes: Uint8Array): boolean => isShared(bytes) && metadataOf(bytes.buffer)?.arena !== undefined

/** Like `target.set(bytes)`, which copies unaligned shared memory one byte at a time. The two must not overlap. */
export function copyBytes(bytes: Uint8Array, target: Uint8Array): void {
  if (bytes.length > 0 && (isShared(bytes) || isShared(target))) Buffer.from(target.buffer, target.byteOffset, bytes.length).fill(bytes)
  else target.set(bytes)
}
