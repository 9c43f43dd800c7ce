// Operations on snapshots, and reads below `.snap`.
import { MdsOp, type pb } from '../../../../proto/mod.ts'
import { MdsMay } from '../../../base/mod.ts'
import { hasWriter, WRITE } from '../clients/caps.ts'
import { dataStat } from '../clients/stat.ts'
import { type InodeData, S_IFDIR, S_IFLNK, S_IFMT } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import { checkName, R_OK, type Request, splitPath, W_OK, X_OK } from './request.ts'
import { listAt, lookupAt } from './snap-view.ts'

const SNAP_DIR = '.snap'
const SNAPS_PER_DIRECTORY_MAX = 100

// --- reading ---

interface SnapshotWalk {
  readonly data: InodeData
  readonly trace: readonly { readonly name: string; readonly data: InodeData }[]
  readonly rest: readonly string[]
}

/** Handles a request that addresses a snapshot. Returns false if it addresses the head. @throws LoadNeeded, WaitNeeded, MdsError. */
export function snapRequest(request: Request): boolean {
  const { msg } = request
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
    const snap = dir.data.snaps.find((s) => s.name === name)
    const record = snap && request.core.snaps.record(snap.snapid)
    if (!record) throw new MdsError('ENOENT')
    // Old versions are stored in the directory's current dirfrags.
    answer(request, record.snapid, { ...record.inode, frags: dir.data.frags }, false, names.slice(at + 2))
    return true
  }
  if (!request.core.snaps.record(msg.snapid)) throw new MdsError('ESTALE')
  if (!request.session.access.isFree(MdsMay.read)) request.may(request.core.cache.byIno(msg.ino), MdsMay.read)
  answer(request, msg.snapid, request.core.snaps.directoryAt(msg.ino), true, names)
  return true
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
    at = (next.mode & S_IFMT) === S_IFDIR ? { ...next, frags: fragsNow(request, next) } : next
    trace.push({ name, data: at })
  }
  return { data: at, trace, rest: [] }
}
function fragsNow(request: Request, data: InodeData): readonly number[] {
  return request.core.snaps.directoryAt(data.ino).frags
}

