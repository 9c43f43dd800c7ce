// The gRPC request reader, which enforces one memory budget across all calls. The signature covers the request, so the whole request must
// be received before its sender is authenticated. grpc-js limits only the size of one message, and buffers and decompresses any number of
// them.
import type { ServerHttp2Stream } from 'node:http2'
import { unzipSync } from 'node:zlib'
import type { ServerInterceptingCall, ServerInterceptingCallInterface, ServerInterceptor } from '@grpc/grpc-js'
import { unlessMalformed } from '../../base/mod.ts'
import { MESSAGE_BYTES_MAX } from './service.ts'

/** A compression flag and the message length. */
const PREFIX_BYTES = 5
const FRAMED_BYTES_MAX = PREFIX_BYTES + MESSAGE_BYTES_MAX
/** The budget for all incomplete requests. The oldest is rejected first, so stalled clients cannot lock others out. */
const PENDING_BYTES_MAX = 160 << 20
/** The approximate overhead of an open call with the largest headers. */
const CALL_BYTES = 64 << 10
const DECOMPRESSED_BYTES_MAX = 1 << 20

const RESOURCE_EXHAUSTED = 8
const INTERNAL = 13

export class RequestReader {
  /** By call, oldest first. */
  readonly #pending = new Map<ServerInterceptingCallInterface, { bytes: number; refuse(code: number, details: string): void }>()
  #pendingBytes = 0

  /** Must be a server's first interceptor. */
  readonly interceptor: ServerInterceptor = (_method, call) => {
    // grpc-js has no public access to a call's bytes. A version without this field keeps its own reader.
    const { stream } = call as { stream?: ServerHttp2Stream }
    const [deliver] = (stream?.listeners('data') ?? []) as ((data: Buffer) => void)[]
    if (stream && deliver) this.#receive(call, stream.off('data', deliver), deliver)
    return call as ServerInterceptingCall
  }

  #receive(call: ServerInterceptingCallInterface, stream: ServerHttp2Stream, deliver: (framed: Buffer) => void): void {
    // Data is copied, because a slice of one byte would keep a whole read buffer alive.
    // `transfer` frees the old memory immediately. The garbage collector would let hundreds of megabytes accumulate.
    let buffer = new ArrayBuffer(0)
    let length = 0
    const release = (): void => {
      buffer = buffer.transfer(0)
      if (this.#pending.delete(call)) this.#pendingBytes -= entry.bytes
    }
    const refuse = (code: number, details: string): void => {
      release()
      call.sendStatus({ code, details })
      stream.close()
    }
    const entry = { bytes: 0, refuse }
    const charge = (bytes: number): void => {
      entry.bytes += bytes
      this.#pendingBytes += bytes
      for (const oldest of this.#pending.values()) {
        if (this.#pendingBytes <= PENDING_BYTES_MAX) break
        oldest.refuse(RESOURCE_EXHAUSTED, 'the monitor is receiving too many concurrent requests; try again')
      }
    }
    this.#pending.set(call, entry)
    charge(CALL_BYTES)

    stream.on('close', release)
    stream.on('data', (data: Buffer) => {
      if (!this.#pending.has(call)) return
      const needed = length + data.length
      if (needed > FRAMED_BYTES_MAX) return refuse(RESOURCE_EXHAUSTED, `the request exceeds the limit of ${MESSAGE_BYTES_MAX} bytes`)
      if (needed > buffer.byteLength) {
        const capacity = Math.min(FRAMED_BYTES_MAX, Math.max(needed, 2 * buffer.byteLength))
        charge(capacity - buffer.byteLength)
        if (!this.#pending.has(call)) return
        buffer = buffer.transfer(capacity)
      }
      length += data.copy(new Uint8Array(buffer), length)
    })
    stream.prependListener('end', () => {
      if (!this.#pending.has(call)) return
      const framed = Buffer.from(buffer, 0, length)
      buffer = new ArrayBuffer(0)
      release()
      if (length < PREFIX_BYTES || framed.readUInt32BE(1) !== length - PREFIX_BYTES)
        return refuse(INTERNAL, 'invalid gRPC request: the call did not send exactly one complete message')
      const plain = framed[0] === 0 ? framed : decompressed(framed)
      if (plain) deliver(plain)
      else
        refuse(
          RESOURCE_EXHAUSTED,
          `cannot decompress the request: expected gzip or deflate data that expands to at most ${DECOMPRESSED_BYTES_MAX} bytes`,
        )
    })
  }
}

function decompressed(framed: Buffer): Buffer | undefined {
  if (framed.length > 2 * DECOMPRESSED_BYTES_MAX) return undefined
  return unlessMalformed(() => {
    const message = unzipSync(framed.subarray(PREFIX_BYTES), { maxOutputLength: DECOMPRESSED_BYTES_MAX })
    const prefix = Buffer.alloc(PREFIX_BYTES)
    prefix.writeUInt32BE(message.length, 1)
    return Buffer.concat([prefix, message])
  })
}
