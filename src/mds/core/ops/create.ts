// The operations that create or open entries: create, open, mkdir, symlink and mknod.
import { Cap, type pb } from '../../../../proto/mod.ts'
import { isNameLonger, MdsMay } from '../../../base/mod.ts'
import { FILE, TIME_WARP_MAX, WRITE } from '../clients/cap-rules.ts'
import { ROOT_FRAG } from '../format/frag.ts'
import {
  BLANK_INODE,
  type InodeData,
  type Layout,
  S_IFDIR,
  S_IFLNK,
  S_IFMT,
  S_IFREG,
  S_ISGID,
  S_ISUID,
  ZERO_RSTAT,
} from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import { type Dentry, Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import type { Reply } from './ceph-reply.ts'
import { layoutOfNewFile } from './layouts.ts'
import { R_OK, type Request, W_OK } from './request.ts'
import { truncateFile } from './truncate.ts'
import { checkNewXattrs } from './xattrs.ts'

/** The Linux values of the open flags. */
const O_ACCMODE = 3
const O_WRONLY = 1
const O_RDWR = 2
const O_EXCL = 0o200
const O_TRUNC = 0o1000
const O_DIRECTORY = 0o200000
const SYMLINK_MAX = 4095
const MODE_BITS = 0o7777
/** A client adds one to the time warp seq for each time that it sets. */
const TIME_WARP_STEP = 16

/** Checks that an entry may be created in this directory. @throws MdsError EACCES, EROFS, ENOSPC, ENOENT, EDQUOT. */
export function mayAdd(request: Request, dir: Inode): void {
  request.mayChange(dir)
  request.mayGrow()
  // The directory was removed while a client held it.
  if (dir.data.nlink === 0 || isStray(request, dir)) throw new MdsError('ENOENT')
  checkQuota(request, dir, 1)
}
const isStray = (request: Request, dir: Inode): boolean => dir.parent === request.core.stray
/** @throws MdsError EDQUOT if `more` further entries or `bytes` further bytes would exceed a quota. */
export function checkQuota(request: Request, dir: Inode, more: number, bytes = 0): void {
  if (request.isReplay) return
  for (let at: Inode | undefined = dir; at; at = at.parent) {
    const { quotaMaxFiles, quotaMaxBytes } = at.data
    if (quotaMaxFiles === 0 && quotaMaxBytes === 0) continue
    request.core.rstats.propagate()
    const { rfiles, rsubdirs, rbytes } = at.data.rstat
    if (quotaMaxFiles > 0 && more > 0 && rfiles + rsubdirs + more > quotaMaxFiles) throw new MdsError('EDQUOT')
    if (quotaMaxBytes > 0 && bytes > 0 && rbytes + bytes > quotaMaxBytes) throw new MdsError('EDQUOT')
  }
}

function newInode(request: Request, txn: Txn, dir: Inode, mode: number, layout: Layout): Inode {
  const { core, msg } = request
  const now = core.now()
  const inherits = (dir.data.mode & S_ISGID) !== 0
  const isDir = (mode & S_IFMT) === S_IFDIR
  let bits = mode & (S_IFMT | MODE_BITS)
  if (isDir && inherits) bits |= S_ISGID
  const rstat = { ...ZERO_RSTAT, rsubdirs: isDir ? 1 : 0, rctime: now }
  const data: InodeData = {
    ...BLANK_INODE,
    ino: request.isReplay ? msg.made : core.allocateIno(txn),
    mode: bits,
    uid: msg.uid,
    gid: inherits ? dir.data.gid : msg.gid,
    nlink: 1,
    mtime: now,
    ctime: now,
    atime: now,
    btime: now,
    version: txn.seq,
    xattrVersion: 1,
    truncateSeq: 1,
    layout,
    xattrs: msg.ceph?.xattrs ?? [],
    hasCephHash: isDir && core.format >= 3,
    rstat,
    accounted: rstat,
    first: core.snaps.last + 1,
    born: core.snaps.last + 1,
  }
  if (msg.uid !== 0 && (bits & S_ISGID) !== 0 && !isDir && !request.inGroup(data.gid)) data.mode &= ~S_ISGID
  const inode = new Inode(data)
  if (isDir) inode.frag(ROOT_FRAG).makeEmpty()
  return inode
}
/** Updates a directory's times after an entry was added or removed. */
export function dirChanged(request: Request, txn: Txn, dir: Inode): void {
  txn.touch(dir)
  dir.data.mtime = request.core.now()
  // The client may have set the times by itself before this change. The higher number makes it take the new mtime.
  if (request.isCeph && dir.data.timeWarpSeq < TIME_WARP_MAX) dir.data.timeWarpSeq += TIME_WARP_STEP
  txn.changed(dir, request.core.now())
  request.core.fragments.consider(dir)
}

function make(request: Request, dir: Inode, dentry: Dentry, mode: number, fill: (inode: Inode) => void, wanted = 0): void {
  const { core, msg } = request
  if (request.isReplay && !core.replay.isLost(msg.made)) throw new MdsError('EINVAL')
  const layout = (mode & S_IFMT) === S_IFDIR ? BLANK_INODE.layout : layoutOfNewFile(request, dir)
  checkNewXattrs(msg.ceph?.xattrs ?? [])
  request.demand([[dir, Cap.fileShared]])
  const txn = core.begin('create', request.by)
  const inode = newInode(request, txn, dir, mode, layout)
  fill(inode)
  txn.link(dentry, inode)
  if (request.isCeph && !inode.isDir) txn.index(inode)
  dirChanged(request, txn, dir)
  core.complete(txn, request, { ino: inode.ino, created: true })
  // The client may already have written data, and may never report the size.
  if (request.isReplay && wanted & WRITE) core.sizes.prepareWriter(inode, 0)
  const target = request.stat(inode, wanted)
  const dirStat = request.stat(dir)
  const voucher = core.vouchers.make(msg, inode, txn.seq)
  request.changed(txn.commit())
  request.reply({ target, dir: dirStat, name: dentry.name, created: true, ...(voucher && { voucher }) })
}

/** Handles open with O_CREAT: creates a regular file or opens the existing file. */
export function create(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (inode) {
    if (msg.flags & O_EXCL) throw new MdsError('EEXIST')
    openInode(request, inode, request.named({ last, parent }))
    return
  }
  mayAdd(request, parent)
  make(request, parent, last.dentry, S_IFREG | (msg.mode & MODE_BITS), () => {}, wantedBy(msg))
}
export function open(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  openInode(request, walk.inode, request.named(walk))
}
function wantedBy(msg: pb.ClientRequest): number {
  const mode = msg.flags & O_ACCMODE
  const least = mode === O_WRONLY ? Cap.fileWr : mode === O_RDWR ? Cap.fileWr | Cap.fileRd : Cap.fileRd
  return (msg.wanted & (FILE | Cap.fileLazy)) | least
}

function openInode(request: Request, inode: Inode, named: Reply): void {
  const { msg } = request
  const mode = msg.flags & O_ACCMODE
  const writes = mode !== 0 || (msg.wanted & WRITE) !== 0
  if (request.isCeph && !inode.isFile && !inode.isDir) {
    // The client follows a symlink, or opens a device or FIFO, by itself.
    request.may(inode, MdsMay.read)
    request.reply({ ...named, target: request.stat(inode) })
    return
  }
  if (inode.isSymlink) {
    request.extra = { target: request.stat(inode) }
    throw new MdsError('ELOOP')
  }
  if (inode.isDir && (writes || msg.flags & O_TRUNC)) throw new MdsError('EISDIR')
  if (!inode.isDir && msg.flags & O_DIRECTORY) throw new MdsError('ENOTDIR')
  if (!inode.isDir && !inode.isFile) throw new MdsError('ENXIO')
  request.may(inode, MdsMay.read)
  request.access(inode, mode === O_WRONLY ? W_OK : mode === O_RDWR ? R_OK | W_OK : R_OK)
  if (writes || msg.flags & O_TRUNC) {
    request.may(inode, MdsMay.write)
    request.access(inode, W_OK)
  }
  if (msg.flags & O_TRUNC && inode.isFile && !truncateFile(request, inode, 0)) return
  const target = request.stat(inode, inode.isFile ? wantedBy(msg) : 0)
  request.reply({ ...named, target })
  request.askRest(inode)
}

export function mkdir(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (inode) throw new MdsError('EEXIST')
  mayAdd(request, parent)
  make(request, parent, last.dentry, S_IFDIR | (msg.mode & MODE_BITS & ~(S_ISUID | S_ISGID)), () => {})
}
export function symlink(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (inode) throw new MdsError('EEXIST')
  if (msg.name === '' || msg.name.includes('\u0000')) throw new MdsError(msg.name === '' ? 'ENOENT' : 'EINVAL')
  request.checkEncoding(msg.name)
  if (isNameLonger(msg.name, SYMLINK_MAX)) throw new MdsError('ENAMETOOLONG')
  mayAdd(request, parent)
  make(request, parent, last.dentry, S_IFLNK | 0o777, (made) => {
    made.data.symlink = msg.name
  })
}
/** Creates a regular file, FIFO or socket without opening it. Only root may create devices. */
export function mknod(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (inode) throw new MdsError('EEXIST')
  const type = msg.mode & S_IFMT || S_IFREG
  if (type === S_IFDIR || type === S_IFLNK) throw new MdsError('EPERM')
  const isDevice = type === 0o020000 || type === 0o060000
  if (![S_IFREG, 0o010000, 0o140000].includes(type) && !(isDevice && request.isPrivileged)) throw new MdsError('EPERM')
  mayAdd(request, parent)
  make(request, parent, last.dentry, type | (msg.mode & MODE_BITS), (made) => {
    made.data.rdev = isDevice ? msg.size : 0
  })
}
