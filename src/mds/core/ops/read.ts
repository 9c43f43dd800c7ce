// The read-only operations: lookup, getattr, readdir and statfs.
import { Cap, type pb } from '../../../../proto/mod.ts'
import { compareUtf8, MdsMay } from '../../../base/mod.ts'
import { WRITE } from '../clients/cap-rules.ts'
import { fragContains, headKey, leafOf, leavesWithin, nameHash, nextFrag } from '../format/frag.ts'
import type { RStat } from '../format/records.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { MdsError } from '../metadata/errors.ts'
import { hashedName } from '../metadata/hash-order.ts'
import type { Dentry, Inode } from '../metadata/inode.ts'
import { firstFrag, fittingCount } from './listing-pages.ts'
import { R_OK, type Request } from './request.ts'

/** The maximum number of entries per readdir reply. It keeps a reply far below the messenger's frame limit. */
const ENTRIES_MAX = PAGE_MAX

/** Revokes other clients' write caps if the request needs the size or times, so that these are exact. */
function settleSize(request: Request, inode: Inode): void {
  const { core, msg } = request
  const isAsked = (msg.mask & (Cap.fileShared | Cap.fileExcl)) !== 0
  if (isAsked || (inode.isDir && !request.isCeph)) request.demand([[inode, WRITE]])
  if (msg.ceph?.wantsRecursiveStats) core.rstats.propagate()
}

export function lookup(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  settleSize(request, walk.inode)
  const resolved = request.trace(walk)
  const reply = { ...resolved, target: request.stat(walk.inode, 0), ...parentStat(request, walk.parent) }
  const dentry = walk.last?.dentry
  if (!request.isCeph || !dentry) request.reply(reply)
  else {
    const isFirstLookup = !dentry.wasLookedUp
    dentry.wasLookedUp = true
    request.reply({ ...reply, ...request.named(walk), isFirstLookup })
  }
}
const parentStat = (request: Request, dir: Inode | undefined): { dir?: pb.InodeStat.$Properties } => (dir ? { dir: request.stat(dir) } : {})

export function getattr(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  settleSize(request, walk.inode)
  if (request.isCeph && msg.mask === Cap.xattrShared) settleOwnChanges(request, walk.inode)
  request.reply({ ...request.trace(walk), target: request.stat(walk.inode) })
}
/**
 * libcephfs asks for xattrs that it already holds before it reads a virtual xattr. The reply overwrites an fscrypt field that it has
 * changed under `Fx`, so it must flush first.
 */
function settleOwnChanges(request: Request, inode: Inode): void {
  const issued = inode.caps.get(request.session.id)?.issued ?? 0
  if (inode.isFile && issued & Cap.xattrShared && issued & Cap.fileExcl) request.demand([[inode, Cap.fileExcl, true]])
}

export function lookupIno(request: Request): void {
  const { core, msg } = request
  const inode = request.use(core.cache.byIno(msg.ino))
  core.checkNotInternal(inode)
  request.may(inode, MdsMay.read)
  if (inode.data.nlink === 0 && !(request.isCeph && inode.wanted !== 0)) throw new MdsError('ESTALE')
  settleSize(request, inode)
  const { dentry, parent } = inode
  if (!msg.ceph?.wantsDentry) request.reply({ target: request.stat(inode) })
  // The client asks for the inode's name in the directory `ino2`.
  else if (!dentry || parent?.ino !== msg.ino2 || parent === core.stray || parent === core.cache.system) throw new MdsError('ESTALE')
  else request.reply({ target: request.stat(inode), dir: request.stat(parent), name: dentry.name })
}
/** Returns an inode's parent directory. The root is its own parent. */
export function lookupParent(request: Request): void {
  const { core, msg } = request
  const inode = request.see(core.cache.byIno(msg.ino))
  if (inode === core.root && request.isCeph) throw new MdsError('ESTALE', 'the root has no parent')
  const parent = inode === core.root || !inode.parent || inode.parent === core.cache.system ? inode : inode.parent
  core.checkNotInternal(parent)
  request.may(parent, MdsMay.read)
  request.reply({ target: request.stat(parent) })
}

export function statfs(request: Request): void {
  const { core } = request
  const { rfiles, rsubdirs, rbytes }: RStat = core.root.data.rstat
  request.reply({ statfs: { ...core.pools.space(rbytes), files: rfiles + rsubdirs } })
}

