// Checksums of 4 KiB pieces. They do not depend on how the data is split, and cached sums are reused only for identical pieces.
import { expect, test } from 'vitest'
import { hashPieces, noteSums, PIECE_BYTES, pieceSums, xxh32 } from '../../../../src/base/mod.ts'
import { seededRandom } from '../../msg/memory-network.ts'

const plain = (data: Uint8Array): number[] => {
  const sums: number[] = []
  for (let at = 0; at < data.length; at += PIECE_BYTES) sums.push(xxh32(data.slice(at, at + PIECE_BYTES)))
  return sums
}

test('chunks cut anywhere have the sums of the whole, noted or not', () => {
  const random = seededRandom(5)
  for (let run = 0; run < 200; run++) {
    const data = random.bytes(random.below(60_000)).slice()
    if (run % 2 === 0) noteSums(data, hashPieces(data))
    const chunks: Uint8Array[] = []
    for (let at = 0; at < data.length; ) {
      const n = random.below(3) === 0 ? PIECE_BYTES * (1 + random.below(4)) : random.below(9000)
      chunks.push(data.subarray(at, at + n))
      at += n
    }
    expect([...pieceSums(chunks)]).toEqual(plain(data))
  }
})

test('what is noted is used for whole pieces of it, and for nothing else in its memory', () => {
  const memory = new Uint8Array(10 * PIECE_BYTES + 50)
  const data = memory.subarray(50, 50 + 5 * PIECE_BYTES + 10)
  noteSums(data, Uint32Array.of(1, 2, 3, 4, 5, 6))
  const zeros = (length: number): number => xxh32(new Uint8Array(length))
  const piece = zeros(PIECE_BYTES)
  expect([...pieceSums([data])]).toEqual([1, 2, 3, 4, 5, zeros(10)])
  expect([...pieceSums([data.subarray(PIECE_BYTES, 3 * PIECE_BYTES)])]).toEqual([2, 3])
  expect([...pieceSums([data.subarray(1, 1 + PIECE_BYTES)])]).toEqual([piece])
  expect([...pieceSums([memory.subarray(50 + 4 * PIECE_BYTES, 50 + 6 * PIECE_BYTES)])]).toEqual([piece, piece])
  expect([...pieceSums([memory.subarray(0, PIECE_BYTES)])]).toEqual([piece])
  expect([...hashPieces(data.subarray(0, PIECE_BYTES))]).toEqual([piece])
})
