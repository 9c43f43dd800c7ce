// The read-only operations: lookup, getattr, readdir and statfs.
import { Cap, type pb } from '../../../../proto/mod.ts'
import { compareUtf8, MdsMay } from '../../../base/mod.ts'
import { WRITE } from '../clients/caps.ts'
import { fragContains, headKey, leavesWithin, nameHash, nextFrag } from '../format/frag.ts'
import type { RStat } from '../format/records.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Dentry, Inode } from '../metadata/inode.ts'
import { R_OK, type Request } from './request.ts'

/** The maximum number of entries per readdir reply. It keeps a reply far below the messenger's frame limit. */
const ENTRIES_MAX = PAGE_MAX

/** Revokes other clients' write caps if the request needs the file's size, so that the size is exact. */
export function settleSize(request: Request, inode: Inode): void {
  if (inode.isFile && (request.msg.mask & (Cap.fileShared | Cap.fileExcl)) !== 0) request.demand([[inode, WRITE]])
}

export function lookup(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  settleSize(request, walk.inode)
  const resolved = request.trace(walk)
  request.reply({ ...resolved, target: request.stat(walk.inode, 0), ...parentStat(request, walk.parent) })
}
const parentStat = (request: Request, dir: Inode | undefined): { dir?: pb.InodeStat.$Properties } => (dir ? { dir: request.stat(dir) } : {})

export function getattr(request: Request): void {
  const { msg } = request
  const walk = request.target(msg.ino, msg.path)
  settleSize(request, walk.inode)
  request.reply({ ...request.trace(walk), target: request.stat(walk.inode) })
}

export function lookupIno(request: Request): void {
  const inode = request.see(request.core.cache.byIno(request.msg.ino))
  request.core.checkNotInternal(inode)
  request.may(inode, MdsMay.read)
  if (inode.data.nlink === 0) throw new MdsError('ESTALE')
  settleSize(request, inode)
  request.reply({ target: request.stat(inode) })
}
/** Returns an inode's parent directory. The root is its own parent. */
export function lookupParent(request: Request): void {
  const { core, msg } = request
  const inode = request.see(core.cache.byIno(msg.ino))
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
  const page = readNames(request, dir, msg.frag, msg.after, max)
  const resolved = page.dentries.map((dentry) => ({ dentry, inode: dentry.inode ?? core.cache.byIno(dentry.remoteIno) }))
  // A client with many caps receives only attributes, without further caps.
  const mayIssueCaps = request.session.caps.size < core.options.capsPerClientMax / 2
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
  })
}

interface Names {
  readonly dentries: readonly Dentry[]
  readonly more: boolean
  /** The listing continues after this name in `nextFrag`, or at the start of that dirfrag. */
  readonly last: string
  readonly nextFrag: number | undefined
  readonly isWhole: boolean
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
  const pages = within.map((leaf) => core.cache.page(dir.frag(leaf), after, max, ticket, stash))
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
    dentries: dentries.filter((d) => fragContains(start, nameHash(d.name))),
    more,
    last,
    nextFrag: more ? start : nextFrag(leaves, start),
    isWhole: leaves.length === 0 && code === 0 && stash.size === 0,
  }
}