function answer(request: Request, snapid: number, base: InodeData, isBase: boolean, names: readonly string[]): void {
  const { msg, core } = request
  const { data, trace, rest } = walkAt(request, base, names, snapid)
  request.gate = core.seq
  const stat = (of: InodeData): pb.InodeStat.$Properties => dataStat(of, snapid)
  if (rest.length > 0) {
    request.extra = { target: stat(data), stoppedAt: rest.join('/') }
    throw new MdsError('ELOOP')
  }
  // The components of a path through .snap are not entries of the base directory, so the client must not cache them there.
  const steps = isBase ? trace.map((t) => ({ name: t.name, inode: stat(t.data) })) : []
  const resolved = { trace: steps, target: stat(data) }
  const isDir = (data.mode & S_IFMT) === S_IFDIR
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
    case MdsOp.readdir: {
      if (!isDir) throw new MdsError('ENOTDIR')
      request.accessData(data, R_OK)
      const page = listAt(request, data, snapid, msg.frag, msg.after)
      const entries = page.entries.map(({ name, inode }) => ({ name, inode: stat(inode) }))
      const dirEnd = page.nextFrag === undefined
      request.reply({
        ...resolved,
        entries,
        dirEnd,
        dirComplete: dirEnd && msg.after === '' && msg.frag === 0,
        nextAfter: page.nextAfter,
        nextFrag: page.nextFrag ?? 0,
      })
      return
    }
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

function lsSnapOf(request: Request, dir: Inode): void {
  request.access(dir, R_OK)
  request.reply({ target: request.stat(dir), snaps: dir.data.snaps.map((snap) => ({ ...snap })), dirEnd: true })
}
export function lsSnap(request: Request): void {
  const { inode } = request.target(request.msg.ino, request.msg.path)
  if (!inode.isDir) throw new MdsError('ENOTDIR')
  lsSnapOf(request, inode)
}

// --- creating, removing and renaming ---

function snapDirectory(request: Request): Inode {
  const { inode } = request.target(request.msg.ino, request.msg.path)
  if (!inode.isDir) throw new MdsError('ENOTDIR')
  request.may(inode, MdsMay.write | MdsMay.snapshot)
  request.access(inode, W_OK | X_OK)
  return inode
}

/** Returns the files in a subtree on which a client holds write caps, or held them until it disappeared. */
function writtenBelow(request: Request, dir: Inode): Inode[] {
  const found = new Set([...request.core.sizes.recovering].filter((inode) => dir.contains(inode)))
  for (const session of request.core.sessions.all) {
    for (const { issued, inode } of session.caps.values()) if (issued & WRITE && dir.contains(inode)) found.add(inode)
  }
  return [...found]
}

export function mkSnap(request: Request): void {
  const { core, msg } = request
  const dir = snapDirectory(request)
  request.mayGrow()
  checkName(msg.name)
  if (msg.name.startsWith('_'))
    throw new MdsError('EINVAL', 'snapshot names that start with _ are reserved for snapshots of parent directories')
  if (dir.data.snaps.some(({ name }) => name === msg.name)) throw new MdsError('EEXIST')
  if (dir.data.snaps.length >= SNAPS_PER_DIRECTORY_MAX) throw new MdsError('EMLINK')
  // Revoke all write caps. Later writes come after the snapshot, and the next grant carries the new snapshot context.
  request.demand(writtenBelow(request, dir).map((inode) => [inode, WRITE, true] as const))
  if (request.stage === 0) {
    request.stage = 1
    core.jobs.start({ kind: 'createSnap' }, 0, (snapid, error) => {
      if (request.settled) return
      if (error !== undefined) {
        request.fail(new MdsError('EIO', error))
        return
      }
      request.snapid = snapid
      core.tasks.start(request)
    })
    return
  }
  if (request.snapid === 0) return
  if (writtenBelow(request, dir).some(hasWriter)) return
  core.rstats.propagate()
  const { snapid } = request
  const txn = core.begin('mksnap')
  core.snaps.add(txn, dir, snapid, msg.name)
  txn.changed(dir, core.now())
  core.complete(txn, request, { snapid })
  const target = request.stat(dir)
  request.changed(txn.commit())
  request.reply({ target, snaps: dir.data.snaps.filter((snap) => snap.snapid === snapid).map((snap) => ({ ...snap })) })
}

export function rmSnap(request: Request): void {
  const { core, msg } = request
  const dir = snapDirectory(request)
  const snap = dir.data.snaps.find(({ name }) => name === msg.name)
  if (!snap) throw new MdsError('ENOENT')
  const txn = core.begin('rmsnap')
  core.snaps.remove(txn, dir, snap.snapid)
  txn.changed(dir, core.now())
  core.complete(txn, request, {})
  const target = request.stat(dir)
  request.changed(txn.commit())
  request.reply({ target })
}

/** `name` is the old name, and `path2` is the new name. */
export function renameSnap(request: Request): void {
  const { core, msg } = request
  const dir = snapDirectory(request)
  const snap = dir.data.snaps.find(({ name }) => name === msg.name)
  if (!snap) throw new MdsError('ENOENT')
  checkName(msg.path2)
  if (msg.path2.startsWith('_')) throw new MdsError('EINVAL')
  if (dir.data.snaps.some(({ name }) => name === msg.path2)) throw new MdsError('EEXIST')
  const txn = core.begin('renamesnap')
  core.snaps.rename(txn, dir, snap.snapid, msg.path2)
  core.complete(txn, request, { snapid: snap.snapid })
  const target = request.stat(dir)
  request.changed(txn.commit())
  request.reply({ target })
}
