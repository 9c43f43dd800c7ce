// Turns the tables and logs of a damaged store into sorted runs of records, and finds the key ranges in which records are lost.
import { BATCH_HEADER_BYTES, PUT } from '../batch.ts'
import { Cursor } from '../coding.ts'
import type { TableInfo } from '../manifest.ts'
import { tableName } from '../names.ts'
import type { StoreFolder } from '../protection/folder.ts'
import { rebuildPages } from '../protection/parity.ts'
import { readAround } from '../sectors.ts'
import { type BlockHandle, blocksOfTable, entriesOfBlock, isBlockIntact, isTableIntact, TRAILER_BYTES } from '../table.ts'
import { findDataBlocks, TAG_BYTES } from './find-blocks.ts'

export interface Entry {
  readonly key: Buffer
  readonly sequence: number
  /** Undefined for a deletion. */
  readonly value: Buffer | undefined
}

/** The records of one file. They are read only while the merge is between the file's first and last keys. */
export interface Source {
  readonly first: Buffer
  /** Undefined for a log. */
  readonly table?: TableSurvey
  /** In the order of their keys. */
  entries(): Iterator<Entry, void>
}

/** A range of keys that includes its bounds. An undefined bound is unknown. */
export interface LostRange {
  readonly from: Buffer | undefined
  readonly to: Buffer | undefined
}

export interface TableSurvey {
  readonly number: number
  /** The level according to the manifest. */
  readonly level: number | undefined
  readonly isMissing: boolean
  readonly first: Buffer | undefined
  readonly records: number
  readonly oldestSequence: number
  readonly newestSequence: number
  readonly lost: readonly LostRange[]
  /** A lower bound: each lost block held a record, and each lost range held a block. */
  readonly lostRecords: number
}

const userKey = (key: Buffer): Buffer => key.subarray(0, -TAG_BYTES)
const ownKey = (key: Buffer | undefined): Buffer | undefined => key && Buffer.from(userKey(key))

function entryOf([key, value]: readonly [Buffer, Buffer]): Entry {
  const tag = key.length - TAG_BYTES
  const sequence = key.readUIntLE(tag + 1, 6) + (key[tag + 7] as number) * 2 ** 48
  return { key: userKey(key), sequence, value: key[tag] === 0 ? undefined : value }
}

interface ReadableTable {
  readonly bytes: Buffer
  readonly blocks: readonly BlockHandle[]
  /** The end of the last data block, if the index says so. */
  readonly end?: number
  /** The number of data blocks, if the index says so. */
  readonly blockCount?: number
}

function readable(bytes: Buffer): ReadableTable {
  try {
    const { data } = blocksOfTable(bytes)
    const last = data.at(-1)
    return {
      bytes,
      blocks: data.filter((block) => isBlockIntact(bytes, block)),
      blockCount: data.length,
      end: last ? last.offset + last.size + TRAILER_BYTES : 0,
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    return { bytes, blocks: findDataBlocks(bytes) }
  }
}

/** Reads the best of a table's two names, with the help of its parity. */
function readTable(folder: StoreFolder, number: number, info: TableInfo | undefined): ReadableTable | undefined {
  const candidates: Buffer[] = []
  for (const path of [folder.live(tableName(number)), folder.kept(tableName(number))]) {
    const bytes = readAround(path)?.bytes
    if (!bytes || candidates.some((other) => other.equals(bytes))) continue
    if (isTableIntact(bytes)) return readable(bytes)
    const parity = folder.parityOf({ number, size: info?.size ?? bytes.length })
    candidates.push(bytes)
    if (parity) candidates.push(rebuildPages(bytes, parity))
  }
  return candidates.map(readable).sort((a, b) => b.blocks.length - a.blocks.length)[0]
}

export function surveyTable(folder: StoreFolder, number: number, info: TableInfo | undefined): TableSurvey {
  const table = readTable(folder, number, info)
  const lost: LostRange[] = []
  const found = { records: 0, oldestSequence: Number.POSITIVE_INFINITY, newestSequence: 0 }
  let first: Buffer | undefined
  let last: Buffer | undefined
  let end = 0
  for (const block of table?.blocks ?? []) {
    const entries = entriesOfBlock((table as ReadableTable).bytes, block)
    if (block.offset > end) lost.push({ from: ownKey(last ?? info?.smallest), to: ownKey(entries[0]?.[0]) })
    first ??= ownKey(entries[0]?.[0])
    last = entries.at(-1)?.[0]
    end = block.offset + block.size + TRAILER_BYTES
    found.records += entries.length
    for (const { sequence } of entries.map(entryOf)) {
      found.oldestSequence = Math.min(found.oldestSequence, sequence)
      found.newestSequence = Math.max(found.newestSequence, sequence)
    }
  }
  const hasLastKey = end === table?.end || (info !== undefined && last?.equals(info.largest))
  if (!hasLastKey) lost.push({ from: ownKey(last ?? info?.smallest), to: ownKey(info?.largest) })
  const lostRecords = table?.blockCount === undefined ? lost.length : table.blockCount - table.blocks.length
  return { number, level: info?.level, isMissing: !table, first, lost, lostRecords, ...found }
}

export function tableSource(folder: StoreFolder, table: TableSurvey, info: TableInfo | undefined): Source | undefined {
  function* entries(): Generator<Entry, void> {
    const { bytes, blocks } = readTable(folder, table.number, info) as ReadableTable
    for (const block of blocks) yield* entriesOfBlock(bytes, block).map(entryOf)
  }
  return table.first && { first: table.first, table, entries }
}

function* operationsOf(batch: Buffer): Generator<Entry> {
  const cursor = new Cursor(batch, BATCH_HEADER_BYTES)
  for (let sequence = Number(batch.readBigUInt64LE(0)); !cursor.isAtEnd; sequence++) {
    const isPut = cursor.byte() === PUT
    yield { key: cursor.string(), sequence, value: isPut ? cursor.string() : undefined }
  }
}

/** @param batches reads the batches of a log. */
export function logSource(batches: () => readonly Buffer[]): Source {
  const entries = (): Entry[] => batches().flatMap((batch) => [...operationsOf(batch)])
  return {
    first: Buffer.alloc(0),
    entries: () =>
      entries()
        .sort((a, b) => a.key.compare(b.key))
        .values(),
  }
}
