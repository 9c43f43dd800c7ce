// A page of an omap that has only the first key of each group. A key's group is its text up to and including the first delimiter after the
// prefix, like a folder in an S3 listing. A key without the delimiter is in no group, and is always returned.
//
// The page is collected from several reads of the store, each of which seeks past the previous group. Reads are small while groups are
// large, and grow otherwise.
import { decodeName, decodeNameAt, forEachPair, joinPairs, nameBytes, releaseBuffer } from '../../base/mod.ts'
import type { PackedOmapPage } from '../../store/mod.ts'

export interface GroupQuery {
  readonly after: string | undefined
  readonly prefix: string
  readonly delimiter: string
  readonly max: number
  readonly bytesMax: number
}
/** The work that an operation has spent on groups, in entries. All of its steps share one limit. */
export interface GroupWork {
  groupWork: number
}

/** A seek costs the store about as much as reading this many entries. */
const SEEK_WORK = 32
/** This allows about 400 seeks. A step that reaches the limit returns a short page. */
const WORK_MAX = 16_000
const SEEK_SIZE = 4
const READ_SIZE_MAX = 1000
const LENGTH_BYTES = 4
/** Unlike the method of a Uint8Array, this one finds a sequence of bytes. */
const indexOf: (this: Uint8Array, wanted: Uint8Array, from: number) => number = Buffer.prototype.indexOf

function startsWith(bytes: Uint8Array, from: number, to: number, start: Uint8Array): boolean {
  if (to - from < start.length) return false
  for (let i = start.length - 1; i >= 0; i--) if (bytes[from + i] !== start[i]) return false
  return true
}

/** Returns a position after a key that skips as much of its group as it can. The store is fastest for ASCII, so that is tried first. */
function pastGroup(group: Uint8Array, bytes: Uint8Array, keyFrom: number, keyTo: number): string {
  const next = keyFrom + group.length < keyTo ? (bytes[keyFrom + group.length] as number) : 0
  return next === 0xff ? decodeNameAt(bytes, keyFrom, keyTo) : decodeName(group) + (next < 0x7f ? '\x7f' : '\udcff')
}

/** Returns at least one entry, unless the range is empty. @param read returns consecutive entries of the prefix. */
export async function firstOfGroups(
  query: GroupQuery,
  spent: GroupWork,
  read: (after: string | undefined, max: number) => Promise<PackedOmapPage>,
): Promise<PackedOmapPage> {
  const delimiter = nameBytes(query.delimiter)
  const prefixLength = nameBytes(query.prefix).length
  const pages: Uint8Array[] = []
  const pieces: Uint8Array[] = []
  let group: Uint8Array | undefined
  let count = 0
  let keptBytes = 0
  let hasSkipped = false
  let more = true
  let isFull = false
  for (let { after } = query, size = SEEK_SIZE; more && !isFull; ) {
    const page = await read(after, hasSkipped ? size : Math.min(size, query.max - count))
    const { bytes } = page
    pages.push(bytes)
    // The entries in [keptFrom, keptTo) are adjacent, and are copied as one piece.
    let keptFrom = 0
    let keptTo = 0
    let delimiterAt = 0
    let lastFrom = 0
    let lastTo = 0
    let passed = 0
    const found = forEachPair(bytes, (keyFrom, keyTo, _, end) => {
      lastFrom = keyFrom
      lastTo = keyTo
      if (group && startsWith(bytes, keyFrom, keyTo, group)) {
        passed++
        hasSkipped = true
        return
      }
      const start = keyFrom - LENGTH_BYTES
      isFull ||= count === query.max || (count > 0 && keptBytes + end - start > query.bytesMax)
      if (isFull) return
      // One search may pass many keys, so each byte is searched once.
      if (delimiterAt >= 0 && delimiterAt < keyFrom + prefixLength) delimiterAt = indexOf.call(bytes, delimiter, keyFrom + prefixLength)
      const groupEnd = delimiterAt + delimiter.length
      group = delimiterAt >= 0 && groupEnd <= keyTo ? bytes.subarray(keyFrom, groupEnd) : undefined
      if (start !== keptTo) {
        if (keptTo > 0) pieces.push(bytes.subarray(keptFrom, keptTo))
        keptFrom = start
      }
      keptTo = end
      keptBytes += end - start
      count++
      passed = 0
    })
    pieces.push(bytes.subarray(keptFrom, keptTo))
    more = page.more || isFull
    // The work counts large values too, because the pages are kept until the end.
    spent.groupWork += SEEK_WORK + Math.max(found, bytes.length >> 9)
    isFull ||= count === query.max || spent.groupWork >= WORK_MAX
    after = group ? pastGroup(group, bytes, lastFrom, lastTo) : decodeNameAt(bytes, lastFrom, lastTo)
    size = passed >= Math.min(found - 1, 16 * SEEK_SIZE) && passed > 0 ? SEEK_SIZE : Math.min(8 * size, READ_SIZE_MAX)
  }
  const bytes = joinPairs(count, pieces)
  for (const page of pages) releaseBuffer(page)
  return { bytes, more }
}
