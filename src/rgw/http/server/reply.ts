// The HTTP/1.1 response writer.
import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import { writeDirectly } from '../../../env/node/descriptors.ts'
import { headerValue, isHeaderName } from '../../common/header-text.ts'
import { httpTime, type S3Response } from '../response.ts'
import type { RequestHead } from './request-head.ts'

type Headers = NonNullable<S3Response['headers']>

export const reasonPhrase = (status: number): string => STATUS_CODES[status] ?? 'unknown'

export const KEEP_ALIVE_S = 75
const KEEP_ALIVE = `Connection: keep-alive\r\nKeep-Alive: timeout=${KEEP_ALIVE_S}\r\n\r\n`
const CLOSE = 'Connection: close\r\n\r\n'

/** A small response is assembled in one buffer and sent in one write. The buffer is reused unless a socket still holds it. */
const SMALL_BYTES = 16 << 10
let small: Buffer | undefined

let date = { second: -1, line: '' }
/** Uses real time, even if a test has moved the cluster's clock, because clients correct their signing clock from this header. */
function dateLine(): string {
  const second = Math.floor(Date.now() / 1000)
  if (second !== date.second) date = { second, line: `Date: ${httpTime(second * 1000)}\r\n` }
  return date.line
}

const IRREGULAR_NAMES = { etag: 'ETag', 'content-md5': 'Content-MD5', 'www-authenticate': 'WWW-Authenticate' }
/** Users choose the names of metadata, so the cache is bounded. */
const CACHED_NAMES_MAX = 512
const CACHED_NAME_LENGTH_MAX = 64
const lineStarts = new Map<string, string>()

/**
 * The spelling of response headers. HTTP ignores case, but some clients search for the exact letters that AWS or Swift sends: `ETag`,
 * `Content-Length`, `X-Auth-Token`, and AWS's own headers in lower case.
 */
function spell(name: string): string {
  if (name.startsWith('x-amz')) return name
  if (Object.hasOwn(IRREGULAR_NAMES, name)) return IRREGULAR_NAMES[name as keyof typeof IRREGULAR_NAMES]
  return name.replace(/(?<![^-])[a-z]/g, (letter) => letter.toUpperCase()).replace(/^X-Rgw-/, 'X-RGW-')
}

/** Returns the start of a header's line, such as 'ETag: ', or undefined if HTTP cannot carry the name. */
function lineStart(name: string): string | undefined {
  const cached = lineStarts.get(name)
  if (cached !== undefined || !isHeaderName(name)) return cached
  const start = `${spell(name)}: `
  if (lineStarts.size === CACHED_NAMES_MAX) lineStarts.clear()
  if (name.length <= CACHED_NAME_LENGTH_MAX) lineStarts.set(name, start)
  return start
}

function linesOf(headers: Headers): string {
  let lines = ''
  for (const name in headers) {
    const value = headers[name]
    const start = lineStart(name)
    if (value !== undefined && start !== undefined) lines += `${start}${headerValue(value)}\r\n`
  }
  return lines
}

export class Reply {
  readonly id: string
  /** 0 until the response head has been written. */
  status = 0
  isEnded = false
  /** Whether the connection closes after this response. */
  closes: boolean
  readonly #socket: Socket
  readonly #request: RequestHead
  readonly #written: () => void
  #added: Headers | undefined
  #isChunked = false
  /** The head of a streamed response, until it is sent with the first bytes of the body. */
  #unsent = ''

  /** @param written called whenever the socket has completed a write. */
  constructor(socket: Socket, request: RequestHead, id: string, written: () => void) {
    this.id = id
    this.closes = !request.keepsAlive
    this.#socket = socket
    this.#request = request
    this.#written = written
  }

  #put(data: string | Uint8Array, sent?: () => void): void {
    const written = this.#written
    if (!sent) return void this.#socket.write(data, 'latin1', written)
    this.#socket.write(data, 'latin1', () => {
      sent()
      written()
    })
  }

  /** Adds headers to any response, including an error. The response's own headers take precedence. */
  addHeaders(headers: Headers): void {
    this.#added = { ...this.#added, ...headers }
  }

  /** @param framing the Content-Length or Transfer-Encoding line. */
  #head(status: number, headers: Headers | undefined, framing: string): string {
    const lines = linesOf(this.#added ? { ...this.#added, ...headers } : (headers ?? {}))
    const first = `HTTP/1.1 ${status} ${reasonPhrase(status)}\r\nx-amz-request-id: ${this.id}\r\nx-amz-id-2: ${this.id}\r\n`
    this.status = status
    return `${first}Server: Sepiola\r\n${lines}${framing}${dateLine()}${this.closes ? CLOSE : KEEP_ALIVE}`
  }

  /**
   * Sends a complete response. @param length undefined omits Content-Length. @param sent called when the socket no longer needs the body.
   */
  send(status: number, headers: Headers | undefined, length: number | undefined, body?: Uint8Array, sent?: () => void): void {
    const socket = this.#socket
    const head = this.#head(status, headers, length === undefined ? '' : `Content-Length: ${length}\r\n`)
    this.isEnded = true
    if (!body || body.byteLength === 0) this.#put(head)
    else if (head.length + body.byteLength <= SMALL_BYTES) {
      const bytes = small ?? Buffer.allocUnsafeSlow(SMALL_BYTES)
      bytes.write(head, 'latin1')
      bytes.set(body, head.length)
      this.#put(bytes.subarray(0, head.length + body.byteLength))
      small = socket.writableLength === 0 ? bytes : undefined
    } else {
      socket.cork()
      this.#put(head)
      this.#put(body, sent)
      socket.uncork()
    }
  }

  /** Starts a response whose body follows with `write` and `end`. @param length undefined if it is not known. */
  begin(status: number, headers: Headers | undefined, length: number | undefined): void {
    this.#isChunked = length === undefined && !this.#request.isHttp10
    if (length === undefined && this.#request.isHttp10) this.closes = true
    const framing = this.#isChunked ? 'Transfer-Encoding: chunked\r\n' : length === undefined ? '' : `Content-Length: ${length}\r\n`
    this.#unsent = this.#head(status, headers, framing)
  }

  /**
   * Writes as much as the kernel accepts now, and keeps no reference to the bytes.
   * @returns how many it accepted; undefined if this response cannot be written in this way.
   */
  writeNow(bytes: Uint8Array): number | undefined {
    if (this.#isChunked) return undefined
    const head = this.#unsent
    const taken = writeDirectly(this.#socket, head === '' ? [bytes] : [Buffer.from(head, 'latin1'), bytes])
    if (taken === undefined) return undefined
    this.#unsent = head.slice(taken)
    return Math.max(0, taken - head.length)
  }

  #sendHead(): void {
    if (this.#unsent !== '') this.#put(this.#unsent)
    this.#unsent = ''
  }

  /** @param sent called when the socket no longer needs the bytes. */
  write(bytes: Uint8Array, sent?: () => void): void {
    const socket = this.#socket
    const isChunk = this.#isChunked && bytes.byteLength > 0
    socket.cork()
    this.#sendHead()
    if (isChunk) this.#put(`${bytes.byteLength.toString(16)}\r\n`)
    this.#put(bytes, sent)
    if (isChunk) this.#put('\r\n')
    socket.uncork()
  }

  end(): void {
    this.#sendHead()
    if (this.#isChunked) this.#put('0\r\n\r\n')
    this.isEnded = true
  }
}
