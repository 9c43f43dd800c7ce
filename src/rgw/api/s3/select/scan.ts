// Scans an object for records: resolves the ScanRange, decompresses GZIP, and feeds the format's reader in small pieces.
import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { S3Error } from '../../../common/errors.ts'
import type { Counts } from './event-stream.ts'
import { CsvReader } from './formats/csv-reader.ts'
import { jsonReader } from './formats/json-reader.ts'
import { RECORD_MAX_BYTES, type ReportMemory, recordTooLarge } from './limits.ts'
import type { SelectRequest } from './request.ts'
import type { WildStep } from './values/path.ts'
import type { Value } from './values/value.ts'

/** A reader parses a piece of this size in a few milliseconds. */
const PIECE_BYTES = 64 << 10

export interface Source {
  readonly size: number
  /** Bytes [from, to), decrypted. */
  read(from: number, to: number): AsyncIterable<Uint8Array>
}

async function* piecesOf(source: Source, from: number, to: number): AsyncGenerator<Buffer> {
  if (from >= to) return
  for await (const chunk of source.read(from, to)) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength)
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES)
  }
}

/** Reads one piece at a time, for searches that usually end in the first piece. The store would otherwise read megabytes ahead. */
async function* pieceByPiece(source: Source, from: number, to: number): AsyncGenerator<Buffer> {
  for (let at = from; at < to; at += PIECE_BYTES) yield* piecesOf(source, at, Math.min(to, at + PIECE_BYTES))
}

async function* counted(pieces: AsyncIterable<Buffer>, counts: Counts, name: keyof Counts): AsyncGenerator<Buffer> {
  for await (const piece of pieces) {
    counts[name] += piece.length
    yield piece
  }
}

/** Decompresses only as much as is consumed, regardless of the compression ratio. */
async function* gunzipped(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const gunzip = createGunzip({ chunkSize: PIECE_BYTES })
  const packed = Readable.from(pieces, { highWaterMark: 1 }).on('error', (error) => gunzip.destroy(error))
  try {
    yield* packed.pipe(gunzip)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === 'Z_BUF_ERROR') throw new S3Error('TruncatedInput', 'The GZIP data of the object is truncated.')
    throw code === 'Z_DATA_ERROR' ? new S3Error('InvalidCompressionFormat', `The object is not valid GZIP: ${message}.`) : error
  } finally {
    packed.destroy()
  }
}

/** The offset of the first record that begins at `offset` or later; the object's size when there is none. */
async function recordStart(source: Source, offset: number, delimiter: Buffer): Promise<number> {
  if (offset <= 0) return 0
  if (offset >= source.size) return source.size
  const from = Math.max(0, offset - delimiter.length)
  let seen = Buffer.alloc(0)
  for await (const piece of pieceByPiece(source, from, source.size)) {
    seen = Buffer.concat([seen, piece])
    const found = seen.indexOf(delimiter)
    if (found >= 0) return from + found + delimiter.length
    if (seen.length > RECORD_MAX_BYTES + 2 * delimiter.length) throw recordTooLarge('input')
  }
  return source.size
}

/** The bytes of the records that begin in the request's range. */
function spanOf(source: Source, { range, input }: SelectRequest): Promise<[from: number, to: number]> {
  const { start, end = source.size } = range ?? {}
  const [from, to] = start === undefined ? [source.size - end, source.size] : [start, end + 1]
  const delimiter = Buffer.from(input.format === 'CSV' ? input.recordDelimiter : '\n')
  return Promise.all([recordStart(source, from, delimiter), recordStart(source, to, delimiter)])
}

/** Yields the records of each piece, which must be consumed before the next piece. @param path the steps after `S3Object[*]`. */
export async function* scan(
  source: Source,
  request: SelectRequest,
  path: readonly WildStep[],
  counts: Counts,
  hold: ReportMemory,
): AsyncGenerator<Iterable<Value>> {
  const { input, isGzip } = request
  const [from, to] = await spanOf(source, request)
  if (from >= to) return
  const reader = input.format === 'CSV' ? new CsvReader(input, hold) : jsonReader(path, from, hold)
  if (reader instanceof CsvReader) {
    for await (const piece of pieceByPiece(source, 0, reader.needsHeader ? from : 0)) {
      reader.readHeader(piece)
      if (!reader.needsHeader) break
      // Any number of comments may precede the header, so the caller must be able to pause.
      yield []
    }
    reader.skipTo(from)
  }
  const stored = counted(piecesOf(source, from, to), counts, 'BytesScanned')
  for await (const piece of counted(isGzip ? gunzipped(stored) : stored, counts, 'BytesProcessed')) yield reader.read(piece)
  yield reader.end()
}
