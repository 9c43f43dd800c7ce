// The operations that create, remove and rename snapshots.
import { isNameLonger, MdsMay } from '../../../base/mod.ts'
import { CHANGING, hasWriter } from '../clients/cap-rules.ts'
import { timeFrom } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Stat } from './ceph-reply.ts'
import { checkName, type Request, W_OK, X_OK } from './request.ts'
import { subvolumeOf } from './settings.ts'

const SNAPS_PER_DIRECTORY_MAX = 100
/** Ceph's limit, which leaves space for the form _NAME_INO. */
const CEPH_NAME_BYTES_MAX = 240
const METADATA_BYTES_MAX = 16 << 10

function snapDirectory(request: Request): Inode {
  const { inode } = request.target(request.msg.ino, request.msg.path)
  if (!inode.isDir) throw new MdsError('ENOTDIR')
  request.may(inode, MdsMay.write | MdsMay.snapshot)
  request.access(inode, W_OK | X_OK)
  return inode
}

function checkSnapshotName(request: Request, name: string): void {
  checkName(name)
  request.checkEncoding(name)
  if (name.startsWith('_'))
    throw new MdsError('EINVAL', 'snapshot names that start with _ are reserved for snapshots of parent directories')
  if (request.isCeph && isNameLonger(name, CEPH_NAME_BYTES_MAX)) throw new MdsError('EINVAL')
}

/** Returns whether an inode may have a name in a subtree. A name that is not cached could be anywhere. */
function mayBeBelow({ core }: Request, inode: Inode, dir: Inode): boolean {
  if (!inode.hasSeveralNames) return dir.contains(inode)
  const parents = inode.links?.map((link) => core.cache.peek(link.dir))
  return parents?.some((parent) => !parent || dir.contains(parent)) ?? true
}
/** Returns the inodes in a subtree on which a client holds caps for changes, or held them until it disappeared. */
function writtenBelow(request: Request, dir: Inode): Inode[] {
  const written = new Set(request.core.sizes.recovering)
  for (const session of request.core.sessions.all) {
    for (const { issued, inode } of session.caps.values()) if (issued & CHANGING) written.add(inode)
  }
  return [...written].filter((inode) => mayBeBelow(request, inode, dir))
}

export function mkSnap(request: Request): void {
  const { core, msg } = request
  const dir = snapDirectory(request)
  request.mayGrow()
  if (dir.data.nlink === 0) throw new MdsError('ENOENT')
  if (subvolumeOf(dir.parent)) throw new MdsError('EPERM', 'a subvolume has snapshots only at its top')
  const metadata = msg.ceph?.snapMetadata ?? { ...msg.original?.metadata }
  const stamp = msg.original?.stamp && timeFrom(msg.original.stamp)
  if (stamp && !request.isPrivileged) throw new MdsError('EPERM', 'only root can choose the time of a snapshot')
  if (stamp && stamp.nsec >= 1e9) throw new MdsError('EINVAL')
  if (JSON.stringify(metadata).length > METADATA_BYTES_MAX) throw new MdsError('E2BIG')
  checkSnapshotName(request, msg.name)
  if (dir.data.snaps.some(({ name }) => name === msg.name)) throw new MdsError('EEXIST')
  if (dir.data.snaps.length >= SNAPS_PER_DIRECTORY_MAX) throw new MdsError('EMLINK')
  // Revoke all write caps. Later writes come after the snapshot, and the next grant carries the new snapshot context.
  request.demand(writtenBelow(request, dir).map((inode) => [inode, CHANGING, true] as const))
  if (request.snapid !== 0 && request.snapid < core.snaps.last) {
    // Writes already carry a newer snapshot's id, so the OSDs would not preserve their objects for this id.
    core.change('unused snapshot', (txn) => core.purge.snapshot(txn, request.snapid))
    request.snapid = 0
    request.stage = 0
  }
  if (request.stage === 0) {
    request.stage = 1
    core.jobs.start({ kind: 'createSnap' }, 0, (snapid, error) => {
      if (request.settled) return
      request.snapid = snapid
      if (snapid !== 0) core.tasks.start(request)
      else if (error === undefined) request.fail(new MdsError('EOPNOTSUPP'))
      else {
        // A reply has no text.
        core.log('warn', `cannot take a snapshot: ${error}`)
        request.fail(new MdsError('EIO'))
      }
    })
    return
  }
  if (request.snapid === 0) return
  if (writtenBelow(request, dir).some(hasWriter)) return
  core.rstats.propagate()
  const { snapid } = request
  const txn = core.begin('mksnap')
  core.snaps.add(txn, dir, { snapid, name: msg.name, ino: dir.ino, stamp: stamp ?? core.now() }, metadata)
  txn.changed(dir, core.now())
  core.complete(txn, request, { snapid })
  const target = replyTarget(request, dir, snapid)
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
  request.reply(request.isCeph ? {} : { target })
}

/** `name` is the old name, and `path2` is the new name. */
export function renameSnap(request: Request): void {
  const { core, msg } = request
  const dir = snapDirectory(request)
  const snap = dir.data.snaps.find(({ name }) => name === msg.name)
  if (!snap) throw new MdsError('ENOENT')
  checkSnapshotName(request, msg.path2)
  if (dir.data.snaps.some(({ name }) => name === msg.path2)) throw new MdsError('EEXIST')
  const txn = core.begin('renamesnap')
  core.snaps.rename(txn, dir, snap.snapid, msg.path2)
  core.complete(txn, request, { snapid: snap.snapid })
  const target = replyTarget(request, dir, snap.snapid)
  request.changed(txn.commit())
  request.reply({ target })
}

/** Ceph's clients expect the directory as of the snapshot, and native clients its current state. */
function replyTarget(request: Request, dir: Inode, snapid: number): Stat {
  const record = request.isCeph ? request.core.snaps.record(snapid) : undefined
  return record ? request.snapshotStat(record.inode, snapid) : request.stat(dir)
}
