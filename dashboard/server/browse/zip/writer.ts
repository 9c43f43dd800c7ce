// Writes an uncompressed ZIP archive as a stream (PKWARE's APPNOTE, section 4), with ZIP64 records where a number needs them.
//
// The length is known before the first byte, so that a receiver notices a truncated archive. The format alone does not ensure that: an
// archive that is cut after a stored ZIP file opens as that file.
//
// An entry's checksum follows its data. A reader of a stream, such as Java's, can then find the end of the data only if it is in the DEFLATE
// format. So the data is wrapped in DEFLATE's uncompressed blocks (RFC 1951, 3.2.4), whose length depends only on the entry's size.
import { crc32 } from 'node:zlib'

export interface ZipEntry {
  /** A folder's name ends with a slash. */
  readonly name: string
  readonly size: number
  readonly modifiedMs: number
}

const MAX_16 = 0xffff
const MAX_32 = 0xffffffff
const VERSION = { plain: 20, zip64: 45, madeOnUnix: 0x300 + 45 }
const FLAGS = { checksumFollows: 0x8, utf8: 0x800 }
const METHOD = { stored: 0, deflated: 8 }
const BLOCK_BYTES = MAX_16
const BLOCK_HEADER_BYTES = 5

/** Encodes little-endian numbers. Each digit of `widths` is the width of one number in bytes. */
function pack(widths: string, ...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length)
  let at = 0
  for (const [index, value] of values.entries())
    at = widths[index] === '8' ? bytes.writeBigUInt64LE(BigInt(value), at) : bytes.writeUIntLE(value, at, Number(widths[index]))
  return bytes.subarray(0, at)
}

function dosTime(date: Date): number {
  const day = ((date.getFullYear() - 1980) << 9) | ((date.getMonth() + 1) << 5) | date.getDate()
  return day * 0x10000 + ((date.getHours() << 11) | (date.getMinutes() << 5) | (date.getSeconds() >> 1))
}

const packedSize = ({ size }: ZipEntry): number => size + BLOCK_HEADER_BYTES * Math.ceil(size / BLOCK_BYTES)

/** @param left the bytes of the entry that are in this block or after it. */
function blockHeader(left: number): Buffer {
  const length = Math.min(left, BLOCK_BYTES)
  return pack('122', length === left ? 1 : 0, length, MAX_16 - length)
}

/** The parts that both headers of an entry have. @param wide the numbers of the ZIP64 field, if the header needs it. */
function headerParts(
  entry: ZipEntry,
  crc: number,
  sizes: [packed: number, plain: number],
  wide: number[],
): [fields: Buffer, name: Buffer, extra: Buffer] {
  const isWide = wide.length > 0
  const ms = Math.min(Math.max(entry.modifiedMs, Date.UTC(1980, 0, 2)), MAX_32 * 1000)
  const name = Buffer.from(entry.name)
  const unixTime = pack('2214', 0x5455, 5, 1, Math.floor(ms / 1000))
  const extra = isWide ? Buffer.concat([pack('22888', 1, 8 * wide.length, ...wide), unixTime]) : unixTime
  const [version, narrow] = isWide ? [VERSION.zip64, [MAX_32, MAX_32]] : [VERSION.plain, sizes]
  // The checksum of an empty entry is known in advance.
  const [flags, method] = entry.size === 0 ? [FLAGS.utf8, METHOD.stored] : [FLAGS.utf8 | FLAGS.checksumFollows, METHOD.deflated]
  return [pack('222444422', version, flags, method, dosTime(new Date(ms)), crc, ...narrow, name.length, extra.length), name, extra]
}

/** Java 17 expects 64-bit sizes after the data only if a size exceeds 32 bits, whatever the local header says. */
const hasWideDescriptor = (entry: ZipEntry): boolean => packedSize(entry) > MAX_32

const localHeader = (entry: ZipEntry): Buffer =>
  Buffer.concat([pack('4', 0x04034b50), ...headerParts(entry, 0, [0, 0], hasWideDescriptor(entry) ? [0, 0] : [])])

const descriptor = (entry: ZipEntry, crc: number): Buffer =>
  entry.size === 0 ? Buffer.alloc(0) : pack(hasWideDescriptor(entry) ? '4488' : '4444', 0x08074b50, crc, packedSize(entry), entry.size)

function centralHeader(entry: ZipEntry, crc: number, offset: number): Buffer {
  const { size, name } = entry
  const packed = packedSize(entry)
  const isWide = Math.max(packed, offset) >= MAX_32
  const [fields, ...rest] = headerParts(entry, crc, [packed, size], isWide ? [size, packed, offset] : [])
  const mode = name.endsWith('/') ? 0o040755 : 0o100644
  const place = pack('22244', 0, 0, 0, mode * 0x10000, isWide ? MAX_32 : offset)
  return Buffer.concat([pack('42', 0x02014b50, VERSION.madeOnUnix), fields, place, ...rest])
}

function endRecords(count: number, length: number, offset: number): Buffer {
  const shortCount = Math.min(count, MAX_16)
  const end = pack('42222442', 0x06054b50, 0, 0, shortCount, shortCount, length, Math.min(offset, MAX_32), 0)
  if (count < MAX_16 && offset < MAX_32) return end
  const wideEnd = pack('4822448888', 0x06064b50, 44, VERSION.madeOnUnix, VERSION.zip64, 0, 0, count, count, length, offset)
  return Buffer.concat([wideEnd, pack('4484', 0x07064b50, 0, offset + length, 1), end])
}

export class ZipWriter {
  readonly #entries: { readonly entry: ZipEntry; readonly offset: number; crc: number }[] = []
  #dataBytes = 0
  #directoryBytes = 0

  add(entry: ZipEntry): void {
    const offset = this.#dataBytes
    this.#entries.push({ entry, offset, crc: 0 })
    this.#dataBytes += localHeader(entry).length + packedSize(entry) + descriptor(entry, 0).length
    this.#directoryBytes += centralHeader(entry, 0, offset).length
  }

  get length(): number {
    return this.#dataBytes + this.#directoryBytes + this.#end().length
  }

  /** @param pieces the contents of all entries in order. No piece spans two entries. */
  async *bytes(pieces: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
    for (const placed of this.#entries) {
      const { entry } = placed
      yield localHeader(entry)
      for (let left = entry.size; left > 0; ) {
        const { done, value } = await pieces.next()
        if (done || value.length > left) throw new Error(`${entry.name} does not have the expected size of ${entry.size} bytes`)
        placed.crc = crc32(value, placed.crc)
        for (let at = 0; at < value.length; ) {
          const inBlock = (entry.size - left) % BLOCK_BYTES
          if (inBlock === 0) yield blockHeader(left)
          const part = value.subarray(at, at + BLOCK_BYTES - inBlock)
          at += part.length
          left -= part.length
          yield part
        }
      }
      if (entry.size > 0) yield descriptor(entry, placed.crc)
    }
    for (const { entry, crc, offset } of this.#entries) yield centralHeader(entry, crc, offset)
    yield this.#end()
  }

  #end(): Buffer {
    return endRecords(this.#entries.length, this.#directoryBytes, this.#dataBytes)
  }
}
