// Takes clients' messages about their capabilities: what they keep, want and have changed under them. Sizes and times count only while the client may write.
import { Cap, CapOp, type pb } from '../../../../proto/mod.ts'
import { laterTime, timeFrom } from '../format/records.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Cap as Held, Inode } from '../metadata/inode.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { ClientReplay } from '../startup/client-replay.ts'
import { allowedCaps } from './access.ts'
import { type Caps, FILE, WRITE } from './caps.ts'
import type { FileSizes } from './file-sizes.ts'
import type { Outgoing } from './outgoing.ts'
import type { Session } from './session.ts'

export interface CapMessagesHost extends PartHost {
  readonly caps: Pick<Caps, 'ask' | 'drop' | 'kept' | 'revoking' | 'resend'>
  capsChanged(inode: Inode): void
  readonly options: Pick<CoreOptions, 'maxFileSize'>
  readonly outgoing: Pick<Outgoing, 'acknowledge' | 'send'>
  readonly replay: Pick<ClientReplay, 'keepCaps'>
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  readonly sizes: Pick<FileSizes, 'prepareWriter' | 'quotaBytesLeft'>
  readonly tasks: Pick<Tasks, 'ticket' | 'wake'>
}

export class CapMessages {
  readonly #core: CapMessagesHost

  constructor(core: CapMessagesHost) {
    this.#core = core
  }
  /** The client gives a whole cap back. */
  release(session: Session, release: pb.CapRelease): void {
    const cap = session.caps.get(release.ino)
    if (!cap || cap.id !== release.capId || release.seq < cap.seq) return
    this.#core.caps.drop(cap)
  }
  /** The client says what it keeps, wants and has changed. */
  update(session: Session, body: pb.ClientCaps): void {
    const core = this.#core
    if (body.op !== CapOp.update && body.op !== CapOp.flush) throw new MalformedMessage(`cap op ${body.op}`)
    const ack = (gate: number): void => {
      if (body.flushTid > 0) {
        const answer = { op: CapOp.flushAck, ino: body.ino, capId: body.capId, flushTid: body.flushTid, dirty: body.dirty }
        core.outgoing.acknowledge(session, { type: 'ClientCaps', body: answer }, gate, body.sync)
      }
    }
    const cap = session.caps.get(body.ino)
    if (!cap && core.replay.keepCaps(session, body)) return
    if (!cap || cap.id !== body.capId) {
      // The inode is gone, or the cap is from an earlier life: there is nothing that the flush could change.
      ack(0)
      if (!cap) core.outgoing.send(session, { type: 'ClientCaps', body: { op: CapOp.drop, ino: body.ino, capId: body.capId } }, 0)
      return
    }
    const { inode } = cap
    // What has been removed lately leaves room.
    if (body.maxSize > inode.data.maxSize && core.sizes.quotaBytesLeft(inode) !== undefined) core.rstats.propagate()
    const apply = (): void => {
      if (body.dirty !== 0) this.#flushed(cap, body)
      const wasRevoking = core.caps.revoking.has(cap) && body.seq >= cap.seq
      cap.wanted = (allowedCaps(session, inode, body.wanted) & FILE) | (body.seq < cap.wantedSeq ? cap.wanted : 0)
      core.caps.kept(cap, body.seq, body.caps)
      if (body.maxSize > inode.data.maxSize && cap.pending & WRITE) this.#raiseMaxSize(cap, body.maxSize)
      if (!wasRevoking && cap.wanted & ~cap.pending) core.caps.ask(cap, cap.wanted, core.tasks.ticket())
      core.capsChanged(inode)
    }
    // After a crash the client tells its sizes and times again.
    if (body.dirty !== 0 && inode.dentry) core.change('flush', apply, session.id)
    else apply()
    ack(inode.seq)
    core.tasks.wake(inode)
  }
  /** Size and times that a writer has made. They count only while it may write. */
  #flushed(cap: Held, body: pb.ClientCaps): void {
    const core = this.#core
    const { inode } = cap
    if ((cap.issued & WRITE) === 0 || !inode.dentry || !inode.isFile) return
    core.change('flush', (txn) => {
      const { data } = inode
      const reach = data.maxSize > 0 ? Math.min(body.size, data.maxSize) : body.size
      if (reach > core.options.maxFileSize) return
      txn.touch(inode)
      if (reach > data.size) txn.resize(inode, reach)
      if (body.mtime && (cap.issued & Cap.fileExcl) !== 0) data.mtime = timeFrom(body.mtime)
      else if (body.mtime) data.mtime = laterTime(data.mtime, timeFrom(body.mtime))
      if (body.atime) data.atime = laterTime(data.atime, timeFrom(body.atime))
      if (body.timeWarpSeq > data.timeWarpSeq) data.timeWarpSeq = body.timeWarpSeq
      txn.changed(inode, core.now())
    })
  }
  /** A flush that the predecessor did not acknowledge. It may have taken the caps back with it: only a later cut of the file undoes it. */
  flushedBefore(inode: Inode, { size, mtime, truncateSeq, timeWarpSeq }: pb.ReconnectCap): void {
    const core = this.#core
    const { data } = inode
    if (!inode.dentry || !inode.isFile || truncateSeq < data.truncateSeq || size > core.options.maxFileSize) return
    core.change('flush', (txn) => {
      txn.touch(inode)
      if (size > data.size) txn.resize(inode, size)
      if (mtime && timeWarpSeq >= data.timeWarpSeq) data.mtime = laterTime(data.mtime, timeFrom(mtime))
      txn.changed(inode, core.now())
    })
  }
  /** What was said of an inode that only the replay of its client's changes has brought back. */
  afterReplay(session: Session, body: pb.ClientCaps): void {
    if (session.state === 'open') this.update(session, body)
  }
  #raiseMaxSize(cap: Held, asked: number): void {
    const core = this.#core
    const { inode } = cap
    core.sizes.prepareWriter(inode, Math.min(asked, core.options.maxFileSize))
    core.caps.resend(cap)
  }
}
