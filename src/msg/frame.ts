// The frame encoder and parser, independent of sockets. The parser accepts chunks of any size and rejects invalid frames. The format is in
// proto/FORMATS.md ("Messenger").
// Header and data are contiguous on both sides, so one call computes their checksum. XXH64 in WASM takes 0.7 us for 4 KiB, including the
// copy into WASM memory, whereas `zlib.crc32` takes 1.3 us.

import { causedBy } from '../base/causes.ts'
import { allocateBytes, type Chunks, chunksLength, EMPTY_BYTES, hashPieces, isShared, pieceSums, SepiolaError, xxh64 } from '../base/mod.ts'
import { ByteQueue, ownData } from './byte-queue.ts'
import { LargeData } from './large-data.ts'
import type { EncodedMessage } from './types.ts'

/** "sepiola" followed by the format version. */
export const BANNER = Uint8Array.of(0x73, 0x65, 0x70, 0x69, 0x6f, 0x6c, 0x61, 2)
export const PREAMBLE_BYTES = 40

/** Frame types below 16 are reserved for the messenger. */
export const FrameType = { hello: 1, challenge: 2, proof: 3, ready: 4, refuse: 5, ack: 6, bye: 7 } as const

export interface OutFrame {
  readonly seq: number
  readonly message: EncodedMessage
  /** Called once the frame has been sent, if it can never be replayed. */
  readonly sent?: (() => void) | undefined
}
/** A received frame. `header` is a view into the receive buffer. The receiver may retain `data`. */
export interface InFrame {
  readonly type: number
  readonly seq: number
  readonly ack: number
  readonly header: Uint8Array
  readonly data: Uint8Array
  /** For large data, which has its own buffer: the XXH32 of each 4 KiB as received. A local connection hashes only data for a disk. */
  readonly sums: Uint32Array | undefined
}

/** A framing error. Nothing later in the stream can be trusted. */
export class BadFrame extends SepiolaError {
  constructor(message: string) {
    super('EIO', `bad frame: ${message}`)
  }
}

const isCephBanner = (first: Uint8Array): boolean => first[0] === 0x63 && first[1] === 0x65 && first[2] === 0x70 && first[3] === 0x68

/** Detects a TLS alert or handshake record, so that a client that connects to a TLS port without TLS gets a clear error. */
const bannerError = (first: Uint8Array): SepiolaError =>
  (first[0] === 0x15 || first[0] === 0x16) && first[1] === 0x03
    ? causedBy(
        new SepiolaError(
          'EACCES',
          "the server requires TLS; connect with the cluster's CA certificate (--tls-ca, or the option tls: { ca })",
        ),
        { kind: 'tls' },
      )
    : isCephBanner(first)
      ? new BadFrame("the peer is a daemon of Ceph; connect with its ceph.conf (--conf, or the option conf), or choose the protocol 'ceph'")
      : new BadFrame('the peer is not using the Sepiola messenger protocol')

export const encoded = (type: number, header: Uint8Array, data: Chunks = []): EncodedMessage => ({
  type,
  header,
  data,
  dataBytes: chunksLength(data),
  sum: undefined,
})
export const outFrame = (type: number, seq: number, header: Uint8Array, data?: Chunks): OutFrame => ({
  seq,
  message: encoded(type, header, data),
})

const noBytesSum = xxh64(EMPTY_BYTES)
const sumOf = (bytes: Uint8Array): bigint => (bytes.length === 0 ? noBytesSum : xxh64(bytes))

/**
 * Larger data is checksummed in pieces that match the store's blocks, so existing piece checksums can be reused without reading the data.
 */
export const LARGE_BYTES = 32 << 10

function sumOfLarge(header: Uint8Array, sums: Uint32Array): bigint {
  const bytes = allocateBytes(header.length + sums.length * 4)
  bytes.set(header)
  for (let i = 0, at = header.length; i < sums.length; i++) {
    for (let shift = 0; shift < 32; shift += 8) bytes[at++] = (sums[i] as number) >>> shift
  }
  return sumOf(bytes)
}

