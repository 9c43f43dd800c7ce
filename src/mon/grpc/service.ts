// The grpc-js definition of the MonApi service (proto/api.proto), built from the generated codecs. A request keeps its wire bytes for the
// signature check.
import { decodeBounded, pb } from '../../../proto/mod.ts'

interface Codec<T> {
  encode(message: object): Uint8Array
  decode(bytes: Uint8Array): T
}
export interface RawRequest<T> {
  /** Called only after the signature has been checked. @throws if the message is malformed or has too many items. */
  decode(): T
  readonly bytes: Uint8Array
}

/** The only list in a request is that of a subscription's topics. */
const REQUEST_ITEMS_MAX = 64

const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
const plain = (b: Buffer): Uint8Array => new Uint8Array(b.buffer, b.byteOffset, b.byteLength)

function method<Q, R>(name: string, request: Codec<Q>, reply: Codec<R>, responseStream: boolean) {
  return {
    path: `/sepiola.MonApi/${name}`,
    requestStream: false as const,
    responseStream,
    /** Requests are encoded before they are signed. */
    requestSerialize: (bytes: Uint8Array): Buffer => bufferOf(bytes),
    requestDeserialize: (bytes: Buffer): RawRequest<Q> => ({
      decode: () => decodeBounded(request, plain(bytes), REQUEST_ITEMS_MAX),
      bytes,
    }),
    responseSerialize: (value: object): Buffer => bufferOf(reply.encode(value)),
    responseDeserialize: (bytes: Buffer): R => reply.decode(plain(bytes)),
  }
}

export const monApi = {
  command: method('Command', pb.CommandRequest, pb.CommandReply, false),
  subscribeMaps: method('SubscribeMaps', pb.SubscribeRequest, pb.MapUpdate, true),
  status: method('Status', pb.StatusRequest, pb.StatusReply, false),
}

/** Larger than any map or command file. */
export const MESSAGE_BYTES_MAX = 64 << 20

const KEEPALIVE_MS = 20_000
/** Each side sends a ping after `afterMs` of silence, and disconnects if it gets no response within half of that time. */
export const keepalive = (afterMs = KEEPALIVE_MS): Record<string, number> => ({
  'grpc.keepalive_time_ms': afterMs,
  'grpc.keepalive_timeout_ms': afterMs / 2,
})
