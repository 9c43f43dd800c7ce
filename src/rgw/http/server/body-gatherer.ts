// Copies the bytes of request bodies out of a socket's buffer, into chunks whose buffers are reused. TLS delivers 16 KiB at a time, and a
// chunked encoding may deliver less. Such pieces are joined, so that an upload hashes and copies a few large chunks.
//
// A thread gathers for one body at a time, and only until the end of the turn, so an idle or slow connection keeps no buffer.
import { allocateBytes, allocateRounded, EMPTY_BYTES, markReceived, POOLED_BYTES_MIN, releaseReceived } from '../../../base/mod.ts'

/** The largest chunk. It stays in the CPU cache until it is hashed. */
export const GATHERED_BYTES_MAX = 256 << 10

export interface ChunkReceiver {
  /** The chunk is the only user of its buffer, and fills at least half of it. `releaseReceived` returns the buffer to the pool. */
  takeChunk(chunk: Uint8Array): void
}

let owner: ChunkReceiver | undefined
let buffer: Uint8Array = EMPTY_BYTES
let filled = 0

function allocateChunk(length: number): Uint8Array {
  // A slow client's few bytes must not keep a large or shared buffer.
  if (length < POOLED_BYTES_MIN / 2) return Buffer.allocUnsafeSlow(length)
  const chunk = length < POOLED_BYTES_MIN ? allocateBytes(POOLED_BYTES_MIN).subarray(0, length) : allocateRounded(length)
  markReceived(chunk)
  return chunk
}

/** Returns a chunk with a copy of the bytes. */
export function chunkOf(bytes: Uint8Array): Uint8Array {
  const chunk = allocateChunk(bytes.length)
  chunk.set(bytes)
  return chunk
}

export const isGathering = (receiver: ChunkReceiver): boolean => owner === receiver

/**
 * Copies the bytes, and passes on each chunk that they complete. The caller must `flush` the rest before the end of the turn.
 * @param chunkBytes the size of a new chunk, a power of two.
 */
export function gather(receiver: ChunkReceiver, bytes: Uint8Array, chunkBytes: number): void {
  for (let at = 0; at < bytes.length; ) {
    if (owner !== receiver) {
      flush()
      owner = receiver
      buffer = allocateChunk(chunkBytes)
    }
    const part = bytes.subarray(at, at + buffer.length - filled)
    buffer.set(part, filled)
    filled += part.length
    at += part.length
    if (filled === buffer.length) flush()
  }
}

/** Passes on the bytes that have been gathered, if there are any. */
export function flush(): void {
  if (!owner) return
  const receiver = owner
  const gathered = buffer.subarray(0, filled)
  const isSparse = filled <= buffer.length / 2
  const chunk = isSparse ? chunkOf(gathered) : gathered
  if (isSparse) releaseReceived(buffer)
  owner = undefined
  buffer = EMPTY_BYTES
  filled = 0
  receiver.takeChunk(chunk)
}
