// Reads the summary at a checkpoint, and decides whether it may replace a scan of the object records.
import type { Kv } from '../../../env/mod.ts'
import { Damage } from '../../damage.ts'
import { type BinaryKey, fromKeyBytes, SUMMARY_PREFIX } from '../keys.ts'
import { records } from '../kv-view.ts'
import { checksumIn, isSealed, SEAL_BYTES } from '../seal.ts'
import { decodeInto, encodeUsage, type Usage } from './records.ts'
import { SUMMED_PREFIXES } from './summary.ts'

export interface StoredSummary {
  /** The value of each record of the summary, or undefined if it is damaged. */
  readonly values: ReadonlyMap<BinaryKey, Uint8Array | undefined>
  /** The sum of the checksums of the records that were found. */
  readonly sum: number
  /** Why the summary does not claim to be current. This is normal, and says nothing about the objects. */
  readonly lapse: string | undefined
  /** How a summary that claims to be current contradicts itself. */
  readonly damage: string | undefined
}

/** @param recordedSum the sum in the totals. */
export async function readSummary(kv: Kv, recordedSum: number | undefined): Promise<StoredSummary> {
  const values = new Map<BinaryKey, Uint8Array | undefined>()
  const voucher = kv.voucherKey && kv.get(kv.voucherKey)
  let isIntact = !voucher || isSealed(fromKeyBytes(kv.voucherKey), '', voucher)
  let sum = 0
  for (const prefix of SUMMED_PREFIXES) {
    for await (const [key, sealed] of records(kv, prefix)) {
      const value = isSealed(key, '', sealed) ? sealed.subarray(0, -SEAL_BYTES) : undefined
      if (prefix === SUMMARY_PREFIX) values.set(key, value)
      isIntact &&= value !== undefined
      sum = (sum + checksumIn(sealed)) >>> 0
    }
  }
  const found = { values, sum, lapse: undefined, damage: undefined }
  if (!voucher) return { ...found, lapse: 'the database does not vouch for its records' }
  if (recordedSum === undefined) return { ...found, lapse: 'the last checkpoint has no summary' }
  if (!isIntact) return { ...found, damage: 'a record of the summary is damaged' }
  return sum === recordedSum ? found : { ...found, damage: 'a record of the summary is missing or outdated' }
}

/** Fills an empty usage from an undamaged summary. @returns why the summary is wrong, if it does not have this many mapped blocks. */
export function decodeSummary({ values }: StoredSummary, usage: Usage, blocks: number): string | undefined {
  const freeBefore = usage.allocator.freeBlocks
  try {
    for (const [key, value] of values) decodeInto(usage, key, value as Uint8Array)
  } catch (error) {
    if (error instanceof Damage) return error.message
    throw error
  }
  const mapped = freeBefore - usage.allocator.freeBlocks
  return mapped === blocks ? undefined : `the summary has ${mapped} blocks, but the totals have ${blocks}`
}

/** Returns the changes that make the summary describe the usage that a scan has found. */
export function correctionsOf({ values }: StoredSummary, usage: Usage): Map<BinaryKey, Uint8Array | undefined> {
  const changes = new Map<BinaryKey, Uint8Array | undefined>()
  for (const key of values.keys()) changes.set(key, undefined)
  for (const [key, value] of encodeUsage(usage)) {
    const stored = values.get(key)
    if (stored && Buffer.compare(stored, value) === 0) changes.delete(key)
    else changes.set(key, value)
  }
  return changes
}
