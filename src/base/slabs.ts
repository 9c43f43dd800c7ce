// Small byte arrays cut from shared buffers: a buffer of its own costs each a call of malloc, and the collector a call of free.

import { allocateArena } from './arenas.ts'
import { GIVE_BACK_MIN, takeSpare } from './give-back.ts'

const SMALL_BYTES_MAX = 4096
/** Too small ever to be given back, which would take the neighbours' bytes away. */
const SLAB_BYTES = GIVE_BACK_MIN - SMALL_BYTES_MAX
let slab: ArrayBufferLike = new ArrayBuffer(0)
let used = SLAB_BYTES

/** Not zeroed: whoever asks fills it before anybody sees it. */
export function allocateBytes(length: number): Uint8Array {
  if (length >= GIVE_BACK_MIN) return new Uint8Array(takeSpare(length) ?? Buffer.allocUnsafeSlow(length).buffer)
  if (length === 0 || length > SMALL_BYTES_MAX) return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer)
  if (used + length > SLAB_BYTES) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer
    used = 0
  }
  const bytes = new Uint8Array(slab, used, length)
  used += (length + 7) & ~7
  return bytes
}

/** The same for data that comes from a disk or goes to one. Its buffer may be longer, and cannot be moved to a thread: not for users' data. */
export const allocateForDisk = (length: number): Uint8Array => allocateArena(length) ?? allocateBytes(length)
