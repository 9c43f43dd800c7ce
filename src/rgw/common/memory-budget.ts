// The gateway's memory budget: one limit for the data of all uploads, downloads, copies, listings and request documents.
//
// - Every request has an account. Closing the account releases all that the request holds, however the request ended.
// - A transfer never waits for memory. It may hold as much as is still free, and always a minimum, so it continues in smaller pieces.
// - Work that cannot be split, such as a listing, waits in a queue for as long as the queue moves. The minimums of many transfers can
//   fill the budget, so this work has a minimum too: on each thread, one overdue request at a time overdraws the budget.
// - The senders take turns in the queue, so a request does not wait for all that another sender has queued.
// - Requests that wait while they hold memory could block each other, so they may pass the queue.
// - When memory is short, stalled clients give theirs up: a download drops what it can read again, and an upload writes out what it has.
//   A client whose memory cannot be freed in this way is evicted, but only while other requests are waiting.
// - The threads of a gateway share the limit. Each has its own queue, and tickets order the requests of all queues.
import { ChurnSet } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import { type BudgetShare, BudgetTable, Figure } from './budget-table.ts'
import { type AccountBudget, MemoryAccount, MINIMUM_BYTES, type Reclaimable } from './memory-account.ts'
import { Turns } from './turns.ts'

export { type BudgetShare, newSharedBudget } from './budget-table.ts'

/** A client that has made no progress for this long is stalled. The time shrinks as the queue grows. */
const STALLED_MS = 1000
/** A client is evicted only if it has stalled this long, and a request has waited this long. */
const EVICT_MS = 500
/** A request may overdraw the budget if the queue has stood still this long. Stalled clients have given up their memory by then. */
const OVERDRAW_MS = STALLED_MS
/** Eviction is worthwhile for a client that holds more than this, and if such clients hold this part of the budget together. */
const EVICT_MIN_BYTES = 2 * MINIMUM_BYTES
const EVICT_MIN_SHARE = 1 / 8
/** The part of the budget that may be in use even if no request runs: the bodies that connections read ahead, and a margin. */
const STANDING_SHARE = 3 / 8
const RECLAIM_EVERY_MS = 25
/** A request fails if no request like it has got its memory for this long. */
const QUEUE_TIMEOUT_MS = 30_000

interface Waiter {
  readonly bytes: number
  readonly ticket: number
  /** The queue is sorted by rounds, and a sender has one request in each. */
  readonly round: number
  readonly sinceMs: number
  /** Undefined if the request cannot proceed without the memory. */
  readonly timeoutMs: number | undefined
  readonly account: MemoryAccount
  readonly resolve: (isGranted: boolean) => void
}

export class MemoryBudget implements AccountBudget {
  /** The limit for all threads together. */
  readonly maxBytes: number
  /** One thread's part of the limit. A fixed share that each thread counts by itself is a share of this. */
  readonly threadBytes: number
  /** The most that this thread has held. */
  peakBytes = 0
  readonly turns: Turns
  #ownBytes = 0
  readonly #table: BudgetTable
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #watched = new ChurnSet<Reclaimable>()
  readonly #queue: Waiter[] = []
  #queuedBytes = 0
  #timer: TimerHandle | undefined
  #overdraft: Waiter | undefined
  /** When a request without a timeout last got its memory in the ordinary way, and in any way. */
  #grantedMs = Number.NEGATIVE_INFINITY
  #movedMs = Number.NEGATIVE_INFINITY
  #reclaimedMs = Number.NEGATIVE_INFINITY

