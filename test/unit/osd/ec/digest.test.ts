// Digests of shards, and the shards that they show to be wrong.
import { expect, test } from 'vitest'
import { multiply } from '../../../../src/osd/ec/codec/field.ts'
import { ErasureCode } from '../../../../src/osd/ec/codec/reed-solomon.ts'
import { inconsistentShards, wrongShards } from '../../../../src/osd/ec/compare.ts'
import { digestChunk, ShardDigest } from '../../../../src/osd/ec/digest.ts'
import { bytesFrom } from '../../../support/bytes.ts'

const noise = (length: number, seed: number): Uint8Array => {
  let x = seed * 2_654_435_761 + 1
  return bytesFrom(length, () => {
    x = (Math.imul(x, 1_664_525) + 1_013_904_223) >>> 0
    return x >>> 24
  })
}
const digestOf = (...pieces: Uint8Array[]): number => {
  const digest = new ShardDigest()
  for (const piece of pieces) digest.update(piece)
  return digest.value
}

test('is the remainder of the bytes as a polynomial, however they are cut', () => {
  const slow = (bytes: Uint8Array): number => {
    let rest = [0, 0, 0, 0]
    for (const byte of bytes) {
      const [top = 0, ...others] = rest
      rest = [...others, byte].map((x, i) => x ^ multiply(top, [1, 1, 0, 6][i] as number))
    }
    return rest.reduce((sum, x) => sum * 256 + x, 0)
  }
  for (const length of [0, 1, 3, 4, 5, 64, 1001]) {
    const bytes = noise(length, length)
    expect(digestOf(bytes)).toBe(slow(bytes))
    for (const at of [1, 2, 3, 4, 500]) expect(digestOf(bytes.subarray(0, at), bytes.subarray(at))).toBe(slow(bytes))
  }
})

test('x runs through all of the field that digests are in: no two wrong bytes cancel out', () => {
  type Element = readonly number[]
  const times = (a: Element, b: Element): Element => {
    let out: number[] = [0, 0, 0, 0]
    for (const factor of a) {
      const [top = 0, ...others] = out
      out = [...others, 0].map((x, i) => x ^ multiply(top, [1, 1, 0, 6][i] as number) ^ multiply(factor, b[i] as number))
    }
    return out
  }
  const power = (exponent: number): string => {
    let [out, base]: Element[] = [
      [0, 0, 0, 1],
      [0, 0, 1, 0],
    ]
    for (let left = exponent; left > 0; left = Math.floor(left / 2)) {
      if (left % 2 === 1) out = times(out as Element, base as Element)
      base = times(base as Element, base as Element)
    }
    return String(out)
  }
  const order = 2 ** 32 - 1
  expect(power(order)).toBe('0,0,0,1')
  for (const prime of [3, 5, 17, 257, 65_537]) expect(power(order / prime)).not.toBe('0,0,0,1')
})

test.each([
  [2, 1],
  [2, 2],
  [3, 2],
  [4, 3],
])('the code of %i+%i holds for digests, and tells which shards are wrong', (k, m) => {
  const code = new ErasureCode(k, m)
  const data = Array.from({ length: k }, (_, i) => noise(4096, i + 1))
  const chunks = [...data, ...code.encode(data)]
  const digests = new Map(chunks.map((chunk, shard) => [shard, digestOf(chunk)]))
  expect(code.encode(data.map((chunk) => digestChunk(digestOf(chunk))))).toEqual(
    chunks.slice(k).map((chunk) => digestChunk(digestOf(chunk))),
  )
  expect(wrongShards(code, digests)).toEqual([])
  for (let a = 0; a < k + m; a++) {
    for (let b = a; b < k + m; b++) {
      const wrong = new Map(digests)
      for (const shard of new Set([a, b])) {
        const bad = Uint8Array.from(chunks[shard] as Uint8Array)
        bad[17 * (shard + 1)] = (bad[17 * (shard + 1)] as number) ^ 1
        wrong.set(shard, digestOf(bad))
      }
      const expected = a === b ? [a] : [a, b]
      expect(wrongShards(code, wrong)).toEqual(expected.length < m ? expected : undefined)
      const right = new Set([...digests.keys()].filter((shard) => !expected.includes(shard)))
      if (right.size >= k) expect(inconsistentShards(code, wrong, right)).toEqual(expected)
    }
  }
  // Of as many shards as are needed nothing can be said.
  expect(wrongShards(code, new Map([...digests].slice(0, k).map(([shard]) => [shard, 5])))).toEqual([])
})
