// An inode as an MDS describes it to a CephFS client, and the bits of a capability.
import {
  bool,
  bytes,
  type Codec,
  type Input,
  map,
  raw,
  rest,
  s32,
  s64,
  section,
  since,
  str,
  struct,
  time,
  trailing,
  u8,
  u32,
  u64,
  type Value,
  withDefault,
} from '../../encoding/mod.ts'

export const CapBit = {
  pin: 1,
  authShared: 4,
  authExcl: 8,
  linkShared: 0x10,
  xattrShared: 0x40,
  xattrExcl: 0x80,
  fileShared: 0x100,
  fileExcl: 0x200,
  fileCache: 0x400,
  fileRd: 0x800,
  fileWr: 0x1000,
  fileBuffer: 0x2000,
  fileLazy: 0x8000,
} as const
/** In the mask of a getattr, this bit asks for current recursive statistics. */
export const RECURSIVE_STATS_BIT = 0x4000

export const xattrPairs = map(str, bytes)
export const fileLayout = struct({ stripeUnit: u32, stripeCount: u32, objectSize: u32, unused: raw(12), pool: s32 })
export const quotaLimits = section(1, 1, { maxBytes: u64, maxFiles: u64 })
/** The version that means that a file has no data in its inode. */
export const noInlineData = withDefault(s64, -1)

/** What a request or a cap message has in `newer`. */
export const fscryptFields = struct({ auth: trailing(bytes), file: trailing(bytes), newer: rest })

const statFields = {
  ino: u64,
  snapid: s64,
  rdev: u32,
  version: u64,
  xattrVersion: u64,
  /** Flag 1 means that this MDS is the inode's authority. */
  cap: struct({ caps: u32, wanted: u32, capId: u64, seq: u32, migrateSeq: u32, realm: u64, flags: withDefault(u8, 1) }),
  layout: fileLayout,
  ctime: time,
  mtime: time,
  atime: time,
  timeWarpSeq: u32,
  size: u64,
  maxSize: u64,
  truncateSize: s64,
  truncateSeq: u32,
  mode: u32,
  uid: u32,
  gid: u32,
  nlink: u32,
  files: u64,
  subdirs: u64,
  rbytes: u64,
  rfiles: u64,
  rsubdirs: u64,
  rctime: time,
  fragSplits: map(u32, s32),
  symlink: str,
  nameHash: u8,
  padding: raw(7),
  /** `xattrPairs`. */
  xattrs: bytes,
  inlineVersion: noInlineData,
  inlineData: bytes,
  quota: quotaLimits,
  poolNamespace: str,
  btime: time,
  changeAttr: u64,
  pin: withDefault(s32, -1),
  snapBtime: time,
  rsnaps: u64,
  snapMetadata: map(str, str),
  isEncrypted: bool,
}
const plainStat = section(6, 1, statFields)
const fscryptStat = section(7, 1, { ...statFields, fscryptAuth: since(7, bytes), fscryptFile: since(7, bytes) })
/** Version 7 is written only for the rare inode that has its fields. */
export const inodeStat: Codec<Value<typeof fscryptStat>, Input<typeof fscryptStat>> = {
  ...fscryptStat,
  write: (writer, value) => (value.fscryptAuth?.length || value.fscryptFile?.length ? fscryptStat : plainStat).write(writer, value),
}
