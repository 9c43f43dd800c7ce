// Reads and writes LevelDB's log format, which its logs and its manifest share (doc/log_format.md and db/log_reader.cc in its source).
import { maskedCrc } from './coding.ts'

export const BLOCK = 32_768
/** A fragment is a checksum (4 bytes), a length (2), a type (1) and the content. */
const HEADER = 7
/** The types of fragment: a complete record, and its first, middle and last parts. */
const FULL = 1
const FIRST = 2
const MIDDLE = 3
const LAST = 4

export interface LogRecord {
  readonly bytes: Buffer
  /** The end offset in the file. */
  readonly end: number
  /** Whether unreadable bytes come between this record and the previous record, or the start of the file. */
  readonly followsGap: boolean
}

/** Returns the end of the fragment at an offset, or undefined if there is no valid fragment. */
function fragmentEnd(file: Buffer, at: number): number | undefined {
  if (at + HEADER > file.length) return undefined
  const type = file[at + 6] as number
  if (type < FULL || type > LAST) return undefined
  const end = at + HEADER + file.readUInt16LE(at + 4)
  if (end > Math.min(file.length, at - (at % BLOCK) + BLOCK)) return undefined
  return maskedCrc(file.subarray(at + 6, end)) === file.readUInt32LE(at) ? end : undefined
}
/** A block's last bytes are padding if a header does not fit into them. */
const afterPadding = (at: number): number => (BLOCK - (at % BLOCK) < HEADER ? at - (at % BLOCK) + BLOCK : at)

/**
 * Reads the records of a log. After a damaged record LevelDB skips the rest of the block. This function keeps scanning, because later
 * records show whether the missing data had been durable.
 * @param from the end of a record, after which to begin.
 */
export function readRecords(file: Buffer, from = 0): LogRecord[] {
  const records: LogRecord[] = []
  let parts: Buffer[] | undefined
  let followsGap = false
  for (let at = afterPadding(from); at < file.length; at = afterPadding(at)) {
    const end = fragmentEnd(file, at)
    const type = end === undefined ? undefined : file[at + 6]
    if (type === FULL || type === FIRST) parts = []
    if (end === undefined || parts === undefined) {
      parts = undefined
      followsGap = true
      at = end ?? at + 1
      continue
    }
    parts.push(file.subarray(at + HEADER, end))
    at = end
    if (type === FIRST || type === MIDDLE) continue
    records.push({ bytes: parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts), end, followsGap })
    parts = undefined
    followsGap = false
  }
  return records
}

/**
 * Combines two copies of a log, by taking each fragment from the first copy in which it is valid. The result ends where neither copy
 * continues. A valid fragment may still be in the wrong place, so the caller must check the records.
 * @param known the start of the log, up to the end of a record.
 */
export function mergeFragments(known: Buffer, first: Buffer, second: Buffer): Buffer {
  const merged = Buffer.alloc(Math.max(known.length, first.length, second.length))
  let length = known.copy(merged)
  for (let at = afterPadding(length); ; at = afterPadding(length)) {
    const source = [first, second].find((copy) => fragmentEnd(copy, at) !== undefined)
    if (!source) return merged.subarray(0, length)
    length = at + HEADER + source.readUInt16LE(at + 4)
    source.copy(merged, at, at, length)
  }
}

/** Returns a file that holds one record. */
export function encodeLog(record: Buffer): Buffer {
  const room = BLOCK - HEADER
  const fragments: Buffer[] = []
  for (let at = 0; at < record.length; at += room) {
    const content = record.subarray(at, at + room)
    const isLast = at + room >= record.length
    const fragment = Buffer.concat([Buffer.alloc(HEADER), content])
    fragment.writeUInt16LE(content.length, 4)
    fragment[6] = at === 0 ? (isLast ? FULL : FIRST) : isLast ? LAST : MIDDLE
    fragment.writeUInt32LE(maskedCrc(fragment.subarray(6)), 0)
    fragments.push(fragment)
  }
  return Buffer.concat(fragments)
}
