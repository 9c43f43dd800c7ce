// Changes that clients were told of before they were in the journal (Ceph's early replies). A new MDS has those done again that its predecessor's journal
// lost, in the order of their first time and before anybody else is served: nobody sees a state that later vanishes.
//
// That comes out the same because a client is answered early only where all that its answer tells is durable or its own (`awaitedBy`): what was lost of
// others' changes no early answer rested on.

import { CapOp, MdsOp, pb } from '../../../../proto/mod.ts'
import type { Purge } from '../background/purge.ts'
import type { CapMessages } from '../clients/cap-messages.ts'
import { hasWriter } from '../clients/caps.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import { type Outgoing, UNSAFE_EVENTS_MAX } from '../clients/outgoing.ts'
import { NO_SESSION_ID, Session } from '../clients/session.ts'
import type { Vouchers } from '../clients/vouchers.ts'
import { seal, TABLES } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'
import type { Startup } from './startup.ts'

/** Of one client; it may not have heard yet what is safe. */
const REPLAYS_MAX = 4 * UNSAFE_EVENTS_MAX
/** What clients say meanwhile of inodes that are not there yet. */
const KEPT_CAPS_MAX = 100_000
/** Files looked for at a time. */
const PARALLEL = 64
const NO_CLIENT = { id: NO_SESSION_ID, peer: 'a lost client', nonce: 0, radosAddr: '', metadata: {}, process: '' }

/** Changes that need nothing but directories, which are found by their numbers, and names. */
const replayable: ReadonlySet<number> = new Set([
  MdsOp.create,
  MdsOp.mkdir,
  MdsOp.symlink,
  MdsOp.mknod,
  MdsOp.unlink,
  MdsOp.rmdir,
  MdsOp.rename,
])
export const isReplayable = (op: number): boolean => replayable.has(op)

/** What a client holds on an inode that is not there, or not where it says, before the replay. */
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
  readonly outgoing: Pick<Outgoing, 'send'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
  readonly purge: Pick<Purge, 'hasFile' | 'lostFile'>
  putNextIno(txn: Txn): void
  request(session: Session, msg: pb.ClientRequest, replayed?: () => void): void
  readonly sizes: Pick<FileSizes, 'recover'>
  readonly startup: Pick<Startup, 'journaled' | 'findInode'>
  readonly vouchers: Pick<Vouchers, 'read'>
}

export class ClientReplay {
  readonly #core: ClientReplayHost
  #replays: { readonly session: Session; readonly msg: pb.ClientRequest }[] = []
  readonly #missing = new Map<number, MissingCap[]>()
  readonly #keptCaps: { readonly session: Session; readonly body: pb.ClientCaps }[] = []
  /** Inode numbers from here up to `to` may have been told to clients, and are nowhere but for those that were made again. */
  #numbers = { from: 0, to: 0 }
  readonly #made = new Set<number>()
  /** A client that may have made some of them does not come back. */
  hasLostClient = false
  /** What waits until a session is open again or gone. */
  #resume: (() => void) | undefined

  constructor(core: ClientReplayHost) {
    this.#core = core
  }
  /** The counter of inode numbers, as it was journaled last; `lostFrom`: of a predecessor that had not got through with this. */
  countFrom(nextIno: number, lostFrom: number | undefined): void {
    const core = this.#core
    const from = lostFrom ?? nextIno
    this.#numbers = { from, to: nextIno + UNSAFE_EVENTS_MAX }
    if (lostFrom !== undefined) {
      this.hasLostClient = true
      for (const { inode } of core.startup.journaled()) if (inode.ino >= from) this.#made.add(inode.ino)
    }
    core.nextIno = this.#numbers.to
    // In the journal before anybody is served: see `UNSAFE_EVENTS_MAX`.
    core.change('numbers', (txn) => {
      core.putNextIno(txn)
      txn.put(TABLES.inotable, 'lost', seal(pb.MdsCounter, { value: from }))
    })
  }
  /** Whether a file that is made again can have had this number. */
  isLost(ino: number): boolean {
    return ino >= this.#numbers.from && ino < this.#numbers.to && !this.#made.has(ino)
  }

  /** What a client that reconnects wants to be done again. False: it was never answered like that. */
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
  /** A cap on an inode that cannot be found yet. */
  miss(session: Session, cap: pb.ReconnectCap, found: (inode: Inode) => void): void {
    const missing = this.#missing.get(cap.ino)
    if (missing) missing.push({ session, cap, found: [found] })
    else this.#missing.set(cap.ino, [{ session, cap, found: [found] }])
  }
  /** For what else its client says of such an inode. */
  whenFound(session: Session, ino: number, found: (inode: Inode) => void): void {
    for (const missing of this.#missing.get(ino) ?? []) if (missing.session === session) missing.found.push(found)
  }
  /** Whether it is about an inode that the replay may bring back; then it is heard after that. */
  keepCaps(session: Session, body: pb.ClientCaps): boolean {
    if (!this.#missing.has(body.ino)) return false
    if (this.#keptCaps.length >= KEPT_CAPS_MAX) throw new MalformedMessage('too many caps before the MDS is active')
    this.#keptCaps.push({ session, body })
    return true
  }

  run(done: () => void): void {
    this.#replayAll(() => this.#findLost(() => this.#replayAll(() => this.#end(done))))
  }
  /** Whoever is being shut out may still write, and may yet be let in: that is decided first. */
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
      // It is lost, too, or may not do that any more: what it had synced stays.
      if (!completed) this.hasLostClient = true
      if (created) this.#made.add(ino)
      else if (session.id === NO_SESSION_ID) this.#purge(msg.made)
      this.#found(core.cache.peek(ino))
      this.#next(done)
    })
  }
  /** Who held it before holds it now. */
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
      // Files that their clients may have written to, and do not hold any more.
      for (const ino of this.#made) {
        const inode = core.cache.peek(ino)
        if (inode?.isFile && !hasWriter(inode)) core.sizes.recover(inode)
      }
      this.settle()
      // Clients need not replay the same twice.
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
  /** Nothing is lost any more. Before anybody is served: files that are made from now on are none of those. */
  settle(): void {
    if (this.#numbers.to === 0) return
    this.#numbers = { from: 0, to: 0 }
    this.#core.change('replayed', (txn) => txn.put(TABLES.inotable, 'lost', undefined))
  }
  /**
   * Data of files that nobody knows any more, written by a client that had just made them and is lost, too: what it may have synced is made again. What is in
   * other layouts than the default, or has nothing in its first object, is not found.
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
      // It may have been synced: it is not given up before that is known.
      if (error !== undefined) {
        this.#find(ino, done)
        return
      }
      // One that is being purged was made again for its client, and removed by it, before a predecessor had got through with this.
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
