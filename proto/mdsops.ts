// Wire constants of the CephFS protocol (mds.proto): operations, capability bits, attribute masks and locks. Never reuse a number.

/** ClientRequest.op (Ceph's CEPH_MDS_OP_*). */
export const MdsOp = {
  // reads
  lookup: 1, // resolves the path's last name to an inode
  getattr: 2,
  getxattr: 3, // includes the virtual ceph.* xattrs; ENODATA if absent
  listxattr: 4,
  readdir: 5,
  lookupIno: 6,
  statfs: 7,
  lsSnap: 8,
  getFileLock: 9,
  lookupParent: 10,
  // changes: either journaled before the reply, or kept by the client until they are journaled (mds.proto)
  create: 32, // open with O_CREAT: creates the file or opens the existing file (EEXIST with O_EXCL)
  open: 33,
  mkdir: 34,
  rmdir: 35,
  unlink: 36,
  link: 37, // path: new name; path2: the existing file
  symlink: 38, // name: the target
  rename: 39, // path: new name; path2: old name
  setattr: 40,
  setxattr: 41, // flags 1: create only, 2: replace only; also ceph.dir.layout, ceph.file.layout, ceph.quota.*
  rmxattr: 42,
  setFileLock: 43,
  mkSnap: 44, // path: the directory, name: the snapshot
  rmSnap: 45,
  renameSnap: 46,
  mknod: 47,
} as const
export type MdsOp = (typeof MdsOp)[keyof typeof MdsOp]

/** ClientSession.op. mds.proto describes each operation and its fields. */
export const SessionOp = {
  requestOpen: 1,
  open: 2,
  requestClose: 3,
  close: 4,
  renewCaps: 5,
  renewed: 6,
  stale: 7,
  recallState: 8,
  flushMsg: 9,
  flushMsgAck: 10,
  reject: 11,
  barrier: 12,
  requestSafe: 13,
  safe: 14,
  waits: 15,
  gone: 16,
  // exchanged only with Ceph's clients
  reclaim: 17,
  reclaimed: 18,
} as const

/** ClientCaps.op. */
export const CapOp = {
  // sent by the MDS
  grant: 0,
  revoke: 1,
  trunc: 2,
  flushAck: 4,
  drop: 5, // the inode no longer exists, or the session may not hold more caps
  // sent by the client
  update: 3, // the caps that the client keeps and wants, and its changed attributes
  flush: 6,
} as const

/** FileLock.type and FileLock.rule. */
export const LockType = { shared: 1, exclusive: 2, unlock: 3 } as const
export const LockRule = { fcntl: 1, flock: 2 } as const

/**
 * The capability bits of an inode: the subset of Ceph's caps that Sepiola issues. A shared bit lets a client answer from its cache.
 * A covers the owner and mode, L the link count, X the xattrs, and F the size, times and data. On a directory, Fs covers its names,
 * including absent names.
 */
export const Cap = {
  pin: 1,
  authShared: 1 << 1,
  linkShared: 1 << 2,
  xattrShared: 1 << 3,
  fileShared: 1 << 4, // the cached size and times are valid
  fileExcl: 1 << 5, // only this client may change the size and times
  fileCache: 1 << 6, // may serve reads from its cache
  fileRd: 1 << 7,
  fileWr: 1 << 8,
  fileBuffer: 1 << 9, // may buffer writes
  // issued only to Ceph's clients
  authExcl: 1 << 10, // may change the owner and mode
  xattrExcl: 1 << 11, // may change the xattrs
  fileLazy: 1 << 12, // may cache and buffer although other clients write, because the application asked for that
} as const
export type Cap = (typeof Cap)[keyof typeof Cap]

/** ClientRequest.mask of setattr. */
export const SetattrMask = {
  mode: 1,
  uid: 2,
  gid: 4,
  mtime: 8,
  atime: 16,
  size: 32,
  mtimeNow: 64,
  atimeNow: 128,
  btime: 256,
} as const

/** MdsPurgeItem.kind: the kind of data to remove or truncate. */
export const PurgeKind = { file: 1, objects: 2, end: 3, snapshot: 4, names: 5 } as const

/** The inode number of the root directory, as in Ceph. */
export const ROOT_INO = 1

/** The xattr on a new file's first object that holds its MdsVoucher. */
export const VOUCHER_XATTR = 'voucher'

/** The longest time for which a native client uses its caps after it sent a renewal that the MDS acknowledged. */
export const CAP_LEASE_MS_MAX = 10_000
