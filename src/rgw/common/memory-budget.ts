// The gateway's memory budget: one limit for the data of all uploads, downloads, copies, listings and request documents.
//
// - Every request has an account. Closing the account releases all that the request holds, however the request ended.
// - A transfer never waits for memory. It may hold as much as is still free, and always a minimum, so it continues in smaller pieces.
// - Work that cannot be split, such as a listing, waits in a queue, with a timeout. Requests that wait while they hold memory could
//   block each other, so they may pass the queue.
// - When memory is short, stalled clients give theirs up: a download drops what it can read again, and an upload writes out what it has.
//   A client whose memory cannot be freed in this way is evicted, but only while other requests are waiting.
import { ChurnSet, floorPowerOfTwo } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import { S3Error } from './errors.ts'

/** Every transfer may hold this much, even when the budget is exhausted. */
export const MINIMUM_BYTES = 64 << 10
/** A client that has made no progress for this long is stalled. The time shrinks as the queue grows. */
const STALLED_MS = 1000
/** A client is evicted only if it has stalled this long, and a request has waited this long. */
const EVICT_MS = 500
/** Eviction is worthwhile for a client that holds more than this, and if such clients hold this part of the budget together. */
const EVICT_MIN_BYTES = 2 * MINIMUM_BYTES
const EVICT_MIN_SHARE = 1 / 8
/** The part of the budget that may be in use even if no request runs: the read buffers of connections, and the bodies that they read ahead. */
const STANDING_SHARE = 3 / 8
const RECLAIM_EVERY_MS = 25
const QUEUE_TIMEOUT_MS = 30_000

/** Memory that is held until a client sends or reads more. */
export interface Reclaimable {
  /** When the client last made progress, by the monotonic clock. */
  readonly sinceMs: number
  /** Frees what can be freed without failing the request. */
  shed?(): void
  /** Fails the request, which frees all that the account holds. */
  readonly eviction?: { readonly account: MemoryAccount; evict(): void }
}

interface Waiter {
  readonly bytes: number
  readonly sinceMs: number
  readonly timeoutMs: number
  readonly account: MemoryAccount
  readonly resolve: (isGranted: boolean) => void
}

export const memoryExhausted = (): S3Error =>
  new S3Error('SlowDown', 'The gateway does not have enough free memory for this request. Try again.')

export class MemoryBudget {
  readonly maxBytes: number
  usedBytes = 0
  peakBytes = 0
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #watched = new ChurnSet<Reclaimable>()
  #queue: Waiter[] = []
  #queuedBytes = 0
  #timer: TimerHandle | undefined
  #reclaimedMs = Number.NEGATIVE_INFINITY

  constructor(env: Pick<Env, 'clock' | 'timers'>, maxBytes: number) {
    this.#env = env
    this.maxBytes = maxBytes
  }

