// The records of a monitor's store, in memory and on disk (proto/FORMATS.md, "Monitor store").
//
// From format 4 on, the store is sealed. Every value ends with a checksum of its key and content, which reveals a changed record. Every batch
// also writes the sum of each prefix's checksums, which reveals a missing or outdated record. Sealed records have keys of their own, so that
// earlier releases ignore them, and find only an identity whose format they refuse.
import { compareUtf8, fromUtf8, ownCopy, utf8 } from '../../base/mod.ts'
import type { Kv, KvOp } from '../../env/mod.ts'
import type { StoreEntry } from '../../paxos/mod.ts'
import { checksumOf, openSealed, printable, seal } from '../../store/block/seal.ts'
import type { StoreReader, StoreWrite } from '../core/common/service.ts'

export const MON_PREFIX = '%mon'
export const PAXOS_PREFIX = '%paxos'
export const VALUE_PREFIX = '%value'
export const SEALED_FORMAT = 4
/** Whether a prefix belongs to the store itself. All other prefixes belong to services, and are the same on every monitor. */
export const isOwn = (prefix: string): boolean => prefix.startsWith('%')
export const versionKey = (version: number): string => String(version).padStart(16, '0')

const SEALED = '#'
const SUMS_KEY = utf8(`${SEALED}%sums\0`)
const DAMAGE_SHOWN_MAX = 20

const plainKey = (prefix: string, key: string): Uint8Array => utf8(`${prefix}\0${key}`)
const sealedKey = (prefix: string, key: string): Uint8Array => plainKey(SEALED + prefix, key)
const isIdentity = (prefix: string, key: string): boolean => prefix === MON_PREFIX && key === 'identity'

/** The sum of the checksums of each prefix's records, modulo 2^32. A sum of 0 is left out. */
export type Sums = Map<string, number>
export function addToSums(sums: Sums, { prefix, key, value }: StoreEntry, sign: 1 | -1 = 1): void {
  const sum = ((sums.get(prefix) ?? 0) + sign * checksumOf(sealedKey(prefix, key), value)) >>> 0
  if (sum === 0) sums.delete(prefix)
  else sums.set(prefix, sum)
}
export const differingPrefixes = (a: Sums, b: Sums): string[] =>
  [...new Set([...a.keys(), ...b.keys()])].filter((prefix) => a.get(prefix) !== b.get(prefix)).sort()

export class Records implements StoreReader {
  readonly #data = new Map<string, Map<string, Uint8Array>>()
  readonly #sortedKeys = new Map<string, string[]>()
  #sums: Sums | undefined

