// `node:zlib` for a worker, limited to crc32.
import crc from 'crc-32'

export const crc32 = (data: Uint8Array | string, value = 0): number =>
  (typeof data === 'string' ? crc.str(data, value) : crc.buf(data, value)) >>> 0