export function readdir(request: Request): void {
  const { core, msg } = request
  const walk = request.target(msg.ino, msg.path)
  const dir = walk.inode
  if (!dir.isDir) throw new MdsError('ENOTDIR')
  request.access(dir, R_OK)
  const max = Math.min(msg.max || ENTRIES_MAX, ENTRIES_MAX)
  const isHashOrder = request.isCeph && dir.data.hasCephHash
  let page = isHashOrder ? readByHash(request, dir, max) : readNames(request, dir, firstFrag(msg, dir.data), msg.after, max)
  // Ceph's clients continue after the last name of a page, so only the last page may be empty.
  while (request.isCeph && page.dentries.length === 0 && page.nextFrag !== undefined)
    page = readNames(request, dir, page.nextFrag, page.more ? page.last : '', max)
  if (page.dentries.some(({ inode }) => !inode)) pinEntries(request, page.dentries)
  const found = page.dentries.map((dentry) => ({ dentry, inode: dentry.inode ?? request.pin(core.cache.byIno(dentry.remoteIno)) }))
  const resolved = found.slice(
    0,
    fittingCount(msg, found, ({ inode }) => inode.data),
  )
  const last = resolved.at(-1)?.dentry.name
  if (last !== undefined && resolved.length < found.length) page = { ...page, more: true, last, nextFrag: page.frag }
  // A client with many caps receives only attributes, without further caps.
  const mayIssueCaps = request.isCeph || request.session.caps.size < core.options.capsPerClientMax / 2
  const entries = resolved.map(({ dentry, inode }) => {
    request.saw(dentry)
    return { name: dentry.name, inode: mayIssueCaps ? request.stat(inode) : core.bareStat(request.see(inode)) }
  })
  request.saw(dir)
  const dirEnd = page.nextFrag === undefined
  request.reply({
    ...request.trace(walk),
    target: request.stat(dir),
    entries,
    dirEnd,
    // The reply lists the whole directory at a single point in time.
    dirComplete: dirEnd && msg.after === '' && page.isWhole,
    nextAfter: page.more ? page.last : '',
    nextFrag: page.nextFrag ?? 0,
    ...(isHashOrder && { isHashOrder }),
  })
}

/** Keeps a page cached while the request loads other pages, or the inodes of hard links. */
function pinEntries(request: Request, dentries: readonly Dentry[]): void {
  for (const { inode, frag } of dentries) request.pin(inode ?? frag.dir)
}

interface Names {
  readonly dentries: readonly Dentry[]
  /** The dirfrag that was listed. */
  readonly frag: number
  readonly more: boolean
  /** The listing continues after this name in `nextFrag`, or at the start of that dirfrag. */
  readonly last: string
  readonly nextFrag: number | undefined
  readonly isWhole: boolean
}
/** Returns the entries that follow a name, or that have at least the hash at which the client has positioned its listing. */
function readByHash({ core, msg }: Request, dir: Inode, max: number): Names {
  const leaves = dir.data.frags
  const position = msg.after === '' ? { hash: msg.ceph?.firstHash ?? 0, name: '' } : hashedName(msg.after)
  for (let frag = leafOf(leaves, position.hash); ; ) {
    const dentries = core.cache.pageByHash(dir.frag(frag), position, max + 1)
    const more = dentries.length > max
    const next = more ? frag : nextFrag(leaves, frag)
    if (dentries.length > 0 || next === undefined)
      return { dentries: dentries.slice(0, max), frag, more, last: '', nextFrag: next, isWhole: false }
    frag = next
  }
}

/**
 * Returns the entries of dirfrag `code` that sort strictly after `after`, in key order. The directory may have been split or merged since
 * the listing reached that dirfrag, so the current leaves are combined into the same order.
 */
function readNames(request: Request, dir: Inode, code: number, after: string, max: number): Names {
  const { core, stash, ticket } = request
  const leaves = dir.data.frags
  const start = code === 0 && after === '' ? (leaves[0] ?? 0) : code
  const within = leavesWithin(leaves, start)
  const pages = within.map((leaf) => {
    const page = core.cache.page(dir.frag(leaf), after, max, ticket, stash)
    if (within.length > 1) pinEntries(request, page.dentries)
    return page
  })
  let dentries = pages.flatMap((page) => page.dentries)
  let more = pages.some((page) => page.more)
  let last = pages[0]?.last ?? after
  if (within.length > 1) {
    // Stop at the earliest end of an incomplete page. Beyond it, that dirfrag may have names that sort before those of the other pages.
    const ends = pages.filter((page) => page.more).map((page) => headKey(page.last))
    const end = ends.sort(compareUtf8)[0]
    dentries.sort((a, b) => compareUtf8(headKey(a.name), headKey(b.name)))
    if (end !== undefined) dentries = dentries.filter((d) => compareUtf8(headKey(d.name), end) <= 0)
    if (dentries.length > max) {
      dentries = dentries.slice(0, max)
      more = true
      last = dentries.at(-1)?.name ?? after
    } else last = end === undefined ? after : end.slice(0, -5)
  }
  return {
    dentries: dentries.filter((d) => fragContains(start, nameHash(dir.data, d.name))),
    frag: start,
    more,
    last,
    nextFrag: more ? start : nextFrag(leaves, start),
    isWhole: leaves.length === 0 && code === 0 && stash.size === 0,
  }
}
