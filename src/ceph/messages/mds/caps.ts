// The messages that grant, revoke, flush and release CephFS capabilities, and the quota report.
import { bytes, list, rest, s64, str, struct, time, trailing, u32, u64 } from '../../encoding/mod.ts'
import { fileLayout, noInlineData, quotaLimits } from './inode.ts'

export const CapCode = { grant: 0, revoke: 1, export: 3, update: 5, flush: 7, flushAck: 8, flushSnap: 9, flushSnapAck: 10 } as const
/** The flag of a flush that the client waits for. */
export const CAP_FLUSH_SYNC = 1

/**
 * The header's tid identifies a flush, and the middle segment has new xattrs. In an export, the three sizes hold the receiving MDS
 * instead.
 */
export const CLIENT_CAPS = {
  type: 0x310,
  version: 11,
  compat: 1,
  front: struct({
    op: u32,
    ino: u64,
    realm: u64,
    capId: u64,
    seq: u32,
    issueSeq: u32,
    caps: u32,
    wanted: u32,
    dirty: u32,
    migrateSeq: u32,
    follows: u64,
    realmBytes: u32,
    uid: u32,
    gid: u32,
    mode: u32,
    nlink: u32,
    xattrBytes: u32,
    xattrVersion: u64,
    size: u64,
    maxSize: u64,
    truncateSize: s64,
    truncateSeq: u32,
    mtime: time,
    atime: time,
    ctime: time,
    layout: fileLayout,
    timeWarpSeq: u32,
    locks: bytes,
    inlineVersion: noInlineData,
    inlineData: bytes,
    osdBarrier: u32,
    oldestFlushTid: u64,
    callerUid: u32,
    callerGid: u32,
    poolNamespace: str,
    btime: time,
    changeAttr: u64,
    flags: u32,
    files: trailing(s64),
    subdirs: trailing(s64),
    newer: rest,
  }),
}

/** `issueSeq` is the seq of the last reply that carried the cap. */
export const CLIENT_CAP_RELEASE = {
  type: 0x313,
  version: 2,
  compat: 1,
  front: struct({ caps: list(struct({ ino: u64, capId: u64, migrateSeq: u32, issueSeq: u32 })), osdBarrier: trailing(u32) }),
}

export const CLIENT_QUOTA = {
  type: 0x314,
  version: 1,
  compat: 1,
  front: struct({ ino: u64, rctime: time, rbytes: u64, rfiles: u64, rsubdirs: u64, quota: quotaLimits }),
}
