// The setattr operation: mode, owner, times and size.
import { Cap, SetattrMask } from '../../../../proto/mod.ts'
import { MdsMay } from '../../../base/mod.ts'
import { READ, WRITE } from '../clients/cap-rules.ts'
import { isFscryptTooLarge, storeFscrypt } from '../clients/fscrypt.ts'
import { S_IFMT, S_ISGID, S_ISUID, timeFrom } from '../format/records.ts'
import { MdsError, WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import { checkQuota } from './create.ts'
import { type CapDemand, type Request, W_OK } from './request.ts'
import { truncateFile } from './truncate.ts'

const MODE_BITS = 0o7777
const {
  mode: MODE,
  uid: UID,
  gid: GID,
  mtime: MTIME,
  atime: ATIME,
  size: SIZE,
  mtimeNow: MTIME_NOW,
  atimeNow: ATIME_NOW,
  btime: BTIME,
} = SetattrMask

export function setattr(request: Request): void {
  const { core, msg } = request
  const walk = request.target(msg.ino, msg.path)
  const { inode } = walk
  const { data } = inode
  const { mask } = msg
  const newOwner = { uid: mask & UID ? msg.setUid : undefined, gid: mask & GID ? msg.setGid : undefined }
  request.may(inode, MdsMay.write, newOwner)
  if (request.stage === 0) {
    checkOwnership(request, inode)
    checkValues(request, inode)
    if (mask & SIZE) checkTruncation(request, inode)
  }
  if (mask & SIZE) {
    if (data.nlink > 0 && msg.size > data.size) checkQuota(request, inode.parent as Inode, 0, msg.size - data.size)
    if (!truncateFile(request, inode, msg.size)) return
  }

  request.demand(demandsOf(request, inode))
  if (inode.truncating) throw new WaitNeeded([inode])

  const txn = core.begin('setattr')
  txn.touch(inode)
  setModeAndOwner(request, inode)
  setTimes(request, inode)
  if (msg.ceph?.fscrypt) storeFscrypt(data, msg.ceph.fscrypt)
  txn.changed(inode, core.now())
  core.complete(txn, request, { ino: inode.ino })
  const target = request.stat(inode)
  const resolved = request.trace(walk)
  request.changed(txn.commit())
  request.reply({ ...resolved, target })
}

/** Checks that the caller may change the mode, the owner and the times. @throws MdsError EPERM, EACCES. */
function checkOwnership(request: Request, inode: Inode): void {
  const { msg } = request
  const { data } = inode
  const { mask, uid } = msg
  if (mask & MODE && !request.isOwner(inode)) throw new MdsError('EPERM')
  if (mask & UID && !request.isPrivileged && !(uid === data.uid && msg.setUid === uid)) throw new MdsError('EPERM')
  if (mask & GID && !request.isPrivileged && !(uid === data.uid && (msg.setGid === data.gid || request.inGroup(msg.setGid))))
    throw new MdsError('EPERM')
  if (mask & (MTIME | ATIME | BTIME) && !request.isOwner(inode)) throw new MdsError('EPERM')
  if (mask & (MTIME_NOW | ATIME_NOW) && !request.isOwner(inode)) request.access(inode, W_OK)
}

/** @throws MdsError EINVAL, EOPNOTSUPP, E2BIG. */
function checkValues({ msg }: Request, inode: Inode): void {
  for (const time of [msg.mtime, msg.atime, msg.btime]) if (time && (time.nsec ?? 0) >= 1e9) throw new MdsError('EINVAL')
  if (msg.ceph?.fscrypt) {
    if (!inode.isFile) throw new MdsError('EOPNOTSUPP', 'only a regular file can have fscrypt fields')
    if (isFscryptTooLarge(msg.ceph.fscrypt)) throw new MdsError('E2BIG')
  }
}

/** @throws MdsError EISDIR, EINVAL, EFBIG, EACCES. */
function checkTruncation(request: Request, inode: Inode): void {
  const { core, msg, session } = request
  if (inode.isDir) throw new MdsError('EISDIR')
  if (!inode.isFile) throw new MdsError('EINVAL')
  if (msg.size > core.options.maxFileSize) throw new MdsError('EFBIG')
  // A client that has the file open for writing may truncate it, regardless of the current mode.
  const opened = ((inode.caps.get(session.id)?.wanted ?? 0) & WRITE & ~READ) !== 0
  if (!opened) request.access(inode, W_OK)
}

/** A client ignores the part of a reply that it holds exclusively, so the caller releases that bit too. */
function demandsOf({ msg, isCeph }: Request, inode: Inode): CapDemand[] {
  const { mask } = msg
  const demands: CapDemand[] = []
  const clears = msg.ceph?.clearsMode || msg.ceph?.clearsExecutableMode
  const fscrypt = msg.ceph?.fscrypt
  if (fscrypt?.file) demands.push([inode, WRITE | Cap.fileShared], [inode, Cap.fileExcl, true])
  if (mask & (MODE | UID | GID | BTIME) || clears || fscrypt?.auth) demands.push([inode, Cap.authShared], [inode, Cap.authExcl, true])
  if (mask & (MTIME | ATIME | MTIME_NOW | ATIME_NOW | BTIME)) {
    demands.push([inode, inode.isFile ? WRITE | Cap.fileShared : Cap.fileShared])
    // With `Fw`, libcephfs moves one time forward by itself while it asks for the other. It must flush first, or the reply would undo that.
    if (isCeph) demands.push([inode, Cap.fileExcl | Cap.fileWr, true])
  }
  return demands
}

/** Also clears the setuid and setgid bits where the change, or one of Ceph's clients, requires it. */
function setModeAndOwner(request: Request, inode: Inode): void {
  const { msg } = request
  const { mask } = msg
  const { data } = inode
  const mayLoseSetId = !request.isPrivileged && !inode.isDir
  if (mask & MODE) {
    data.mode = (data.mode & S_IFMT) | (msg.mode & MODE_BITS)
    if (mayLoseSetId && !request.inGroup(data.gid)) data.mode &= ~S_ISGID
  }
  if (mask & UID) data.uid = msg.setUid
  if (mask & GID) data.gid = msg.setGid
  if (mask & (UID | GID) && mayLoseSetId) data.mode &= data.mode & 0o010 ? ~(S_ISUID | S_ISGID) : ~S_ISUID
  if (msg.ceph && inode.isFile && !(mask & MODE))
    data.mode &= ~((msg.ceph.clearsMode ?? 0) | (data.mode & 0o111 ? (msg.ceph.clearsExecutableMode ?? 0) : 0))
}

function setTimes({ core, msg }: Request, { data }: Inode): void {
  const { mask } = msg
  if (mask & (MTIME | MTIME_NOW)) data.mtime = mask & MTIME_NOW ? core.now() : timeFrom(msg.mtime)
  if (mask & (ATIME | ATIME_NOW)) data.atime = mask & ATIME_NOW ? core.now() : timeFrom(msg.atime)
  if (mask & (MTIME | MTIME_NOW | ATIME | ATIME_NOW)) data.timeWarpSeq++
  if (mask & BTIME) data.btime = msg.ceph?.btime ?? timeFrom(msg.btime ?? msg.stamp)
}
