// Request dispatch: selects the operation for a request and runs it.
import { MdsOp } from '../../../../proto/mod.ts'
import type { CompletedRequest } from '../clients/session.ts'
import { MdsError } from '../metadata/errors.ts'
import { setattr } from './attributes.ts'
import { changesNames, type Reply } from './ceph-reply.ts'
import { create, mkdir, mknod, open, symlink } from './create.ts'
import { getFileLock, setFileLock } from './locks.ts'
import { link, rename, rmdir, unlink } from './names.ts'
import { getattr, lookup, lookupIno, lookupParent, readdir, statfs } from './read.ts'
import type { Request } from './request.ts'
import { lsSnap, snapRequest } from './snap-reads.ts'
import { mkSnap, renameSnap, rmSnap } from './snapshots.ts'
import { getxattr, listxattr, rmxattr, setxattr } from './xattrs.ts'

const operations: Readonly<Record<number, (request: Request) => void>> = {
  [MdsOp.lookup]: lookup,
  [MdsOp.getattr]: getattr,
  [MdsOp.getxattr]: getxattr,
  [MdsOp.listxattr]: listxattr,
  [MdsOp.readdir]: readdir,
  [MdsOp.lookupIno]: lookupIno,
  [MdsOp.statfs]: statfs,
  [MdsOp.lsSnap]: lsSnap,
  [MdsOp.getFileLock]: getFileLock,
  [MdsOp.lookupParent]: lookupParent,
  [MdsOp.create]: create,
  [MdsOp.open]: open,
  [MdsOp.mkdir]: mkdir,
  [MdsOp.rmdir]: rmdir,
  [MdsOp.unlink]: unlink,
  [MdsOp.link]: link,
  [MdsOp.symlink]: symlink,
  [MdsOp.rename]: rename,
  [MdsOp.setattr]: setattr,
  [MdsOp.setxattr]: setxattr,
  [MdsOp.rmxattr]: rmxattr,
  [MdsOp.setFileLock]: setFileLock,
  [MdsOp.mkSnap]: mkSnap,
  [MdsOp.rmSnap]: rmSnap,
  [MdsOp.renameSnap]: renameSnap,
  [MdsOp.mknod]: mknod,
}

/** @throws LoadNeeded, WaitNeeded, MdsError. */
export function perform(request: Request): void {
  const { msg, session } = request
  // A completed request is retried when its reply was lost.
  const done = session.completed.get(msg.tid)
  if (done && request.stage === 0) {
    replyToCompleted(request, done)
    return
  }
  if (snapRequest(request)) return
  const operation = operations[msg.op]
  if (!operation) throw new MdsError('EOPNOTSUPP', `unknown operation ${msg.op}`)
  operation(request)
}

/** Replies to the retry of a completed request. The change is not applied again, and the reply shows the current state. */
function replyToCompleted(request: Request, done: CompletedRequest): void {
  const { core, msg } = request
  if (done.result < 0 || request.isReplay) {
    request.reply({ result: done.result })
    return
  }
  if (request.isCeph) {
    replyToCephRetry(request, done)
    return
  }
  const target = done.ino === 0 ? undefined : ifExists(() => core.cache.byIno(done.ino))
  const dir = changesNames(msg.op) ? ifExists(() => request.walk(msg.ino, msg.path).parent) : undefined
  const dir2 = msg.op === MdsOp.rename ? ifExists(() => request.walk(msg.ino2, msg.path2).parent) : undefined
  const reply: Reply = { result: done.result, created: done.created }
  if (target) reply.target = request.stat(target, msg.wanted)
  if (dir) reply.dir = request.stat(dir)
  if (dir2) reply.dir2 = request.stat(dir2)
  if (done.snapid !== 0) reply.snaps = [{ snapid: done.snapid, name: msg.name }]
  request.extra = {}
  request.gate = core.seq
  request.reply(reply)
  if (target) request.askRest(target)
}

/**
 * Ceph's clients look a name up if a reply describes nothing. A create needs its inode, because it also opens the file. So does a change
 * of attributes, because the client may still hold the cap that covers their old values.
 */
function replyToCephRetry(request: Request, done: CompletedRequest): void {
  const { core, msg } = request
  if (msg.op === MdsOp.setattr || msg.op === MdsOp.setxattr || msg.op === MdsOp.rmxattr) {
    const inode = ifExists(() => request.use(core.cache.byIno(done.ino)))
    request.gate = core.seq
    request.reply(inode ? { target: request.stat(inode) } : {})
    return
  }
  const walk = msg.op === MdsOp.create ? ifExists(() => request.walk(msg.ino, msg.path)) : undefined
  request.gate = core.seq
  if (walk?.inode?.ino !== done.ino) request.reply({})
  else request.reply({ ...request.named(walk), target: request.stat(walk.inode, msg.wanted), created: done.created })
}

/** Returns undefined if the entry has been removed or moved in the meantime. @throws LoadNeeded, WaitNeeded. */
function ifExists<T>(find: () => T): T | undefined {
  try {
    return find()
  } catch (thrown) {
    if (thrown instanceof MdsError) return undefined
    throw thrown
  }
}
