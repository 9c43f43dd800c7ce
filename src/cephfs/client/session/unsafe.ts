// Changes that the MDS has answered and not journaled yet (Ceph's unsafe requests). They are kept until they are safe: an MDS that takes over has those done
// again that its predecessor's journal lost. Whoever syncs waits for them here.
import type { pb } from '../../../../proto/mod.ts'
import { codeOf, Errno } from '../errors.ts'
import type { Reply, Request } from './types.ts'

interface Change {
  readonly request: Request
  /** In the journal of the MDS that answered. */
  readonly event: number
  readonly made: number
  readonly stamp: pb.TimeSpec.$Properties | undefined
  /** Another MDS has it now, and will say itself when it is safe. */
  replayed: boolean
  readonly voucher: Voucher | undefined
}
/** Written along with a new file's first data, it lets an MDS make the file again that has heard of it from nobody (MdsVoucher). */
export interface Voucher {
  readonly tid: number
  /** Undefined: it is in RADOS, or the file is safe without it. */
  data: Uint8Array | undefined
}
/** Changes that could not be made again, at most so many. */
const LOST_MAX = 1000

export class UnsafeChanges {
  /** By tid, in the order of their events. */
  readonly #changes = new Map<number, Change>()
  readonly #waiters = new Map<number, (() => void)[]>()
  readonly #lost = new Map<number, Errno>()
  readonly #onSafe: (tid: number) => void
  #newest = 0

  constructor(onSafe: (tid: number) => void) {
    this.#onSafe = onSafe
  }
  /** 0: all is safe. */
  get newest(): number {
    return this.#changes.has(this.#newest) ? this.#newest : 0
  }

  add(tid: number, request: Request, { event, created, target, dir, voucher: data }: Reply): void {
    this.#newest = tid
    const made = created ? (target?.ino ?? 0) : 0
    // Copied: it is a view of a receive buffer.
    const voucher = data.byteLength > 0 && this.isIndependent(request) ? { tid, data: new Uint8Array(data) } : undefined
    this.#changes.set(tid, { request, event, made, stamp: dir?.mtime ?? undefined, replayed: false, voucher })
  }
  voucherOf(tid: number): Voucher | undefined {
    return this.#changes.get(tid)?.voucher
  }
  /** Whether a name could be made though all these changes were lost: none of them has freed it, or made its directory. */
  isIndependent({ ino, path }: Pick<Request, 'ino' | 'path'>): boolean {
    for (const { request: other, made } of this.#changes.values()) {
      if (made === ino || (other.ino === ino && other.path === path) || (other.ino2 === ino && other.path2 === path)) return false
    }
    return true
  }
  /** Every event up to this one is in the journal. */
  safe(event: number): void {
    for (const [tid, change] of this.#changes) {
      if (change.replayed || change.event > event) return
      this.#settle(tid)
    }
  }
  /** The MDS that took over has it in its journal, or says why it cannot. False: nothing is known of it. */
  replayed(tid: number, result: number): boolean {
    if (!this.#changes.has(tid)) return false
    if (result < 0 && this.#lost.size < LOST_MAX) this.#lost.set(tid, new Errno('EIO', `a change was lost: ${codeOf(result)}`))
    this.#settle(tid)
    return true
  }
  #settle(tid: number): void {
    const voucher = this.voucherOf(tid)
    if (voucher && !this.#lost.has(tid)) voucher.data = undefined
    this.#changes.delete(tid)
    this.#onSafe(tid)
    const waiters = this.#waiters.get(tid)
    this.#waiters.delete(tid)
    for (const resolve of waiters ?? []) resolve()
  }

  /** What to ask the MDS for so that this change becomes safe now; 0: nothing, the MDS will tell. */
  eventOf(tid: number): number {
    const change = this.#changes.get(tid)
    return change && !change.replayed && !change.request.sync ? change.event : 0
  }
  /** Resolves once it is safe, and all that was changed before it. @throws Errno EIO: it is lost. */
  async whenSafe(tid: number): Promise<void> {
    if (this.#changes.has(tid)) {
      await new Promise<void>((resolve) => {
        const waiters = this.#waiters.get(tid)
        if (waiters) waiters.push(resolve)
        else this.#waiters.set(tid, [resolve])
      })
    }
    const lost = this.#lost.get(tid)
    if (lost) throw lost
  }

  /** For the MDS that takes over. */
  reconnect(): pb.ClientRequest.$Properties[] {
    return [...this.#changes].map(([tid, change]) => {
      change.replayed = true
      const { request, event, made, stamp } = change
      return { ...request, tid, event, made, replayed: true, ...(stamp && { stamp }) }
    })
  }
  /** The session is gone: nobody will tell. */
  clear(): void {
    this.#changes.clear()
    for (const waiters of this.#waiters.values()) for (const resolve of waiters) resolve()
    this.#waiters.clear()
  }
}
