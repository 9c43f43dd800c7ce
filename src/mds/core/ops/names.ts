// The operations that add, remove or move links: unlink, rmdir, link and rename.
// Each checks the request, demands the caps that conflict with the change, and then makes the change in one transaction. A request that must
// wait runs again from its start, so everything that can fail or wait comes before `core.begin`.
import { Cap, pb } from '../../../../proto/mod.ts'
import { MANAGER_ENTITY, MdsMay } from '../../../base/mod.ts'
import { pathOf } from '../clients/access.ts'
import { hasCephHolder } from '../clients/cap-rules.ts'
import { ROOT_FRAG } from '../format/frag.ts'
import { S_ISVTX, seal, TABLES } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Dentry, Inode } from '../metadata/inode.ts'
import { noteOpenFile } from '../metadata/open-files.ts'
import type { Txn } from '../metadata/txn.ts'
import { checkQuota, dirChanged, mayAdd } from './create.ts'
import type { CapDemand, Request, Step } from './request.ts'
import { checkSameSubvolume } from './settings.ts'

/** The maximum number of hard links to one inode. */
const LINKS_MAX = 1000
const RENAME_NOREPLACE = 1
const RENAME_EXCHANGE = 2

/** In a sticky directory, only the owner of the directory or of the inode may remove an entry. @throws MdsError EPERM. */
function checkSticky(request: Request, dir: Inode, inode: Inode): void {
  if (dir.data.mode & S_ISVTX && !request.isOwner(dir) && !request.isOwner(inode)) throw new MdsError('EPERM')
}

const putLinks = (txn: Txn, inode: Inode): void => {
  const { links } = inode
  const key = inode.ino.toString(16)
  txn.put(TABLES.links, key, links && links.length > 1 ? seal(pb.MdsLinks, { links: [...links] }) : undefined)
}

const isOpen = (inode: Inode): boolean => inode.data.maxSize > 0 || inode.wanted !== 0

/** Records a moved inode in the open file table, because clients that hold it would reclaim it by its old name. */
function noteMove({ session }: Request, txn: Txn, inode: Inode): void {
  const others = inode.caps.size - (inode.caps.has(session.id) ? 1 : 0)
  if (others === 0 && !isOpen(inode)) return
  noteOpenFile(txn, inode)
  inode.isMoved = true
}

/** Loads the header of a directory's first object, which holds its backtrace and entry count and is rewritten when it moves. */
function loadHeader({ core }: Request, dir: Inode): void {
  if (dir.data.frags.length === 0) core.cache.open(dir, dir.frag(ROOT_FRAG))
}

/** Prepares the removal of a link. The returned function performs it and cannot fail. @throws LoadNeeded, WaitNeeded. */
function dropName(request: Request, step: Step): (txn: Txn) => void {
  const inode = step.inode as Inode
  if (inode.data.nlink > 1) return dropHardLink(request, step, inode)
  if (inode.isDir && !hasCephHolder(inode)) return dropDirectory(request, step, inode)
  return dropLastName(request, step, inode)
}
/** If the removed link is the primary dentry, which stores the inode, another link inherits that role. */
function dropHardLink(request: Request, { dentry, name }: Step, inode: Inode): (txn: Txn) => void {
  const { core } = request
  const dir = dentry.frag.dir
  const isPrimary = dentry.inode === inode
  const others = core.cache.links(inode).filter((link) => link.dir !== dir.ino || link.name !== name)
  const [first] = others
  const heir = isPrimary && first ? core.cache.lookup(core.cache.byIno(first.dir), first.name) : undefined
  return (txn) => {
    txn.touch(inode)
    core.snaps.leavesRealm(txn, inode)
    inode.data.nlink--
    txn.unlink(dentry)
    if (heir) {
      txn.promote(heir, inode)
      noteMove(request, txn, inode)
    }
    txn.changed(inode, core.now())
    inode.links = others
    putLinks(txn, inode)
  }
}
function dropDirectory({ core }: Request, { dentry }: Step, inode: Inode): (txn: Txn) => void {
  return (txn) => {
    const keep = core.snaps.newestOf(inode)
    core.snaps.leavesRealm(txn, inode)
    txn.unlink(dentry)
    inode.data.nlink = 0
    core.purge.directory(txn, inode, keep)
  }
}
/** An inode that is still in use moves to the stray directory. Any other inode is purged. */
function dropLastName(request: Request, { dentry }: Step, inode: Inode): (txn: Txn) => void {
  const { core } = request
  const isUnused = core.purge.isUnused(inode)
  if (inode.isDir) loadHeader(request, inode)
  const stray = isUnused ? undefined : core.cache.lookup(core.stray, inode.ino.toString(16))
  return (txn) => {
    txn.touch(inode)
    core.snaps.leavesRealm(txn, inode)
    inode.data.nlink = 0
    inode.data.ctime = core.now()
    inode.lastPath = pathOf(inode)
    txn.unlink(dentry)
    if (stray) txn.link(stray, inode)
    else core.purge.file(txn, inode)
  }
}

