// Request dispatch: selects the operation for a request and runs it.
import { MdsOp } from '../../../../proto/mod.ts'
import { MdsError } from '../metadata/errors.ts'
import { setattr } from './attributes.ts'
import { replyToCompleted } from './completed-request.ts'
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
