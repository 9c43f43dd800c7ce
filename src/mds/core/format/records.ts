// The records of the metadata pool: their framing, and the MDS's representation of an inode.
// record := v u8, compat u8, sum u32 (XXH32 of the protobuf message), message
import { Buffer } from 'node:buffer'
import { pb } from '../../../../proto/mod.ts'
import { ownCopy, unlessMalformed, xxh32 } from '../../../base/mod.ts'

const VERSION = 1
const FRAME_BYTES = 6

interface Codec<T> {
  encode(message: T): Uint8Array
}

export function seal<T>(codec: Codec<T>, message: T): Uint8Array {
  const body = codec.encode(message)
  const record = Buffer.allocUnsafe(FRAME_BYTES + body.byteLength)
  record[0] = VERSION
  record[1] = VERSION
  record.writeUInt32LE(xxh32(body) >>> 0, 2)
  record.set(body, FRAME_BYTES)
  return record
}

/** A stored record is damaged or unreadable. */
export class CorruptRecord {
  readonly oid: string
  readonly key: string
  readonly why: string
  constructor(oid: string, key: string, why: string) {
    this.oid = oid
    this.key = key
    this.why = why
  }
  get text(): string {
    return `${this.oid}${this.key === '' ? '' : ` ${JSON.stringify(this.key)}`}: ${this.why}`
  }
}

/** @throws CorruptRecord, which names the object and key. */
export function unseal<T>(codec: { decode(bytes: Uint8Array): T }, record: Uint8Array, oid: string, key: string): T {
  if (record.byteLength < FRAME_BYTES) throw new CorruptRecord(oid, key, `the record is too short (${record.byteLength} bytes)`)
  if ((record[1] as number) > VERSION)
    throw new CorruptRecord(
      oid,
      key,
      `the record was written by a newer release (format ${record[0]}; reading it requires format ${record[1]})`,
    )
  const body = record.subarray(FRAME_BYTES)
  const sum = new DataView(record.buffer, record.byteOffset).getUint32(2, true)
  if (sum !== xxh32(body)) throw new CorruptRecord(oid, key, 'checksum mismatch')
  const decoded = unlessMalformed(() => codec.decode(body))
  if (decoded === undefined) throw new CorruptRecord(oid, key, 'the record cannot be decoded')
  return decoded
}

export interface Time {
  readonly sec: number
  readonly nsec: number
}
export const ZERO_TIME: Time = { sec: 0, nsec: 0 }
export const timeOfMs = (ms: number): Time => {
  const sec = Math.floor(ms / 1000)
  return { sec, nsec: Math.round((ms - sec * 1000) * 1e6) }
}
export const laterTime = (a: Time, b: Time): Time => ((a.sec - b.sec || a.nsec - b.nsec) >= 0 ? a : b)
export const isEarlier = (a: Time, b: Time): boolean => (a.sec - b.sec || a.nsec - b.nsec) < 0
export const sameTime = (a: Time, b: Time): boolean => a.sec === b.sec && a.nsec === b.nsec
export const timeFrom = (t: pb.TimeSpec.$Properties | null | undefined): Time => (t ? { sec: t.sec ?? 0, nsec: t.nsec ?? 0 } : ZERO_TIME)

export interface Layout {
  readonly stripeUnit: number
  readonly stripeCount: number
  readonly objectSize: number
  readonly pool: number
  readonly poolNamespace: string
}
export interface RStat {
  readonly rbytes: number
  readonly rfiles: number
  readonly rsubdirs: number
  readonly rctime: Time
  readonly rsnaps: number
}
export const ZERO_RSTAT: RStat = { rbytes: 0, rfiles: 0, rsubdirs: 0, rctime: ZERO_TIME, rsnaps: 0 }
export const sameRStat = (a: RStat, b: RStat): boolean =>
  a.rbytes === b.rbytes && a.rfiles === b.rfiles && a.rsubdirs === b.rsubdirs && a.rsnaps === b.rsnaps && sameTime(a.rctime, b.rctime)

export interface Snap {
  readonly snapid: number
  readonly name: string
  readonly ino: number
  readonly stamp: Time
}

export interface Pair {
  readonly key: string
  readonly value: Uint8Array
}
export const pairsBytes = (pairs: readonly Pair[]): number =>
  pairs.reduce((bytes, { key, value }) => bytes + Buffer.byteLength(key) + value.byteLength, 0)
/** Copies the values, because they are views of a receive buffer. */
const pairsFrom = (pairs: readonly pb.KeyValue.$Properties[]): Pair[] =>
  pairs.map(({ key, value }) => ({ key: key ?? '', value: ownCopy(value) }))

/** The stored fields of an inode. */
export interface InodeData {
  ino: number
  mode: number
  uid: number
  gid: number
  nlink: number
  rdev: number
  size: number
  maxSize: number
  mtime: Time
  ctime: Time
  atime: Time
  btime: Time
  version: number
  xattrVersion: number
  timeWarpSeq: number
  truncateSeq: number
  truncateFrom: number
  layout: Layout
  symlink: string
  xattrs: readonly Pair[]
  files: number
  subdirs: number
  rstat: RStat
  accounted: RStat
  frags: readonly number[]
  quotaMaxBytes: number
  quotaMaxFiles: number
  layoutSet: boolean
  first: number
  snaps: readonly Snap[]
  pastSnaps: readonly number[]
  born: number
  snapsVersion: number
  snapsChanged: Time | undefined
  changeAttr: number
  isIndexed: boolean
  hasCephHash: boolean
  settings: readonly Pair[]
}

