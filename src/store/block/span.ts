// Span: whole blocks of an object in the state in which one op left them. The log stores spans instead of writes so that a replay needs no
// old data, because the block file may be newer than the KV store.
import type { Chunks } from '../../base/mod.ts'
import type { Run } from './allocator.ts'
import { blockChecksum, blockChecksums, splitBlocks } from './checksum.ts'
import { BLOCK_BYTES } from './layout.ts'

export interface Span {
  /** The index of the op in its transaction. */
  readonly op: number
  readonly first: number
  /** The minimum size of the object after the op. */
  readonly end: number
  /** The checksum of each block. */
  readonly sums: ArrayLike<number>
  /** For a placed span, the runs of the block file to which it was written directly. */
  readonly runs: readonly Run[] | undefined
  /** For a logged span, its data blocks, which get their locations later. */
  readonly blocks: readonly Uint8Array[] | undefined
  /** The indexes of the blocks that must stay unreadable. */
  damaged: readonly number[] | undefined
}

export const ZERO_BLOCK = new Uint8Array(BLOCK_BYTES)

/** Pads data with zeros to a whole number of blocks. */
export const padded = (data: Chunks, length: number): Chunks =>
  length % BLOCK_BYTES === 0 ? data : [...data, ZERO_BLOCK.subarray(length % BLOCK_BYTES)]

export function loggedSpan(op: number, first: number, end: number, whole: Chunks): Span {
  const blocks = splitBlocks(whole)
  return { op, first, end, sums: blocks.map(blockChecksum), runs: undefined, blocks, damaged: undefined }
}
export function placedSpan(op: number, first: number, end: number, whole: Chunks, runs: readonly Run[]): Span {
  return { op, first, end, sums: blockChecksums(whole), runs, blocks: undefined, damaged: undefined }
}
