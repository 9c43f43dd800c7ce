// A CephFS client's request, with the arguments of each operation.
import {
  BadEncoding,
  bits64,
  bytes,
  type Codec,
  type Input,
  list,
  map,
  raw,
  rest,
  s32,
  s64,
  section,
  str,
  struct,
  time,
  trailing,
  u8,
  u16,
  u32,
  u64,
  type Value,
  withDefault,
} from '../../encoding/mod.ts'

export const RequestCode = {
  lookup: 0x100,
  getattr: 0x101,
  lookupParent: 0x103,
  lookupIno: 0x104,
  lookupName: 0x105,
  getVirtualXattr: 0x106,
  getFileLock: 0x110,
  open: 0x302,
  readdir: 0x305,
  lookupSnap: 0x400,
  lsSnap: 0x402,
  setxattr: 0x1105,
  rmxattr: 0x1106,
  setLayout: 0x1107,
  setattr: 0x1108,
  setFileLock: 0x1109,
  setDirLayout: 0x110a,
  mknod: 0x1201,
  link: 0x1202,
  unlink: 0x1203,
  rename: 0x1204,
  mkdir: 0x1220,
  rmdir: 0x1221,
  symlink: 0x1222,
  create: 0x1301,
  mkSnap: 0x1400,
  rmSnap: 0x1401,
  renameSnap: 0x1403,
  readdirSnapDiff: 0x1404,
} as const
export const RequestFlag = { replay: 1, wantsDentry: 2 } as const

export const SetattrBit = {
  mode: 1,
  uid: 2,
  gid: 4,
  mtime: 8,
  atime: 0x10,
  size: 0x20,
  ctime: 0x40,
  mtimeNow: 0x80,
  atimeNow: 0x100,
  btime: 0x200,
  clearSetIds: 0x400,
  fscryptAuth: 0x800,
  fscryptFile: 0x1000,
  clearSetUid: 0x2000,
  clearSetGid: 0x4000,
} as const

const listingArguments = { frag: u32, entriesMax: u32, bytesMax: u32, flags: u16, offsetHash: u32 }
/** The forms of a request's `args`. */
export const requestArguments = {
  getattr: struct({ mask: u32 }),
  lookupIno: struct({ mask: u32, snapid: s64, parent: u64, hash: u32 }),
  setattr: struct({ mode: u32, uid: u32, gid: u32, mtime: time, atime: time, size: u64, oldSize: u64, mask: u32, btime: time }),
  readdir: struct(listingArguments),
  snapDiff: struct({ ...listingArguments, otherSnapid: s64 }),
  mknod: struct({ mode: u32, rdev: u32 }),
  open: struct({ flags: u32, mode: u32, stripeUnit: u32, stripeCount: u32, objectSize: u32, pool: s32, mask: u32, oldSize: u64 }),
  setxattr: struct({ flags: u32, osdEpoch: u32 }),
  setLayout: struct({ stripeUnit: u32, stripeCount: u32, objectSize: u32, unused: raw(12), pool: s32 }),
  lock: struct({ rule: u8, type: u8, owner: bits64, pid: u64, start: bits64, length: bits64, wait: u8 }),
}
/** The data segment of a request that creates a snapshot. */
export const snapshotMetadata = section(1, 1, { pairs: map(str, str) })

const head = struct({
  version: withDefault(u16, 1),
  oldestTid: u64,
  mapEpoch: u32,
  flags: u32,
  retries: u8,
  forwards: u8,
  releaseCount: u16,
  op: u32,
  uid: u32,
  gid: u32,
  /** In a replay, the inode that the request created. */
  made: u64,
  args: raw(56),
})
/** By version of the head: version 2 adds wider counters, and version 3 an owner. A client uses them only if the MDS offers them. */
const HEAD_EXTENSION_BYTES = [0, 0, 8, 20]
/** Names separated by slashes, below a base inode. An empty name is the snapshot directory. */
const path = struct({ version: withDefault(u8, 1), ino: u64, text: str })
/** `caps` are the caps that the client keeps. */
const release = struct({ ino: u64, capId: u64, caps: u32, wanted: u32, seq: u32, issueSeq: u32, migrateSeq: u32, leaseSeq: u32, name: str })
const tail = struct({ stamp: trailing(time), gids: trailing(list(u64)), alternateName: trailing(bytes), newer: rest })
const request = struct({ head, headExtension: rest, path, path2: path, releases: list(release), tail })

/** The releases have no count of their own, because the head has it. */
const requestCodec: Codec<Value<typeof request>, Input<typeof request>> = {
  absent: request.absent,
  read(reader) {
    const fixed = head.read(reader)
    const extensionBytes = HEAD_EXTENSION_BYTES[fixed.version]
    if (extensionBytes === undefined) throw new BadEncoding(`the request's head has the unknown version ${fixed.version}`)
    const headExtension = reader.raw(extensionBytes)
    const [first, second] = [path.read(reader), path.read(reader)]
    const releases = Array.from({ length: fixed.releaseCount }, () => release.read(reader))
    return { head: fixed, headExtension, path: first, path2: second, releases, tail: tail.read(reader) }
  },
  write(writer, { releases = [], ...value }) {
    head.write(writer, { ...value.head, releaseCount: releases.length })
    rest.write(writer, value.headExtension ?? rest.absent)
    path.write(writer, value.path ?? {})
    path.write(writer, value.path2 ?? {})
    for (const item of releases) release.write(writer, item)
    tail.write(writer, value.tail ?? {})
  },
}
/** The data segment has the value of an xattr, the first xattrs of a new inode, or a snapshot's metadata. */
export const CLIENT_REQUEST = { type: 24, version: 5, compat: 1, front: requestCodec }
