// Capabilities (caps): what a client may cache and do without contacting the MDS. File data has either many readers or one client that
// reads and writes. Any number of clients may hold shared caps.
// An operation that changes an inode, or needs a writer's size, first demands that other clients release the conflicting caps.
import { Cap } from '../../../../proto/mod.ts'
import type { Demand, Cap as HeldCap, Inode } from '../metadata/inode.ts'
import type { Session } from './session.ts'

export const READ = Cap.fileRd | Cap.fileCache | Cap.fileShared
export const WRITE = Cap.fileWr | Cap.fileExcl | Cap.fileBuffer
export const FILE = READ | WRITE
const SHARED = Cap.authShared | Cap.linkShared | Cap.xattrShared
const ALL = Cap.pin | SHARED | FILE

/** A cap message that was sent while a revoke was unacknowledged. */
interface SentCaps {
  readonly seq: number
  readonly caps: number
}

export interface CapsHost {
  readonly monoMs: number
  session(client: number): Session | undefined
  /** Sends the client a grant or revoke with its current caps. */
  sendCap(cap: HeldCap, op: 'grant' | 'revoke'): void
  /** Raises and journals max_size when a client receives write caps. */
  prepareWriter(inode: Inode): void
  wake(inode: Inode): void
  changed(inode: Inode): void
}

