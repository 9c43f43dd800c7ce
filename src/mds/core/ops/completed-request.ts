// Replies to retries of completed requests. The change is not applied again, and the reply shows the current state.
import { MdsOp, type pb } from '../../../../proto/mod.ts'
import type { CompletedRequest } from '../clients/session.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Request } from './request.ts'

export function replyToCompleted(request: Request, done: CompletedRequest): void {
  const { core, msg } = request
  if (done.result < 0 || request.isReplay) {
    request.reply({ result: done.result })
    return
  }
  const target = done.ino === 0 ? undefined : ifExists(() => core.cache.byIno(done.ino))
  const dir = isNameOp(msg.op) ? ifExists(() => request.walk(msg.ino, msg.path).parent) : undefined
  const dir2 = msg.op === MdsOp.rename ? ifExists(() => request.walk(msg.ino2, msg.path2).parent) : undefined
  const reply: pb.ClientReply.$Properties = { result: done.result, created: done.created }
  if (target) reply.target = request.stat(target, msg.wanted)
  if (dir) reply.dir = request.stat(dir)
  if (dir2) reply.dir2 = request.stat(dir2)
  if (done.snapid !== 0) reply.snaps = [{ snapid: done.snapid, name: msg.name }]
  request.extra = {}
  request.gate = core.seq
  request.reply(reply)
  if (target) request.askRest(target)
}
const nameOps: ReadonlySet<number> = new Set([
  MdsOp.create,
  MdsOp.mkdir,
  MdsOp.rmdir,
  MdsOp.unlink,
  MdsOp.link,
  MdsOp.symlink,
  MdsOp.rename,
  MdsOp.mknod,
])
const isNameOp = (op: number): boolean => nameOps.has(op)

/** Returns undefined if the entry has been removed or moved in the meantime. @throws LoadNeeded, WaitNeeded. */
function ifExists<T>(find: () => T): T | undefined {
  try {
    return find()
  } catch (thrown) {
    if (thrown instanceof MdsError) return undefined
    throw thrown
  }
}
