// Reads an S3 object for a download, in pieces, from one response of a gateway. The gateway keeps the version that a response has begun with,
// so the download outlasts an overwrite or a deletion.
//
// The response breaks if its gateway fails, or if the browser pauses for longer than the gateway waits. The reader then requests the rest, on
// the condition that the object is unchanged.
import { isError } from '../../../../src/base/mod.ts'
import { Lock } from '../../../../src/env/mod.ts'
import type { HeaderValues, OpenResponse } from '../../../../src/s3/client/mod.ts'
import { HttpError } from '../../http/route.ts'
import type { OpenS3, S3Target } from '../../s3/gateways.ts'
import { answerWithin, WRITE_MS } from '../../timeouts.ts'

/** The bytes [start, end) that a response carries, and the size of its object. */
export function spanOf(headers: HeaderValues): { start: number; end: number; size: number } {
  const [, first, last, size] = /^bytes (\d+)-(\d+)\/(\d+)$/.exec(headers['content-range'] ?? '') ?? []
  const length = Number(headers['content-length'])
  return first === undefined ? { start: 0, end: length, size: length } : { start: Number(first), end: Number(last) + 1, size: Number(size) }
}

/** The unread part of a response. */
class Remainder {
  offset: number
  readonly end: number
  readonly #response: OpenResponse
  readonly #chunks: AsyncIterator<Uint8Array>
  #chunk: Uint8Array = new Uint8Array()

  constructor(response: OpenResponse) {
    const { start, end } = spanOf(response.headers)
    this.offset = start
    this.end = end
    this.#response = response
    this.#chunks = response.body[Symbol.asyncIterator]()
  }

  async take(length: number): Promise<Uint8Array> {
    const piece = Buffer.allocUnsafe(length)
    for (let filled = 0; filled < length; ) {
      if (this.#chunk.length === 0) {
        const next = await this.#chunks.next()
        if (next.done) throw new Error('the response ended early')
        this.#chunk = next.value
      }
      const part = this.#chunk.subarray(0, length - filled)
      piece.set(part, filled)
      filled += part.length
      this.#chunk = this.#chunk.subarray(part.length)
    }
    this.offset += length
    // Reading the end of the response frees its connection for the next request.
    if (this.offset === this.end) await this.#chunks.next()
    return piece
  }

  discard(): void {
    this.#response.discard()
  }
}

export class ObjectReader {
  readonly #open: OpenS3
  readonly #target: S3Target
  readonly #etag: string
  readonly #turns = new Lock()
  #remainder: Remainder | undefined

  /** @param begun a response with this ETag, whose body is unread. */
  constructor(open: OpenS3, target: S3Target, etag: string, begun?: OpenResponse) {
    this.#open = open
    this.#target = target
    this.#etag = etag
    this.#remainder = begun && new Remainder(begun)
  }

  /** Consecutive pieces come from the same response. @throws HttpError. */
  read(offset: number, length: number): Promise<Uint8Array> {
    return this.#turns.run(async () => (await this.#continue(offset, length)) ?? this.#begin(offset, length))
  }

  /** @returns undefined if the current response does not have the piece, or breaks. */
  async #continue(offset: number, length: number): Promise<Uint8Array | undefined> {
    const remainder = this.#remainder
    if (remainder?.offset !== offset || remainder.end < offset + length) return undefined
    return takeInTime(remainder, length).catch((error: unknown) => (error instanceof HttpError ? undefined : Promise.reject(error)))
  }

  async #begin(offset: number, length: number): Promise<Uint8Array> {
    this.#remainder?.discard()
    const headers = { 'if-match': this.#etag, range: `bytes=${offset}-` }
    this.#remainder = new Remainder(await this.#open({ method: 'GET', ...this.#target, waitMs: WRITE_MS, headers }))
    return takeInTime(this.#remainder, length)
  }
}

/** @throws HttpError 502 or 504. */
const takeInTime = (remainder: Remainder, length: number): Promise<Uint8Array> =>
  answerWithin(WRITE_MS, `the gateway sent no data for ${WRITE_MS / 1000} s`, undefined, () =>
    remainder.take(length).catch((error: unknown) => {
      throw new HttpError(502, `the download from the gateway failed: ${isError(error) ? error.message : error}`)
    }),
  )
