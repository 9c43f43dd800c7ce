// Client replay. The MDS acknowledges some changes before they are journaled (Ceph's early replies). A new MDS replays those missing from
// the journal, in their original order and before it serves any other request. No client therefore sees a state that later disappears.
//
// Replay gives the same result because a reply is sent early only if everything that it reveals is durable or the client's own change
// (`awaitedBy`). No early reply depends on another client's lost change.

import { CapOp, pb } from '../../../../proto/mod.ts'
import type { Purge } from '../background/purge.ts'
import type { CapMessages } from '../clients/cap-messages.ts'
import { hasWriter } from '../clients/cap-rules.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import { type OutgoingMessages, UNSAFE_EVENTS_MAX } from '../clients/outgoing.ts'
import { NO_SESSION_ID, Session } from '../clients/session.ts'
import type { Vouchers } from '../clients/vouchers.ts'
import { type InodeData, seal, TABLES } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import { isReplayable } from '../ops/request.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'

/** The maximum number of replayed requests per client. A client may not have learnt yet which of its requests are safe. */
const REPLAYS_MAX = 4 * UNSAFE_EVENTS_MAX
/** The maximum number of deferred cap updates for inodes that do not exist yet. */
const KEPT_CAPS_MAX = 100_000
/** The number of lost files that are searched for concurrently. */
const PARALLEL = 64
const NO_CLIENT = { id: NO_SESSION_ID, peer: 'a lost client', nonce: 0, radosAddr: '', metadata: {}, process: '' }

/** A reclaimed cap whose inode cannot be found before the replay. */
interface MissingCap {
  readonly session: Session
  readonly cap: pb.ReconnectCap
  readonly found: ((inode: Inode) => void)[]
}

export interface ClientReplayHost extends PartHost {
  readonly capMessages: Pick<CapMessages, 'afterReplay'>
  readonly cache: Pick<Cache, 'peek'>
  readonly jobs: Pick<Jobs, 'start' | 'whenDurable'>
  nextIno: number
  readonly outgoing: Pick<OutgoingMessages, 'send'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
  readonly purge: Pick<Purge, 'hasFile' | 'lostFile'>
  putNextIno(txn: Txn): void
  request(session: Session, msg: pb.ClientRequest, replayed?: () => void): void
  readonly sizes: Pick<FileSizes, 'recover'>
  readonly startup: {
    journaled(): Iterable<{ readonly inode: InodeData }>
    findInode(cap: pb.ReconnectCap, found: (inode: Inode | undefined) => void): void
  }
  readonly vouchers: Pick<Vouchers, 'read'>
}

export class ClientReplay {
  readonly #core: ClientReplayHost
  #replays: { readonly session: Session; readonly msg: pb.ClientRequest }[] = []
  readonly #missing = new Map<number, MissingCap[]>()
  readonly #keptCaps: { readonly session: Session; readonly body: pb.ClientCaps }[] = []
  /** The inode numbers in [from, to) may have been given to clients. They are unused, unless replay has re-created their inodes. */
  #numbers = { from: 0, to: 0 }
  readonly #made = new Set<number>()
  /** Whether a client that may have created some of those inodes has failed to reconnect. */
  hasLostClient = false
  /** Continues the replay once a session's eviction has succeeded or failed. */
  #resume: (() => void) | undefined

  constructor(core: ClientReplayHost) {
    this.#core = core
  }
  /**
   * Skips the inode numbers that the journal may have lost. `nextIno` is the last journaled counter. `lostFrom` is set if the previous MDS
   * did not finish its own replay.
   */
  countFrom(nextIno: number, lostFrom: number | undefined): void {
    const core = this.#core
    const from = lostFrom ?? nextIno
    this.#numbers = { from, to: nextIno + UNSAFE_EVENTS_MAX }
    if (lostFrom !== undefined) {
      this.hasLostClient = true
      for (const { inode } of core.startup.journaled()) if (inode.ino >= from) this.#made.add(inode.ino)
    }
    core.nextIno = this.#numbers.to
    // This must be journaled before any client is served. See `UNSAFE_EVENTS_MAX`.
    core.change('numbers', (txn) => {
      core.putNextIno(txn)
      txn.put(TABLES.inotable, 'lost', seal(pb.MdsCounter, { value: from }))
    })
  }
  /** Returns whether a replayed create may use this inode number. */
  isLost(ino: number): boolean {
    return ino >= this.#numbers.from && ino < this.#numbers.to && !this.#made.has(ino)
  }

