// What the server and the client of the MonApi service (proto/api.proto) share.

export const SERVICE = 'sepiola.MonApi'
export const pathOf = (method: 'Command' | 'SubscribeMaps' | 'Status'): string => `/${SERVICE}/${method}`

export const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
export const plainBytes = (bytes: Buffer): Uint8Array => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Larger than any map or command file. */
export const MESSAGE_BYTES_MAX = 64 << 20

const KEEPALIVE_MS = 20_000
/** Each side sends a ping after `afterMs` of silence, and disconnects if it gets no response within half of that time. */
export const keepalive = (afterMs = KEEPALIVE_MS): Record<string, number> => ({
  'grpc.keepalive_time_ms': afterMs,
  'grpc.keepalive_timeout_ms': afterMs / 2,
})
