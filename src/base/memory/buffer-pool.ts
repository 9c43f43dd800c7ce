// Gives the memory of large data back as soon as the data is done with, and hands it out again. Left to the garbage collector, a buffer of 4 MiB costs
// 0.5 ms of CPU: for every so many megabytes V8 goes through the whole heap, and the system fetches and zeroes pages anew for each buffer.

import { freeArena } from './arenas.ts'
import { type BufferMetadata, ensureMetadata, metadataOf } from './buffer-metadata.ts'

/** For less it does not pay. */
export const POOLED_BYTES_MIN = 32 << 10
const SPARES_MAX = 64
const SPARE_BYTES_MAX = 16 << 20

/** Memory that was given back, the oldest first. */
const spares: ArrayBuffer[] = []
let spareBytes = 0

/** Memory of just this length that was given back, with the bytes that it had. The newest is taken: it may still be in the processor's cache. */
export function takeSpare(length: number): ArrayBuffer | undefined {
  for (let i = spares.length - 1; i >= 0; i--) {
    if ((spares[i] as ArrayBuffer).byteLength !== length) continue
    spareBytes -= length
    return i === spares.length - 1 ? spares.pop() : spares.splice(i, 1)[0]
  }
  return undefined
}

/** The memory moves to another buffer, so that whoever still has a view of this one sees nothing, never another's data. */
function free(buffer: ArrayBuffer, notes: BufferMetadata): void {
  notes.owner = undefined
  notes.summed = undefined
  const { arena } = notes
  if (arena) {
    notes.arena = undefined
    freeArena(arena)
    return
  }
  if (buffer.byteLength > SPARE_BYTES_MAX) {
    buffer.transfer(0)
    return
  }
  spareBytes += buffer.byteLength
  spares.push(buffer.transfer())
  while (spares.length > SPARES_MAX || spareBytes > SPARE_BYTES_MAX) {
    const oldest = spares.shift() as ArrayBuffer
    spareBytes -= oldest.byteLength
    oldest.transfer(0)
  }
}

/** Notes that nobody else has any part of this data's buffer, or will have: whoever it is handed to may give it back. */
export function markExclusive<T extends Uint8Array>(data: T): T {
  const { buffer } = data
  if (buffer.byteLength >= POOLED_BYTES_MIN) ensureMetadata(buffer).owner = 'holder'
  return data
}

/** Frees the memory of data that is its holder's alone; nothing of it can be read afterwards. Other data stays as it is. */
export function releaseBuffer({ buffer }: Uint8Array): void {
  const notes = metadataOf(buffer)
  if (notes?.owner === 'holder') free(buffer as ArrayBuffer, notes)
}

/** Notes that a message's data has its buffer to itself, but may be stored as it is: whoever reads it from the store must not give it back. */
export function markReceived({ buffer }: Uint8Array): void {
  ensureMetadata(buffer).owner = 'receiver'
}

/** As `giveBack`, for the one who took the message, once nobody whom it handed the data to has any part of it. */
export function releaseReceived({ buffer }: Uint8Array): void {
  const notes = metadataOf(buffer)
  if (notes?.owner === 'receiver') free(buffer as ArrayBuffer, notes)
}
