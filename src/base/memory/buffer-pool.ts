// A pool of large buffers, which are released explicitly and reused. Left to the garbage collector, a 4 MiB buffer costs 0.5 ms of CPU: V8
// runs a full collection after a fixed amount of external memory, and the system zeroes new pages for each buffer.

import { freeArena } from './arenas.ts'
import { type BufferMetadata, ensureMetadata, metadataOf } from './buffer-metadata.ts'

/** Pooling does not pay off for smaller buffers. */
export const POOLED_BYTES_MIN = 32 << 10
const DISCARDED_BYTES_MIN = 2 << 10
const SPARES_MAX = 256
let spareBytesMax = 16 << 20

/** Rounds a size down to a power of two, or to 0. Buffers of such sizes are likely to be reused. */
export const floorPowerOfTwo = (size: number): number => (size < 1 ? 0 : 2 ** (31 - Math.clz32(Math.min(size, 2 ** 31))))

/** The released buffers, oldest first. */
const spares: ArrayBuffer[] = []
let spareBytes = 0
/** How many of the oldest buffers have been here since the last call of `freeIdleSpares`. */
let idleCount = 0

function removeSpare(index: number): ArrayBuffer {
  const [spare] = spares.splice(index, 1) as [ArrayBuffer]
  spareBytes -= spare.byteLength
  if (index < idleCount) idleCount--
  return spare
}

/**
 * Returns a released buffer of exactly this length, with its old contents. The newest is chosen, because it may still be in the CPU cache.
 * If there is none, the caller will allocate a buffer, so a pool that is more than half full frees as much.
 */
export function takeSpare(length: number): ArrayBuffer | undefined {
  for (let i = spares.length - 1; i >= 0; i--) if ((spares[i] as ArrayBuffer).byteLength === length) return removeSpare(i)
  if (spareBytes > spareBytesMax / 2) trimSpares(spareBytes - length)
  return undefined
}

/** Returns the newest released buffer, for the pool of another thread. */
export const takeAnySpare = (): ArrayBuffer | undefined => (spares.length > 0 ? removeSpare(spares.length - 1) : undefined)

/** Adds a buffer that has no views, and frees the oldest buffers if the pool is then too large. */
export function addSpare(buffer: ArrayBuffer): void {
  spareBytes += buffer.byteLength
  spares.push(buffer)
  trimSpares(spareBytesMax)
}

/** Sets the size of this thread's pool. */
export function limitSpares(maxBytes: number): void {
  spareBytesMax = maxBytes
  trimSpares(maxBytes)
}

/** Frees the buffers that have not been used since the last call. @returns whether any are left. */
export function freeIdleSpares(): boolean {
  while (idleCount > 0) removeSpare(0).transfer(0)
  idleCount = spares.length
  return idleCount > 0
}

function trimSpares(maxBytes: number): void {
  while (spares.length > SPARES_MAX || spareBytes > Math.max(0, maxBytes)) removeSpare(0).transfer(0)
}

/** Transfers the memory to a new buffer, so that existing views become empty and never show other data. */
function free(buffer: ArrayBuffer, metadata: BufferMetadata): void {
  // A slot is released only by the code that took it (slots.ts).
  if (metadata.isPinned || !buffer.transfer) return
  metadata.owner = undefined
  metadata.summed = undefined
  const { arena } = metadata
  if (arena) {
    metadata.arena = undefined
    freeArena(arena)
    return
  }
  if (buffer.byteLength > spareBytesMax) buffer.transfer(0)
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
  if (metadata?.owner !== 'holder' || metadata.isPinned) return false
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

/**
 * Frees a buffer that the runtime has allocated for the caller alone, such as a TLS record or a cipher's output. Such buffers would
 * otherwise cause several full garbage collections in each second of a transfer. Small bytes, and a part of a buffer, are not affected.
 */
export function discardBuffer({ buffer, byteLength }: Uint8Array): void {
  if (byteLength > DISCARDED_BYTES_MIN && byteLength === buffer.byteLength) (buffer as ArrayBuffer).transfer(0)
}

/** Leaves a buffer to the garbage collector: any later release has no effect. */
export function pinBuffer({ buffer }: Uint8Array): void {
  if (buffer.byteLength >= POOLED_BYTES_MIN) ensureMetadata(buffer).isPinned = true
}
