// Tells the MDS what changes here: sizes and times that writers have made, and which caps open files want. Both can wait for a while, and go together; whoever
// syncs waits until they are in the MDS's journal.
import { Cap, CapOp, type pb } from '../../../../proto/mod.ts'
import type { ClusterPort } from '../cluster-port.ts'
import { type Inode, laterTime, READER_CAPS, WRITER_CAPS } from '../inode.ts'
import type { MdsSession } from '../session/session.ts'
import { timeOfMs } from '../time.ts'

/** Changes of size and times reach the MDS within this time anyway. */
const FLUSH_MS = 5000
/** Closed files are told of together, about once for each append to the MDS's journal. Whoever needs one sooner has its caps revoked. */
const CLOSE_MS = 50
/** A writer so near the end of its room, and in its second half, asks for more: the MDS journals that behind all the data that is under way. */
const MAX_SIZE_MARGIN_BYTES = 128 << 20
/** Who may change data loses only together with these. */
const FILE_CAPS = READER_CAPS | WRITER_CAPS
export const WRITE_CAPS = Cap.fileWr | Cap.fileExcl | Cap.fileBuffer

export class CapUpdates {
  readonly #port: ClusterPort
  readonly #session: () => MdsSession
  readonly #dirty = new Set<Inode>()
  /** Opened or closed since the MDS was told what is wanted. */
  readonly #unreported = new Set<Inode>()
  readonly #closed = new Set<Inode>()
  #closing: { cancel(): void } | undefined
  #lastFlushTid = 0
  readonly #flushTimer: { cancel(): void }

  constructor(port: ClusterPort, session: () => MdsSession) {
    this.#port = port
    this.#session = session
    this.#flushTimer = port.env.timers.every(FLUSH_MS, () => this.#tick())
  }

  // --- sizes and times ---

  /** Bytes were written up to `end`: the size and times are this client's until they are flushed. */
  wrote(inode: Inode, end: number): void {
    inode.size = Math.max(inode.size, end)
    const now = timeOfMs(this.#port.env.clock.now())
    inode.mtime = now
    inode.ctime = laterTime(inode.ctime, now)
    inode.dirty |= Cap.fileWr
    this.#dirty.add(inode)
    const { maxSize } = inode
    const isNear = maxSize - end < Math.min(maxSize / 2, MAX_SIZE_MARGIN_BYTES)
    // Under a quota room is given by need.
    if (isNear && inode.requestedBeyond !== maxSize && inode.quotaIno === 0 && !inode.revoke) {
      inode.requestedBeyond = maxSize
      this.update(inode, false, maxSize + 1)
    }
  }

  /** Sends what is dirty, unless a revoke is about to carry it. */
  sendFlush(inode: Inode, isAwaited = false): void {
    if (inode.dirty !== 0) this.update(inode, isAwaited)
  }
  /** Resolves once size and times are in the MDS's journal. @throws Errno ESHUTDOWN. */
  async flush(inode: Inode): Promise<void> {
    for (;;) {
      const { dead } = this.#session()
      if (dead) throw dead
      if (inode.dirty === 0 && !inode.flushing) return
      this.sendFlush(inode, true)
      await new Promise<void>((resolve) => inode.flushWaiters.push(resolve))
    }
  }
  flushUnderQuota(quotaIno: number): void {
    for (const inode of [...this.#dirty]) if (inode.quotaIno === quotaIno) this.sendFlush(inode)
  }
  #tick(): void {
    this.flushAll()
    for (const inode of [...this.#unreported]) this.reportWanted(inode)
    this.#unreported.clear()
  }
  flushAll(): void {
    for (const inode of [...this.#dirty]) this.sendFlush(inode)
  }
  async flushEverything(): Promise<void> {
    await Promise.all([...this.#dirty].map((inode) => this.flush(inode)))
  }
  /** The MDS has it in its journal, or has given the inode up. */
  flushed(inode: Inode): void {
    inode.flushing = undefined
    inode.releasedWriteCaps = false
    if (inode.dirty === 0) this.#dirty.delete(inode)
    const waiters = inode.flushWaiters
    inode.flushWaiters = []
    for (const resolve of waiters) resolve()
  }

  // --- telling ---

  /** Tells the MDS what is held, wanted and dirty, and how far it is to let us write. False: there is no session to tell it in; a reconnect will. */
  update(inode: Inode, isAwaited = false, room = 0): boolean {
    const session = this.#session()
    if (inode.capId === 0 || !session.isOpen) return false
    const { revoke, dirty, size, mtime, atime, truncateSeq, timeWarpSeq } = inode
    let flushTid = 0
    if (dirty !== 0) {
      flushTid = ++this.#lastFlushTid
      inode.flushing = { tid: flushTid, dirty: dirty | (inode.flushing?.dirty ?? 0) }
      inode.dirty = 0
    }
    const { wanted } = inode
    inode.mdsWanted = wanted
    session.send('ClientCaps', {
      op: CapOp.update,
      ino: inode.ino,
      capId: inode.capId,
      // While I/O goes on under what a revoke takes, everything is still held, and the revoke is not answered.
      seq: revoke ? revoke.seq - 1 : inode.capSeq,
      caps: revoke ? revoke.before : inode.issued,
      wanted,
      dirty,
      flushTid,
      size,
      mtime,
      atime,
      truncateSeq,
      timeWarpSeq,
      sync: isAwaited,
      maxSize: inode.waiters.reduce((most, { maxSize }) => Math.max(most, maxSize), room),
    } satisfies pb.ClientCaps.$Properties)
    return true
  }

  // --- open files ---

  /** A handle was closed: what that changes is told along with what else is closed now. */
  closed(inode: Inode): void {
    // Sizes under a quota count for others at once.
    if (inode.quotaIno !== 0) {
      this.wantedChanged(inode)
      return
    }
    this.#closed.add(inode)
    this.#closing ??= this.#port.env.timers.after(CLOSE_MS, () => {
      this.#closing = undefined
      const inodes = [...this.#closed]
      this.#closed.clear()
      for (const closed of inodes) this.wantedChanged(closed)
    })
  }
  /**
   * Handles were opened or closed. That they are closed can wait, unless the file may have lost its last name: then the MDS keeps its data for us
   * alone. That they are open can wait too: the MDS takes linkShared back before a name goes, and the answer tells.
   */
  wantedChanged(inode: Inode): void {
    if (((inode.wanted ^ inode.mdsWanted) & FILE_CAPS) === 0) return
    // The last writer gives the caps to write back with the flush that is due anyway, so that others need not ask for them.
    const { issued, openWrites, writers, waiters, revoke } = inode
    if ((issued & WRITE_CAPS) !== 0 && openWrites + writers + waiters.length === 0 && !revoke && this.#session().isOpen) {
      inode.issued &= ~WRITE_CAPS
      inode.releasedWriteCaps = true
      this.update(inode)
      return
    }
    const mayBeNameless = inode.nlink === 0 || (inode.issued & Cap.linkShared) === 0
    if (inode.dirty !== 0 || mayBeNameless || (inode.mdsWanted & ~inode.wanted & WRITE_CAPS) !== 0) this.update(inode)
    else this.#unreported.add(inode)
  }
  /** Before a name of it is taken away. */
  reportWanted(inode: Inode): void {
    if (this.#closed.delete(inode)) this.wantedChanged(inode)
    if (((inode.wanted ^ inode.mdsWanted) & FILE_CAPS) !== 0) this.update(inode)
  }

  stop(): void {
    this.#flushTimer.cancel()
    this.#closing?.cancel()
  }
}
