// Capabilities (caps): what a client may cache and do without contacting the MDS. This file issues and revokes them by `cap-rules.ts`.
// An operation that changes an inode, or needs a writer's size, first demands that other clients release the conflicting caps.
// A native client asks for the caps that it lacks. One of Ceph's clients only says what it has open, so the MDS asks in its name.
import { Cap } from '../../../../proto/mod.ts'
import type { Demand, Cap as HeldCap, Inode } from '../metadata/inode.ts'
import {
  awaitedBits,
  deniedBy,
  dueBits,
  EXCLUSIVE,
  excludedBy,
  FILE,
  hasCephHolder,
  isContested,
  possibleBits,
  READ,
  replacedBy,
  SHARED,
  WRITE,
  withStrongerBits,
} from './cap-rules.ts'
import type { Session } from './session.ts'

/** A cap message that was sent while a revoke was unacknowledged, or the last message before that revoke. */
interface SentCaps {
  readonly seq: number
  readonly caps: number
  /** The seq of the latest reply that had carried the cap when this message was sent. */
  readonly issueSeq: number
}
const lastSent = ({ seq, pending, issueSeq }: HeldCap): SentCaps => ({ seq, caps: pending, issueSeq })

/**
 * How a reply treats the exclusive bits of an inode. With 'exclude', one of Ceph's clients receives them if no other client needs them. With
 * 'defer', another client keeps them. Otherwise that client loses them.
 */
export type Claim = 'exclude' | 'share' | 'defer'

export interface CapsHost {
  readonly monoMs: number
  /** Before the MDS is active, it does not know all the caps that clients hold, so it grants none. */
  readonly isActive: boolean
  session(client: number): Session | undefined
  /** Sends the client a grant or revoke with its current caps. */
  sendCap(cap: HeldCap, op: 'grant' | 'revoke'): void
  /** Raises and journals max_size when a client receives write caps. */
  prepareWriter(inode: Inode): void
  ticket(): number
  wake(inode: Inode): void
  changed(inode: Inode): void
}

/** Returns the bits that a demand denies to another client of this kind. */
const deniedTo = (demand: Demand, isCeph: boolean): number => (demand.grant === 0 ? demand.deny : deniedBy(demand.grant, isCeph))

export class Caps {
  readonly #host: CapsHost
  readonly #sent = new Map<HeldCap, SentCaps[]>()
  /** The caps with an unacknowledged revoke. */
  readonly revoking = new Set<HeldCap>()
  /** The files on which one of Ceph's clients may lack bits that it is due. */
  readonly #unserved = new Set<Inode>()
  #nextId: number

  constructor(host: CapsHost, firstId: number) {
    this.#host = host
    this.#nextId = firstId
  }

  /** Returns the client's cap on the inode, creating it if necessary. */
  of(inode: Inode, session: Session, id?: number): HeldCap {
    let cap = inode.caps.get(session.id)
    if (!cap) {
      cap = {
        client: session.id,
        id: id ?? this.#nextId++,
        inode,
        issued: Cap.pin,
        pending: Cap.pin,
        wanted: 0,
        wantedSeq: 0,
        seq: 0,
        revokedAt: 0,
        isCeph: session.ceph !== undefined,
        issueSeq: 0,
        askedSize: 0,
        sentMaxSize: 0,
        realm: 0,
        realmSeq: 0,
      }
      inode.caps.set(session.id, cap)
      session.caps.set(inode.ino, cap)
    }
    return cap
  }
  /** Restores a cap from a client's reconnect, with the bits that the client claims. */
  adopt(inode: Inode, session: Session, id: number, issued: number, wanted: number): HeldCap {
    const cap = this.of(inode, session, id)
    cap.issued = (issued & possibleBits(inode, cap.isCeph)) | Cap.pin
    cap.pending = cap.issued
    this.want(cap, wanted)
    return cap
  }
  /** Replaces the bits that a client wants. */
  want(cap: HeldCap, wanted: number): void {
    cap.wanted = wanted & (!cap.isCeph ? FILE : cap.inode.isFile ? FILE | Cap.fileLazy : 0)
    this.#review(cap.inode)
  }