export function unlink(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (!inode) throw notFound(request, parent)
  if (inode.isDir) throw new MdsError('EISDIR')
  request.mayChange(parent)
  checkSticky(request, parent, inode)
  remove(request, parent, last)
}
/** Returns ENOENT with the parent's caps, so that the client may cache a negative dentry. */
function notFound(request: Request, parent: Inode): MdsError {
  request.extra = { dir: request.stat(parent) }
  return new MdsError('ENOENT')
}
export function rmdir(request: Request): void {
  const { msg } = request
  const { last, parent, inode } = request.entry(msg.ino, msg.path)
  if (!inode) throw notFound(request, parent)
  if (!inode.isDir) throw new MdsError('ENOTDIR')
  request.mayChange(parent)
  checkSticky(request, parent, inode)
  mustBeEmpty(request, inode)
  remove(request, parent, last)
}
/** @throws MdsError ENOTEMPTY. */
function mustBeEmpty(request: Request, dir: Inode): void {
  if (dir.data.files + dir.data.subdirs > 0 || dir.data.snaps.length > 0) throw new MdsError('ENOTEMPTY')
  // Its dirfrags are about to be purged, so no split or merge may be in progress.
  request.core.fragments.waitUnlessStable(dir)
}
function remove(request: Request, parent: Inode, step: Step): void {
  const { core } = request
  const inode = step.inode as Inode
  request.demand([
    [parent, Cap.fileShared],
    // The reply to one of Ceph's clients does not describe the inode.
    [inode, Cap.linkShared, request.isCeph],
  ])
  const drop = dropName(request, step)
  const txn = core.begin('unlink', request.by)
  drop(txn)
  dirChanged(request, txn, parent)
  const gone = inode.isDir || core.purge.isGone(inode)
  core.complete(txn, request, gone ? {} : { ino: inode.ino })
  request.changed(txn.commit())
  request.reply({ dir: request.stat(parent), name: step.name, ...(gone ? {} : { target: request.stat(inode) }) })
  core.purge.released(inode)
  core.purge.consider(inode)
}

/** `path` is the new link, and `path2` is the existing file. */
export function link(request: Request): void {
  const { core, msg } = request
  const { inode } = request.target(msg.ino2, msg.path2)
  const { last, parent, inode: there } = request.entry(msg.ino, msg.path)
  // As on Linux, EEXIST takes precedence over errors about the source.
  if (there) throw new MdsError('EEXIST')
  if (inode.isDir) throw new MdsError('EPERM')
  if (inode.data.nlink === 0) throw new MdsError('ENOENT')
  request.may(inode, MdsMay.write)
  if (inode.data.nlink >= LINKS_MAX) throw new MdsError('EMLINK')
  mayAdd(request, parent)
  checkSameSubvolume(inode.parent, parent)
  const at = inode.dentry as Dentry
  const links = inode.data.nlink > 1 ? core.cache.links(inode) : [{ dir: at.frag.dir.ino, name: at.name }]
  request.demand([
    [parent, Cap.fileShared],
    [inode, Cap.linkShared],
  ])
  const txn = core.begin('link')
  txn.touch(inode)
  inode.data.nlink++
  txn.changed(inode, core.now())
  inode.links = [...links, { dir: parent.ino, name: last.name }]
  putLinks(txn, inode)
  txn.linkRemote(last.dentry, inode.ino, inode.data.mode)
  dirChanged(request, txn, parent)
  core.complete(txn, request, { ino: inode.ino })
  const target = request.stat(inode)
  const dir = request.stat(parent)
  request.changed(txn.commit())
  request.reply({ target, dir, name: last.name })
}

