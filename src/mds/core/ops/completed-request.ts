// Replies to retries of completed requests. The change is not applied again, and the reply shows the current state.
import { MdsOp } from '../../../../proto/mod.ts'
import type { CompletedRequest } from '../clients/session.ts'
import { MdsError } from '../metadata/errors.ts'
import { changesNames, type Reply } from './ceph-reply.ts'
import type { Request } from './request.ts'

export function replyToCompleted(request: Request, done: CompletedRequest): void {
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
