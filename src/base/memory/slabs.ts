// Slab allocation of small byte arrays from shared buffers, which avoids a malloc and a free for each.

import { EMPTY_BYTES } from '../bytes.ts'
import { ARENA_BYTES_MAX, allocateArena } from './arenas.ts'
import { floorPowerOfTwo, POOLED_BYTES_MIN, takeSpare } from './buffer-pool.ts'

const SMALL_BYTES_MAX = 4096
/** A slab is too small ever to be released to the pool, which would detach the other arrays in it. */
const SLAB_BYTES = POOLED_BYTES_MIN - SMALL_BYTES_MAX
/** From this size on, the unused end of a buffer consists of pages that are never touched. */
const ROUNDED_BYTES_MIN = 128 << 10
/**
 * glibc places a large buffer 16 bytes after a page boundary. AMD's Zen 3 copies six times more slowly if the target starts 1 to 31 bytes
 * further into its page than the source, as it would in every read from the page cache.
 */
const PAGE_SKEW_BYTES = 48

class Slabs {
  #slab: ArrayBufferLike = new ArrayBuffer(0)
  #used = SLAB_BYTES

  cut(length: number): Uint8Array {
    if (this.#used + length > SLAB_BYTES) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer
      this.#used = 0
    }
    const bytes = new Uint8Array(this.#slab, this.#used, length)
    this.#used += (length + 7) & ~7
    return bytes
  }
}
const shortLived = new Slabs()
const longLived = new Slabs()

/** Allocates uninitialised bytes. The caller must fill them before exposing them. */
export function allocateBytes(length: number): Uint8Array {
  if (length >= POOLED_BYTES_MIN) return new Uint8Array(takeSpare(length) ?? Buffer.allocUnsafeSlow(length).buffer)
  return length === 0 || length > SMALL_BYTES_MAX ? new Uint8Array(Buffer.allocUnsafeSlow(length).buffer) : shortLived.cut(length)
}

/**
 * Like `allocateBytes`, for disk I/O. The underlying buffer may be longer and cannot be transferred to a thread, so do not return it to
 * users.
 */
export const allocateForDisk = (length: number): Uint8Array =>
  allocateArena(length) ?? (length < ROUNDED_BYTES_MIN || length > ARENA_BYTES_MAX ? allocateBytes(length) : allocateRounded(length))

/** Like `allocateBytes`, in a buffer whose size is rounded up to a power of two, because the pool reuses only buffers of equal size. */
export function allocateRounded(length: number): Uint8Array {
  const skew = length < ROUNDED_BYTES_MIN ? 0 : PAGE_SKEW_BYTES
  return allocateBytes(skew + floorPowerOfTwo(2 * length - 1)).subarray(skew, skew + length)
}

/**
 * Prepares bytes that are kept for a while and then dropped together, such as the changes until a checkpoint. Small arrays are copied to a
 * separate slab, so that they do not retain a slab of short-lived data. Bytes that are dropped one by one need `ownCopy`.
 */
export function toLongLived(bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0) return EMPTY_BYTES
  if (bytes.length > SMALL_BYTES_MAX) return bytes
  const copy = longLived.cut(bytes.length)
  copy.set(bytes)
  return copy
}