type Entry = ReturnType<Request['entry']>
interface Rename {
  readonly from: Entry
  readonly to: Entry
  readonly moved: Inode
  /** The inode that loses the new name. */
  readonly replaced: Inode | undefined
  /** With RENAME_EXCHANGE, the inode that moves from the new name to the old name. */
  readonly exchanged: Inode | undefined
}

/** `path` is the new name, and `path2` is the old name. */
export function rename(request: Request): void {
  const names = resolveRename(request)
  const { from, to, moved } = names
  checkSource(request, names)
  if (to.inode === moved) {
    // Both names are links to one inode. POSIX requires that both remain.
    // Ceph's clients would apply a reply with a name to their caches.
    request.reply(request.isCeph ? {} : { target: request.stat(moved), dir: request.stat(to.parent), dir2: request.stat(from.parent) })
    return
  }
  checkDestination(request, names)
  request.demand(renameDemands(request, names))
  commitRename(request, names)
}

/** Looks up both names and applies the flags. @throws MdsError ENOENT, EINVAL, EEXIST. */
function resolveRename(request: Request): Rename {
  const { msg } = request
  const from = request.entry(msg.ino2, msg.path2)
  const to = request.entry(msg.ino, msg.path)
  const moved = from.inode
  if (!moved) throw notFound(request, from.parent)
  const exchange = (msg.flags & RENAME_EXCHANGE) !== 0
  if (exchange && msg.flags & RENAME_NOREPLACE) throw new MdsError('EINVAL')
  if (exchange && !to.inode) throw notFound(request, to.parent)
  if (to.inode && msg.flags & RENAME_NOREPLACE) throw new MdsError('EEXIST')
  return { from, to, moved, replaced: exchange ? undefined : to.inode, exchanged: exchange ? to.inode : undefined }
}

/** Checks that the caller may remove the old name, and that no directory would end up inside itself. */
function checkSource(request: Request, { from, to, moved, replaced, exchanged }: Rename): void {
  if (moved.isDir) {
    // The loop check depends on the location of every ancestor, so the reply must wait until those are durable.
    for (let at: Inode | undefined = to.parent; at; at = at.parent) request.see(at)
    if (moved.contains(to.parent)) throw new MdsError('EINVAL')
  }
  if (replaced?.isDir && replaced.contains(from.parent)) throw new MdsError('ENOTEMPTY')
  request.mayChange(from.parent)
  request.may(moved, MdsMay.write)
  checkSticky(request, from.parent, moved)
  if (exchanged?.isDir && exchanged.contains(from.parent)) throw new MdsError('EINVAL')
}

/** Checks that the caller may create or replace the new name, and that the move exceeds no quota. */
function checkDestination(request: Request, { from, to, moved, replaced, exchanged }: Rename): void {
  if (to.parent.data.nlink === 0 || to.parent.parent === request.core.stray) throw new MdsError('ENOENT')
  request.mayChange(to.parent)
  // The manager must be able to record the state of a subvolume, and to remove it, when a quota is used up.
  const isManager = request.session.peer === MANAGER_ENTITY
  if (!isManager) checkSameSubvolume(from.parent, to.parent)
  if (to.inode) checkSticky(request, to.parent, to.inode)
  if (replaced) checkReplaceable(request, replaced, moved)
  if (isManager || exchanged || from.parent === to.parent || shareQuota(from.parent, to.parent)) return
  const { rfiles, rsubdirs, rbytes } = moved.isDir ? moved.data.rstat : { rfiles: 1, rsubdirs: 0, rbytes: moved.data.size }
  checkQuota(request, to.parent, rfiles + rsubdirs, rbytes)
}
function checkReplaceable(request: Request, replaced: Inode, moved: Inode): void {
  if (moved.isDir && !replaced.isDir) throw new MdsError('ENOTDIR')
  if (!moved.isDir && replaced.isDir) throw new MdsError('EISDIR')
  if (replaced.isDir) mustBeEmpty(request, replaced)
}

