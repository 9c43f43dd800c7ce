// Extended attributes. Names that start with `ceph.` are virtual (`virtual-xattrs.ts`).
import { Cap } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, isNameLonger, MdsMay, ownCopy, utf8 } from '../../../base/mod.ts'
import { type Pair, pairsBytes } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import { R_OK, type Request, W_OK } from './request.ts'
import { isVirtual, setVirtual, virtualValue } from './virtual-xattrs.ts'

const NAME_BYTES_MAX = 255
const PAIRS_BYTES_MAX = 64 << 10
/** Only Ceph's clients apply these. Native clients may store them, so that copies keep them. */
const ACLS = ['system.posix_acl_access', 'system.posix_acl_default']
const CREATE = 1
const REPLACE = 2

export function getxattr(request: Request): void {
  const { msg, core } = request
  const walk = request.target(msg.ino, msg.path)
  const { inode } = walk
  if (isVirtual(msg.name)) {
    core.rstats.propagate()
    request.see(inode)
    const value = virtualValue(request, inode, msg.name)
    if (value === undefined) throw new MdsError('ENODATA')
    request.reply({ ...request.trace(walk), target: request.stat(inode), value: utf8(String(value)) })
    return
  }
  if (msg.name.startsWith('user.')) request.access(inode, R_OK)
  const found = inode.data.xattrs.find(({ key }) => key === msg.name)
  if (!found) throw new MdsError('ENODATA')
  request.reply({ ...request.trace(walk), target: request.stat(inode), value: found.value })
}
export function listxattr(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  const { inode } = walk
  request.reply({ ...request.trace(walk), target: request.stat(inode), pairs: [...inode.data.xattrs] })
}

function checkName(request: Request, inode: Inode, name: string): void {
  request.checkEncoding(name)
  if (isNameLonger(name, NAME_BYTES_MAX)) throw new MdsError('ERANGE')
  // Ceph's clients check the namespace themselves.
  if (request.isCeph) return
  // libcephfs also sets such attributes on symlinks, and with an empty suffix, so root must be able to copy them.
  if (request.isPrivileged && /^(?:user|security|trusted)\./.test(name) && (inode.isSymlink || name.endsWith('.'))) return
  if (/^user\../.test(name)) {
    if (!inode.isFile && !inode.isDir) throw new MdsError('EPERM')
    request.access(inode, W_OK)
  } else if (/^security\../.test(name) || ACLS.includes(name)) {
    if (!request.isOwner(inode)) throw new MdsError('EPERM')
  } else if (/^trusted\../.test(name)) {
    if (!request.isPrivileged) throw new MdsError('EPERM')
  } else throw new MdsError('EOPNOTSUPP')
}

export function setxattr(request: Request): void {
  const { msg } = request
  // Virtual attributes may be set while the pool is full. They use almost no space, and quotas help to resolve the problem.
  if (!isVirtual(msg.name)) request.mayGrow()
  if (isVirtual(msg.name)) setVirtual(request, msg.value)
  else
    change(request, (pairs) => {
      const at = pairs.findIndex(({ key }) => key === msg.name)
      if (msg.flags & CREATE && at >= 0) throw new MdsError('EEXIST')
      if (msg.flags & REPLACE && at < 0) throw new MdsError('ENODATA')
      // Copy the value, because it is a view of a receive buffer.
      const pair = { key: msg.name, value: ownCopy(msg.value) }
      const next = at < 0 ? [...pairs, pair] : pairs.with(at, pair)
      if (pairsBytes(next) > PAIRS_BYTES_MAX) throw new MdsError('ENOSPC')
      return next
    })
}
export function rmxattr(request: Request): void {
  const { msg } = request
  if (isVirtual(msg.name)) {
    setVirtual(request, EMPTY_BYTES)
    return
  }
  change(request, (pairs) => {
    if (!pairs.some(({ key }) => key === msg.name)) throw new MdsError('ENODATA')
    return pairs.filter(({ key }) => key !== msg.name)
  })
}
function change(request: Request, edit: (pairs: readonly Pair[]) => readonly Pair[]): void {
  const { core, msg } = request
  const { inode } = request.target(msg.ino, msg.path)
  request.may(inode, MdsMay.write)
  checkName(request, inode, msg.name)
  // The client itself may have changed the xattrs under its exclusive cap.
  request.demand([[inode, Cap.xattrExcl, true]])
  const next = edit(inode.data.xattrs)
  request.demand([[inode, Cap.xattrShared]])
  const txn = core.begin('xattr')
  txn.touch(inode)
  inode.data.xattrs = next
  inode.data.xattrVersion++
  txn.changed(inode, core.now())
  core.complete(txn, request, { ino: inode.ino })
  const target = request.stat(inode)
  request.changed(txn.commit())
  request.reply({ target })
}

/** Checks the xattrs with which an inode is created. @throws MdsError ERANGE, ENOSPC. */
export function checkNewXattrs(pairs: readonly Pair[]): void {
  if (pairs.some(({ key }) => isNameLonger(key, NAME_BYTES_MAX))) throw new MdsError('ERANGE')
  if (pairsBytes(pairs) > PAIRS_BYTES_MAX) throw new MdsError('ENOSPC')
}
