// The Contents elements that are copied from packed records, compared with elements that are built from decoded entries.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { allocateBytes, fromUtf8, markExclusive } from '../../../../src/base/mod.ts'
import { writeContents } from '../../../../src/rgw/api/s3/list-contents.ts'
import { encodeKey, isoTime } from '../../../../src/rgw/http/response.ts'
import { xmlElements } from '../../../../src/rgw/http/xml/mod.ts'
import { decodeEntry } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { scanEntries } from '../../../../src/rgw/storage/buckets/index/scan-entries.ts'
import { IndexItem, releasePages } from '../../../../src/rgw/storage/buckets/index/shards/item.ts'
import { type DirEntry, encodeRecord } from '../../../../src/rgw/storage/buckets/layout.ts'
import { dice } from '../../../contract/store-model.ts'

const ownerOf = ({ owner }: DirEntry): string => xmlElements({ Owner: owner })
const restoreStatusOf = ({ restoredUntilMs }: DirEntry): string => xmlElements({ Restored: restoredUntilMs })

function plainly(item: IndexItem, encoding: string | undefined, more = ''): string {
  const entry = decodeEntry(item)
  const first = xmlElements({
    Key: encodeKey(item.key, encoding),
    LastModified: entry.origin ? new Date(entry.mtimeMs).toISOString() : isoTime(entry.mtimeMs),
    ETag: `"${entry.etag}"`,
    ChecksumAlgorithm: entry.checksumAlgorithm || undefined,
    ChecksumType: entry.checksumType || undefined,
    Size: entry.size,
  })
  const storageClass = xmlElements({ StorageClass: entry.storageClass || 'STANDARD' })
  return `<Contents>${first}${ownerOf(entry)}${storageClass}${entry.restoredUntilMs > 0 ? restoreStatusOf(entry) : ''}${more}</Contents>`
}

/** Field 100 with the wire type of a fixed32, which no release writes yet. */
const UNKNOWN_FIELD = [0xa5, 0x06, 1, 2, 3, 4]

test.each([1, 2, 3, 4, 5, 6])('entries of any content are listed as if each had been decoded (seed %i)', (seed) => {
  const d = dice(seed)
  const pick = <T>(list: readonly T[]): T => list[d.below(list.length)] as T
  const rarely = <T>(value: T): T | undefined => (d.below(12) === 0 ? value : undefined)
  const character = (): string => (d.below(12) > 0 ? pick([...'09az-']) : pick([String.fromCharCode(d.below(128)), 'ü', '😀', '\uffff']))
  const text = (max: number): string => Array.from({ length: d.below(max) }, character).join('')
  for (const count of [0, 1, 2, 400]) {
    const items = Array.from({ length: count }, () => {
      const record = encodeRecord(pb.RgwDirEntry, {
        size: d.below(2 ** d.below(31)) * pick([1, 1, 2 ** 20]),
        etag: text(40),
        mtimeMs: pick([0, 1.7e12, 1.7e12, 4e14]) + d.below(3e8),
        owner: rarely(text(4)) ?? 'owner',
        checksumAlgorithm: rarely('CRC32'),
        checksumType: rarely('FULL_OBJECT'),
        storageClass: rarely(text(5)),
        restoredUntilMs: rarely(d.below(1e6)),
        origin: rarely('source'),
        versionId: rarely(text(30)),
        more: rarely(true),
      })
      const bytes = Uint8Array.from([255, ...record, ...(rarely(UNKNOWN_FIELD) ?? []), 255])
      return new IndexItem(text(rarely(1000) ?? 20), bytes, 1, bytes.length - 1)
    })
    const [encoding, more] = [pick(['url', undefined]), items.map(() => rarely('<More/>'))]
    const written = writeContents(scanEntries(items), { before: '<a>', after: '</a>', encoding, ownerOf, restoreStatusOf, more })
    expect(fromUtf8(written)).toBe(`<a>${items.map((item, n) => plainly(item, encoding, more[n])).join('')}</a>`)
  }
})

test('a record that is cut off, or that needs a newer gateway, fails the listing', () => {
  const entry = { size: 1, etag: 'etag', owner: 'owner' }
  const good = encodeRecord(pb.RgwDirEntry, entry)
  for (const bad of [good.subarray(0, -1), good.subarray(0, 0), encodeRecord(pb.RgwDirEntry, entry, 99)])
    expect(() => scanEntries([new IndexItem('a', good), new IndexItem('b', bad)])).toThrow(expect.objectContaining({ code: 'EIO' }))
})

test("a listing's own pages are released, also if entries from elsewhere lie between theirs, and shared pages are kept", () => {
  const [first, second, shared] = [markExclusive(allocateBytes(64 << 10)), markExclusive(allocateBytes(64 << 10)), allocateBytes(64 << 10)]
  releasePages([first, first, shared, first, second].map((bytes, n) => new IndexItem(`key${n}`, bytes, n, n + 1)))
  expect([first, second, shared].map(({ length }) => length)).toEqual([0, 0, 64 << 10])
})
