// Reads the files of a small ZIP archive, through its central directory (PKWARE's APPNOTE, section 4.3). ZIP64 and encryption are refused.
import { crc32, inflateRawSync } from 'node:zlib'
import { unlessMalformed } from '../../base/mod.ts'
import { badExport, EXPORT_BYTES_MAX } from './types.ts'

const END = Buffer.from('PK\x05\x06', 'latin1')
const ENTRY = 0x02014b50
const [STORED, DEFLATED] = [0, 8]

export const isZip = (bytes: Buffer): boolean => bytes.toString('latin1', 0, 2) === 'PK'

function filesOf(zip: Buffer): Map<string, Buffer> {
  const files = new Map<string, Buffer>()
  const end = zip.lastIndexOf(END)
  let [at, left] = [zip.readUInt32LE(end + 16), EXPORT_BYTES_MAX]
  for (let count = zip.readUInt16LE(end + 10); count > 0; count--) {
    const [method, local, nameEnd] = [zip.readUInt16LE(at + 10), zip.readUInt32LE(at + 42), at + 46 + zip.readUInt16LE(at + 28)]
    if (zip.readUInt32LE(at) !== ENTRY || (method !== STORED && method !== DEFLATED)) throw new Error('unsupported entry')
    const start = local + 30 + zip.readUInt16LE(local + 26) + zip.readUInt16LE(local + 28)
    const packed = zip.subarray(start, start + zip.readUInt32LE(at + 20))
    const data = method === STORED ? packed : inflateRawSync(packed, { maxOutputLength: left })
    left -= Math.max(data.length, packed.length)
    if (left <= 0 || crc32(data) !== zip.readUInt32LE(at + 16)) throw new Error('damaged entry')
    files.set(zip.toString('utf8', at + 46, nameEnd), data)
    at = nameEnd + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32)
  }
  return files
}

/** @throws SepiolaError EINVAL. */
export function unzip(zip: Buffer): Map<string, Buffer> {
  const files = unlessMalformed(() => filesOf(zip))
  if (!files) throw badExport(`the ZIP file is damaged, encrypted, or holds more than ${EXPORT_BYTES_MAX >> 20} MiB`)
  return files
}
