// A span: whole blocks of an object as one op has left them. The log has spans in place of writes, so that a replay needs no old data: the
// block file may be newer than the KV store.
import type { Chunks } from '../../base/mod.ts'
import type { Run } from './allocator.ts'
import { blockChecksum, blockChecksums, splitBlocks } from './checksum.ts'
import { blockBytes } from './layout.ts'

export interface Span {
  /** Which op of its transaction. */
  readonly op: number
  readonly first: number
  /** The object has at least this size with it. */
  readonly end: number
  /** Of each block. */
  readonly sums: ArrayLike<number>
  /** Placed: where in the block file it was written at once. */
  readonly runs: readonly Run[] | undefined
  /** Else it is logged: its blocks, which find their place later. */
  readonly blocks: readonly Uint8Array[] | undefined
  /** Which of its blocks no read may take for good. */
  damaged: readonly number[] | undefined
}

export const zeroBlock = new Uint8Array(blockBytes)

/** With zeros up to the end of the last block. */
export const padded = (data: Chunks, length: number): Chunks =>
  length % blockBytes === 0 ? data : [...data, zeroBlock.subarray(length % blockBytes)]

export function loggedSpan(op: number, first: number, end: number, whole: Chunks): Span {
  const blocks = splitBlocks(whole)
  return { op, first, end, sums: blocks.map(blockChecksum), runs: undefined, blocks, damaged: undefined }
}
export function placedSpan(op: number, first: number, end: number, whole: Chunks, runs: readonly Run[]): Span {
  return { op, first, end, sums: blockChecksums(whole), runs, blocks: undefined, damaged: undefined }
}
