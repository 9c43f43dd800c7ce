// Finds the data blocks of a table whose footer or index is damaged. A block does not state its length, so each offset is parsed as the start
// of a block. The checksum at the presumed end then decides.
import { Cursor } from '../coding.ts'
import { type BlockHandle, entriesOfBlock, isBlockIntact, TRAILER_BYTES } from '../table.ts'

/** A key ends with its type (0 for a deletion, 1 for a value) and its sequence number. */
export const TAG_BYTES = 8
const RESTART_INTERVAL = 16
const SHORT_LITERALS = 60

/** Returns the end of an uncompressed block. Its entries are followed by the offsets of its restart points, of which the first is 0. */
function plainEnd(table: Buffer, offset: number): number | undefined {
  const cursor = new Cursor(table, offset)
  let entries = 0
  for (let keyBytes = 0; table.readUInt32LE(cursor.at) !== 0; entries++) {
    const [shared, own, valueBytes] = [cursor.varint(), cursor.varint(), cursor.varint()]
    if (shared > (entries % RESTART_INTERVAL === 0 ? 0 : keyBytes) || !(shared + own >= TAG_BYTES)) return undefined
    keyBytes = shared + own
    cursor.at += own + valueBytes
    if (!(cursor.at + 4 <= table.length)) return undefined
  }
  return entries > 0 ? cursor.at + 4 * (Math.ceil(entries / RESTART_INTERVAL) + 1) : undefined
}

/** Returns the end of a compressed block, by adding up the lengths of Snappy's elements. */
function compressedEnd(table: Buffer, offset: number): number | undefined {
  const cursor = new Cursor(table, offset)
  const size = cursor.varint()
  const integer = (bytes: number): number => cursor.bytes(bytes).readUIntLE(0, bytes)
  let done = 0
  while (done < size) {
    const tag = cursor.byte()
    const [kind, high] = [tag & 3, tag >>> 2]
    if (kind === 0) {
      const length = 1 + (high < SHORT_LITERALS ? high : integer(high - SHORT_LITERALS + 1))
      // The first entry of a block shares no bytes with an earlier key.
      if (done === 0 && table[cursor.at] !== 0) return undefined
      cursor.at += length
      done += length
      continue
    }
    const distance = kind === 1 ? (high >>> 3) * 256 + cursor.byte() : integer(kind === 2 ? 2 : 4)
    if (distance === 0 || distance > done) return undefined
    done += kind === 1 ? 4 + (high & 7) : 1 + high
  }
  return size > 0 && done === size ? cursor.at : undefined
}

/** An index lists the data blocks from offset 0 on, without gaps. */
function isIndex(entries: readonly (readonly [Buffer, Buffer])[]): boolean {
  let next = 0
  return entries.every(([, value]) => {
    const cursor = new Cursor(value)
    if (value[0] === undefined || (value.at(-1) as number) >= 128 || cursor.varint() !== next || cursor.isAtEnd) return false
    next += cursor.varint() + TRAILER_BYTES
    return cursor.isAtEnd
  })
}

function dataBlockAt(table: Buffer, offset: number): BlockHandle | undefined {
  for (const endOf of [compressedEnd, plainEnd]) {
    try {
      const end = endOf(table, offset)
      if (end === undefined || !((table[end] as number) <= 1)) continue
      const handle = { offset, size: end - offset }
      if (!isBlockIntact(table, handle)) continue
      const entries = entriesOfBlock(table, handle)
      if (entries.every(([key]) => (key[key.length - TAG_BYTES] as number) <= 1) && !isIndex(entries)) return handle
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
  }
  return undefined
}

/** Returns the intact data blocks in the order of the file. */
export function findDataBlocks(table: Buffer): BlockHandle[] {
  const found: BlockHandle[] = []
  for (let at = 0; at < table.length; ) {
    const block = dataBlockAt(table, at)
    if (block) found.push(block)
    at += block ? block.size + TRAILER_BYTES : 1
  }
  return found
}
