// A request's account with the memory budget (memory-budget.ts). Closing it releases all that the request holds, however the request ended.
import { SLOT_BYTES } from '../../base/mod.ts'
import { S3Error } from './errors.ts'
import type { Turns } from './turns.ts'

/** Every transfer may hold this much, even when the budget is exhausted. */
export const MINIMUM_BYTES = 64 << 10

/** Memory that is held until a client sends or reads more. */
export interface Reclaimable {
  /** When the client last made progress, by the monotonic clock. */
  readonly sinceMs: number
  /** Frees what can be freed without failing the request. */
  shed?(): void
  /** Fails the request, which frees all that the account holds. */
  readonly eviction?: { readonly account: MemoryAccount; evict(): void }
}

interface Releasable {
  release(): void
}

/** What an account and its holder use of `MemoryBudget`. */
export interface AccountBudget {
  readonly maxBytes: number
  readonly freeBytes: number
  /** A large transfer waits for its turn before it takes a piece. */
  readonly turns: Turns
  now(): number
  isPlentiful(bytes: number): boolean
  spare(bytes: number): number
  reclaim(): void
  watch(held: Reclaimable): void
  unwatch(held: Reclaimable): void
  change(bytes: number): void
  enqueue(account: MemoryAccount, bytes: number, timeoutMs?: number): true | Promise<boolean>
}

export const memoryExhausted = (): S3Error =>
  new S3Error('SlowDown', 'The gateway does not have enough free memory for this request. Try again.')

/** The share of the budget that one request or background task holds. */
export class MemoryAccount implements Disposable {
  readonly budget: AccountBudget
  bytes = 0
  /** Who sent the request, if that is known. The senders take turns in the budget's queue. */
  sender: string | undefined
  /** Set when the client has disconnected. The request then leaves the queue. */
  isAbandoned = false
  #isClosed = false
  #watched: Reclaimable[] | undefined
  #owned: Set<Releasable> | undefined
  /** While this is positive, it is the number of small pieces that a client must take after a stall. */
  #smallPieces = 0

  constructor(budget: AccountBudget) {
    this.budget = budget
  }

  /** Records memory that is in use already. */
  charge(bytes: number): void {
    if (this.#isClosed) return
    this.bytes += bytes
    this.budget.change(bytes)
  }
  release(bytes: number): void {
    this.charge(-bytes)
  }

  /** Whether the account may hold `bytes` more: no account holds more than remains free. */
  hasShareFor(bytes: number): boolean {
    return this.bytes + 2 * bytes <= this.budget.freeBytes
  }

  /** Charges the next piece of a transfer, without waiting. @returns its size: up to a slot, or up to the minimum if memory is short. */
  takePiece(bytes: number): number {
    const wanted = Math.min(bytes, this.#smallPieces-- > 0 ? MINIMUM_BYTES : SLOT_BYTES)
    if (wanted > MINIMUM_BYTES && !this.hasShareFor(wanted)) this.budget.reclaim()
    const size = this.hasShareFor(wanted) ? wanted : Math.min(wanted, MINIMUM_BYTES)
    this.charge(size)
    return size
  }

  /** Charges a piece that is read before the client needs it. @returns false if memory is not plentiful, or the client is slow. */
  takeAhead(bytes: number): boolean {
    if (this.#smallPieces > 0 || !this.budget.isPlentiful(bytes)) return false
    this.charge(bytes)
    return true
  }

  /** The client has stalled: the next pieces are small. */
  slowDown(): void {
    this.#smallPieces = SLOT_BYTES / MINIMUM_BYTES
  }

  /** Waits until the bytes are free, and charges them. @returns false after the timeout, or if the client disconnects. */
  tryReserve(bytes: number, timeoutMs: number): true | Promise<boolean> {
    return this.budget.enqueue(this, bytes, timeoutMs)
  }
  /** As `tryReserve`, for work that cannot proceed without the memory. @throws S3Error SlowDown. */
  async reserve(bytes: number): Promise<void> {
    if (!(await this.budget.enqueue(this, bytes))) throw memoryExhausted()
  }

  /** Offers memory to the budget until `unwatch`, or until the account is closed. */
  watch(held: Reclaimable): void {
    if (this.#isClosed) return
    this.#watched ??= []
    this.#watched.push(held)
    this.budget.watch(held)
  }
  unwatch(held: Reclaimable): void {
    this.#watched = this.#watched?.filter((other) => other !== held)
    this.budget.unwatch(held)
  }

  /** Releases a resource when the account is closed, unless `end` does that earlier. */
  own(resource: Releasable): void {
    if (this.#isClosed) resource.release()
    else this.#owned = (this.#owned ?? new Set()).add(resource)
  }
  end(resource: Releasable): void {
    if (this.#owned?.delete(resource)) resource.release()
  }

  /** Releases everything. Later charges and releases, by work that is still ending, have no effect. */
  close(): void {
    for (const held of this.#watched ?? []) this.budget.unwatch(held)
    for (const resource of this.#owned ?? []) resource.release()
    this.#owned = undefined
    this.release(this.bytes)
    this.#isClosed = true
    this.isAbandoned = true
  }
  [Symbol.dispose](): void {
    this.close()
  }
}
