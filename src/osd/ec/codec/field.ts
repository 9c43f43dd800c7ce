// Arithmetic and matrices over GF(2^8) with the polynomial x^8 + x^4 + x^3 + x^2 + 1 (0x11d), as in jerasure and ISA-L. The elements are
// bytes and addition is XOR.
import { assert } from '../../../base/mod.ts'

const POLYNOMIAL = 0x11d
/** Twice as long as the group, so that a sum of two logarithms needs no modulus. */
const exp = new Uint8Array(510)
const log = new Uint8Array(256)
for (let i = 0, x = 1; i < 255; i++) {
  exp[i] = x
  exp[i + 255] = x
  log[x] = i
  x = (x << 1) ^ (x & 0x80 ? POLYNOMIAL : 0)
}

export const multiply = (a: number, b: number): number =>
  a === 0 || b === 0 ? 0 : (exp[(log[a] as number) + (log[b] as number)] as number)
export function inverse(a: number): number {
  assert(a !== 0, 'zero has no inverse')
  return exp[255 - (log[a] as number)] as number
}

/** An array of rows. */
export type Matrix = readonly (readonly number[])[]

export const identity = (size: number): number[][] =>
  Array.from({ length: size }, (_, i) => Array.from({ length: size }, (_, j) => (i === j ? 1 : 0)))

export const product = (a: Matrix, b: Matrix): number[][] =>
  a.map((row) => (b[0] ?? []).map((_, j) => row.reduce((sum, x, i) => sum ^ multiply(x, (b[i] as readonly number[])[j] as number), 0)))

/** Inverts a matrix by Gauss-Jordan elimination. Returns undefined if it is singular. */
export function inverted(matrix: Matrix): number[][] | undefined {
  const size = matrix.length
  const rows = matrix.map((row, i) => [...row, ...(identity(size)[i] as number[])])
  for (let column = 0; column < size; column++) {
    const at = rows.findIndex((row, i) => i >= column && row[column] !== 0)
    if (at < 0) return undefined
    const pivot = rows[at] as number[]
    rows[at] = rows[column] as number[]
    const scale = inverse(pivot[column] as number)
    rows[column] = pivot.map((x) => multiply(x, scale))
    for (let i = 0; i < size; i++) {
      const row = rows[i] as number[]
      const factor = row[column] as number
      if (i === column || factor === 0) continue
      rows[i] = row.map((x, j) => x ^ multiply(factor, (rows[column] as number[])[j] as number))
    }
  }
  return rows.map((row) => row.slice(size))
}

/**
 * Returns the m rows that compute the coding chunks from k data chunks. The matrix is an extended Vandermonde matrix in systematic form,
 * with its first row and column scaled to ones (jerasure's reed_sol_van), so the first coding chunk is the plain XOR. Any k rows taken from
 * this matrix and the identity matrix are linearly independent.
 */
export function codingMatrix(k: number, m: number): number[][] {
  const rows = Array.from({ length: k + m }, (_, i) => {
    if (i === k + m - 1) return Array.from({ length: k }, (_, j) => (j === k - 1 ? 1 : 0))
    const row: number[] = []
    for (let j = 0, power = 1; j < k; j++, power = multiply(power, i)) row.push(power)
    return row
  })
  const top = inverted(rows.slice(0, k))
  assert(top, 'the Vandermonde matrix is singular')
  const coding = product(rows.slice(k), top)
  const first = [...(coding[0] as number[])]
  return coding
    .map((row) => row.map((x, j) => multiply(x, inverse(first[j] as number))))
    .map((row) => row.map((x) => multiply(x, inverse(row[0] as number))))
}
