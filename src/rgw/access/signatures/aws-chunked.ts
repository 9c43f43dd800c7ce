// The aws-chunked decoder: a state machine for signed or unsigned chunks, followed by trailing headers. It does no I/O.
//
//   body    = *chunk last-chunk [trailers] CRLF
//   chunk   = hex-size [";chunk-signature=" 64hex] CRLF size*OCTET CRLF
//   last    = "0" [";chunk-signature=" 64hex] CRLF
//   trailer = name ":" value CRLF        (signed: closed by x-amz-trailer-signature)
//
// MinIO's SDK for Go ends a trailer with LF and then adds an empty line. Empty lines after the last chunk carry no data, and are skipped.
//
// Each chunk signature covers the previous one, so chunks cannot be changed, omitted or reordered.
import { createHash, type Hash } from 'node:crypto'
import { EMPTY_SHA256, type Scope, scopeText, sha256Hex, sign } from '../../../s3/signature.ts'
import { S3Error } from '../../common/errors.ts'
import { equalSignatures } from './version-4.ts'

const MAX_LINE_BYTES = 4096
const MAX_TRAILER_BYTES = 16_384
const MAX_CHUNK_BYTES = 5 * 2 ** 30

/** The inputs of chunk signatures. Unsigned chunks have none. */
export interface ChunkSigning {
  readonly key: Uint8Array
  readonly scope: Scope
  readonly amzDate: string
  readonly seedSignature: string
}

type State = 'size' | 'data' | 'data-end' | 'trailer' | 'done'

const malformed = (message: string): S3Error => new S3Error('InvalidRequest', `The aws-chunked body is malformed: ${message}.`)

export class ChunkedDecoder {
  readonly #signing: ChunkSigning | undefined
  readonly #expectsTrailers: boolean
  readonly #trailers = new Map<string, string>()
  #state: State = 'size'
  #line: Buffer[] = []
  #lineBytes = 0
  #left = 0
  #hash: Hash | undefined
  #signature = ''
  #previous: string
  #trailerText = ''
  #trailerBytes = 0
  #trailersSigned = false
  #hasEmptyLine = false

  constructor(options: { signing?: ChunkSigning | undefined; trailers: boolean }) {
    this.#signing = options.signing
    this.#expectsTrailers = options.trailers
    this.#previous = options.signing?.seedSignature ?? ''
  }

  get done(): boolean {
    return this.#state === 'done'
  }
  /** Complete once `done`. Lower-case names. */
  get trailers(): ReadonlyMap<string, string> {
    return this.#trailers
  }