export const layoutFrom = (l: pb.FileLayout.$Properties | null | undefined): Layout => ({
  stripeUnit: l?.stripeUnit ?? 0,
  stripeCount: l?.stripeCount ?? 0,
  objectSize: l?.objectSize ?? 0,
  pool: l?.pool ?? 0,
  poolNamespace: l?.poolNamespace ?? '',
})
export const sameLayout = (a: Layout, b: Layout): boolean =>
  a.stripeUnit === b.stripeUnit &&
  a.stripeCount === b.stripeCount &&
  a.objectSize === b.objectSize &&
  a.pool === b.pool &&
  a.poolNamespace === b.poolNamespace
const rstatFrom = (r: pb.RStat.$Properties | null | undefined): RStat => ({
  rbytes: r?.rbytes ?? 0,
  rfiles: r?.rfiles ?? 0,
  rsubdirs: r?.rsubdirs ?? 0,
  rctime: timeFrom(r?.rctime),
  rsnaps: r?.rsnaps ?? 0,
})

export function inodeFrom(from: pb.MdsInode.$Properties): InodeData {
  const m = new pb.MdsInode(from)
  return {
    ino: m.ino,
    mode: m.mode,
    uid: m.uid,
    gid: m.gid,
    nlink: m.nlink,
    rdev: m.rdev,
    size: m.size,
    maxSize: m.maxSize,
    mtime: timeFrom(m.mtime),
    ctime: timeFrom(m.ctime),
    atime: timeFrom(m.atime),
    btime: timeFrom(m.btime),
    version: m.version,
    xattrVersion: m.xattrVersion,
    timeWarpSeq: m.timeWarpSeq,
    truncateSeq: m.truncateSeq,
    truncateFrom: m.truncateFrom,
    layout: layoutFrom(m.layout),
    symlink: m.symlink,
    xattrs: pairsFrom(m.xattrs),
    files: m.files,
    subdirs: m.subdirs,
    rstat: rstatFrom(m.rstat),
    accounted: rstatFrom(m.accounted),
    frags: [...m.frags],
    quotaMaxBytes: m.quotaMaxBytes,
    quotaMaxFiles: m.quotaMaxFiles,
    layoutSet: m.layoutSet,
    first: m.first,
    snaps: m.snaps.map((s) => ({ snapid: s.snapid ?? 0, name: s.name ?? '', ino: s.ino ?? 0, stamp: timeFrom(s.stamp) })),
    pastSnaps: [...m.pastSnaps],
    born: m.born,
    snapsVersion: m.snapsVersion,
    snapsChanged: m.snapsChanged ? timeFrom(m.snapsChanged) : undefined,
    changeAttr: m.changeAttr,
    isIndexed: m.isIndexed,
    hasCephHash: m.hasCephHash,
    settings: pairsFrom(m.settings),
  }
}
/** An inode whose fields are all zero or empty. */
export const BLANK_INODE: Readonly<InodeData> = inodeFrom({})
export const inodeToPb = (data: InodeData): pb.MdsInode.$Properties => ({
  ...data,
  xattrs: [...data.xattrs],
  frags: [...data.frags],
  snaps: [...data.snaps],
  pastSnaps: [...data.pastSnaps],
  snapsChanged: data.snapsChanged ?? null,
  settings: [...data.settings],
})

export type DentryRecord =
  | { readonly kind: 'primary'; readonly first: number; readonly inode: InodeData }
  | { readonly kind: 'remote'; readonly first: number; readonly ino: number; readonly type: number }

export const sealDentry = (dentry: DentryRecord): Uint8Array =>
  seal(
    pb.MdsDentry,
    dentry.kind === 'primary'
      ? { first: dentry.first, inode: inodeToPb(dentry.inode) }
      : { first: dentry.first, remoteIno: dentry.ino, remoteType: dentry.type },
  )
/** @throws CorruptRecord. */
export function unsealDentry(record: Uint8Array, oid: string, key: string): DentryRecord {
  const m = unseal(pb.MdsDentry, record, oid, key)
  if (m.inode) {
    const inode = inodeFrom(m.inode)
    if (inode.ino === 0 || (inode.mode & S_IFMT) === 0) throw new CorruptRecord(oid, key, 'the inode has no number or no file type')
    return { kind: 'primary', first: m.first, inode }
  }
  if (m.remoteIno === 0) throw new CorruptRecord(oid, key, 'the dentry has neither an inode nor an inode number')
  return { kind: 'remote', first: m.first, ino: m.remoteIno, type: m.remoteType }
}

export const S_IFMT = 0o170000
export const S_IFDIR = 0o040000
export const S_IFREG = 0o100000
export const S_IFLNK = 0o120000
export const S_ISVTX = 0o1000
export const S_ISGID = 0o2000
export const S_ISUID = 0o4000

/** The tables: the objects of the metadata pool other than dirfrags and the journal. */
export const TABLES = {
  inotable: 'mds0_inotable',
  sessions: 'mds0_sessionmap',
  links: 'mds0_links',
  purge: 'mds0_purge',
  openFiles: 'mds0_openfiles',
  snaps: 'mds_snaptable',
  /** The index of old versions, by the newest snapshot that needs them. */
  snapIndex: 'mds_snapindex',
} as const
/**
 * The internal directories. The system directory contains the root and the stray directory. The stray directory holds unlinked files that
 * are still open.
 */
export const SYSTEM_INO = 0x100
export const STRAY_INO = 0x600