  get(prefix: string, key: string): Uint8Array | undefined {
    return this.#data.get(prefix)?.get(key)
  }
  /** Returns a record that holds a decimal number, or 0 if there is none. */
  number(prefix: string, key: string): number {
    const bytes = this.get(prefix, key)
    return bytes ? Number(fromUtf8(bytes)) : 0
  }
  isEmpty(prefix: string): boolean {
    return !this.#data.get(prefix)?.size
  }
  prefixes(): string[] {
    return [...this.#data.keys()].sort(compareUtf8)
  }
  keys(prefix: string): string[] {
    let keys = this.#sortedKeys.get(prefix)
    if (!keys) {
      keys = [...(this.#data.get(prefix)?.keys() ?? [])].sort(compareUtf8)
      this.#sortedKeys.set(prefix, keys)
    }
    return [...keys]
  }
  entries(prefixes = this.prefixes()): StoreEntry[] {
    return prefixes.flatMap((prefix) => this.keys(prefix).map((key) => ({ prefix, key, value: this.get(prefix, key) as Uint8Array })))
  }
  /** Computed on first use, and kept up to date from then on. */
  get sums(): Sums {
    if (!this.#sums) {
      this.#sums = new Map()
      for (const [prefix, values] of this.#data) for (const [key, value] of values) addToSums(this.#sums, { prefix, key, value })
    }
    return this.#sums
  }

  put(prefix: string, key: string, value: Uint8Array): void {
    this.apply({ op: 'put', prefix, key, value })
  }
  clear(prefix: string): void {
    for (const key of this.keys(prefix)) this.apply({ op: 'erase', prefix, key })
  }
  apply(write: StoreWrite): void {
    const { prefix } = write
    // Keys that differ only in lone surrogates are one key on disk.
    const key = write.key.toWellFormed()
    let values = this.#data.get(prefix)
    if (!values) this.#data.set(prefix, (values = new Map()))
    const before = values.get(key)
    if ((before !== undefined) !== (write.op === 'put')) this.#sortedKeys.delete(prefix)
    if (before && this.#sums) addToSums(this.#sums, { prefix, key, value: before }, -1)
    if (write.op === 'erase') return void values.delete(key)
    values.set(key, ownCopy(write.value))
    if (this.#sums) addToSums(this.#sums, write)
  }
}

/** What was read from a store's disk. */
export interface DiskContents {
  /** The records that are not damaged. */
  readonly records: Records
  readonly isSealed: boolean
  /** The sums of the last batch. Undefined if the store is not sealed, or if they are lost. */
  readonly writtenSums: Sums | undefined
  /** One sentence for each kind of damage. */
  readonly damage: readonly string[]
}

/** Reads and verifies every record. @throws the errors of the disk. */
export async function readRecords(kv: Kv): Promise<DiskContents> {
  const [plain, sealed] = [new Records(), new Records()]
  const damaged: string[] = []
  let writtenSums: Sums | undefined
  for await (const [diskKey, stored] of kv.iterate({})) {
    const text = fromUtf8(diskKey)
    const zero = text.indexOf('\0')
    const value = text.startsWith(SEALED) ? openSealed(diskKey, stored) : stored
    if (zero <= 0 || !value) damaged.push(text)
    else if (!text.startsWith(SEALED)) plain.put(text.slice(0, zero), text.slice(zero + 1), value)
    else if (Buffer.compare(diskKey, SUMS_KEY) === 0) writtenSums = new Map(JSON.parse(fromUtf8(value)))
    else sealed.put(text.slice(SEALED.length, zero), text.slice(zero + 1), value)
  }
  if (!writtenSums && sealed.prefixes().length === 0) return { records: plain, isSealed: false, writtenSums, damage: describe(damaged) }
  for (const { prefix, key } of plain.entries()) if (!isIdentity(prefix, key)) damaged.push(`${prefix}\0${key}`)
  const incomplete = writtenSums
    ? differingPrefixes(writtenSums, sealed.sums).map((prefix) => `records of '${prefix}' are missing or outdated`)
    : ['the record with the sums of all checksums is missing']
  return { records: sealed, isSealed: true, writtenSums, damage: [...describe(damaged), ...incomplete] }
}

function describe(keys: readonly string[]): string[] {
  const shown = keys.slice(0, DAMAGE_SHOWN_MAX).map((key) => `the record ${printable(key.replace(/^#/, '').replace('\0', '/'))} is damaged`)
  return keys.length > shown.length ? [...shown, `${keys.length - shown.length} more records are damaged`] : shown
}

/** Returns the batch for some writes. @param sums those of the whole store after the writes, or undefined if the store is not sealed. */
export function batchOf(writes: readonly StoreWrite[], sums: Sums | undefined): KvOp[] {
  const ops: KvOp[] = []
  for (const write of writes) {
    const key = (sums ? sealedKey : plainKey)(write.prefix, write.key)
    if (write.op === 'erase') ops.push({ type: 'del', key })
    else ops.push({ type: 'put', key, value: sums ? seal(key, write.value) : write.value })
    if (sums && write.op === 'put' && isIdentity(write.prefix, write.key))
      ops.push({ type: 'put', key: plainKey(write.prefix, write.key), value: write.value })
  }
  if (sums) ops.push({ type: 'put', key: SUMS_KEY, value: seal(SUMS_KEY, utf8(JSON.stringify([...sums].sort()))) })
  return ops
}

/** Returns the batch that replaces everything on disk by the records as they are at the time of the call. */
export async function replacementOf(kv: Kv, records: Records, isSealed: boolean): Promise<KvOp[]> {
  const writes = records.entries().map((entry): StoreWrite => ({ op: 'put', ...entry }))
  const puts = batchOf(writes, isSealed ? records.sums : undefined)
  const deletions: KvOp[] = []
  for await (const [key] of kv.iterate({})) deletions.push({ type: 'del', key })
  return deletions.concat(puts)
}