  /** Decodes the next bytes, and appends views of the payload to `out`. @throws S3Error for an invalid signature or malformed input. */
  push(input: Uint8Array, out: { push(data: Uint8Array): unknown }): void {
    let at = 0
    while (at < input.byteLength) {
      switch (this.#state) {
        case 'data': {
          const part = input.subarray(at, at + Math.min(this.#left, input.byteLength - at))
          this.#hash?.update(part)
          out.push(part)
          at += part.byteLength
          this.#left -= part.byteLength
          if (this.#left === 0) {
            this.#checkChunk()
            this.#state = 'data-end'
          }
          break
        }
        case 'done':
          if (input[at] !== 0x0d && input[at] !== 0x0a) throw malformed('there is data after the last chunk')
          this.#countTrailerBytes(1)
          at++
          break
        default: {
          const end = input.indexOf(0x0a, at)
          const piece = input.subarray(at, end < 0 ? input.byteLength : end + 1)
          this.#lineBytes += piece.byteLength
          if (this.#lineBytes > MAX_LINE_BYTES) throw malformed(`a chunk header or trailer line is longer than ${MAX_LINE_BYTES} bytes`)
          this.#line.push(Buffer.from(piece))
          at += piece.byteLength
          if (end >= 0) this.#onLine(this.#takeLine())
        }
      }
    }
  }

  /** @throws S3Error IncompleteBody unless the body is complete. */
  end(): void {
    // Some clients leave out the empty line after a last chunk without trailers.
    if (this.#state === 'trailer' && this.#lineBytes === 0) {
      if (!this.#expectsTrailers) this.#state = 'done'
      else if (this.#hasEmptyLine && !this.#trailersSigned) throw malformed('the trailing headers have no x-amz-trailer-signature')
    }
    if (this.#state !== 'done') throw new S3Error('IncompleteBody', 'The request body terminated unexpectedly')
  }

  #takeLine(): string {
    const line = Buffer.concat(this.#line)
    this.#line = []
    this.#lineBytes = 0
    const end = line.at(-2) === 0x0d ? -2 : -1
    // In AWS's string to sign, trailers end in LF alone. Clients send both LF and CRLF.
    if (end === -1 && this.#state !== 'trailer') throw malformed('a chunk header or chunk does not end in CRLF')
    return line.toString('latin1', 0, line.byteLength + end)
  }

  #onLine(line: string): void {
    if (this.#state === 'size') this.#onSize(line)
    else if (this.#state === 'data-end') {
      if (line !== '') throw malformed('a chunk is longer than its declared size')
      this.#state = 'size'
    } else this.#onTrailer(line)
  }

  #onSize(line: string): void {
    const m = /^([0-9a-fA-F]{1,9})(?:;chunk-signature=([0-9a-f]{64}))?$/.exec(line)
    if (!m) throw malformed('a chunk does not start with a valid header (its size in hexadecimal)')
    const size = Number.parseInt(m[1] as string, 16)
    if (size > MAX_CHUNK_BYTES) throw malformed(`a chunk is larger than ${MAX_CHUNK_BYTES} bytes`)
    if (this.#signing) {
      if (m[2] === undefined) throw malformed('a chunk has no chunk-signature, although x-amz-content-sha256 declares a signed payload')
      this.#signature = m[2]
      this.#hash = createHash('sha256')
    }
    this.#left = size
    if (size > 0) this.#state = 'data'
    else {
      this.#checkChunk()
      this.#state = 'trailer'
    }
  }

  #checkChunk(): void {
    if (!this.#signing || !this.#hash) return
    const { amzDate, scope } = this.#signing
    const text = `AWS4-HMAC-SHA256-PAYLOAD\n${amzDate}\n${scopeText(scope)}\n${this.#previous}\n${EMPTY_SHA256}\n${this.#hash.digest('hex')}`
    this.#advance(text, this.#signature)
    this.#hash = undefined
  }

  #advance(text: string, claimed: string): void {
    if (!this.#signing) return
    if (!equalSignatures(sign(this.#signing.key, text), claimed)) throw new S3Error('SignatureDoesNotMatch')
    this.#previous = claimed
  }

  #onTrailer(line: string): void {
    this.#countTrailerBytes(line.length + 1)
    if (line === '') {
      this.#hasEmptyLine = true
      if (!this.#signing || !this.#expectsTrailers || this.#trailersSigned) this.#state = 'done'
      return
    }
    if (!this.#expectsTrailers) throw malformed('the body has trailing headers, but x-amz-content-sha256 does not end in -TRAILER')
    if (this.#trailersSigned) throw malformed('a trailing header follows x-amz-trailer-signature, which must be last')
    const at = line.indexOf(':')
    if (at <= 0) throw malformed('a trailing header is not of the form NAME:VALUE')
    const name = line.slice(0, at).trim().toLowerCase()
    const value = line.slice(at + 1).trim()
    if (name === 'x-amz-trailer-signature') {
      if (this.#signing) {
        const { amzDate, scope } = this.#signing
        const text = `AWS4-HMAC-SHA256-TRAILER\n${amzDate}\n${scopeText(scope)}\n${this.#previous}\n${sha256Hex(this.#trailerText)}`
        this.#advance(text, value)
      }
      this.#trailersSigned = true
      return
    }
    if (this.#trailers.has(name)) throw malformed(`the trailer ${name} occurs more than once`)
    this.#trailers.set(name, value)
    this.#trailerText += `${name}:${value}\n`
  }

  #countTrailerBytes(count: number): void {
    this.#trailerBytes += count
    if (this.#trailerBytes > MAX_TRAILER_BYTES) throw malformed(`the trailing headers are longer than ${MAX_TRAILER_BYTES} bytes`)
  }
}
