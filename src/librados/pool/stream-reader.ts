// StreamReader: a parser for untrusted byte streams, such as image and pool exports.
import { RadosError } from '../types.ts'

/** The maximum length of a name or value in a stream. */
export const STRING_BYTES_MAX = 1 << 20
/** The chunk size in which data is processed. */
export const PIECE_BYTES = 4 << 20

export type ByteStream = AsyncIterable<Uint8Array>

/** Reads a stream incrementally and holds at most one chunk of it in memory. */
export class StreamReader {
  readonly #source: AsyncIterator<Uint8Array>
  readonly #what: string
  #chunk: Uint8Array = new Uint8Array(0)
  /** The number of bytes consumed. */
  position = 0

  constructor(source: ByteStream, what: string) {
    this.#source = source[Symbol.asyncIterator]()
    this.#what = what
  }
  malformed(why: string): never {
    throw new RadosError('EINVAL', `${this.#what} is malformed at byte ${this.position}: ${why}`)
  }
  async #more(): Promise<boolean> {
    while (this.#chunk.byteLength === 0) {
      const { done, value } = await this.#source.next()
      if (done) return false
      this.#chunk = value
    }
    return true
  }
  /** Returns up to `max` bytes of the current chunk, or undefined at the end of the stream. */
  async some(max: number): Promise<Uint8Array | undefined> {
    if (!(await this.#more())) return undefined
    const piece = this.#chunk.subarray(0, max)
    this.#chunk = this.#chunk.subarray(piece.byteLength)
    this.position += piece.byteLength
    return piece
  }
  async take(length: number): Promise<Uint8Array> {
    const first = await this.some(length)
    if (first?.byteLength === length || length === 0) return first ?? new Uint8Array(0)
    // The length comes from the stream, so the buffer grows only as the bytes arrive.
    let all = new Uint8Array(Math.min(length, PIECE_BYTES))
    let at = 0
    for (let piece = first; ; piece = await this.some(length - at)) {
      if (!piece) this.malformed('unexpected end of data')
      if (at + piece.byteLength > all.length) {
        const larger = new Uint8Array(Math.min(length, 2 * (at + piece.byteLength)))
        larger.set(all)
        all = larger
      }
      all.set(piece, at)
      at += piece.byteLength
      if (at === length) return all
    }
  }
  async u8(): Promise<number> {
    return (await this.take(1))[0] as number
  }
  async u32(): Promise<number> {
    const bytes = await this.take(4)
    return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true)
  }
  async u64(): Promise<number> {
    const bytes = await this.take(8)
    const n = Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true))
    return Number.isSafeInteger(n) ? n : this.malformed(`${n} is out of range`)
  }
  async string(): Promise<string> {
    const length = await this.u32()
    if (length > STRING_BYTES_MAX) this.malformed(`a name is too long (${length} bytes)`)
    return new TextDecoder().decode(await this.take(length))
  }
  async skip(length: number): Promise<void> {
    for (let left = length; left > 0; ) {
      const piece = await this.some(left)
      if (!piece) this.malformed('unexpected end of data')
      left -= piece.byteLength
    }
  }
  /** Yields `length` bytes in chunks. The caller must consume them all before reading anything else. */
  async *pieces(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0; ) {
      const piece = await this.take(Math.min(left, PIECE_BYTES))
      left -= piece.byteLength
      yield piece
    }
  }
  async banner(...allowed: string[]): Promise<string> {
    let text = ''
    while (!allowed.includes(text)) {
      if (!allowed.some((banner) => banner.startsWith(text)))
        this.malformed(`it does not begin with ${allowed.map((b) => JSON.stringify(b)).join(' or ')}`)
      text += String.fromCharCode(await this.u8())
    }
    return text
  }
  /** Closes the source and discards its remaining data. */
  async close(): Promise<void> {
    await this.#source.return?.()
  }
}
