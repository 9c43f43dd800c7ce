// The handlers of clients' cap messages, which report the caps that a client keeps and wants and the changes made under them. Sizes and
// times are accepted only while the client holds write caps.
import { Cap, CapOp, pb } from '../../../../proto/mod.ts'
import { laterTime, seal, TABLES, timeFrom } from '../format/records.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Cap as HeldCap, Inode } from '../metadata/inode.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { CapsMessage, ReconnectCapMessage } from '../runtime/ceph-messages.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Tasks } from '../runtime/tasks.ts'
import { allowedCaps } from './access.ts'
import { possibleBits, WRITE } from './cap-rules.ts'
import type { Caps } from './caps.ts'
import { applyCephFlush, checkCephFlush } from './ceph-flush.ts'
import type { FileSizes } from './file-sizes.ts'
import type { OutgoingMessages } from './outgoing.ts'
import { flushedKey, type Session } from './session.ts'

export interface CapMessagesHost extends PartHost {
  readonly caps: Pick<Caps, 'ask' | 'drop' | 'kept' | 'released' | 'revoking' | 'resend' | 'want'>
  capsChanged(inode: Inode): void
  readonly options: Pick<CoreOptions, 'maxFileSize'>
  readonly outgoing: Pick<OutgoingMessages, 'acknowledge' | 'send'>
  readonly replay: { keepCaps(session: Session, body: pb.ClientCaps): boolean }
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  readonly sizes: Pick<FileSizes, 'prepareWriter' | 'quotaBytesLeft'>
  readonly tasks: Pick<Tasks, 'ticket' | 'wake'>
}

export class CapMessages {
  readonly #core: CapMessagesHost

  constructor(core: CapMessagesHost) {
    this.#core = core
  }
  /** Handles the release of a whole cap. */
  release(session: Session, release: pb.CapRelease): void {
    const cap = session.caps.get(release.ino)
    if (!cap || cap.id !== release.capId) return
    if (cap.isCeph) this.#core.caps.released(cap, release.seq)
    else if (release.seq >= cap.seq) this.#core.caps.drop(cap)
  }
  /** Handles a cap update: the caps that the client keeps and wants, and its dirty attributes. */
  update(session: Session, body: CapsMessage): void {
    const core = this.#core
    if (body.op !== CapOp.update && body.op !== CapOp.flush) throw new MalformedMessage(`unexpected cap op ${body.op}`)
    checkCephFlush(body)
    const cap = session.caps.get(body.ino)
    if (!cap && core.replay.keepCaps(session, body)) return
    if (!cap || cap.id !== body.capId) {
      // The inode no longer exists or the cap id is stale, so the flush has nothing to change.
      this.#acknowledge(session, body, 0)
      if (!cap) core.outgoing.send(session, { type: 'ClientCaps', body: { op: CapOp.drop, ino: body.ino, capId: body.capId } }, 0)
      return
    }
    const { inode } = cap
    // Recent removals may have freed quota.
    if (body.maxSize > inode.data.maxSize && core.sizes.quotaBytesLeft(inode) !== undefined) core.rstats.propagate()
    const apply = (): void => {
      if (body.dirty !== 0 && cap.isCeph) this.#cephFlushed(session, cap, body)
      else if (body.dirty !== 0) this.#flushed(cap, body)
      const wasRevoking = core.caps.revoking.has(cap) && body.seq >= cap.seq
      core.caps.want(cap, allowedCaps(session, inode, body.wanted) | (body.seq < cap.wantedSeq ? cap.wanted : 0))
      if (cap.isCeph && body.ceph) cap.askedSize = cap.wanted & WRITE ? body.maxSize : 0
      core.caps.kept(cap, body.seq, body.caps)
      if (cap.isCeph) this.#extendCephWriter(cap)
      else if (body.maxSize > inode.data.maxSize && cap.pending & WRITE) this.#raiseMaxSize(cap, body.maxSize)
      if (!wasRevoking && cap.wanted & ~cap.pending) core.caps.ask(cap, cap.wanted, core.tasks.ticket())
      core.capsChanged(inode)
    }
    // After an MDS crash, the client resends its sizes and times.
    if (body.dirty !== 0 && inode.dentry) core.change('flush', apply, session.id)
    else apply()
    this.#acknowledge(session, body, inode.seq)
    core.tasks.wake(inode)
  }
  #acknowledge(session: Session, { ino, capId, flushTid, dirty, sync }: CapsMessage, gate: number): void {
    if (flushTid === 0) return
    const body = { op: CapOp.flushAck, ino, capId, flushTid, dirty }
    this.#core.outgoing.acknowledge(session, { type: 'ClientCaps', body }, gate, sync)
  }
  #cephFlushed(session: Session, cap: HeldCap, body: CapsMessage): void {
    const core = this.#core
    if (!cap.inode.dentry) return
    core.change('flush', (txn) => {
      applyCephFlush(txn, cap.inode, body, cap.issued, core.options.maxFileSize)
      if (core.state === 'active') txn.put(TABLES.sessions, flushedKey(session.id), () => seal(pb.MdsCounter, { value: body.flushTid }))
    })
  }
  /** Raises the write limit of one of Ceph's clients when it asks for that or nears the limit. */
  #extendCephWriter(cap: HeldCap): void {
    const { inode, askedSize } = cap
    if ((cap.pending & Cap.fileWr) === 0) return
    this.#core.sizes.prepareWriter(inode, 0)
    if (inode.data.maxSize !== cap.sentMaxSize && (askedSize > cap.sentMaxSize || inode.data.size > cap.sentMaxSize / 4))
      this.#core.caps.resend(cap)
  }
  /** Applies a writer's size and times. They are ignored unless it holds write caps. */
  #flushed(cap: HeldCap, body: pb.ClientCaps): void {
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
  /**
   * Applies a flush that the previous MDS did not acknowledge. The client may have released its caps with that flush, so only a later
   * truncation invalidates it.
   */
  flushedBefore(session: Session, inode: Inode, cap: ReconnectCapMessage): void {
    const core = this.#core
    const { data } = inode
    const { size, mtime, truncateSeq, timeWarpSeq, dirty, flushes = [] } = cap
    for (const flush of flushes) {
      // A flush that was journaled must not undo what other clients have changed since.
      if (inode.dentry && flush.flushTid > session.flushedBefore) {
        const held = allowedCaps(session, inode, flush.dirty & possibleBits(inode, true))
        core.change('flush', (txn) => applyCephFlush(txn, inode, flush, held, core.options.maxFileSize))
      }
      this.#acknowledge(session, flush, inode.seq)
    }
    if (dirty === 0 || allowedCaps(session, inode, WRITE) === 0) return
    if (!inode.dentry || !inode.isFile || truncateSeq < data.truncateSeq || size > core.options.maxFileSize) return
    core.change('flush', (txn) => {
      txn.touch(inode)
      if (size > data.size) txn.resize(inode, size)
      if (mtime && timeWarpSeq >= data.timeWarpSeq) data.mtime = laterTime(data.mtime, timeFrom(mtime))
      txn.changed(inode, core.now())
    })
  }
  /** Handles a deferred cap update for an inode that client replay has re-created. */
  afterReplay(session: Session, body: pb.ClientCaps): void {
    if (session.state === 'open') this.update(session, body)
  }
  #raiseMaxSize(cap: HeldCap, asked: number): void {
    const core = this.#core
    const { inode } = cap
    core.sizes.prepareWriter(inode, Math.min(asked, core.options.maxFileSize))
    core.caps.resend(cap)
  }
}