export class Caps {
  readonly #host: CapsHost
  readonly #sent = new Map<HeldCap, SentCaps[]>()
  /** The caps with an unacknowledged revoke. */
  readonly revoking = new Set<HeldCap>()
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
      }
      inode.caps.set(session.id, cap)
      session.caps.set(inode.ino, cap)
    }
    return cap
  }
  /** Restores a cap from a client's reconnect, with the bits that the client claims. */
  adopt(inode: Inode, session: Session, id: number, issued: number, wanted: number): HeldCap {
    const cap = this.of(inode, session, id)
    cap.issued = (issued & ALL) | Cap.pin
    cap.pending = cap.issued
    cap.wanted = wanted & FILE
    return cap
  }

  /** Returns the bits that `client` may be granted now. Ignores the demand with ticket `own` and all demands from `ticket` on. */
  #grantable(inode: Inode, client: number, ticket: number, own = 0): number {
    let bits = inode.isDir || !inode.isFile ? Cap.pin | SHARED | Cap.fileShared : ALL
    if (inode.truncating || inode.recovering) bits &= ~FILE
    for (const demand of inode.demands) {
      if (demand.ticket < ticket && demand.ticket !== own && (demand.client === 0 || demand.client !== client)) bits &= ~demand.deny
    }
    for (const other of inode.caps.values()) {
      if (other.client === client) continue
      if (other.issued & WRITE) bits &= ~FILE
      if (other.issued & READ && inode.isFile) bits &= ~WRITE
    }
    return bits
  }

  /**
   * Issues the caps that can accompany a reply without waiting: the shared caps and, if possible, the wanted caps. `own` is the ticket of
   * the request being answered.
   */
  issue(inode: Inode, session: Session, wanted = 0, own = 0): HeldCap {
    const cap = this.of(inode, session)
    cap.wanted |= wanted & FILE
    const grantable = this.#grantable(inode, session.id, Number.POSITIVE_INFINITY, own)
    const desired = SHARED | Cap.fileShared | this.#fileBits(inode, cap.wanted, grantable)
    this.#give(cap, desired & grantable)
    if (wanted !== 0) cap.wantedSeq = cap.seq
    return cap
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
    if (cap.pending & WRITE && !(before & WRITE)) this.#host.prepareWriter(cap.inode)
  }
  /** Sends a grant with unchanged caps, to deliver other changes to the inode. */
  resend(cap: HeldCap): void {
    this.#nextSeq(cap)
    this.#host.sendCap(cap, 'grant')
  }
  #nextSeq(cap: HeldCap): void {
    cap.seq++
    if (this.revoking.has(cap)) this.#sent.get(cap)?.push({ seq: cap.seq, caps: cap.pending })
  }

  /** Queues a client's request for caps that it needs and does not hold. */
  ask(cap: HeldCap, wanted: number, ticket: number): void {
    const { inode } = cap
    if (!inode.isFile) return
    const grant = wanted & WRITE ? FILE : wanted & READ ? READ : 0
    if (grant === 0 || (grant & ~cap.pending) === 0) return
    const earlier = inode.demands.findIndex((d) => d.client === cap.client && d.grant !== 0)
    if (earlier >= 0) {
      if (((inode.demands[earlier] as Demand).grant & grant) === grant) return
      inode.demands.splice(earlier, 1)
    }
    inode.demands.push({ ticket, client: cap.client, deny: grant & WRITE ? FILE : WRITE, grant })
    this.#evaluate(inode)
  }

  /**
   * Returns true if no other client holds any of the `deny` bits. Otherwise records a demand under `ticket`, revokes the bits and returns
   * false.
   */
  demand(inode: Inode, deny: number, client: number, ticket: number): boolean {
    const mine = inode.demands.find((d) => d.ticket === ticket && d.grant === 0)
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
  /** Removes the demand of a finished task. */
  release(inode: Inode, ticket: number): void {
    const at = inode.demands.findIndex((d) => d.ticket === ticket)
    if (at < 0) return
    inode.demands.splice(at, 1)
    this.evaluate(inode)
  }

  /** Re-evaluates an inode's demands after a change, and wakes the tasks that wait for it. */
  evaluate(inode: Inode): void {
    this.#evaluate(inode)
    this.#host.wake(inode)
  }
  /** Revokes the caps that demands deny, and grants the requests that can now be satisfied. */
  #evaluate(inode: Inode): void {
    for (const demand of [...inode.demands]) {
      if (!inode.demands.includes(demand)) continue
      for (const cap of inode.caps.values()) {
        if (demand.client !== 0 && cap.client === demand.client) continue
        // Grant this client's older request first, so that it can use the caps that it waited for.
        if (inode.demands.some((d) => d.client === cap.client && d.grant !== 0 && d.ticket < demand.ticket)) continue
        if (cap.pending & demand.deny) this.#revoke(cap, cap.pending & demand.deny)
      }
      if (demand.grant === 0) continue
      const asker = inode.caps.get(demand.client)
      if (!asker) {
        inode.demands.splice(inode.demands.indexOf(demand), 1)
        continue
      }
      const grantable = this.#grantable(inode, demand.client, demand.ticket)
      if ((demand.grant & ~grantable) !== 0 || asker.issued & ~asker.pending & demand.grant) continue
      inode.demands.splice(inode.demands.indexOf(demand), 1)
      this.#give(asker, demand.grant | (asker.wanted & READ ? READ : 0))
      this.#host.sendCap(asker, 'grant')
    }
  }
  #revoke(cap: HeldCap, bits: number): void {
    // A writer that loses one write cap loses all of them, so that other clients can read.
    const file = bits & FILE && cap.pending & WRITE && bits & WRITE ? WRITE : 0
    if (!this.revoking.has(cap)) {
      this.revoking.add(cap)
      this.#sent.set(cap, [])
      cap.revokedAt = this.#host.monoMs
    }
    cap.pending &= ~(bits | file)
    this.#nextSeq(cap)
    this.#host.sendCap(cap, 'revoke')
  }

  /** Records the caps that the client reports keeping, as of the message with this `seq`. */
  kept(cap: HeldCap, seq: number, caps: number): void {
    const before = cap.issued
    if (seq >= cap.seq) {
      cap.issued &= caps | Cap.pin
      cap.pending &= cap.issued
      // The client has seen every message, so it holds exactly the pending caps.
      cap.issued = cap.pending
      this.#settled(cap)
    } else {
      const sent = this.#sent.get(cap)
      if (!sent) return
      const later = sent.filter((t) => t.seq > seq)
      if (later.length === sent.length) return
      this.#sent.set(cap, later)
      cap.issued &= later.reduce((bits, t) => bits | t.caps, caps | Cap.pin | cap.pending)
      if (cap.issued === cap.pending) this.#settled(cap)
    }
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

/** Returns whether any client may be writing to the inode. */
export function hasWriter(inode: Inode): boolean {
  for (const cap of inode.caps.values()) if (cap.issued & WRITE) return true
  return false
}
