// How long the monitors' disks take to sync. Votes, promises and acceptances are sent only after a sync, so fixed timeouts would keep
// monitors with slow disks electing forever. The timeouts therefore grow with the syncs, and a monitor whose disk is far
// slower than a majority's is left out. The leases keep their length, so safety does not depend on these times.
import { majorityOf } from './quorum.ts'
import type { PaxosConfig } from './types.ts'

/** An election waits for two syncs in a row, and each may take twice as long as the last. */
const TIMEOUT_SYNCS = 4
/** No timeout is extended beyond this time. */
const TIMEOUT_MS_MAX = 20_000
/** The timeouts can allow for syncs of twice this length. */
const SYNC_MS_MAX = TIMEOUT_MS_MAX / TIMEOUT_SYNCS / 2
/** The weight of a slow sync halves in this time, unless it is the latest sync. */
const HALF_LIFE_MS = 5000
/** A monitor that has sent no report for this many lease periods cannot be part of a majority. */
const REPORT_LEASES = 2

interface Sync {
  readonly tookMs: number
  readonly at: number
}

export class SyncTimes {
  readonly #config: PaxosConfig
  #slowest: Sync = { tookMs: 0, at: Number.NEGATIVE_INFINITY }
  #latestMs = 0
  readonly #reports = new Map<number, Sync>()
  readonly #tooSlow = new Set<number>()

  constructor(config: PaxosConfig) {
    this.#config = config
  }

  /** Returns the duration of this monitor's slowest recent sync, in whole milliseconds. */
  ownMs(now: number): number {
    return Math.floor(Math.max(this.#latestMs, this.#fadedMs(now)))
  }
  #fadedMs(now: number): number {
    return this.#slowest.tookMs * 0.5 ** ((now - this.#slowest.at) / HALF_LIFE_MS)
  }

  get latestMs(): number {
    return this.#latestMs
  }

  /** Returns true if the latest sync delays the detection of a failed leader. The monitor must then measure again, even if it is idle. */
  get isSlow(): boolean {
    return this.#config.count > 1 && TIMEOUT_SYNCS * this.#latestMs > this.#config.leaseMs
  }

  synced(tookMs: number, now: number): void {
    this.#latestMs = tookMs
    if (tookMs > this.#fadedMs(now)) this.#slowest = { tookMs: Math.min(tookMs, SYNC_MS_MAX), at: now }
  }

  /** Records another monitor's `ownMs`. It is left out above twice the limit and returns below the limit, so that it does not flap. */
  reported(rank: number, tookMs: number, now: number): void {
    this.#reports.set(rank, { tookMs, at: now })
    const limitMs = this.#limitMs(now)
    if (tookMs > 2 * limitMs) this.#tooSlow.add(rank)
    else if (tookMs <= limitMs) this.#tooSlow.delete(rank)
  }

  /** Returns true if a majority is much faster without that monitor. */
  isTooSlow(rank: number): boolean {
    return this.#tooSlow.has(rank)
  }

  /** Returns true if this monitor's disk is slower than the limit, so that another monitor should lead. */
  lags(now: number): boolean {
    return this.ownMs(now) > this.#limitMs(now)
  }

  /** Called when ranks are reassigned. */
  renumber(): void {
    this.#reports.clear()
    this.#tooSlow.clear()
  }

  /** Returns the timeout, or more if this monitor needs more, or another monitor that is not too slow. */
  extend(timeoutMs: number, now: number): number {
    const others = this.#running(now).flatMap(([rank, { tookMs }]) => (this.isTooSlow(rank) ? [] : tookMs))
    return Math.max(timeoutMs, Math.min(TIMEOUT_MS_MAX, TIMEOUT_SYNCS * Math.max(this.ownMs(now), ...others)))
  }

  #running(now: number): [number, Sync][] {
    return [...this.#reports].filter(([, { at }]) => now - at < REPORT_LEASES * this.#config.leaseMs)
  }

  /** A lease period, or twice the time that the fastest majority needs if the timeouts allow that much. */
  #limitMs(now: number): number {
    const { count, leaseMs } = this.#config
    const times = [this.ownMs(now), ...this.#running(now).map(([, { tookMs }]) => tookMs)].sort((a, b) => a - b)
    const neededMs = Math.max(...times.slice(0, majorityOf(count)))
    return Math.max(leaseMs, neededMs, Math.min(2 * neededMs, SYNC_MS_MAX))
  }
}