  /** The bytes that transfers may share. The first request in the queue has its bytes set aside. */
  get freeBytes(): number {
    return Math.max(0, this.maxBytes - this.usedBytes - (this.#queue[0]?.bytes ?? 0))
  }
  get isIdle(): boolean {
    return this.usedBytes === 0 && this.#queue.length === 0 && this.#watched.size === 0
  }
  now(): number {
    return this.#env.clock.monotonic()
  }

  open(): MemoryAccount {
    return new MemoryAccount(this)
  }

  /** Whether half of the budget would still be free without these bytes. */
  isPlentiful(bytes: number): boolean {
    return this.freeBytes - bytes >= this.maxBytes / 2
  }

  /** The size of a buffer that only adds speed: up to `bytes`, a small part of what is free, and possibly 0. */
  spare(bytes: number): number {
    return Math.max(0, Math.min(bytes, Math.floor((this.freeBytes - this.maxBytes / 4) / 16)))
  }

  watch(held: Reclaimable): void {
    this.#watched.add(held)
  }
  unwatch(held: Reclaimable): void {
    this.#watched.delete(held)
  }

  /** For `MemoryAccount`. */
  change(bytes: number): void {
    this.usedBytes += bytes
    if (this.usedBytes > this.peakBytes) this.peakBytes = this.usedBytes
    if (bytes < 0 && this.#queue.length > 0) this.#grant()
  }

  /** For `MemoryAccount`. @returns true, without a promise, if the bytes are free now. */
  enqueue(account: MemoryAccount, wanted: number, timeoutMs: number): true | Promise<boolean> {
    // A reservation that is larger than half of the budget must not wait for every other request to end.
    const bytes = Math.min(wanted, this.maxBytes / 2)
    if (wanted <= MINIMUM_BYTES || (this.#queue.length === 0 && this.usedBytes + bytes <= this.maxBytes)) {
      account.charge(wanted)
      return true
    }
    return new Promise((resolve) => {
      const granted = (isGranted: boolean): void => {
        if (isGranted) account.charge(wanted)
        resolve(isGranted)
      }
      this.#queue.push({ bytes, sinceMs: this.now(), timeoutMs, account, resolve: granted })
      this.#queuedBytes += bytes
      this.#timer ??= this.#env.timers.every(RECLAIM_EVERY_MS, () => this.#tick())
      this.reclaim()
    })
  }

  /** Reclaims memory from stalled clients until half of the budget is free. */
  reclaim(): void {
    const now = this.now()
    if (now - this.#reclaimedMs < RECLAIM_EVERY_MS / 2) return
    this.#reclaimedMs = now
    const stalledMs = STALLED_MS / (1 + (4 * this.#queuedBytes) / this.maxBytes)
    for (const held of this.#watched) {
      if (this.freeBytes > this.maxBytes / 2) return
      if (now - held.sinceMs >= stalledMs) held.shed?.()
    }
  }

  #grant(): void {
    for (let next = this.#queue[0]; next && this.usedBytes + next.bytes <= this.maxBytes; next = this.#queue[0]) {
      this.#queue.shift()
      this.#queuedBytes -= next.bytes
      next.resolve(true)
    }
  }

  /**
   * The queue may be stuck if the memory that its first request needs is held by requests in the queue. Those then proceed out of turn, as
   * far as the budget allows without counting what the other waiting requests hold. Requests that hold nothing stay, which bounds the excess.
   */
  #unblock(): void {
    const [first] = this.#queue
    let heldBytes = this.#queue.reduce((sum, { account }) => sum + account.bytes, 0)
    if (!first || heldBytes + first.bytes <= (1 - STANDING_SHARE) * this.maxBytes) return
    for (const waiter of this.#queue.filter(({ account }) => account.bytes > 0)) {
      const othersBytes = heldBytes - waiter.account.bytes
      if (this.usedBytes - othersBytes + waiter.bytes > this.maxBytes) continue
      heldBytes = othersBytes
      this.#queue.splice(this.#queue.indexOf(waiter), 1)
      this.#queuedBytes -= waiter.bytes
      waiter.resolve(true)
    }
  }

  #tick(): void {
    const now = this.now()
    this.#queue = this.#queue.filter((waiter) => {
      if (!waiter.account.isAbandoned && now - waiter.sinceMs < waiter.timeoutMs) return true
      this.#queuedBytes -= waiter.bytes
      waiter.resolve(false)
      return false
    })
    this.#grant()
    this.#unblock()
    if (this.#queue.length > 0) this.reclaim()
    const [first] = this.#queue
    if (!first) {
      this.#timer?.cancel()
      this.#timer = undefined
    } else if (now - first.sinceMs >= EVICT_MS) this.#evict(now)
  }

  /** Evicts at most one client for each request in the queue, starting with the clients that have stalled longest. */
  #evict(now: number): void {
    const stalled = [...this.#watched].filter(
      (held) => (held.eviction?.account.bytes ?? 0) > EVICT_MIN_BYTES && now - held.sinceMs >= EVICT_MS,
    )
    // Otherwise the queue is waiting for requests that are making progress.
    if (stalled.reduce((sum, { eviction }) => sum + (eviction?.account.bytes ?? 0), 0) < EVICT_MIN_SHARE * this.maxBytes) return
    for (const held of stalled.sort((a, b) => a.sinceMs - b.sinceMs).slice(0, this.#queue.length)) {
      this.#watched.delete(held)
      held.eviction?.evict()
    }
  }
}

/** The share of the budget that one request or background task holds. */
export class MemoryAccount implements Disposable {
  readonly budget: MemoryBudget
  bytes = 0
  /** Set when the client has disconnected. The request then leaves the queue. */
  isAbandoned = false
  #isClosed = false
  #watched: Reclaimable[] | undefined
  /** The largest piece that a transfer may take next. It drops to the minimum when the client stalls, and doubles with each piece. */
  #pieceBytes = Number.POSITIVE_INFINITY

  constructor(budget: MemoryBudget) {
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

  /** Charges the next piece of a transfer, without waiting. @returns its size: `bytes`, or less if memory is short. */
  takePiece(bytes: number): number {
    const wanted = Math.min(bytes, this.#pieceBytes)
    if (wanted > MINIMUM_BYTES && !this.hasShareFor(wanted)) this.budget.reclaim()
    const share = floorPowerOfTwo((this.budget.freeBytes - this.bytes) / 2)
    const size = Math.min(wanted, Math.max(MINIMUM_BYTES, share))
    this.#pieceBytes *= 2
    this.charge(size)
    return size
  }

  /** Charges a piece that is read before the client needs it. @returns false if memory is not plentiful, or the client is slow. */
  takeAhead(bytes: number): boolean {
    if (4 * bytes > this.#pieceBytes || !this.budget.isPlentiful(bytes)) return false
    this.charge(bytes)
    return true
  }

  /** The client has stalled: the next pieces are small. */
  slowDown(): void {
    this.#pieceBytes = MINIMUM_BYTES
  }

  /** Waits until the bytes are free, and charges them. @returns false after the timeout, or if the client disconnects. */
  tryReserve(bytes: number, timeoutMs: number): true | Promise<boolean> {
    return this.budget.enqueue(this, bytes, timeoutMs)
  }
  /** As `tryReserve`, for work that cannot proceed without the memory. @throws S3Error SlowDown. */
  async reserve(bytes: number): Promise<void> {
    if (!(await this.tryReserve(bytes, QUEUE_TIMEOUT_MS))) throw memoryExhausted()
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

  /** Releases everything. Later charges and releases, by work that is still ending, have no effect. */
  close(): void {
    for (const held of this.#watched ?? []) this.budget.unwatch(held)
    this.release(this.bytes)
    this.#isClosed = true
    this.isAbandoned = true
  }
  [Symbol.dispose](): void {
    this.close()
  }
}
