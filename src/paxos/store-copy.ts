// A full copy of a monitor's store, and its division into chunks for transfer.
import { type PaxosStorage, SHARE_BYTES_MAX, type StoreEntry, type Versions } from './types.ts'

export interface StoreCopy {
  readonly cookie: number
  readonly entries: readonly StoreEntry[]
  readonly valuesFrom: number
  readonly values: readonly Uint8Array[]
  readonly have: Versions
}

export function makeCopy(storage: PaxosStorage, have: Versions, cookie: number): StoreCopy {
  const values: Uint8Array[] = []
  for (let v = have.last; v >= Math.max(1, have.first); v--) {
    const value = storage.value(v)
    if (!value) break
    values.push(value)
  }
  values.reverse()
  return { cookie, entries: storage.snapshot(), valuesFrom: have.last - values.length + 1, values, have }
}

/** Returns the n-th chunk of a copy. Entries come first, then values. A chunk holds about SHARE_BYTES_MAX. */
export function chunkOf(copy: StoreCopy, n: number): { entries: StoreEntry[]; values: Uint8Array[]; end: boolean } {
  let chunk = 0
  let bytes = 0
  const entries: StoreEntry[] = []
  const values: Uint8Array[] = []
  const place = (size: number): number => {
    if (bytes > 0 && bytes + size > SHARE_BYTES_MAX) {
      chunk++
      bytes = 0
    }
    bytes += size
    return chunk
  }
  for (const entry of copy.entries) if (place(entry.key.length + entry.value.length + 16) === n) entries.push(entry)
  for (const value of copy.values) if (place(value.length + 8) === n) values.push(value)
  return { entries, values, end: n >= chunk }
}
