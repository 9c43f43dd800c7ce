// The encoding of inodes for clients: InodeStat for native clients, and InodeView for Ceph's.

import { type pb, ROOT_INO } from '../../../../proto/mod.ts'
import { nameBytes } from '../../../base/mod.ts'
import { type InodeData, type Layout, S_IFDIR, S_IFLNK, S_IFMT } from '../format/records.ts'
import type { Cap, Inode } from '../metadata/inode.ts'
import type { InodeView } from '../runtime/ceph-messages.ts'
import type { SnapSet } from '../runtime/effects.ts'
import { WRITE } from './cap-rules.ts'

export function inodeStat(
  core: { readonly snaps: { contextOf(inode: Inode): SnapSet } },
  inode: Inode,
  cap: Cap | undefined,
): pb.InodeStat.$Properties {
  const { data } = inode
  const stat = dataStat(data, 0)
  stat.quotaIno = quotaIno(inode)
  if (inode.isFile) stat.maxSize = data.maxSize
  // Only a writer needs the context, which for a file with several names can list every snapshot of the file system.
  if (inode.isFile && cap && cap.issued & WRITE) {
    const { seq, snaps } = core.snaps.contextOf(inode)
    stat.snapContext = { seq, snaps: [...snaps] }
  }
  if (cap) stat.cap = { capId: cap.id, caps: cap.pending, wanted: cap.wanted, seq: cap.seq }
  return stat
}

/** Returns the attributes for a client whose key may not read the inode. They are just enough to walk through it. */
export const minimalStat = ({ data: { ino, mode, uid, gid } }: Inode): pb.InodeStat.$Properties => ({ ino, mode, uid, gid, nlink: 1 })

/** Returns the stored attributes of an inode, for the head (snapid 0) or a snapshot. */
export function dataStat(data: InodeData, snapid: number): pb.InodeStat.$Properties {
  const type = data.mode & S_IFMT
  const stat: pb.InodeStat.$Properties = {
    ino: data.ino,
    snapid,
    version: data.version,
    mode: data.mode,
    uid: data.uid,
    gid: data.gid,
    nlink: type === S_IFDIR ? 2 + data.subdirs : data.nlink,
    size: type === S_IFLNK ? nameBytes(data.symlink).length : data.size,
    mtime: data.mtime,
    ctime: data.ctime,
    atime: data.atime,
    btime: data.btime,
    xattrVersion: data.xattrVersion,
    timeWarpSeq: data.timeWarpSeq,
    truncateSeq: data.truncateSeq,
    layout: data.layout,
    rdev: data.rdev,
  }
  if (type === S_IFLNK) stat.symlink = data.symlink
  if (type === S_IFDIR) {
    stat.files = data.files
    stat.subdirs = data.subdirs
    stat.rstat = data.rstat
    stat.quotaMaxBytes = data.quotaMaxBytes
    stat.quotaMaxFiles = data.quotaMaxFiles
  }
  if (data.xattrs.length > 0) stat.xattrs = [...data.xattrs]
  if (data.settings.length > 0) stat.settings = [...data.settings]
  if (data.ino === ROOT_INO) stat.listsSettings = true
  return stat
}

/** Returns the inode number of the nearest directory with a quota, starting at the inode itself, or 0. */
function quotaIno(inode: Inode): number {
  for (let at: Inode | undefined = inode; at; at = at.parent) {
    if (at.isDir && (at.data.quotaMaxBytes > 0 || at.data.quotaMaxFiles > 0)) return at.ino
  }
  return 0
}

/** Copies an inode for one of Ceph's clients, and records the write limit that the client is told. */
export function inodeView(inode: Inode, cap: Cap | undefined, defaultLayout: Layout): InodeView {
  const data = { ...inode.data }
  // These clients require a layout at the root.
  if (data.ino === ROOT_INO && !data.layoutSet) data.layout = defaultLayout
  if (!cap) return { data }
  cap.sentMaxSize = data.maxSize
  return { data, cap: { id: cap.id, caps: cap.pending, wanted: cap.wanted, seq: cap.seq, realm: cap.realm } }
}
