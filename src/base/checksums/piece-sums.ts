// Checksums of data in pieces, XXH32 of each 4 KiB: with large data the messenger sends a sum over them, and the block store keeps one with each block.
// What has been summed once is noted with its memory, so that a write is hashed once by each OSD that has it, and so is what an OSD reads.

import { type Chunks, chunksLength, joinChunks } from '../bytes.ts'
import { arenaOf, newArena } from '../memory/arenas.ts'
import { ensureMetadata, metadataOf } from '../memory/buffer-metadata.ts'
import { xxh32 } from './xxhash.ts'

export const PIECE_BYTES = 4096

/** Only for data that nobody will change: whoever hands it on hands on these sums, unseen. */
export function noteSums(data: Uint8Array, sums: Uint32Array): void {
  ensureMetadata(data.buffer).summed = { from: data.byteOffset, length: data.byteLength, sums }
}

/** Of a part of what was noted that is cut where its pieces are. */
function notedSums({ buffer, byteOffset, byteLength }: Uint8Array): Uint32Array | undefined {
  const found = metadataOf(buffer)?.summed
  if (!found) return undefined
  const start = byteOffset - found.from
  if (start === 0 && byteLength === found.length) return found.sums
  const end = start + byteLength
  const isCutSo = start >= 0 && start % PIECE_BYTES === 0 && (end === found.length || (end < found.length && end % PIECE_BYTES === 0))
  return isCutSo ? found.sums.subarray(start / PIECE_BYTES, Math.ceil(end / PIECE_BYTES)) : undefined
}

/** Pieces that are copied into the memory of `assembly/piece-sums.ts` at a time. It hashes four in half the time that `xxh32` takes. */
const BATCH = 16
function load(): { hash(count: number): void; data: Uint8Array; sums: Uint32Array } {
  const { memory, sums } = newArena()
  const dataBytes = BATCH * PIECE_BYTES
  return {
    hash: (count) => sums(0, count, dataBytes),
    data: new Uint8Array(memory.buffer, 0, dataBytes),
    sums: new Uint32Array(memory.buffer, dataBytes, BATCH),
  }
}
let hasher: ReturnType<typeof load> | undefined

/** By reading it, whatever is noted. The last piece may be shorter. */
export function hashPieces(data: Uint8Array): Uint32Array<ArrayBuffer> {
  const sums = new Uint32Array(Math.ceil(data.length / PIECE_BYTES))
  hashPiecesInto(sums, data, 0, sums.length)
  return sums
}

/** As `hashPieces`, for the pieces from `first` to before `end`. */
export function hashPiecesInto(sums: Uint32Array, data: Uint8Array, first: number, end: number): void {
  const whole = Math.min(end, Math.floor(data.length / PIECE_BYTES))
  let at = first
  const arena = whole - at >= 4 ? arenaOf(data) : undefined
  if (arena) {
    const count = (whole - at) & ~3
    arena.sums(data.byteOffset + at * PIECE_BYTES, count, 0)
    sums.set(new Uint32Array(data.buffer, 0, count), at)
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

/** Of the chunks as one. Only pieces that span chunks are copied. */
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
