// Reads the entries of a listing without decoding each of them. Neighbours usually differ only in size, ETag and time. These fields are read
// in place, and an entry is decoded only if its other fields differ from those of the entry before it.
import { nameBytes } from '../../../../base/mod.ts'
import type { DirEntry } from '../layout.ts'
import { decodeEntry } from './list.ts'
import { IndexItem } from './shards/item.ts'

export interface ScannedEntry {
  readonly item: IndexItem
  size: number
  mtimeMs: number
  /** The position of the ETag in the item's bytes. */
  etagFrom: number
  etagTo: number
  /** Has the other fields, except for those about versions. It is the same object for a run of entries. */
  common: DirEntry
}

// The tags of RgwDirEntry: a field's number times eight, plus its wire type.
const VARINT = 0
const LENGTH_PREFIXED = 2
const VERSION = 8
const COMPAT = 16
const SIZE = 24
const ETAG = 34
const MTIME = 40
const VERSION_ID = 162
const MORE = 176
const HISTORY = 186

/** The fields that a run shares: two numbers, and a range of bytes that includes all others. */
interface CommonFields {
  version: number
  compat: number
  bytes: Uint8Array
  from: number
  to: number
}

function isSame(a: CommonFields, b: CommonFields): boolean {
  const length = a.to - a.from
  if (a.version !== b.version || a.compat !== b.compat || length !== b.to - b.from) return false
  for (let i = 0; i < length; i++) if (a.bytes[a.from + i] !== b.bytes[b.from + i]) return false
  return true
}

/** Fills in the entry's own fields. @returns undefined if the record has a field of an unexpected wire type, or is cut off. */
function scan(entry: ScannedEntry): CommonFields | undefined {
  const { bytes, from, to } = entry.item
  const common = { version: 0, compat: 0, bytes, from: 0, to: 0 }
  let at = from
  const varint = (): number => {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[at++] ?? 0
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
  }
  while (at < to) {
    const start = at
    const tag = varint()
    const value = varint()
    if ((tag & 7) === LENGTH_PREFIXED) at += value
    else if ((tag & 7) !== VARINT) return undefined
    if (tag === VERSION) common.version = value
    else if (tag === COMPAT) common.compat = value
    else if (tag === SIZE) entry.size = value
    else if (tag === MTIME) entry.mtimeMs = value
    else if (tag === ETAG) {
      entry.etagFrom = at - value
      entry.etagTo = at
    } else if (tag !== VERSION_ID && tag !== MORE && tag !== HISTORY) {
      if (common.to === 0) common.from = start
      common.to = at
    }
  }
  return at === to ? common : undefined
}

/** Handles a record that cannot be scanned, such as one from a later release. */
function decodeWhole(item: IndexItem): ScannedEntry {
  const common = decodeEntry(item)
  const etag = nameBytes(common.etag)
  return { item: new IndexItem(item.key, etag), size: common.size, mtimeMs: common.mtimeMs, etagFrom: 0, etagTo: etag.length, common }
}

/** @throws SepiolaError EIO if a record is damaged, or requires a newer gateway. */
export function scanEntries(items: readonly IndexItem[]): ScannedEntry[] {
  if (items.length === 0) return []
  let common = decodeEntry(items[0] as IndexItem)
  let before: CommonFields | undefined
  return items.map((item) => {
    const entry = { item, size: 0, mtimeMs: 0, etagFrom: 0, etagTo: 0, common }
    const fields = scan(entry)
    if (!fields) return decodeWhole(item)
    if (!before || !isSame(fields, before)) entry.common = common = decodeEntry(item)
    before = fields
    return entry
  })
}
