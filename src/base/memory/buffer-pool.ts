// A pool of large buffers, which are released explicitly and reused. Left to the garbage collector, a 4 MiB buffer costs 0.5 ms of CPU: V8
// runs a full collection after a fixed amount of external memory, and the system zeroes new pages for each buffer.

import { freeArena } from './arenas.ts'
import { type BufferMetadata, ensureMetadata, metadataOf } from './buffer-metadata.ts'

/** Pooling does not pay off for smaller buffers. */
export const POOLED_BYTES_MIN = 32 << 10
const SPARES_MAX = 64
const SPARE_BYTES_MAX = 16 << 20

/** The released buffers, oldest first. */
const spares: ArrayBuffer[] = []
let spareBytes = 0

/**
 * Returns a released buffer of exactly this length, with its old contents. The newest is chosen, because it may still be in the CPU cache.
 */
export function takeSpare(length: number): ArrayBuffer | undefined {
  for (let i = spares.length - 1; i >= 0; i--) {
    if ((spares[i] as ArrayBuffer).byteLength !== length) continue
    spareBytes -= length
    return i === spares.length - 1 ? spares.pop() : spares.splice(i, 1)[0]
  }
  return undefined
}

/** Returns the newest released buffer, for the pool of another thread. */
export function takeAnySpare(): ArrayBuffer | undefined {
  const spare = spares.pop()
  spareBytes -= spare?.byteLength ?? 0
  return spare
}

/** Adds a buffer that has no views, and frees the oldest buffers if the pool is then too large. */
export function addSpare(buffer: ArrayBuffer): void {
  spareBytes += buffer.byteLength
  spares.push(buffer)
  while (spares.length > SPARES_MAX || spareBytes > SPARE_BYTES_MAX) {
    const oldest = spares.shift() as ArrayBuffer
    spareBytes -= oldest.byteLength
    oldest.transfer(0)
  }
}

/** Transfers the memory to a new buffer, so that existing views become empty and never show other data. */
function free(buffer: ArrayBuffer, metadata: BufferMetadata): void {
  metadata.owner = undefined
  metadata.summed = undefined
  const { arena } = metadata
  if (arena) {
    metadata.arena = undefined
    freeArena(arena)
    return
  }
  if (buffer.byteLength > SPARE_BYTES_MAX) buffer.transfer(0)
  else addSpare(buffer.transfer())
}

/** Marks data whose buffer is not shared and never will be. Any code that receives the data may then release it. */
export function markExclusive<T extends Uint8Array>(data: T): T {
  const { buffer } = data
  if (buffer.byteLength >= POOLED_BYTES_MIN) ensureMetadata(buffer).owner = 'holder'
  return data
}

/** Releases data that was marked exclusive, which makes it unreadable. Other data is not affected. */
export function releaseBuffer({ buffer }: Uint8Array): void {
  const metadata = metadataOf(buffer)
  if (metadata?.owner === 'holder') free(buffer as ArrayBuffer, metadata)
}

/**
 * Takes exclusive data from its holder, to pass it on without a copy. The next holder may modify it, so its cached checksums are dropped.
 * @returns false if the data is not exclusive.
 */
export function takeExclusive({ buffer }: Uint8Array): boolean {
  const metadata = metadataOf(buffer)
  if (metadata?.owner !== 'holder') return false
  metadata.owner = undefined
  metadata.summed = undefined
  return true
}

/**
 * Marks a message's data that has its own buffer but may be stored without copying. Code that reads it from the store must not release it.
 */
export function markReceived({ buffer }: Uint8Array): void {
  ensureMetadata(buffer).owner = 'receiver'
}

/** Like `releaseBuffer`, for the receiver of a message. No other code may still refer to any part of the data. */
export function releaseReceived({ buffer }: Uint8Array): void {
  const metadata = metadataOf(buffer)
  if (metadata?.owner === 'receiver') free(buffer as ArrayBuffer, metadata)
}
