// AWS's event stream encoding, in which query results are sent. Numbers are big-endian:
//
//   message: total length (4) | headers length (4) | CRC32 of both (4) | headers | payload | CRC32 of all previous bytes (4)
//   header:  name length (1) | name | type (1) | value length (2) | value
import { crc32 } from 'node:zlib'
import type { S3Error } from '../../../common/errors.ts'
import { xmlDocument } from '../../../http/xml/mod.ts'

const PRELUDE_BYTES = 12
const CRC_BYTES = 4
const TYPE_STRING = 7

function header([name, text]: readonly [string, string]): Buffer {
  const value = Buffer.from(text)
  return Buffer.concat([Buffer.of(name.length), Buffer.from(name), Buffer.of(TYPE_STRING, value.length >> 8, value.length & 0xff), value])
}

function message(headers: Readonly<Record<string, string>>, payload: Uint8Array = Buffer.alloc(0)): Buffer {
  const head = Buffer.concat(Object.entries(headers).map(header))
  const bytes = Buffer.concat([Buffer.alloc(PRELUDE_BYTES), head, payload, Buffer.alloc(CRC_BYTES)])
  bytes.writeUInt32BE(bytes.length, 0)
  bytes.writeUInt32BE(head.length, 4)
  for (const at of [PRELUDE_BYTES - CRC_BYTES, bytes.length - CRC_BYTES]) bytes.writeUInt32BE(crc32(bytes.subarray(0, at)), at)
  return bytes
}

const event = (type: string): Record<string, string> => ({ ':message-type': 'event', ':event-type': type })

/** The number of stored bytes scanned, of uncompressed bytes processed, and of result bytes returned. */
export type Counts = Record<'BytesScanned' | 'BytesProcessed' | 'BytesReturned', number>

export const recordsMessage = (rows: Uint8Array): Buffer =>
  message({ ...event('Records'), ':content-type': 'application/octet-stream' }, rows)
export const countsMessage = (type: 'Progress' | 'Stats', counts: Counts): Buffer =>
  message({ ...event(type), ':content-type': 'text/xml' }, Buffer.from(xmlDocument(type, counts, '')))
export const bareMessage = (type: 'Cont' | 'End'): Buffer => message(event(type))
export const errorMessage = (error: S3Error): Buffer =>
  message({ ':message-type': 'error', ':error-code': error.code, ':error-message': error.message })
