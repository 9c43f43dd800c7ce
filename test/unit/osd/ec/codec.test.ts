// The erasure code: its arithmetic, its matrices, and chunks that are made from any k others.
import { describe, expect, test } from 'vitest'
import { codingMatrix, identity, inverse, inverted, multiply, product } from '../../../../src/osd/ec/codec/field.ts'
import { plainKernel, vectorKernel } from '../../../../src/osd/ec/codec/kernel.ts'
import { ErasureCode } from '../../../../src/osd/ec/codec/reed-solomon.ts'
import { bytesFrom } from '../../../support/bytes.ts'

/** Bytes that repeat themselves nowhere near. */
const bytes = (length: number, seed: number): Uint8Array => {
  let x = seed * 2_654_435_761 + 1
  return bytesFrom(length, () => {
    x = (Math.imul(x, 1_664_525) + 1_013_904_223) >>> 0
    return x >>> 24
  })
}
function* subsets(n: number, size: number, from = 0): Generator<number[]> {
  if (size === 0) yield []
  else for (let i = from; i <= n - size; i++) for (const rest of subsets(n, size - 1, i + 1)) yield [i, ...rest]
}

describe('GF(2^8)', () => {
  test('multiplies as shift and reduce do, and every element but zero has an inverse', () => {
    const slow = (a: number, b: number): number => {
      let [x, sum] = [a, 0]
      for (let i = 0; i < 8; i++) {
        if (b & (1 << i)) sum ^= x
        x = (x << 1) ^ (x & 0x80 ? 0x11d : 0)
      }
      return sum
    }
    for (let a = 0; a < 256; a++) for (let b = 0; b < 256; b++) if (multiply(a, b) !== slow(a, b)) expect([a, b]).toBe('equal')
    for (let a = 1; a < 256; a++) expect(multiply(a, inverse(a))).toBe(1)
  })
  test('inverts matrices, and reports a singular matrix', () => {
    const matrix = [
      [1, 2, 3],
      [4, 5, 6],
      [7, 8, 10],
    ]
    expect(product(matrix, inverted(matrix) as number[][])).toEqual(identity(3))
    expect(
      inverted([
        [3, 5],
        [3, 5],
      ]),
    ).toBeUndefined()
  })
  test('the first coding chunk is the plain sum, and the first column is ones', () => {
    expect(codingMatrix(2, 1)).toEqual([[1, 1]])
    expect(codingMatrix(3, 2)[0]).toEqual([1, 1, 1])
    expect(codingMatrix(7, 3).map((row) => row[0])).toEqual([1, 1, 1])
  })
})

describe('the erasure code', () => {
  test('any k of k + m chunks reconstruct all of them', () => {
    for (const [k, m] of [
      [1, 1],
      [2, 1],
      [2, 2],
      [3, 2],
      [4, 2],
      [5, 3],
      [8, 3],
    ] as const) {
      const code = new ErasureCode(k, m)
      const data = Array.from({ length: k }, (_, i) => bytes(200, i + 10 * k))
      const all = [...data, ...code.encode(data)]
      const wanted = all.map((_, i) => i)
      for (const from of subsets(k + m, k)) {
        const made = code.decode(new Map(from.map((i) => [i, all[i] as Uint8Array])), wanted)
        for (const i of wanted) expect(made.get(i), `k=${k} m=${m} from ${from}, chunk ${i}`).toEqual(all[i])
      }
    }
  })
  test('every set of k rows is independent in larger codes too', () => {
    for (const [k, m] of [
      [16, 4],
      [24, 8],
      [28, 4],
    ] as const) {
      const rows = [...identity(k), ...codingMatrix(k, m)]
      let tried = 0
      for (const lost of subsets(k + m, m)) {
        if (++tried > 150) break
        expect(inverted(rows.filter((_, i) => !lost.includes(i)))).toBeDefined()
      }
    }
  })
  test('vector instructions and plain arithmetic agree, at any length', () => {
    for (const length of [0, 1, 63, 64, 65, 4096, 8191, 8192, 8193, 20_000]) {
      const data = Array.from({ length: 5 }, (_, i) => bytes(length, i + length))
      const [vector, plain] = [new ErasureCode(5, 4, vectorKernel), new ErasureCode(5, 4, plainKernel)]
      expect(vector.encode(data)).toEqual(plain.encode(data))
      const have = new Map([2, 4, 5, 7, 8].map((i) => [i, (i < 5 ? data[i] : plain.encode(data)[i - 5]) as Uint8Array]))
      expect(vector.decode(have, [0, 1, 3, 6])).toEqual(plain.decode(have, [0, 1, 3, 6]))
    }
  })
  test('with one coding chunk that is the sum, zeros code to zeros, and fewer than k chunks give nothing', () => {
    const code = new ErasureCode(2, 1)
    const [a, b] = [bytes(100, 1), bytes(100, 2)]
    expect(code.encode([a, b])[0]).toEqual(a.map((x, i) => x ^ (b[i] as number)))
    expect(new ErasureCode(4, 2).encode(Array.from({ length: 4 }, () => new Uint8Array(64))).every((c) => c.every((x) => x === 0))).toBe(
      true,
    )
    expect(() => code.decode(new Map([[0, a]]), [1])).toThrow('only 1 of the 2 required chunks')
    expect(() => new ErasureCode(0, 1)).toThrow('at least 1')
    expect(() => new ErasureCode(30, 3)).toThrow('at most 32')
  })
})
