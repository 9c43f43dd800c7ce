// The NBD request parser. It accepts input split at any byte, performs no I/O, and buffers at most one payload. `header` returns a request
// before its payload is collected, so that the caller can reserve memory first.
import type { Chunks } from '../../base/mod.ts'
import type { Inbox } from './inbox.ts'
import { command, REQUEST_MAGIC } from './protocol.ts'

const HEADER_BYTES = 28
const NOTHING: Chunks = []

/** The input is not valid NBD, so the connection must be closed. */
class ProtocolViolation extends Error {
  override readonly name = 'ProtocolViolation'
}

export interface RequestHeader {
  readonly flags: number
  readonly type: number
  /** The client's request identifier, as two 32-bit words. */
  readonly cookieHigh: number
  readonly cookieLow: number
  /** Exact below 2^53. Larger values are approximate, but are beyond the end of any device. */
  readonly offset: number
  readonly length: number
  /** The write exceeds the maximum size. Its payload is read and discarded. */
  readonly tooLong: boolean
}

export class RequestReader {
  readonly #inbox: Inbox
  readonly #payloadBytesMax: number
  #header: RequestHeader | undefined
  #payload: Uint8Array[] = []
  #missing = 0

  constructor(inbox: Inbox, payloadBytesMax: number) {
    this.#inbox = inbox
    this.#payloadBytesMax = payloadBytesMax
  }

  /** The number of payload bytes that the current request still needs. */
  get missingBytes(): number {
    return this.#missing
  }

  /** Returns the header of the current request, once it has arrived. @throws ProtocolViolation. */
  header(): RequestHeader | undefined {
    if (this.#header) return this.#header
    const bytes = this.#inbox.take(HEADER_BYTES)
    if (!bytes) return undefined
    const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES)
    if (view.getUint32(0) !== REQUEST_MAGIC) throw new ProtocolViolation('the client sent an NBD request with an invalid magic number')
    const type = view.getUint16(6)
    const length = view.getUint32(24)
    this.#missing = type === command.WRITE ? length : 0
    this.#header = {
      flags: view.getUint16(4),
      type,
      cookieHigh: view.getUint32(8),
      cookieLow: view.getUint32(12),
      offset: view.getUint32(16) * 2 ** 32 + view.getUint32(20),
      length,
      tooLong: this.#missing > this.#payloadBytesMax,
    }
    return this.#header
  }

  /**
   * Returns the current request's payload, as views of the receive buffers, once it is complete. The reader then advances to the next
   * request.
   */
  payload(): Chunks | undefined {
    if (!this.#header) return undefined
    if (this.#missing === 0 && this.#payload.length === 0) {
      this.#header = undefined
      return NOTHING
    }
    if (this.#header.tooLong) this.#missing -= this.#inbox.skip(this.#missing)
    else {
      for (const view of this.#inbox.takeUpTo(this.#missing)) {
        this.#payload.push(view)
        this.#missing -= view.byteLength
      }
    }
    if (this.#missing > 0) return undefined
    const payload = this.#payload
    this.#payload = []
    this.#header = undefined
    return payload
  }
}