const P1 = 0x9e3779b1 | 0
const P2 = 0x85ebca77 | 0
const P3 = 0xc2b2ae3d | 0
const P4 = 0x27d4eb2f
const rotated = (x: number, by: number): number => (x << by) | (x >>> (32 - by))
const round = (lane: number, word: number): number => Math.imul(rotated((lane + Math.imul(word, P2)) | 0, 13), P1)
/** Computes the XXH32 of the 36 bytes after a preamble's checksum. This inline version costs a tenth of a call into WASM. */
function preambleSum(view: DataView, preamble: number): number {
  const at = preamble + 4
  let a = round((P1 + P2) | 0, view.getUint32(at, true))
  let b = round(P2, view.getUint32(at + 4, true))
  let c = round(0, view.getUint32(at + 8, true))
  let d = round(-P1 | 0, view.getUint32(at + 12, true))
  a = round(a, view.getUint32(at + 16, true))
  b = round(b, view.getUint32(at + 20, true))
  c = round(c, view.getUint32(at + 24, true))
  d = round(d, view.getUint32(at + 28, true))
  let sum = (rotated(a, 1) + rotated(b, 7) + rotated(c, 12) + rotated(d, 18) + 36) | 0
  sum = Math.imul(rotated((sum + Math.imul(view.getUint32(at + 32, true), P3)) | 0, 17), P4)
  sum = Math.imul(sum ^ (sum >>> 15), P2)
  sum = Math.imul(sum ^ (sum >>> 13), P3)
  return (sum ^ (sum >>> 16)) >>> 0
}

const TWO_32 = 0x1_0000_0000

export function writePreamble(view: DataView, at: number, { seq, message }: OutFrame, ack: number, sum: bigint): void {
  view.setUint16(at + 4, message.type, true)
  view.setUint16(at + 6, 0, true)
  view.setUint32(at + 8, message.header.byteLength, true)
  view.setUint32(at + 12, message.dataBytes, true)
  view.setUint32(at + 16, seq % TWO_32, true)
  view.setUint32(at + 20, Math.floor(seq / TWO_32), true)
  view.setUint32(at + 24, ack % TWO_32, true)
  view.setUint32(at + 28, Math.floor(ack / TWO_32), true)
  view.setBigUint64(at + 32, sum, true)
  view.setUint32(at, preambleSum(view, at), true)
}

/** Smaller data is copied next to its preamble and header, which is cheaper than passing more buffers to the system call. */
const GATHER_BYTES = LARGE_BYTES

/** A buffer in which frames are assembled, with a DataView over all of it. */
export class FrameBuffer {
  readonly bytes: Buffer
  readonly view: DataView
  constructor(length: number) {
    this.bytes = Buffer.allocUnsafeSlow(length)
    this.view = new DataView(this.bytes.buffer)
  }
}

/** Encodes frames back to back, into `buffer` if they fit. Large data is not copied, and is returned as separate chunks. */
export function encodeFrames(frames: readonly OutFrame[], ack: number, buffer?: FrameBuffer): Uint8Array[] {
  let gathered = 0
  for (const { message } of frames) {
    gathered += PREAMBLE_BYTES + message.header.byteLength
    if (message.dataBytes <= GATHER_BYTES) gathered += message.dataBytes
  }
  const { bytes, view } = buffer && buffer.bytes.byteLength >= gathered ? buffer : new FrameBuffer(gathered)
  const chunks: Uint8Array[] = []
  let at = 0
  let start = 0
  for (const frame of frames) {
    const { message } = frame
    const { header, data } = message
    const preamble = at
    at += PREAMBLE_BYTES
    bytes.set(header, at)
    at += header.byteLength
    if (message.dataBytes <= GATHER_BYTES) {
      for (const piece of data) {
        bytes.set(piece, at)
        at += piece.byteLength
      }
      message.sum ??= sumOf(bytes.subarray(preamble + PREAMBLE_BYTES, at))
    } else {
      message.sum ??= sumOfLarge(header, pieceSums(data))
      chunks.push(bytes.subarray(start, at))
      start = at
      for (const piece of data) if (piece.byteLength > 0) chunks.push(piece)
    }
    writePreamble(view, preamble, frame, ack, message.sum)
  }
  if (at > start) chunks.push(bytes.subarray(start, at))
  return chunks
}

const NO_SUMS = new Uint32Array(0)

export class FrameParser {
  readonly #input = new ByteQueue()
  readonly #isLocal: boolean
  #maxFrameBytes: number
  #bannerSeen = false
  /** The preamble has been read, the rest of the frame has not. */
  #inFrame = false
  #type = 0
  #seq = 0
  #ack = 0
  #headerBytes = 0
  #dataBytes = 0
  #sum = 0n
  /** The current frame with large data, once its header has arrived. Local data needs no reader, because it arrives as one chunk. */
  #large: { readonly header: Uint8Array; readonly coming: LargeData | undefined } | undefined