function renameDemands(request: Request, { from, to, moved, replaced }: Rename): CapDemand[] {
  const { isCeph } = request
  const demands: CapDemand[] = [
    [from.parent, Cap.fileShared],
    [to.parent, Cap.fileShared],
  ]
  // Ceph's clients expect a rename to change the ctime, and to break their delegations.
  if (isCeph || hasCephHolder(moved)) demands.push([moved, Cap.linkShared])
  // The reply describes only the moved inode. If the replaced inode is open or has another name, revoke linkShared from this client too,
  // so that it refreshes the link count.
  if (replaced) demands.push([replaced, Cap.linkShared, isOpen(replaced) || replaced.hasSeveralNames || isCeph])
  if (isCeph && to.inode) for (const dir of directoriesOfLinks(request, to.inode)) demands.push([dir, Cap.fileShared, true])
  return demands
}

function commitRename(request: Request, { from, to, moved, replaced, exchanged }: Rename): void {
  const { core } = request
  const unlinkMoved = prepareMove(request, from.last)
  const unlinkExchanged = exchanged && prepareMove(request, to.last)
  const dropReplaced = replaced && dropName(request, to.last)

  const txn = core.begin('rename', request.by)
  dropReplaced?.(txn)
  const linkMoved = unlinkMoved(txn)
  const linkExchanged = unlinkExchanged?.(txn)
  linkMoved(to.last.dentry)
  linkExchanged?.(from.last.dentry)
  if (request.isCeph) txn.changed(moved, core.now())
  dirChanged(request, txn, from.parent)
  if (to.parent !== from.parent) dirChanged(request, txn, to.parent)
  core.complete(txn, request, { ino: moved.ino })
  const target = request.stat(moved)
  const dir = request.stat(to.parent)
  const dir2 = request.stat(from.parent)
  request.changed(txn.commit())

  if (request.isCeph) prepareCephReply(request, from.parent, to)
  if (!shareQuota(from.parent, to.parent)) {
    core.realms.refreshBelow(moved)
    if (exchanged) core.realms.refreshBelow(exchanged)
  }
  request.reply({ target, dir, dir2, name: to.last.name })
  if (to.inode) {
    core.purge.released(to.inode)
    core.purge.consider(to.inode)
  }
}
/**
 * Returns the cached directories in which a file with several names has them. When a rename replaces one name, libcephfs marks all of them
 * as absent, so it must stop trusting its entries of these directories. @throws LoadNeeded.
 */
function directoriesOfLinks({ core }: Request, inode: Inode): Inode[] {
  return inode.hasSeveralNames ? core.cache.links(inode).flatMap(({ dir }) => core.cache.peek(dir) ?? []) : []
}
function prepareCephReply(request: Request, from: Inode, to: Entry): void {
  const { core, session } = request
  // The reply describes only the new directory, so a grant brings the times and counts of the old directory.
  const cap = from === to.parent ? undefined : from.caps.get(session.id)
  if (cap) core.caps.resend(cap)
  // libcephfs marks the other names of the replaced file as absent only with the safe reply, so it must not look them up before that.
  if (to.inode?.data.nlink) request.gate = core.seq
}
/** Returns whether both directories have the same nearest ancestor with a quota. */
function shareQuota(a: Inode, b: Inode): boolean {
  const realm = (dir: Inode): Inode | undefined => {
    for (let at: Inode | undefined = dir; at; at = at.parent) if (at.data.quotaMaxBytes > 0 || at.data.quotaMaxFiles > 0) return at
    return undefined
  }
  return realm(a) === realm(b)
}

/**
 * Prepares to move a link. The returned function unlinks the inode and returns a function that links it under another name. @throws
 * LoadNeeded, WaitNeeded.
 */
function prepareMove(request: Request, step: Step): (txn: Txn) => (to: Dentry) => void {
  const { core } = request
  const { dentry, name } = step
  const inode = step.inode as Inode
  const dir = dentry.frag.dir
  const isPrimary = dentry.inode === inode
  const links = inode.hasSeveralNames ? core.cache.links(inode) : undefined
  if (inode.isDir) loadHeader(request, inode)
  if (inode.isDir) core.fragments.waitUnlessStable(inode)
  return (txn) => {
    core.snaps.leavesRealm(txn, inode)
    txn.unlink(dentry)
    return (to) => {
      if (isPrimary) txn.link(to, inode)
      else txn.linkRemote(to, inode.ino, inode.data.mode)
      if (links) {
        inode.links = links.map((link) => (link.dir === dir.ino && link.name === name ? { dir: to.frag.dir.ino, name: to.name } : link))
        putLinks(txn, inode)
      }
      if (isPrimary && !inode.isDir) noteMove(request, txn, inode)
    }
  }
}
