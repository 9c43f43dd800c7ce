// Unsafe requests (as in Ceph): changes that the MDS has acknowledged but not yet journaled. The client keeps them until they are safe, so
// that a new MDS can replay any that are missing from the journal. Sync waits for them here.

import type { pb } from '../../../../proto/mod.ts'
import { ownCopy } from '../../../base/mod.ts'
import { codeOf, Errno } from '../errors.ts'
import type { Reply, Request } from './types.ts'

interface Change {
  readonly request: Request
  /** The journal event number that the replying MDS assigned. */
  readonly event: number
  readonly made: number
  readonly stamp: pb.TimeSpec.$Properties | undefined
  /** The request was resent to a new MDS, which will reply when it is safe. */
  replayed: boolean
  readonly voucher: Voucher | undefined
}
/**
 * A signed record of a file's creation (MdsVoucher), written with the file's first data. It lets a new MDS re-create the file if both the
 * journal and the client have lost it.
 */
export interface Voucher {
  readonly tid: number
  /** Undefined once the voucher is in RADOS or the file is safe without it. */
  data: Uint8Array | undefined
}
/** The maximum number of failed replays that are remembered. */
const LOST_MAX = 1000

export class UnsafeChanges {
  /** Indexed by tid, in event order. */
  readonly #changes = new Map<number, Change>()
  readonly #waiters = new Map<number, (() => void)[]>()
  readonly #lost = new Map<number, Errno>()
  readonly #onSafe: (tid: number) => void
  #newest = 0

  constructor(onSafe: (tid: number) => void) {
    this.#onSafe = onSafe
  }
  /** The tid of the newest unsafe change, or 0 if there is none. */
  get newest(): number {
    return this.#changes.has(this.#newest) ? this.#newest : 0
  }

  add(tid: number, request: Request, { event, created, target, dir, voucher: data }: Reply): void {
    this.#newest = tid
    const made = created ? (target?.ino ?? 0) : 0
    // Copy the data, because it is a view of a receive buffer.
    const voucher = data.byteLength > 0 && this.isIndependent(request) ? { tid, data: ownCopy(data) } : undefined
    this.#changes.set(tid, { request, event, made, stamp: dir?.mtime ?? undefined, replayed: false, voucher })
  }
  voucherOf(tid: number): Voucher | undefined {
    return this.#changes.get(tid)?.voucher
  }
  /**
   * Returns whether this name could be created even if all unsafe changes were lost: none of them touched the name or created its
   * directory.
   */
  isIndependent({ ino, path }: Pick<Request, 'ino' | 'path'>): boolean {
    for (const { request: other, made } of this.#changes.values()) {
      if (made === ino || (other.ino === ino && other.path === path) || (other.ino2 === ino && other.path2 === path)) return false
    }
    return true
  }
  /** Marks all changes up to this journal event as safe. */
  safe(event: number): void {
    for (const [tid, change] of this.#changes) {
      if (change.replayed || change.event > event) return
      this.#settle(tid)
    }
  }
  /** Handles a new MDS's reply to a replayed change, which is now journaled or has failed. Returns false if the tid is unknown. */
  replayed(tid: number, result: number): boolean {
    if (!this.#changes.has(tid)) return false
    if (result < 0 && this.#lost.size < LOST_MAX)
      this.#lost.set(tid, new Errno('EIO', `a change was lost in an MDS failover: its replay failed with ${codeOf(result)}`))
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

  /** Returns the event that the client must ask the MDS to journal for this change, or 0 if the MDS will report it unasked. */
  eventOf(tid: number): number {
    const change = this.#changes.get(tid)
    return change && !change.replayed && !change.request.sync ? change.event : 0
  }
  /** Resolves once this change and all earlier changes are safe. @throws Errno EIO if the change was lost. */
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

  /** Returns the requests for a new MDS to replay. */
  reconnect(): pb.ClientRequest.$Properties[] {
    return [...this.#changes].map(([tid, change]) => {
      change.replayed = true
      const { request, event, made, stamp } = change
      return { ...request, tid, event, made, replayed: true, ...(stamp && { stamp }) }
    })
  }
  /** Wakes all waiters after the session is lost. */
  clear(): void {
    this.#changes.clear()
    for (const waiters of this.#waiters.values()) for (const resolve of waiters) resolve()
    this.#waiters.clear()
  }
}