  /** Returns the bits that a cap's client may be granted now. Ignores the demand with ticket `own` and all demands from `ticket` on. */
  #grantable({ inode, client, isCeph }: HeldCap, ticket: number, own = 0): number {
    let bits = possibleBits(inode, isCeph)
    if (inode.truncating || inode.recovering) bits &= ~(FILE | Cap.fileLazy)
    for (const demand of inode.demands) {
      if (demand.ticket < ticket && demand.ticket !== own && (demand.client === 0 || demand.client !== client))
        bits &= ~deniedTo(demand, isCeph)
    }
    for (const other of inode.caps.values()) if (other.client !== client) bits &= ~excludedBy(other, isCeph)
    return bits
  }

  /**
   * Issues the caps that can accompany a reply without waiting: the shared caps and, if possible, the wanted caps. `own` is the ticket of
   * the request being answered.
   */
  issue(inode: Inode, session: Session, wanted = 0, own = 0, claim: Claim = 'share'): HeldCap {
    const mayExclude = claim === 'exclude'
    const cap = this.of(inode, session)
    if (wanted !== 0) this.want(cap, cap.wanted | wanted)
    const grantable = this.#grantable(cap, Number.POSITIVE_INFINITY, own)
    const desired = cap.isCeph ? this.#cephBits(cap, grantable, mayExclude) : Cap.fileShared | this.#fileBits(inode, cap.wanted, grantable)
    this.#give(cap, (SHARED | desired) & grantable)
    cap.issueSeq = cap.seq
    this.#sent.get(cap)?.push(lastSent(cap))
    if (wanted !== 0) cap.wantedSeq = cap.seq
    if (inode.caps.size > 1 && claim !== 'defer') this.endExclusion(inode, session.id)
    return cap
  }
  #cephBits(cap: HeldCap, grantable: number, mayExclude: boolean): number {
    if (!cap.inode.isFile) return Cap.fileShared | (mayExclude ? Cap.fileExcl : 0)
    const due = dueBits(cap)
    // With the read bits, the client can open the file without another request.
    const bits = due === 0 && !isContested(cap) ? READ : due
    if (bits & ~grantable || cap.issued & replacedBy(bits, cap)) return 0
    return bits === FILE && mayExclude ? FILE | EXCLUSIVE : bits
  }
  /** Revokes the exclusive bits that keep a client from caching an inode's attributes or names. Nothing waits for that. */
  endExclusion(inode: Inode, client: number): void {
    const bits = inode.isFile ? EXCLUSIVE : Cap.fileExcl
    for (const other of inode.caps.values()) if (other.client !== client && other.pending & bits) this.#revoke(other, other.pending & bits)
  }
  /** Returns the file caps to issue. A writer receives either all write caps or none. */
  #fileBits(inode: Inode, wanted: number, grantable: number): number {
    if (!inode.isFile) return 0
    if (wanted & WRITE) return (grantable & WRITE) === WRITE ? FILE : wanted & READ ? READ : 0
    return wanted & READ ? READ : 0
  }
  #give(cap: HeldCap, bits: number): void {
    const before = cap.pending
    // Bits that are being revoked are not granted again until the client acknowledges the revoke.
    const taken = cap.issued & ~cap.pending
    cap.pending |= bits & ~taken
    cap.issued |= cap.pending
    this.#nextSeq(cap)
    if (cap.pending & Cap.fileWr && !(before & Cap.fileWr)) this.#host.prepareWriter(cap.inode)
  }
  /** Sends a grant with unchanged caps, to deliver other changes to the inode. */
  resend(cap: HeldCap): void {
    this.#nextSeq(cap)
    this.#host.sendCap(cap, 'grant')
  }
  /** Tells Ceph's clients that an inode has no links any more. They then release it, unless they have it open. */
  announceRemoval(inode: Inode): void {
    for (const cap of inode.caps.values()) {
      if (!cap.isCeph) continue
      this.#give(cap, Cap.linkShared)
      this.#host.sendCap(cap, 'grant')
    }
  }
  #nextSeq(cap: HeldCap): void {
    cap.seq++
    if (this.revoking.has(cap)) this.#sent.get(cap)?.push(lastSent(cap))
  }

  /** Queues a native client's request for caps that it needs and does not hold. */
  ask(cap: HeldCap, wanted: number, ticket: number): void {
    const { inode } = cap
    if (!inode.isFile || cap.isCeph) return
    const grant = wanted & WRITE ? FILE : wanted & READ ? READ : 0
    if (grant === 0 || (grant & ~cap.pending) === 0) return
    const earlier = inode.demands.findIndex((d) => d.client === cap.client && d.grant !== 0)
    if (earlier >= 0) {
      if (((inode.demands[earlier] as Demand).grant & grant) === grant) return
      inode.demands.splice(earlier, 1)
    }
    inode.demands.push({ ticket, client: cap.client, deny: 0, grant })
    this.#evaluate(inode)
  }

  #review(inode: Inode): void {
    if (inode.isFile && hasCephHolder(inode)) this.#unserved.add(inode)
  }
  /** Asks in the name of Ceph's clients for the bits that they are due and lack, and withdraws the requests that are outdated. */
  askForCephClients(): void {
    for (const inode of this.#unserved) {
      this.#unserved.delete(inode)
      for (const cap of inode.caps.values()) {
        if (!cap.isCeph) continue
        const grant = awaitedBits(cap)
        const asked = inode.demands.find((d) => d.client === cap.client && d.grant !== 0)
        if ((grant & ~cap.pending) === 0) {
          if (asked) inode.demands.splice(inode.demands.indexOf(asked), 1)
        } else if (asked) asked.grant = grant
        else inode.demands.push({ ticket: this.#host.ticket(), client: cap.client, deny: 0, grant })
      }
      this.#evaluate(inode)
    }
  }

  /**
   * Returns true if no other client holds any of the `deny` bits. Otherwise records a demand under `ticket`, revokes the bits and returns
   * false.
   */
  demand(inode: Inode, bits: number, client: number, ticket: number): boolean {
    const deny = withStrongerBits(bits)
    const mine = inode.demands.find((d) => d.ticket === ticket && d.client === client && d.grant === 0)
    if (mine) mine.deny |= deny
    const held = this.#held(inode, deny, client)
    if (held && !mine) inode.demands.push({ ticket, client, deny, grant: 0 })
    if (held) this.#evaluate(inode)
    return !held
  }
  #held(inode: Inode, deny: number, client: number): boolean {
    for (const cap of inode.caps.values()) if ((client === 0 || cap.client !== client) && cap.issued & deny) return true
    return false
  }
  /** Removes the demands of a finished task. */
  release(inode: Inode, ticket: number): void {
    const finished = inode.demands.filter((d) => d.ticket === ticket)
    if (finished.length === 0) return
    for (const demand of finished) inode.demands.splice(inode.demands.indexOf(demand), 1)
    this.evaluate(inode)
  }

  /** Re-evaluates an inode's demands after a change, and wakes the tasks that wait for it. */
  evaluate(inode: Inode): void {
    this.#evaluate(inode)
    this.#review(inode)
    this.#host.wake(inode)
  }
  /** Revokes the caps that demands deny, and grants the requests that can now be satisfied. */
  #evaluate(inode: Inode): void {
    const { isActive } = this.#host
    for (const demand of [...inode.demands]) {
      if (!inode.demands.includes(demand) || (demand.grant !== 0 && !isActive)) continue
      this.#revokeDenied(inode, demand)
      if (demand.grant !== 0) this.#tryGrant(inode, demand)
    }
  }
  #revokeDenied(inode: Inode, demand: Demand): void {
    const { isActive } = this.#host
    for (const cap of inode.caps.values()) {
      if (demand.client !== 0 && cap.client === demand.client) continue
      // Grant this client's older request first, so that it can use the caps that it waited for.
      if (isActive && inode.demands.some((d) => d.client === cap.client && d.grant !== 0 && d.ticket < demand.ticket)) continue
      const denied = cap.pending & deniedTo(demand, cap.isCeph)
      if (denied) this.#revoke(cap, denied)
    }
  }
  /** Grants a request for caps and removes it, unless it must still wait for a revoke or an older demand. */
  #tryGrant(inode: Inode, demand: Demand): void {
    const asker = inode.caps.get(demand.client)
    if (!asker) {
      inode.demands.splice(inode.demands.indexOf(demand), 1)
      return
    }
    const replaced = replacedBy(demand.grant, asker)
    if (asker.pending & replaced) this.#revoke(asker, asker.pending & replaced)
    const grantable = this.#grantable(asker, demand.ticket)
    if ((demand.grant & ~grantable) !== 0 || asker.issued & ~asker.pending & (demand.grant | replaced)) return
    inode.demands.splice(inode.demands.indexOf(demand), 1)
    this.#give(asker, demand.grant | (asker.wanted & READ && !asker.isCeph ? READ : 0))
    this.#review(inode)
    this.#host.sendCap(asker, 'grant')
  }
  #revoke(cap: HeldCap, bits: number): void {
    // A native writer that loses one write cap loses all of them, so that other clients can read.
    const file = !cap.isCeph && bits & WRITE ? WRITE : 0
    if (!this.revoking.has(cap)) {
      this.revoking.add(cap)
      // One of Ceph's clients may have released the bits before it sees the revoke, and then sends no other answer.
      this.#sent.set(cap, cap.isCeph ? [lastSent(cap)] : [])
      cap.revokedAt = this.#host.monoMs
    }
    cap.pending &= ~(bits | file)
    this.#nextSeq(cap)
    this.#host.sendCap(cap, 'revoke')
  }

  /** Records the caps that the client reports keeping, as of the message with this `seq`. */
  kept(cap: HeldCap, seq: number, caps: number): void {
    if (seq < cap.seq) {
      this.#keptEarlier(cap, (sent) => sent.seq <= seq, caps)
      return
    }
    const before = cap.issued
    cap.issued &= caps | Cap.pin
    cap.pending &= cap.issued
    // A native client that has seen every message holds exactly the pending caps. Ceph's clients also answer while they still flush.
    if (!cap.isCeph) cap.issued = cap.pending
    this.#afterAnswer(cap, before)
  }
  /**
   * Records that one of Ceph's clients has released the whole cap, after the reply with this seq. If a later reply has crossed the release,
   * the client holds the cap again. It will not answer the revokes before that reply, because it did not have the inode then.
   */
  released(cap: HeldCap, issueSeq: number): void {
    if (issueSeq >= cap.issueSeq) this.drop(cap)
    else this.#keptEarlier(cap, (sent) => sent.issueSeq <= issueSeq, 0)
  }
  /** Records the caps that the client kept after the last message for which `isAnswered` holds. Later messages may have added others. */
  #keptEarlier(cap: HeldCap, isAnswered: (sent: SentCaps) => boolean, caps: number): void {
    const sent = this.#sent.get(cap) ?? []
    const answered = sent.findLastIndex(isAnswered)
    if (answered < 0) return
    // The answered message stays in the list, because one of Ceph's clients answers it again when it has flushed.
    sent.splice(0, answered)
    const before = cap.issued
    cap.issued &= sent.slice(1).reduce((bits, later) => bits | later.caps, caps | Cap.pin | cap.pending)
    this.#afterAnswer(cap, before)
  }
  #afterAnswer(cap: HeldCap, before: number): void {
    if (cap.issued === cap.pending) this.#settled(cap)
    if (cap.issued !== before) this.#lost(cap.inode)
  }
  #settled(cap: HeldCap): void {
    this.revoking.delete(cap)
    this.#sent.delete(cap)
    cap.revokedAt = 0
  }
  /** Removes a cap entirely. */
  drop(cap: HeldCap): void {
    const { inode } = cap
    this.#settled(cap)
    inode.caps.delete(cap.client)
    this.#host.session(cap.client)?.caps.delete(inode.ino)
    const asks = inode.demands.filter((d) => d.client === cap.client && d.grant !== 0)
    for (const ask of asks) inode.demands.splice(inode.demands.indexOf(ask), 1)
    this.#lost(inode)
  }
  /** Called when a client wants or holds fewer caps. */
  #lost(inode: Inode): void {
    this.evaluate(inode)
    this.#host.changed(inode)
  }
}
