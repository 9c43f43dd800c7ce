// A Reed-Solomon code over GF(2^8) with k data chunks and m coding chunks. Any k chunks suffice to reconstruct the rest. Pure.
import { assert, SepiolaError } from '../../../base/mod.ts'
import { codingMatrix, identity, inverted, type Matrix, product } from './field.ts'
import { type Kernel, vectorKernel } from './kernel.ts'

const CHUNKS_MAX = 32
const DECODERS_MAX = 256

export class ErasureCode {
  readonly k: number
  readonly m: number
  readonly #kernel: Kernel
  /** The matrix that computes all k + m chunks from the data chunks. */
  readonly #generator: Matrix
  /** Cached decoding matrices, keyed by the available and the wanted chunks. */
  readonly #decoders = new Map<string, Matrix>()

  /** @throws SepiolaError EINVAL. */
  constructor(k: number, m: number, kernel: Kernel = vectorKernel) {
    if (!Number.isInteger(k) || !Number.isInteger(m) || k < 1 || m < 1 || k + m > CHUNKS_MAX)
      throw new SepiolaError('EINVAL', `invalid erasure code k=${k} m=${m}: k and m must be at least 1, and k + m at most ${CHUNKS_MAX}`)
    this.k = k
    this.m = m
    this.#kernel = kernel
    this.#generator = [...identity(k), ...codingMatrix(k, m)]
  }

  /** Computes the m coding chunks from k data chunks of equal length. */
  encode(data: readonly Uint8Array[]): Uint8Array[] {
    assert(data.length === this.k, 'the number of data chunks differs from k')
    const coding = Array.from({ length: this.m }, () => new Uint8Array((data[0] as Uint8Array).length))
    this.#kernel.combine(this.#generator.slice(this.k), data, coding)
    return coding
  }

  /**
   * Returns the wanted chunks by number, reconstructed from any k chunks of equal length. @throws SepiolaError EIO if fewer than k are
   * available.
   */
  decode(have: ReadonlyMap<number, Uint8Array>, wanted: readonly number[]): Map<number, Uint8Array> {
    const found = new Map<number, Uint8Array>()
    const lost = wanted.filter((chunk) => {
      const there = have.get(chunk)
      if (there) found.set(chunk, there)
      return !there
    })
    if (lost.length === 0) return found
    const from = [...have.keys()].sort((a, b) => a - b).slice(0, this.k)
    if (from.length < this.k)
      throw new SepiolaError('EIO', `cannot decode: only ${from.length} of the ${this.k} required chunks are available`)
    const made = lost.map(() => new Uint8Array((have.get(from[0] as number) as Uint8Array).length))
    this.#kernel.combine(
      this.#decoder(from, lost),
      from.map((chunk) => have.get(chunk) as Uint8Array),
      made,
    )
    for (const [i, chunk] of lost.entries()) found.set(chunk, made[i] as Uint8Array)
    return found
  }

  #decoder(from: readonly number[], lost: readonly number[]): Matrix {
    const key = `${from.join()}>${lost.join()}`
    let decoder = this.#decoders.get(key)
    if (!decoder) {
      const toData = inverted(from.map((chunk) => this.#generator[chunk] as readonly number[]))
      assert(toData, 'k chunks of the erasure code are linearly dependent')
      decoder = product(
        lost.map((chunk) => this.#generator[chunk] as readonly number[]),
        toData,
      )
      if (this.#decoders.size >= DECODERS_MAX) this.#decoders.clear()
      this.#decoders.set(key, decoder)
    }
    return decoder
  }
}
