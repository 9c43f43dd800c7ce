// The tree of pages that holds a section's records. Whether a page ends after a record depends only on the record's key, so a change
// to one record changes one page on each level, and the other pages are shared with earlier backups.
import { assert, compareBytes, EMPTY_BYTES, equalBytes, xxh32 } from '../../base/mod.ts'
import { isDamage } from '../errors.ts'
import type { BackupRecord, ChunkId, ChunkReader, Gap, SectionReader } from '../section.ts'
import { ID_BYTES } from './packs.ts'
import { RecentValues } from './recent.ts'

/** The average number of entries in a page. It is small because each scattered change rewrites a page. */
const FAN_OUT = 16
const PAGE_BYTES_MAX = 256 << 10
const PAGES_CACHED = 256

/** Above level 0, an entry has the first key of a lower page, and that page as its only chunk. */
export interface Page {
  readonly level: number
  readonly entries: readonly BackupRecord[]
}

const sizeOf = ({ key, value, chunks }: BackupRecord): number => 12 + key.byteLength + value.byteLength + chunks.length * ID_BYTES
const childOf = (entry: BackupRecord): ChunkId => entry.chunks[0] as ChunkId

function encodePage({ level, entries }: Page): Buffer {
  const bytes = Buffer.alloc(entries.reduce((size, entry) => size + sizeOf(entry), 1))
  let at = bytes.writeUInt8(level)
  for (const { key, value, chunks } of entries) {
    for (const field of [key, value, Buffer.from(chunks.join(''), 'hex')]) {
      at = bytes.writeUInt32LE(field.byteLength, at)
      bytes.set(field, at)
      at += field.byteLength
    }
  }
  return bytes
}

export function decodePage(content: Uint8Array): Page {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  let at = 1
  const field = (): Buffer => {
    const start = at + 4
    at = start + bytes.readUInt32LE(at)
    return bytes.subarray(start, at)
  }
  const entries: BackupRecord[] = []
  while (at < bytes.byteLength) entries.push({ key: field(), value: field(), chunks: field().toString('hex').match(/.{32}/g) ?? [] })
  return { level: bytes.readUInt8(0), entries }
}

export class TreeWriter {
  readonly #put: (page: Uint8Array) => Promise<ChunkId>
  /** The unfinished page of each level. */
  readonly #open: { entries: BackupRecord[]; bytes: number }[] = []
  #lastKey: Uint8Array | undefined

  constructor(put: (page: Uint8Array) => Promise<ChunkId>) {
    this.#put = put
  }

  async add(record: BackupRecord): Promise<void> {
    assert(!this.#lastKey || compareBytes(this.#lastKey, record.key) < 0, 'records are added in the order of their keys')
    this.#lastKey = record.key
    for (let level = 0, entry = record; ; level++) {
      const page = (this.#open[level] ??= { entries: [], bytes: 0 })
      page.entries.push(entry)
      page.bytes += sizeOf(entry)
      if (xxh32(entry.key, level) % FAN_OUT !== 0 && page.bytes < PAGE_BYTES_MAX) return
      this.#open[level] = { entries: [], bytes: 0 }
      entry = await this.#write(level, page.entries)
    }
  }

  /** Returns the root of the records so far, or undefined if there are none. More records can be added afterwards. */
  async root(): Promise<ChunkId | undefined> {
    let last: BackupRecord | undefined
    for (const [level, page] of this.#open.entries()) {
      const entries = last ? [...page.entries, last] : page.entries
      if (entries.length > 0)
        last = level > 0 && entries.length === 1 && level === this.#open.length - 1 ? entries[0] : await this.#write(level, entries)
    }
    return last && childOf(last)
  }

  async #write(level: number, entries: readonly BackupRecord[]): Promise<BackupRecord> {
    return { key: (entries[0] as BackupRecord).key, value: EMPTY_BYTES, chunks: [await this.#put(encodePage({ level, entries }))] }
  }
}

/** Returns a function that opens sections. They share one cache of pages. */
export function sectionOpener(chunks: ChunkReader): (name: string, root: ChunkId | undefined) => SectionReader {
  const pages = new RecentValues<Page>(PAGES_CACHED)
  const load = (id: ChunkId): Promise<Page> => pages.get(id, async () => decodePage(await chunks.get(id)))
  /** Returns the position of the last entry whose key is not greater than `key`, or 0. */
  function positionOf({ entries }: Page, key: Uint8Array): number {
    let [low, high] = [0, entries.length]
    while (high - low > 1) {
      const middle = (low + high) >> 1
      if (compareBytes((entries[middle] as BackupRecord).key, key) <= 0) low = middle
      else high = middle
    }
    return low
  }

  /** @param range the keys that the page covers. */
  async function* records(
    id: ChunkId,
    prefix: Uint8Array,
    range: Omit<Gap, 'error'>,
    onGap?: (gap: Gap) => void,
  ): AsyncGenerator<BackupRecord> {
    const page = await load(id).catch((error: unknown) => {
      if (!onGap || !isDamage(error)) throw error
      onGap({ ...range, error })
    })
    for (let at = page ? positionOf(page, prefix) : 0; page && at < page.entries.length; at++) {
      const entry = page.entries[at] as BackupRecord
      const order = compareBytes(entry.key.subarray(0, prefix.byteLength), prefix)
      if (order > 0) return
      if (page.level > 0) yield* records(childOf(entry), prefix, { from: entry.key, to: page.entries[at + 1]?.key ?? range.to }, onGap)
      else if (order === 0) yield entry
    }
  }

  /** The lowest page that the last lookup has reached. Lookups mostly come in order, so it often has the next key too. */
  let last: { readonly root: ChunkId | undefined; readonly page: Page } | undefined
  return (name, root) => ({
    name,
    async get(key) {
      const near = last && last.root === root ? last.page.entries[positionOf(last.page, key)] : undefined
      if (near && equalBytes(near.key, key)) return near
      for (let id = root; id !== undefined; ) {
        const page = await load(id)
        const entry = page.entries[positionOf(page, key)] as BackupRecord
        if (page.level === 0) last = { root, page }
        if (page.level === 0) return equalBytes(entry.key, key) ? entry : undefined
        id = childOf(entry)
      }
      return undefined
    },
    async *records(prefix = EMPTY_BYTES, onGap = undefined) {
      if (root !== undefined) yield* records(root, prefix, { from: EMPTY_BYTES, to: undefined }, onGap)
    },
  })
}
