// The MDS writes its replies to Ceph's clients field by field. These tests read them with the tables, which match recorded messages.
import { expect, test } from 'vitest'
import { Cap } from '../../../proto/mod.ts'
import { utf8 } from '../../../src/base/mod.ts'
import { decode, Reader, SNAP_HEAD } from '../../../src/ceph/encoding/mod.ts'
import { CapBit, CLIENT_REPLY, dentryStat, inodeStat, listingPage, RequestCode, xattrPairs } from '../../../src/ceph/mod.ts'
import { sessionForm } from '../../../src/mds/ceph/mount/conversions.ts'
import { encodeReply } from '../../../src/mds/ceph/mount/replies.ts'
import { BLANK_INODE, type InodeData, S_IFDIR, S_IFLNK, S_IFREG } from '../../../src/mds/core/format/records.ts'
import type { CephReply, InodeView } from '../../../src/mds/core/runtime/ceph-messages.ts'

const time = (sec: number) => ({ sec, nsec: sec + 1 })
const wireTime = (seconds: number) => ({ seconds, nanoseconds: seconds + 1 })
const layout = { stripeUnit: 4096, stripeCount: 2, objectSize: 8192, pool: 3 }
/** Every field has another value, so that two fields cannot change places unnoticed. */
const numbers = { ino: 2 ** 40 + 1, rdev: 10, xattrVersion: 11, timeWarpSeq: 12, size: 2 ** 33, maxSize: 2 ** 34, truncateSeq: 13 }
const counts = { uid: 14, gid: 15, files: 16, subdirs: 17, changeAttr: 18 }
const sums = { rbytes: 19, rfiles: 20, rsubdirs: 21, rsnaps: 22 }
const file: InodeData = {
  ...BLANK_INODE,
  ...numbers,
  ...counts,
  mode: S_IFREG | 0o640,
  nlink: 23,
  version: 24,
  quotaMaxBytes: 25,
  quotaMaxFiles: 26,
  ctime: time(30),
  mtime: time(32),
  atime: time(34),
  btime: time(36),
  rstat: { ...sums, rctime: time(38) },
  layout: { ...layout, poolNamespace: 'näme' },
  xattrs: [{ key: 'user.größe', value: utf8('text') }],
}
const directory = { ...file, mode: S_IFDIR | 0o750, settings: [{ key: 'ceph.dir.pin', value: utf8('5') }] }
const cap = { id: 2 ** 32 + 40, caps: Cap.fileRd, wanted: Cap.fileWr, seq: 41, realm: 42 }

const read = (op: number, reply: CephReply) => decode(CLIENT_REPLY.front, Uint8Array.from(encodeReply(op, reply, false, sessionForm(0))))
function statOf(inode: InodeView) {
  const reader = new Reader(read(RequestCode.getattr, { inode }).trace)
  const stat = inodeStat.read(reader)
  expect(reader.left).toBe(0)
  return stat
}

test('a reply has every attribute of an inode in its place', () => {
  const stat = statOf({ data: directory, cap })
  expect(stat).toMatchObject({ ...numbers, ...counts, ...sums, layout, mode: directory.mode, nlink: 1, version: 49, snapid: SNAP_HEAD })
  expect(stat).toMatchObject({ ctime: wireTime(30), mtime: wireTime(32), atime: wireTime(34), btime: wireTime(36), rctime: wireTime(38) })
  expect(stat).toMatchObject({ quota: { maxBytes: 25, maxFiles: 26 }, poolNamespace: 'näme', pin: 5, nameHash: 2, inlineVersion: -1 })
  expect(stat.cap).toEqual({ capId: cap.id, caps: CapBit.fileRd, wanted: CapBit.fileWr, seq: 41, migrateSeq: 0, realm: 42, flags: 1 })
  expect(decode(xattrPairs, stat.xattrs)).toEqual([['user.größe', Uint8Array.from(utf8('text'))]])
})

test('files, symlinks and snapshots have the attributes that differ for them', () => {
  const own = { nlink: 23, rbytes: file.size, rfiles: 1, rctime: wireTime(30), truncateSize: file.size, pin: -1, cap: { capId: 0 } }
  expect(statOf({ data: file })).toMatchObject(own)
  const symlink = { ...file, mode: S_IFLNK, symlink: 'ü', truncateSeq: 1 }
  expect(statOf({ data: symlink })).toMatchObject({ symlink: 'ü', size: 2, truncateSize: -1 })
  const snapshot = { snapid: 7, stamp: time(50), metadata: { key: 'value' } }
  expect(statOf({ data: file, snapshot })).toMatchObject({ snapid: 7, snapBtime: wireTime(50), snapMetadata: [['key', 'value']] })
  const settings = [{ key: 'ceph.fscrypt.file', value: Uint8Array.of(1, 2) }]
  expect(statOf({ data: { ...file, settings } })).toMatchObject({ fscryptAuth: new Uint8Array(), fscryptFile: Uint8Array.of(1, 2) })
})

test('a reply has a name with its directory, or a listing', () => {
  const inode = { data: file, cap }
  const made = read(RequestCode.create, { dentry: { dir: { data: directory }, name: 'new' }, inode, created: true })
  expect(made).toMatchObject({ op: RequestCode.create, result: 0, isSafe: false, hasDentry: true, hasTarget: true })
  const reader = new Reader(made.trace)
  expect(dentryStat.read(reader)).toMatchObject({ dir: statOf({ data: directory }), name: 'new' })
  expect([inodeStat.read(reader), reader.left, new Reader(made.extra).u64()]).toEqual([statOf(inode), 0, file.ino])
  const listing = ['one', 'two'].map((name) => ({ name, inode }))
  expect(decode(listingPage, read(RequestCode.readdir, { listing, dirEnd: true }).extra)).toMatchObject({
    head: { count: 2, flags: 1 },
    entries: listing.map(({ name }) => ({ name, inode: statOf(inode) })),
  })
})
