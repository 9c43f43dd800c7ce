// Checksums of data blocks, and helpers that split chunk lists into blocks.
import { assert, type Chunks, joinChunks, PIECE_BYTES, pieceSums, sliceChunks, xxh32 } from '../../base/mod.ts'
import { BLOCK_BYTES } from './layout.ts'

export const blockChecksum = (block: Uint8Array): number => xxh32(block)

/**
 * Returns the checksum of each block of chunks that total a whole number of blocks. It reuses sums that were already computed for the
 * chunks.
 */
export function blockChecksums(chunks: Chunks): Uint32Array {
  assert(PIECE_BYTES === BLOCK_BYTES, 'blocks are summed as the messenger sums pieces')
  return pieceSums(chunks)
}

/** Cuts chunks whose length is a whole number of blocks into blocks. Only a block that spans chunks is copied. */
export function splitBlocks(chunks: Chunks): Uint8Array[] {
  const blocks: Uint8Array[] = []
  let parts: Uint8Array[] = []
  let have = 0
  for (const chunk of chunks) {
    let at = 0
    while (at < chunk.length) {
      const take = Math.min(BLOCK_BYTES - have, chunk.length - at)
      const part = chunk.subarray(at, at + take)
      at += take
      have += take
      if (have < BLOCK_BYTES) {
        parts.push(part)
        continue
      }
      if (parts.length === 0) blocks.push(part)
      else {
        parts.push(part)
        blocks.push(joinChunks(parts))
        parts = []
      }
      have = 0
    }
  }
  return blocks
}

/** Returns views of `count` blocks of a chunk list, starting at block `first`. */
export const blocksOf = (chunks: Chunks, first: number, count: number): Uint8Array[] =>
  sliceChunks(chunks, first * BLOCK_BYTES, count * BLOCK_BYTES)