  constructor(env: Pick<Env, 'clock' | 'timers'>, maxBytes: number, share?: BudgetShare) {
    this.#env = env
    this.maxBytes = maxBytes
    this.turns = new Turns(env.timers)
    this.#table = new BudgetTable(share, () => {
      this.#advance()
      this.#shed()
    })
    this.threadBytes = Math.floor(maxBytes / this.#table.threads)
  }

  /** What all threads hold. */
  get usedBytes(): number {
    return this.#ownBytes + this.#table.ofOthers(Figure.used)
  }
  /** The bytes that transfers may share. The first request in each queue has its bytes set aside. */
  get freeBytes(): number {
    return Math.max(0, this.maxBytes - this.usedBytes - this.#firstBytes)
  }
  get #firstBytes(): number {
    return (this.#queue[0]?.bytes ?? 0) + this.#table.ofOthers(Figure.first)
  }
  get isIdle(): boolean {
    return this.#ownBytes === 0 && this.#queue.length === 0 && this.#watched.size === 0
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
    this.#ownBytes += bytes
    this.#table.set(Figure.used, this.#ownBytes)
    if (this.#ownBytes > this.peakBytes) this.peakBytes = this.#ownBytes
    if (bytes < 0 && this.#firstBytes > 0) this.#advance()
  }

  /** For `MemoryAccount`. @returns true, without a promise, if the bytes are free now. */
  enqueue(account: MemoryAccount, wanted: number, timeoutMs?: number): true | Promise<boolean> {
    // A reservation that is larger than half of the budget must not wait for every other request to end.
    const bytes = Math.min(wanted, this.maxBytes / 2)
    if (wanted <= MINIMUM_BYTES || (this.#firstBytes === 0 && bytes <= this.freeBytes)) {
      account.charge(wanted)
      return true
    }
    return new Promise((resolve) => {
      const granted = (isGranted: boolean): void => {
        if (isGranted) account.charge(wanted)
        resolve(isGranted)
      }
      this.#insert({ bytes, sinceMs: this.now(), timeoutMs, account, resolve: granted })
      this.#queuedBytes += bytes
      this.#advance()
      this.reclaim()
    })
  }

  /** A request that passes another takes that request's ticket, so that it also passes the later requests of the other threads. */
  #insert(waiter: Omit<Waiter, 'ticket' | 'round'>): void {
    const queue = this.#queue
    const previous = queue.findLast(({ account }) => account.sender === waiter.account.sender) ?? queue[0]
    const round = (previous?.round ?? 0) + 1
    const at = queue.findLastIndex((other) => other.round <= round) + 1
    queue.splice(at, 0, { ...waiter, round, ticket: queue[at]?.ticket ?? this.#table.nextTicket() })
  }

  /** Reclaims memory from the stalled clients of every thread until half of the budget is free. */
  reclaim(): void {
    if (this.#shed()) this.#table.wakeOthers()
  }

  /** @returns whether it has tried all of this thread's clients, and memory is still short. */
  #shed(): boolean {
    const now = this.now()
    if (now - this.#reclaimedMs < RECLAIM_EVERY_MS / 2) return false
    this.#reclaimedMs = now
    const stalledMs = STALLED_MS / (1 + (4 * this.#table.total(Figure.queued, this.#queuedBytes)) / this.maxBytes)
    for (const held of this.#watched) {
      if (this.freeBytes > this.maxBytes / 2) return false
      if (now - held.sinceMs >= stalledMs) held.shed?.()
    }
    return true
  }

  /** Grants what fits. The timer runs while a request waits on any thread. */
  #advance(): void {
    for (let next = this.#queue[0]; next && this.#fits(next); next = this.#queue[0]) this.#dequeue(next, true)
    this.#overdraw()
    const [first] = this.#queue
    this.#table.setFirst(first)
    if (!first || !this.#table.isOldest(first.ticket)) this.#table.offer(this.maxBytes - this.usedBytes)
    if (this.#firstBytes > 0) this.#timer ??= this.#env.timers.every(RECLAIM_EVERY_MS, () => this.#tick())
  }

  #fits({ bytes, ticket }: Waiter): boolean {
    return this.usedBytes + bytes <= this.maxBytes && this.#table.isOldest(ticket)
  }

  /** The request that has overdrawn the budget may do so again, because it could not end otherwise. */
  #overdraw(): void {
    if (this.#overdraft && this.#overdraft.account.bytes < this.#overdraft.bytes) this.#overdraft = undefined
    const holder = this.#overdraft?.account
    const next = this.#queue.find(({ account, timeoutMs }) => timeoutMs === undefined && (!holder || account === holder))
    if (!next || (!holder && this.now() - Math.max(next.sinceMs, this.#grantedMs) < OVERDRAW_MS)) return
    this.#overdraft ??= next
    this.#dequeue(next, true)
  }

  #dequeue(waiter: Waiter, isGranted: boolean): void {
    this.#queue.splice(this.#queue.indexOf(waiter), 1)
    this.#queuedBytes -= waiter.bytes
    waiter.resolve(isGranted)
    if (!isGranted || waiter.timeoutMs !== undefined) return
    this.#movedMs = this.now()
    if (waiter.account !== this.#overdraft?.account) this.#grantedMs = this.#movedMs
  }

  /**
   * The queue may be stuck if the memory that its first request needs is held by requests in the queue. Those then proceed out of turn, as
   * far as the budget allows without counting what the other waiting requests hold. Requests that hold nothing stay, which bounds the excess.
   */
  #unblock(): void {
    let heldBytes = this.#table.total(Figure.heldInQueue, heldBy(this.#queue))
    if (heldBytes + this.#firstBytes <= (1 - STANDING_SHARE) * this.maxBytes) return
    for (const waiter of this.#queue.filter(({ account }) => account.bytes > 0)) {
      const othersBytes = heldBytes - waiter.account.bytes
      if (this.usedBytes - othersBytes + waiter.bytes > this.maxBytes) continue
      heldBytes = othersBytes
      this.#dequeue(waiter, true)
    }
    this.#table.set(Figure.heldInQueue, heldBy(this.#queue))
  }

  #tick(): void {
    const now = this.now()
    const hasEnded = ({ account, sinceMs, timeoutMs }: Waiter): boolean =>
      account.isAbandoned || now >= (timeoutMs === undefined ? Math.max(sinceMs, this.#movedMs) + QUEUE_TIMEOUT_MS : sinceMs + timeoutMs)
    for (const waiter of this.#queue.filter(hasEnded)) this.#dequeue(waiter, false)
    this.#advance()
    this.#unblock()
    if (this.#queue.length > 0) this.reclaim()
    this.#evict(now)
    this.#advance()
    if (this.#firstBytes > 0) return
    this.#table.endWaiting()
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** Evicts about one client for each request in a queue that is overdue, starting with the clients that have stalled longest. */
  #evict(now: number): void {
    const isOverdue = now - (this.#queue[0]?.sinceMs ?? now) >= EVICT_MS
    const overdue = this.#table.total(Figure.overdue, isOverdue ? this.#queue.length : 0)
    if (overdue === 0) return
    const stalled = [...this.#watched].filter(
      (held) => (held.eviction?.account.bytes ?? 0) > EVICT_MIN_BYTES && now - held.sinceMs >= EVICT_MS,
    )
    const stalledBytes = this.#table.total(Figure.stalled, heldBy(stalled.flatMap(({ eviction }) => eviction ?? [])))
    // Otherwise the queue is waiting for requests that are making progress.
    if (stalledBytes < EVICT_MIN_SHARE * this.maxBytes) return
    for (const held of stalled.sort((a, b) => a.sinceMs - b.sinceMs).slice(0, Math.ceil(overdue / this.#table.threads))) {
      this.#watched.delete(held)
      held.eviction?.evict()
    }
  }
}

const heldBy = (holders: readonly { readonly account: MemoryAccount }[]): number =>
  holders.reduce((sum, { account }) => sum + account.bytes, 0)
