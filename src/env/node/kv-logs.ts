// Reads LevelDB's logs before LevelDB does, and cuts off what stands behind a missing batch (LevelDB would read on there).
// Formats: LevelDB's doc/log_format.md, db/log_reader.cc, db/write_batch.cc, db/version_edit.cc.
import { readdirSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { crc32c } from '../../base/mod.ts'
import { judgeLogs, type LoggedBatch } from '../kv/recovery.ts'
import { uncoveredIn } from '../kv/writes.ts'

const BLOCK = 32_768
const HEADER = 7
/** Kinds of records: a whole batch, or its first part; 3 are middle parts. */
const FULL = 1
const FIRST = 2
const LAST = 4
/** LevelDB keeps checksums rotated and with this added. */
const MASK = 0xa282ead8

const nameOf = (log: number): string => `${String(log).padStart(6, '0')}.log`

/** Numbers of the logs in a store's folder, the one in use last. */
export function logNumbers(path: string): number[] {
  const numbers: number[] = []
  for (const name of readdirSync(path)) if (name.endsWith('.log')) numbers.push(Number.parseInt(name, 10))
  return numbers.filter((n) => n >= 0).sort((a, b) => a - b)
}
export const logPath = (path: string, log: number): string => `${path}/${nameOf(log)}`

interface LogRecord {
  readonly bytes: Uint8Array
  /** Where it ends in the file. */
  readonly end: number
}

/**
 * The records of a log. Behind one that is damaged LevelDB passes over the rest of the block; here what can be read in it counts, since it tells
 * whether what is missing had been durable. @returns whether anything before the first record cannot be read.
 */
function readRecords(file: Uint8Array, records: LogRecord[]): { headMissing: boolean } {
  let parts: Uint8Array[] | undefined
  let headMissing = false
  for (let block = 0; block < file.length; block += BLOCK) {
    const blockEnd = Math.min(block + BLOCK, file.length)
    for (let at = block; at + HEADER <= blockEnd; ) {
      const end = recordEnd(file, at, blockEnd)
      if (end === undefined) {
        parts = undefined
        headMissing ||= records.length === 0
        at++
        continue
      }
      const type = file[at + 6] as number
      const bytes = file.subarray(at + HEADER, end)
      at = end
      if (type === FULL) records.push({ bytes, end })
      if (type === FIRST) parts = [bytes]
      else if (type === FULL) parts = undefined
      else if (!parts) headMissing ||= records.length === 0
      else {
        parts.push(bytes)
        if (type !== LAST) continue
        records.push({ bytes: Buffer.concat(parts), end })
        parts = undefined
      }
    }
  }
  return { headMissing: headMissing || records.length === 0 }
}

/** Checksum (4 bytes), length (2), kind, content. undefined: there is no record at this place. */
function recordEnd(file: Uint8Array, at: number, blockEnd: number): number | undefined {
  const type = file[at + 6] as number
  const end = at + HEADER + ((file[at + 4] as number) | ((file[at + 5] as number) << 8))
  if (type < FULL || type > LAST || end > blockEnd) return undefined
  const sum = new DataView(file.buffer, file.byteOffset + at, 4).getUint32(0, true)
  return maskedCrc(file.subarray(at + 6, end)) === sum ? end : undefined
}

function maskedCrc(bytes: Uint8Array): number {
  const crc = crc32c(bytes)
  return (((crc >>> 15) | (crc << 17)) + MASK) >>> 0
}

/** A write batch: number of its first operation (8 bytes), how many (4), the operations. The first of ours removes the key that counts. */
function batchOf({ bytes }: LogRecord): LoggedBatch | undefined {
  if (bytes.length < 12) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const [type, keyLength] = [bytes[12], bytes[13] ?? 0]
  const uncovered = type === 0 && keyLength < 128 ? uncoveredIn(bytes.subarray(14, 14 + keyLength)) : undefined
  return { sequence: Number(view.getBigUint64(0, true)), operations: view.getUint32(8, true), uncovered }
}

/** The oldest log whose content is not in tables, as the manifest says; 0 when there is no store yet, or LevelDB will have to say what is wrong. */
async function oldestLog(path: string): Promise<number> {
  let manifest: Uint8Array
  try {
    manifest = await readFile(`${path}/${(await readFile(`${path}/CURRENT`, 'latin1')).trim()}`)
  } catch {
    return 0
  }
  const edits: LogRecord[] = []
  readRecords(manifest, edits)
  let log = 0
  for (const { bytes } of edits) log = logNumberOf(bytes) ?? log
  return log
}

/** An edit is tags with values in the order of their numbers: 1 the comparator's name, 2 the log's number. */
function logNumberOf(edit: Uint8Array): number | undefined {
  let at = 0
  const varint = (): number => {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = edit[at++] ?? 0
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
  }
  let tag = varint()
  if (tag === 1) {
    at += varint()
    tag = varint()
  }
  return tag === 2 ? varint() : undefined
}

/** Leaves the batches in order that a power loss has left. @returns what is missing that had been durable; undefined: nothing. */
export async function repairLogs(path: string): Promise<string | undefined> {
  const oldest = await oldestLog(path)
  if (oldest === 0) return undefined
  const logs = logNumbers(path).filter((log) => log >= oldest)
  const batches: (LoggedBatch & { readonly log: number; readonly end: number })[] = []
  let headMissing = logs[0] !== oldest
  for (const log of logs) {
    const records: LogRecord[] = []
    const read = readRecords(await readFile(logPath(path, log)), records)
    if (batches.length === 0) headMissing ||= read.headMissing
    for (const record of records) {
      const batch = batchOf(record)
      if (batch) batches.push({ ...batch, log, end: record.end })
    }
  }
  const verdict = judgeLogs(batches, headMissing)
  if (verdict.kind === 'whole') return undefined
  const next = batches[verdict.before] as (typeof batches)[number]
  const last = batches[verdict.before - 1]
  if (verdict.kind === 'damaged') {
    const at = last?.log === next.log ? last.end : 0
    return `changes that had been durable are missing from ${nameOf(next.log)}, between bytes ${at} and ${next.end}`
  }
  for (const log of logs) {
    if (last === undefined || log > last.log) await cut(path, log, 0)
    else if (log === last.log) await cut(path, log, last.end)
  }
  return undefined
}

/** Emptied, not removed: its number must not be given again. */
async function cut(path: string, log: number, size: number): Promise<void> {
  const file = await open(logPath(path, log), 'r+')
  try {
    await file.truncate(size)
  } finally {
    await file.close()
  }
}
