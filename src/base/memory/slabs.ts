// Small byte arrays cut from shared buffers: a buffer of its own costs each a call of malloc, and the collector a call of free.

import { EMPTY_BYTES } from '../bytes.ts'
import { allocateArena } from './arenas.ts'
import { POOLED_BYTES_MIN, takeSpare } from './buffer-pool.ts'

const SMALL_BYTES_MAX = 4096
/** Too small ever to be given back, which would take the neighbours' bytes away. */
const SLAB_BYTES = POOLED_BYTES_MIN - SMALL_BYTES_MAX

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

/** Not zeroed: whoever asks fills it before anybody sees it. */
export function allocateBytes(length: number): Uint8Array {
  if (length >= POOLED_BYTES_MIN) return new Uint8Array(takeSpare(length) ?? Buffer.allocUnsafeSlow(length).buffer)
  return length === 0 || length > SMALL_BYTES_MAX ? new Uint8Array(Buffer.allocUnsafeSlow(length).buffer) : shortLived.cut(length)
}

/** The same for data that comes from a disk or goes to one. Its buffer may be longer, and cannot be moved to a thread: not for users' data. */
export const allocateForDisk = (length: number): Uint8Array => allocateArena(length) ?? allocateBytes(length)

/** For bytes that stay a while. Small ones move in among their like: where they are, they would keep a buffer of things that are long done with. */
export function toLongLived(bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0) return EMPTY_BYTES
  if (bytes.length > SMALL_BYTES_MAX) return bytes
  const copy = longLived.cut(bytes.length)
  copy.set(bytes)
  return copy
}
