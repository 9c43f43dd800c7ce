// The messages that open, renew, restore and reclaim a CephFS session.
import {
  addrs,
  bits64,
  bytes,
  list,
  map,
  rest,
  s32,
  section,
  since,
  str,
  struct,
  time,
  trailing,
  u8,
  u32,
  u64,
} from '../../encoding/mod.ts'

export const SessionCode = {
  requestOpen: 0,
  open: 1,
  requestClose: 2,
  close: 3,
  requestRenew: 4,
  renewed: 5,
  stale: 6,
  recall: 7,
  flushMessages: 8,
  flushMessagesAck: 9,
  reject: 11,
  flushJournal: 12,
} as const

/** The bit numbers of the session features (Ceph's CEPHFS_FEATURE_*). The bits below `replyEncoding` name the releases up to Mimic. */
export const SessionFeature = {
  replyEncoding: 9,
  reclaim: 10,
  lazyWanted: 11,
  reconnectInParts: 12,
  getVirtualXattr: 17,
  realmTimes: 19,
} as const

/** Version 1 ends before `metadata`. The fields of versions 4 and later are in `newer`. */
export const CLIENT_SESSION = {
  type: 22,
  version: 3,
  compat: 1,
  front: struct({
    op: u32,
    seq: u64,
    stamp: time,
    maxCaps: u32,
    maxLeases: u32,
    metadata: trailing(map(str, str)),
    features: trailing(bytes),
    newer: rest,
  }),
}

export const FileLockCode = { shared: 1, exclusive: 2, unlock: 4 } as const
export const fileLock = struct({ start: bits64, length: bits64, client: u64, owner: bits64, pid: u64, type: u8 })
/** The locks that a client holds on one inode. */
export const inodeLocks = struct({ fcntl: list(fileLock), flock: list(fileLock) })

const reconnectedCap = section(2, 1, {
  path: str,
  capId: u64,
  wanted: u32,
  issued: u32,
  realm: u64,
  pathBase: u64,
  /** Empty, or `inodeLocks`. */
  locks: bytes,
  follows: since(2, u64),
})
/** The whole message is in the data segment. `realms` differs between versions. From version 5, its last byte is 1 if more parts follow. */
export const CLIENT_RECONNECT = { type: 23, version: 5, compat: 4, data: struct({ caps: map(u64, reconnectedCap), realms: rest }) }

export const ReclaimFlag = { reset: 1, finish: 2 ** 31 } as const
export const CLIENT_RECLAIM = { type: 27, version: 1, compat: 1, front: struct({ uuid: str, flags: u32 }) }
/** `addrs` is the address of the session that was ended, or empty if there was none. */
export const CLIENT_RECLAIM_REPLY = { type: 28, version: 1, compat: 1, front: struct({ result: s32, osdEpoch: u32, addrs }) }