  /**
   * @param maxFrameBytes The limit on header and data together.
   * @param isLocal The frames come from `encodeLocalFrames`.
   */
  constructor(maxFrameBytes: number, isLocal = false) {
    this.#maxFrameBytes = maxFrameBytes
    this.#isLocal = isLocal
  }

  /** Applies from the next frame. */
  set maxFrameBytes(bytes: number) {
    this.#maxFrameBytes = bytes
  }

  set isForDisk(is: boolean) {
    this.#input.isForDisk = is
  }

  /** `push`, `place` and `keep` delegate to `ByteQueue`. */
  push(chunk: Uint8Array): void {
    this.#input.push(chunk)
  }
  place(): Uint8Array {
    return this.#input.place()
  }
  keep(): void {
    this.#input.keep()
  }

  /** Returns the next complete frame, or undefined if more bytes are needed. @throws BadFrame, after which the parser is unusable. */
  next(): InFrame | undefined {
    if (!this.#bannerSeen && !this.#readBanner()) return undefined
    if (!this.#inFrame && !this.#readPreamble()) return undefined
    return this.#dataBytes > LARGE_BYTES ? this.#readLarge() : this.#readSmall()
  }

  #readSmall(): InFrame | undefined {
    const headerBytes = this.#headerBytes
    const body = this.#input.take(headerBytes + this.#dataBytes)
    if (!body) return undefined
    const sum = this.#isLocal ? 0n : sumOf(body)
    if (this.#dataBytes === 0) return this.#checked(sum, body, EMPTY_BYTES, undefined)
    return this.#checked(sum, body.subarray(0, headerBytes), ownData(body.subarray(headerBytes)), undefined)
  }

  #readLarge(): InFrame | undefined {
    if (!this.#large) {
      const header = this.#input.take(this.#headerBytes)
      if (!header) return undefined
      this.#large = { header, coming: this.#isLocal ? undefined : new LargeData(this.#dataBytes) }
    }
    const { header, coming } = this.#large
    const data = coming ? coming.read(this.#input) : this.#input.take(this.#dataBytes)
    if (!data) return undefined
    this.#large = undefined
    // A slot still belongs to its sender, which has hashed it.
    if (isShared(data)) return this.#checked(0n, header, data, undefined)
    if (!coming) return this.#checked(0n, header, data, this.#input.isForDisk ? hashPieces(data) : NO_SUMS)
    return this.#checked(sumOfLarge(header, coming.sums), header, data, coming.sums)
  }

  #checked(sum: bigint, header: Uint8Array, data: Uint8Array, sums: Uint32Array | undefined): InFrame {
    this.#inFrame = false
    if (sum !== this.#sum) throw new BadFrame('checksum mismatch in header or data')
    return { type: this.#type, seq: this.#seq, ack: this.#ack, header, data, sums }
  }

  #readBanner(): boolean {
    const banner = this.#input.take(BANNER.length)
    if (!banner) {
      const { begun } = this.#input
      if (begun.some((byte, i) => byte !== BANNER[i])) throw bannerError(begun)
      return false
    }
    for (let i = 0; i < BANNER.length - 1; i++) if (banner[i] !== BANNER[i]) throw bannerError(banner)
    if (banner[7] !== BANNER[7]) throw new BadFrame(`messenger version ${banner[7]} is not supported`)
    this.#bannerSeen = true
    return true
  }

  #readPreamble(): boolean {
    const at = this.#input.takeViewed(PREAMBLE_BYTES)
    if (at === undefined) return false
    const { view } = this.#input
    if (preambleSum(view, at) !== view.getUint32(at, true)) throw new BadFrame('checksum mismatch in preamble')
    if (view.getUint16(at + 6, true) !== 0) throw new BadFrame('unknown flags')
    this.#type = view.getUint16(at + 4, true)
    this.#headerBytes = view.getUint32(at + 8, true)
    this.#dataBytes = view.getUint32(at + 12, true)
    this.#seq = view.getUint32(at + 16, true) + view.getUint32(at + 20, true) * TWO_32
    this.#ack = view.getUint32(at + 24, true) + view.getUint32(at + 28, true) * TWO_32
    this.#sum = view.getBigUint64(at + 32, true)
    const size = this.#headerBytes + this.#dataBytes
    if (size > this.#maxFrameBytes) throw new BadFrame(`its size of ${size} bytes exceeds the limit of ${this.#maxFrameBytes}`)
    this.#inFrame = true
    return true
  }
}
