// Piecewise checksums: the XXH32 of each 4 KiB of data. For large data the messenger sends a checksum of these, and the block store keeps
// one per block. Checksums are cached with the buffer, so each OSD hashes a write or a read only once.

import { type Chunks, chunksLength, joinChunks } from '../bytes.ts'
import { arenaOf, newArena } from '../memory/arenas.ts'
import { ensureMetadata, metadataOf } from '../memory/buffer-metadata.ts'
import { xxh32 } from './xxhash.ts'

export const PIECE_BYTES = 4096

/** Rounds a length up to a multiple of PIECE_BYTES. */
export const wholeBlocks = (bytes: number): number => Math.ceil(bytes / PIECE_BYTES) * PIECE_BYTES

/** Caches the checksums of data that will never change. They are reused later without verification. */
export function noteSums(data: Uint8Array, sums: Uint32Array): void {
  ensureMetadata(data.buffer).summed = { from: data.byteOffset, length: data.byteLength, sums }
}

/** Returns the cached checksums if the view is aligned with the cached pieces. */
function notedSums({ buffer, byteOffset, byteLength }: Uint8Array): Uint32Array | undefined {
  const found = metadataOf(buffer)?.summed
  if (!found) return undefined
  const start = byteOffset - found.from
  if (start === 0 && byteLength === found.length) return found.sums
  const end = start + byteLength
  const isCutSo = start >= 0 && start % PIECE_BYTES === 0 && (end === found.length || (end < found.length && end % PIECE_BYTES === 0))
  return isCutSo ? found.sums.subarray(start / PIECE_BYTES, Math.ceil(end / PIECE_BYTES)) : undefined
}

/**
 * The number of pieces copied into the memory of `assembly/piece-sums.ts` at a time. It hashes four pieces in half the time that `xxh32`
 * needs.
 */
const BATCH = 16
/** The address of the results. The memory before it holds a copied batch, or a slot's tables. */
const SUMS_AT = BATCH * PIECE_BYTES
function load(): { hash(count: number): void; data: Uint8Array; sums: Uint32Array } {
  const { memory, sums } = newArena()
  return {
    hash: (count) => sums(0, count, SUMS_AT),
    data: new Uint8Array(memory.buffer, 0, SUMS_AT),
    sums: new Uint32Array(memory.buffer, SUMS_AT, BATCH),
  }
}
let hasher: ReturnType<typeof load> | undefined

/** Hashes the data, ignoring any cached checksums. The last piece may be shorter. */
export function hashPieces(data: Uint8Array): Uint32Array<ArrayBuffer> {
  const sums = new Uint32Array(Math.ceil(data.length / PIECE_BYTES))
  hashPiecesInto(sums, data, 0, sums.length)
  return sums
}

/** Like `hashPieces`, for the pieces in [first, end). */
export function hashPiecesInto(sums: Uint32Array, data: Uint8Array, first: number, end: number): void {
  const whole = Math.min(end, Math.floor(data.length / PIECE_BYTES))
  let at = first
  const arena = whole - at >= 4 ? arenaOf(data) : undefined
  if (arena) {
    const count = (whole - at) & ~3
    arena.sums(data.byteOffset + at * PIECE_BYTES, count, SUMS_AT)
    sums.set(new Uint32Array(data.buffer, SUMS_AT, count), at)
    at += count
  }
  while (whole - at >= 4) {
    const count = Math.min(BATCH, (whole - at) & ~3)
    hasher ??= load()
    hasher.data.set(count * PIECE_BYTES === data.length ? data : data.subarray(at * PIECE_BYTES, (at + count) * PIECE_BYTES))
    hasher.hash(count)
    for (let i = 0; i < count; i++) sums[at++] = hasher.sums[i] as number
  }
  for (; at < end; at++) sums[at] = xxh32(data.length <= PIECE_BYTES ? data : data.subarray(at * PIECE_BYTES, (at + 1) * PIECE_BYTES))
}

/** Returns the checksums of the concatenated chunks. Only pieces that span chunks are copied. */
export function pieceSums(data: Chunks): Uint32Array {
  const sums = new Uint32Array(Math.ceil(chunksLength(data) / PIECE_BYTES))
  let at = 0
  let begun: Uint8Array[] = []
  let have = 0
  for (const chunk of data) {
    const first = have === 0 ? 0 : Math.min(PIECE_BYTES - have, chunk.byteLength)
    if (first > 0) begun.push(chunk.subarray(0, first))
    have += first
    if (have === PIECE_BYTES) {
      sums[at++] = xxh32(joinChunks(begun))
      begun = []
      have = 0
    }
    const whole = Math.floor((chunk.byteLength - first) / PIECE_BYTES)
    const rest = first + whole * PIECE_BYTES
    if (whole > 0) {
      const pieces = chunk.subarray(first, rest)
      sums.set(notedSums(pieces) ?? hashPieces(pieces), at)
      at += whole
    }
    if (rest === chunk.byteLength) continue
    begun.push(chunk.subarray(rest))
    have += chunk.byteLength - rest
  }
  if (have > 0) sums[at] = xxh32(joinChunks(begun))
  return sums
}