  /**
   * Queues a reconnecting client's unsafe requests. Returns false if there are too many, or if a request cannot have had an early reply.
   */
  take(session: Session, requests: readonly pb.ClientRequest.$Properties[]): boolean {
    const taken = this.#replays.filter((replay) => replay.session === session).length
    if (taken + requests.length > REPLAYS_MAX) return false
    for (const request of requests) {
      const msg = new pb.ClientRequest(request)
      if (!isReplayable(msg.op) || msg.tid === 0 || msg.event === 0) return false
      this.#replays.push({ session, msg })
    }
    return true
  }
  /** Records a cap whose inode cannot be found yet. */
  miss(session: Session, cap: pb.ReconnectCap, found: (inode: Inode) => void): void {
    const missing = this.#missing.get(cap.ino)
    if (missing) missing.push({ session, cap, found: [found] })
    else this.#missing.set(cap.ino, [{ session, cap, found: [found] }])
  }
  /** Registers a further callback for such an inode, for example to restore a lock. */
  whenFound(session: Session, ino: number, found: (inode: Inode) => void): void {
    for (const missing of this.#missing.get(ino) ?? []) if (missing.session === session) missing.found.push(found)
  }
  /** Defers a cap update until after the replay if the replay may re-create its inode. Returns whether it was deferred. */
  keepCaps(session: Session, body: pb.ClientCaps): boolean {
    if (!this.#missing.has(body.ino)) return false
    if (this.#keptCaps.length >= KEPT_CAPS_MAX) throw new MalformedMessage('too many cap updates before the MDS is active')
    this.#keptCaps.push({ session, body })
    return true
  }

  run(done: () => void): void {
    this.#replayAll(() => this.#findLost(() => this.#replayAll(() => this.#end(done))))
  }
  /** Resumes a replay that waits for an eviction. Until that is decided, the client may still write, and its session may be reopened. */
  tick(): void {
    const resume = this.#resume
    this.#resume = undefined
    resume?.()
  }
  #replayAll(done: () => void): void {
    this.#replays.sort((a, b) => a.msg.event - b.msg.event)
    this.#next(done)
  }
  #next(done: () => void): void {
    const core = this.#core
    const [next] = this.#replays
    if (!next) {
      done()
      return
    }
    const { session, msg } = next
    if (session.state === 'evicting') {
      this.#resume = () => this.#next(done)
      return
    }
    this.#replays.shift()
    if (session.state !== 'open' || session.requests.has(msg.tid)) {
      this.#next(done)
      return
    }
    core.request(session, msg, () => {
      const completed = session.completed.get(msg.tid)
      const { ino = 0, created = false } = completed ?? {}
      // The replay failed, for example because the client lost permission. Search for the files that it synced, so that they are kept.
      if (!completed) this.hasLostClient = true
      if (created) this.#made.add(ino)
      else if (session.id === NO_SESSION_ID) this.#purge(msg.made)
      this.#found(core.cache.peek(ino))
      this.#next(done)
    })
  }
  /** Restores the reclaimed caps on an inode that now exists. */
  #found(inode: Inode | undefined): void {
    if (!inode) return
    const missing = this.#missing.get(inode.ino)
    this.#missing.delete(inode.ino)
    for (const { session, found } of missing ?? []) if (session.state === 'open') for (const run of found) run(inode)
  }
  #end(done: () => void): void {
    const core = this.#core
    let left = 1
    const one = (): void => {
      if (--left > 0) return
      for (const { session, body } of this.#keptCaps.splice(0)) core.capMessages.afterReplay(session, body)
      // Recover the sizes of re-created files that have no writer any more.
      for (const ino of this.#made) {
        const inode = core.cache.peek(ino)
        if (inode?.isFile && !hasWriter(inode)) core.sizes.recover(inode)
      }
      this.settle()
      // Journal the result first, so that clients need not replay the same requests again.
      core.jobs.whenDurable(core.seq, done)
    }
    for (const [ino, missing] of [...this.#missing]) {
      const [first] = missing as [MissingCap]
      left++
      core.startup.findInode(first.cap, (inode) => {
        if (inode) this.#found(inode)
        else {
          this.#missing.delete(ino)
          for (const { session, cap } of missing)
            core.outgoing.send(session, { type: 'ClientCaps', body: { op: CapOp.drop, ino, capId: cap.capId } }, 0)
        }
        one()
      })
    }
    one()
  }
  /**
   * Clears the range of lost inode numbers. This must happen before clients are served, so that new files are not mistaken for lost files.
   */
  settle(): void {
    if (this.#numbers.to === 0) return
    this.#numbers = { from: 0, to: 0 }
    this.#core.change('replayed', (txn) => txn.put(TABLES.inotable, 'lost', undefined))
  }
  /**
   * Searches for the data of files that are lost from the journal and whose client did not reconnect. A file with a voucher may have been
   * synced, so it is re-created. Other data is purged. The search misses files with a non-default layout or an empty first object.
   */
  #findLost(done: () => void): void {
    const { from, to } = this.#numbers
    let next = this.hasLostClient ? from : to
    let running = 1
    const one = (): void => {
      running--
      for (; running < PARALLEL && next < to; next++) {
        const ino = next
        if (this.#made.has(ino)) continue
        running++
        this.#find(ino, one)
      }
      if (running === 0) done()
    }
    one()
  }
  #find(ino: number, done: () => void): void {
    const core = this.#core
    core.jobs.start({ kind: 'voucher', ino, layout: core.pools.defaultLayout }, 0, (size, error, _, voucher) => {
      // The file may have been synced, so retry until the object can be read.
      if (error !== undefined) {
        this.#find(ino, done)
        return
      }
      // A file in the purge queue was already replayed and then removed by its client, under a previous MDS that did not finish the replay.
      const msg = voucher && !core.purge.hasFile(ino) ? core.vouchers.read(voucher, ino) : undefined
      if (msg) this.#replays.push({ session: new Session(NO_CLIENT), msg })
      else if (size > 0) this.#purge(ino)
      done()
    })
  }
  #purge(ino: number): void {
    this.#core.change('lost file', (txn) => this.#core.purge.lostFile(txn, ino))
  }
}
