// Splits a connection's bytes into requests: a head, then a fixed-length or chunked body (RFC 9112, 6 and 7.1). It does no I/O.
//
//   head -+- a length --> data ------------------------------------+-> head
//         +- chunked ---> size -+-> data -> end of chunk -> size   |
//                               +-> trailer ... -> an empty line --+
import { BadMessage, FIELD_LINE, parseHead, type RequestHead } from './request-head.ts'

export interface RequestSink {
  head(head: RequestHead): void
  /** Bytes [from, to) belong to the body. */
  data(bytes: Buffer, from: number, to: number): void
  /** The request is complete. */
  end(): void
}

const CR = 0x0d
const LF = 0x0a
const HEAD_END = Buffer.from('\r\n\r\n')
const LINE_END = Buffer.from('\r\n')
const SIZE_LINE = /^0*([0-9a-fA-F]{1,13})(?:;[\t\x20-\x7e\x80-\xff]*)?\r\n$/
/** Sequences that make a head or a line invalid, regardless of what follows. */
const FORBIDDEN = /[^\t\r\n\x20-\x7e\x80-\xff]|[^\r]\n|\r[^\n]/

export class RequestReader {
  readonly #sink: RequestSink
  readonly #maxBytes: number
  #state: 'head' | 'data' | 'size' | 'end of chunk' | 'trailer' = 'head'
  #isChunked = false
  #dataLeft = 0
  /** The number of bytes that the current head, chunk-size line or trailer section may still have. */
  #bytesLeft: number
  /** An incomplete head or line, and its last characters, which may be the start of its terminator. */
  #partial = ''
  #tail = ''

  /** @param maxBytes the maximum size of a head. */
  constructor(sink: RequestSink, maxBytes: number) {
    this.#sink = sink
    this.#maxBytes = maxBytes
    this.#bytesLeft = maxBytes
  }

  get isInBody(): boolean {
    return this.#state !== 'head'
  }
  get isInHead(): boolean {
    return this.#state === 'head' && this.#partial !== ''
  }
  /** The number of upcoming bytes that are known to be body data. */
  get dataLeft(): number {
    return this.#dataLeft
  }

  /** Reads bytes [from, to), but not beyond the end of a request. @returns where it stopped. @throws BadMessage. */
  read(bytes: Buffer, from: number, to: number): number {
    let at = from
    do at = this.#state === 'data' ? this.#readData(bytes, at, to) : this.#readText(bytes, at, to)
    while (at < to && this.#state !== 'head')
    return at
  }

  #readData(bytes: Buffer, from: number, to: number): number {
    const end = Math.min(to, from + this.#dataLeft)
    this.#sink.data(bytes, from, end)
    this.skipData(end - from)
    return end
  }

  /** Advances by at most `dataLeft` bytes, which the caller has taken itself. */
  skipData(length: number): void {
    this.#dataLeft -= length
    if (this.#dataLeft > 0) return
    if (this.#isChunked) this.#state = 'end of chunk'
    else this.#end()
  }

  #readText(bytes: Buffer, from: number, to: number): number {
    const isHead = this.#state === 'head'
    if (isHead && this.#partial === '' && (bytes[from] === CR || bytes[from] === LF)) {
      // Some clients send an extra line ending after a body.
      if (--this.#bytesLeft < 0) throw new BadMessage(true)
      return from + 1
    }
    const mark = isHead ? HEAD_END : LINE_END
    const limit = Math.min(to, from + this.#bytesLeft)
    const found =
      this.#partial === ''
        ? bytes.subarray(from, limit).indexOf(mark)
        : (this.#tail + bytes.toString('latin1', from, limit)).indexOf(mark.toString())
    const end = found < 0 ? limit : from + found + mark.length - this.#tail.length
    const text = bytes.toString('latin1', from, end)
    this.#bytesLeft -= end - from
    if (found < 0) {
      if (this.#bytesLeft === 0) throw new BadMessage(true)
      if (FORBIDDEN.test(this.#tail + text)) throw new BadMessage()
      this.#partial += text
      this.#tail = (this.#tail + text).slice(1 - mark.length)
      return end
    }
    const whole = this.#partial + text
    this.#partial = ''
    this.#tail = ''
    if (isHead) this.#onHead(parseHead(whole))
    else this.#onLine(whole)
    return end
  }

  #onHead(head: RequestHead): void {
    this.#bytesLeft = this.#maxBytes
    this.#isChunked = head.length === 'chunked'
    this.#dataLeft = head.length === 'chunked' ? 0 : head.length
    this.#state = this.#isChunked ? 'size' : 'data'
    this.#sink.head(head)
    if (head.length === 0) this.#end()
  }

  #onLine(line: string): void {
    const isEmpty = line.length === LINE_END.length
    if (this.#state === 'size') {
      const size = SIZE_LINE.exec(line)?.[1]
      if (size === undefined) throw new BadMessage()
      this.#bytesLeft = this.#maxBytes
      this.#dataLeft = Number.parseInt(size, 16)
      this.#state = this.#dataLeft > 0 ? 'data' : 'trailer'
    } else if (this.#state === 'end of chunk') {
      if (!isEmpty) throw new BadMessage()
      this.#state = 'size'
    } else if (isEmpty) this.#end()
    else if (!FIELD_LINE.test(line)) throw new BadMessage()
  }

  #end(): void {
    this.#state = 'head'
    this.#bytesLeft = this.#maxBytes
    this.#sink.end()
  }
}
