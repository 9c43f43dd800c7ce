// Requests below `.snap`. It has a directory's own snapshots by name, and those of the directories above it as _NAME_INO.
import { MdsOp } from '../../../../proto/mod.ts'
import { isNameLonger, MdsMay } from '../../../base/mod.ts'
import type { SnapRecord } from '../background/snaps.ts'
import { isAllowed } from '../clients/access.ts'
import { type InodeData, S_IFDIR, S_IFLNK, S_IFMT } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Reply } from './ceph-reply.ts'
import { fittingCount } from './listing-pages.ts'
import { NAME_BYTES_MAX, R_OK, type Request, splitPath, X_OK } from './request.ts'
import { listSnapshot } from './snap-listing.ts'
import { directoryVersion, lookupAt, versionAt } from './snap-view.ts'

const SNAP_DIR = '.snap'

interface SnapshotWalk {
  readonly data: InodeData
  readonly trace: readonly { readonly name: string; readonly data: InodeData }[]
  readonly rest: readonly string[]
}

/** Returns the snapshots that may contain a directory, oldest first, with their names in its `.snap`. */
function snapshotsOf({ core }: Request, dir: Inode): { name: string; record: SnapRecord }[] {
  const ids = new Set([...core.snaps.covering(dir), ...dir.data.snaps.map(({ snapid }) => snapid)])
  const records = [...ids].sort((a, b) => a - b).flatMap((id) => core.snaps.record(id) ?? [])
  const named = records.map((record) => ({ name: record.ino === dir.ino ? record.name : `_${record.name}_${record.ino}`, record }))
  // No client could look up a longer name.
  return named.filter(({ name }) => !isNameLonger(name, NAME_BYTES_MAX))
}

/** Handles a request that addresses a snapshot. Returns false if it addresses the head. @throws LoadNeeded, WaitNeeded, MdsError. */
export function snapRequest(request: Request): boolean {
  const { core, msg } = request
  const names = splitPath(msg.path)
  const at = names.indexOf(SNAP_DIR)
  if (msg.snapid === 0 && at < 0) {
    if (splitPath(msg.path2).includes(SNAP_DIR)) throw new MdsError('EXDEV')
    return false
  }
  if (msg.snapid === 0) {
    const { inode: dir } = request.target(msg.ino, names.slice(0, at).join('/'))
    if (!dir.isDir) throw new MdsError('ENOTDIR')
    const name = names[at + 1]
    if (name === undefined) {
      if (msg.op === MdsOp.readdir) lsSnapOf(request, dir)
      else throw new MdsError('EOPNOTSUPP')
      return true
    }
    const record = snapshotsOf(request, dir).find((snap) => snap.name === name)?.record
    const version = record && versionAt(request, dir, record)
    if (!version) throw new MdsError('ENOENT')
    answer(request, record.snapid, version, false, names.slice(at + 2))
    return true
  }
  const record = core.snaps.record(msg.snapid)
  if (!record) throw new MdsError('ESTALE')
  const current = core.snaps.directoryAt(msg.ino)
  const inode = core.cache.peek(msg.ino)
  if (inode) core.checkNotInternal(inode)
  mayRead(request, inode, current, record)
  const version = inode && (request.isCeph || !inode.isDir) ? versionAt(request, inode, record) : directoryVersion(request, current, record)
  if (!version) throw new MdsError('ESTALE')
  answer(request, msg.snapid, version, true, names)
  return true
}

/**
 * Checks the client's key for an inode that a request names by number. A directory that has been moved or removed remains readable for the
 * keys that may read the snapshot's directory. @throws LoadNeeded, WaitNeeded; MdsError EACCES, ESTALE.
 */
function mayRead(request: Request, inode: Inode | undefined, data: InodeData, { ino, snapid }: SnapRecord): void {
  const { core, session, msg } = request
  if (session.access.isFree(MdsMay.read) || (inode && isAllowed(session, inode, MdsMay.read, msg))) return
  const isCovered = inode ? inode.isDir && core.snaps.covering(inode).has(snapid) : data.pastSnaps.includes(snapid)
  if (!isCovered) throw new MdsError(inode ? 'EACCES' : 'ESTALE')
  request.may(core.cache.byIno(ino), MdsMay.read)
}

