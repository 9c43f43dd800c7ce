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
  /** The sum of the edits before the first unreadable byte. */
  readonly version: Version
  /** The tables that the edits have added, including tables that they deleted again. */
  readonly added: readonly TableInfo[]
  /** The length of those edits in the file. */
  readonly length: number
  /** Whether readable edits follow the unreadable bytes. Each edit is synced, so a crash cannot cause this. */
  readonly hasGap: boolean
}

export const EMPTY_MANIFEST: Manifest = {
  version: { log: 0, nextFile: 0, lastSequence: 0, tables: new Map() },
  added: [],
  length: 0,
  hasGap: false,
}

type Draft = { -readonly [name in keyof Omit<Version, 'tables'>]: number } & { tables: Map<number, TableInfo> }

/** An edit lists its deleted tables first, so a table that moves to another level stays. */
function applyEdit(version: Draft, edit: Cursor, added: TableInfo[]): void {
  while (!edit.isAtEnd) {
    const tag = edit.varint()
    if (tag === Tag.comparator) {
      edit.string()
      continue
    }
    const value = edit.varint()
    if (tag === Tag.log) version.log = value
    else if (tag === Tag.nextFile) version.nextFile = value
    else if (tag === Tag.lastSequence) version.lastSequence = value
    else if (tag === Tag.compactPointer) edit.string()
    else if (tag === Tag.deletedTable) version.tables.delete(edit.varint())
    else if (tag === Tag.newTable) {
      const [number, size, smallest, largest] = [edit.varint(), edit.varint(), Buffer.from(edit.string()), Buffer.from(edit.string())]
      const table = { number, level: value, size, smallest, largest }
      version.tables.set(number, table)
      added.push(table)
    } else if (tag !== Tag.previousLog) throw new RangeError(`the manifest has an edit with the unknown tag ${tag}`)
  }
}

/** The offset from which `readManifest` needs the file in order to continue. */
export const resumeOffset = ({ length }: Manifest): number => length - (length % BLOCK)

/** @param file the file's bytes, from `resumeOffset(before)` on. */
export function readManifest(file: Buffer, before = EMPTY_MANIFEST): Manifest {
  const offset = resumeOffset(before)
  const records = readRecords(file, before.length - offset)
  if (records.length === 0) return { ...before, added: [] }
  const version: Draft = { ...before.version, tables: new Map(before.version.tables) }
  const added: TableInfo[] = []
  let { length } = before
  for (const { bytes, end, followsGap } of records) {
    if (followsGap) return { version, added, length, hasGap: true }
    applyEdit(version, new Cursor(bytes), added)
    length = offset + end
  }
  return { version, added, length, hasGap: false }
}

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
