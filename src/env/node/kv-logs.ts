// Repairs LevelDB's logs before LevelDB opens them, by truncating everything after a missing batch. LevelDB itself would continue reading
// there.
// Formats: LevelDB's doc/log_format.md, db/log_reader.cc, db/write_batch.cc, db/version_edit.cc.
import { readdirSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { crc32c } from '../../base/mod.ts'
import { judgeLogs, type LoggedBatch } from '../kv/recovery.ts'
import { uncoveredIn } from '../kv/writes.ts'

const BLOCK = 32_768
const HEADER = 7
/** Record types: a complete batch, its first part and its last part. Type 3 is a middle part. */
const FULL = 1
const FIRST = 2
const LAST = 4
/** LevelDB stores checksums rotated, with this constant added. */
const MASK = 0xa282ead8

const nameOf = (log: number): string => `${String(log).padStart(6, '0')}.log`

/** Returns the numbers of the logs in a store's folder, with the active log last. */
export function logNumbers(path: string): number[] {
  const numbers: number[] = []
  for (const name of readdirSync(path)) if (name.endsWith('.log')) numbers.push(Number.parseInt(name, 10))
  return numbers.filter((n) => n >= 0).sort((a, b) => a - b)
}
export const logPath = (path: string, log: number): string => `${path}/${nameOf(log)}`

interface LogRecord {
  readonly bytes: Uint8Array
  /** The end offset in the file. */
  readonly end: number
}

/**
 * Reads the records of a log. After a damaged record LevelDB skips the rest of the block. This function keeps scanning, because later
 * records show whether the missing data had been durable.
 * @returns whether anything before the first record is unreadable.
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

/**
 * A record is a checksum (4 bytes), a length (2), a type (1) and the content. Returns undefined if there is no valid record at this offset.
 */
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

/**
 * A write batch is its first sequence number (8 bytes), a count (4) and the operations. In Sepiola's batches, the first operation deletes
 * the key that encodes the unsynced count.
 */
function batchOf({ bytes }: LogRecord): LoggedBatch | undefined {
  if (bytes.length < 12) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const [type, keyLength] = [bytes[12], bytes[13] ?? 0]
  const uncovered = type === 0 && keyLength < 128 ? uncoveredIn(bytes.subarray(14, 14 + keyLength)) : undefined
  return { sequence: Number(view.getBigUint64(0, true)), operations: view.getUint32(8, true), uncovered }
}

/**
 * Returns the oldest log that is not yet in tables, according to the manifest. Returns 0 if there is no store yet, or if LevelDB must
 * report the problem itself.
 */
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

/** An edit is a list of tagged values in tag order. Tag 1 is the comparator's name, and tag 2 is the log number. */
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

/**
 * Truncates the logs after a power loss, so that the remaining batches have no gaps. @returns a description of any durable data that is
 * missing.
 */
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
    return `committed changes are missing from ${nameOf(next.log)}, between bytes ${at} and ${next.end}`
  }
  for (const log of logs) {
    if (last === undefined || log > last.log) await cut(path, log, 0)
    else if (log === last.log) await cut(path, log, last.end)
  }
  return undefined
}

/** A log is truncated rather than removed, so that its number is not reused. */
async function cut(path: string, log: number, size: number): Promise<void> {
  const file = await open(logPath(path, log), 'r+')
  try {
    await file.truncate(size)
  } finally {
    await file.close()
  }
}