function walkAt(request: Request, data: InodeData, names: readonly string[], snapid: number): SnapshotWalk {
  const trace: { name: string; data: InodeData }[] = []
  let at = data
  for (const [i, name] of names.entries()) {
    if ((at.mode & S_IFMT) === S_IFLNK) return { data: at, trace, rest: names.slice(i) }
    if ((at.mode & S_IFMT) !== S_IFDIR) throw new MdsError('ENOTDIR')
    request.accessData(at, X_OK)
    const next = lookupAt(request, at, name, snapid)
    if (!next) throw new MdsError('ENOENT')
    // Old versions are stored in the directory's current dirfrags.
    at = (next.mode & S_IFMT) === S_IFDIR ? { ...next, frags: request.core.snaps.directoryAt(next.ino).frags } : next
    trace.push({ name, data: at })
  }
  return { data: at, trace, rest: [] }
}

function answer(request: Request, snapid: number, base: InodeData, isBase: boolean, names: readonly string[]): void {
  const { msg, core } = request
  const { data, trace, rest } = walkAt(request, base, names, snapid)
  request.gate = core.seq
  const target = request.snapshotStat(data, snapid)
  if (rest.length > 0) {
    if (request.isCeph) throw new MdsError('ENOTDIR')
    request.extra = { target, stoppedAt: rest.join('/') }
    throw new MdsError('ELOOP')
  }
  // The components of a path through .snap are not entries of the base directory, so the client must not cache them there.
  const steps = isBase ? trace.map((t) => ({ name: t.name, inode: request.snapshotStat(t.data, snapid) })) : []
  const name = request.isCeph ? trace.at(-1)?.name : undefined
  const resolved: Reply = { trace: steps, target, ...(name && { name, dir: request.snapshotStat(trace.at(-2)?.data ?? base, snapid) }) }
  switch (msg.op) {
    case MdsOp.lookup:
    case MdsOp.getattr:
    case MdsOp.lookupIno:
      request.reply(resolved)
      return
    case MdsOp.open:
      if ((msg.flags & 3) !== 0) throw new MdsError('EROFS')
      request.accessData(data, R_OK)
      request.reply(resolved)
      return
    case MdsOp.readdir:
      if ((data.mode & S_IFMT) !== S_IFDIR) throw new MdsError('ENOTDIR')
      request.accessData(data, R_OK)
      request.reply({ ...resolved, ...listSnapshot(request, data, snapid) })
      return
    case MdsOp.listxattr:
      request.reply({ ...resolved, pairs: [...data.xattrs] })
      return
    case MdsOp.getxattr: {
      const found = data.xattrs.find(({ key }) => key === msg.name)
      if (!found) throw new MdsError('ENODATA')
      request.reply({ ...resolved, value: found.value })
      return
    }
    default:
      throw new MdsError('EROFS')
  }
}

export function lsSnap(request: Request): void {
  const { inode } = request.target(request.msg.ino, request.msg.path)
  if (!inode.isDir) throw new MdsError('ENOTDIR')
  lsSnapOf(request, inode)
}
/** Native clients list only a directory's own snapshots. */
function lsSnapOf(request: Request, dir: Inode): void {
  const { core, msg } = request
  request.access(dir, R_OK)
  if (!request.isCeph) {
    const snaps = dir.data.snaps.map((snap) => ({ ...snap, metadata: { ...core.snaps.record(snap.snapid)?.metadata } }))
    request.reply({ target: request.stat(dir), snaps, dirEnd: true })
    return
  }
  const all = snapshotsOf(request, dir)
  const left = all.slice(all.findIndex(({ name }) => name === msg.after) + 1).flatMap(({ name, record }) => {
    const data = versionAt(request, dir, record)
    return data ? [{ name, data, snapid: record.snapid }] : []
  })
  const page = left.slice(
    0,
    fittingCount(msg, left, ({ data }) => data),
  )
  const entries = page.map(({ name, data, snapid }) => ({ name, inode: request.snapshotStat(data, snapid) }))
  request.gate = core.seq
  request.reply({ target: request.stat(dir), entries, dirEnd: page.length === left.length })
}
