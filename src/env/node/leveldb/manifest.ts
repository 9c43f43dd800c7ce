// Reads and writes LevelDB's manifest, a log of edits that add up to the store's current version (db/version_edit.cc in its source).
import { Cursor, encodeValues } from './coding.ts'
import { BLOCK, encodeLog, readRecords } from './log.ts'

const Tag = { comparator: 1, log: 2, nextFile: 3, lastSequence: 4, compactPointer: 5, deletedTable: 6, newTable: 7, previousLog: 9 }
const COMPARATOR = Buffer.from('leveldb.BytewiseComparator')

export interface TableInfo {
  readonly number: number
  readonly level: number
  readonly size: number
  /** The first and the last key. Each ends with 8 bytes that hold its sequence number and its type. */
  readonly smallest: Buffer
  readonly largest: Buffer
}
/** The content of a store is its tables, and then the logs from `log` on. */
export interface Version {
  readonly log: number
  readonly nextFile: number
  /** No record in a table has a higher sequence number. */
  readonly lastSequence: number
  readonly tables: ReadonlyMap<number, TableInfo>
}
export interface Manifest {
  /** The sum of the edits before the first unreadable or misplaced record. */
  readonly version: Version
  /** The tables that the edits have added, including tables that they deleted again. */
  readonly added: readonly TableInfo[]
  /** The length of those edits in the file. */
  readonly length: number
  /**
   * Whether a readable record follows those edits, either after unreadable bytes or because it does not fit the edits. Each edit is
   * synced, so a crash cannot cause this.
   */
  readonly isDamaged: boolean
}

export const EMPTY_MANIFEST: Manifest = {
  version: { log: 0, nextFile: 0, lastSequence: 0, tables: new Map() },
  added: [],
  length: 0,
  isDamaged: false,
}

type Draft = { -readonly [name in keyof Omit<Version, 'tables'>]: number } & { tables: Map<number, TableInfo> }

interface Edit {
  readonly counters: Partial<Omit<Draft, 'tables'>>
  readonly deleted: number[]
  readonly added: TableInfo[]
  /** Only the first edit of a manifest names the comparator. */
  isFirst: boolean
}

/** @returns undefined if the record is not an edit. */
function decodeEdit(record: Buffer): Edit | undefined {
  const cursor = new Cursor(record)
  const edit: Edit = { counters: {}, deleted: [], added: [], isFirst: false }
  try {
    while (!cursor.isAtEnd) {
      const tag = cursor.varint()
      if (tag === Tag.comparator) {
        if (!cursor.string().equals(COMPARATOR)) return undefined
        edit.isFirst = true
        continue
      }
      const value = cursor.varint()
      if (tag === Tag.log) edit.counters.log = value
      else if (tag === Tag.nextFile) edit.counters.nextFile = value
      else if (tag === Tag.lastSequence) edit.counters.lastSequence = value
      else if (tag === Tag.compactPointer) cursor.string()
      else if (tag === Tag.deletedTable) edit.deleted.push(cursor.varint())
      else if (tag === Tag.newTable) edit.added.push(decodeTable(cursor, value))
      else if (tag !== Tag.previousLog) return undefined
    }
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
  return edit
}
function decodeTable(cursor: Cursor, level: number): TableInfo {
  const number = cursor.varint()
  const size = cursor.varint()
  return { number, level, size, smallest: Buffer.from(cursor.string()), largest: Buffer.from(cursor.string()) }
}

/** Whether LevelDB could have written the edit next. A record from another place or time has a valid checksum too, but fails here. */
function canFollow(version: Version, { counters, deleted, added, isFirst }: Edit, offset: number): boolean {
  if (offset === 0 || isFirst) return offset === 0 && isFirst
  return (
    (['log', 'nextFile', 'lastSequence'] as const).every((name) => (counters[name] ?? -1) >= version[name]) &&
    deleted.every((table) => version.tables.has(table)) &&
    added.every(({ number }) => !version.tables.has(number) || deleted.includes(number))
  )
}

/** The offset from which `readManifest` needs the file in order to continue. */
export const resumeOffset = ({ length }: Manifest): number => length - (length % BLOCK)

/**
 * @param file the file's bytes, from `resumeOffset(before)` on.
 * @param onVersion receives the version after each edit. The object is reused.
 */
export function readManifest(file: Buffer, before = EMPTY_MANIFEST, onVersion?: (version: Version) => void): Manifest {
  const offset = resumeOffset(before)
  const records = readRecords(file, before.length - offset)
  if (records.length === 0) return { ...before, added: [] }
  const version: Draft = { ...before.version, tables: new Map(before.version.tables) }
  const added: TableInfo[] = []
  let { length } = before
  for (const { bytes, end, followsGap } of records) {
    const edit = followsGap ? undefined : decodeEdit(bytes)
    if (!edit || !canFollow(version, edit, length)) return { version, added, length, isDamaged: true }
    Object.assign(version, edit.counters)
    // A table that moves to another level is deleted and added by the same edit.
    for (const table of edit.deleted) version.tables.delete(table)
    for (const table of edit.added) {
      version.tables.set(table.number, table)
      added.push(table)
    }
    length = offset + end
    onVersion?.(version)
  }
  return { version, added, length, isDamaged: false }
}

export const isSameTable = (a: TableInfo, b: TableInfo | undefined): boolean =>
  a.size === b?.size && a.smallest.equals(b.smallest) && a.largest.equals(b.largest)

/** Whether two versions describe the same records in the same files. */
export const isSameVersion = (a: Version, b: Version): boolean =>
  a.log === b.log &&
  a.lastSequence === b.lastSequence &&
  a.tables.size === b.tables.size &&
  [...a.tables.values()].every((table) => isSameTable(table, b.tables.get(table.number)))

/** Returns a manifest that describes a version in one edit. */
export function encodeManifest({ log, nextFile, lastSequence, tables }: Version): Buffer {
  const head = [Tag.comparator, COMPARATOR, Tag.log, log, Tag.nextFile, nextFile, Tag.lastSequence, lastSequence]
  const list = [...tables.values()].flatMap(({ level, number, size, smallest, largest }) => [
    Tag.newTable,
    level,
    number,
    size,
    smallest,
    largest,
  ])
  return encodeLog(encodeValues([...head, ...list]))
}
