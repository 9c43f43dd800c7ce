// How long the monitors' disks take to sync. Votes, promises and acceptances are sent only after a sync, so fixed timeouts would keep
// monitors with slow disks electing forever. The timeouts therefore grow with the syncs, and a monitor whose disk is far
// slower than a majority's is left out. The leases keep their length, so safety does not depend on these times.
import { majorityOf } from './quorum.ts'
import type { PaxosConfig } from './types.ts'

/** An election waits for two syncs in a row, and each may take twice as long as the last. */
const TIMEOUT_SYNCS = 4
/** A longer sync counts as this long, so that no timeout grows beyond ten seconds. */
const SYNC_MS_MAX = 2500
/** The weight of a slow sync halves in this time. */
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
  readonly #reports = new Map<number, Sync>()

  constructor(config: PaxosConfig) {
    this.#config = config
  }

  /** Returns the duration of this monitor's slowest recent sync, in whole milliseconds. */
  ownMs(now: number): number {
    return Math.floor(this.#slowest.tookMs * 0.5 ** ((now - this.#slowest.at) / HALF_LIFE_MS))
  }

  synced(tookMs: number, now: number): void {
    if (tookMs > this.ownMs(now)) this.#slowest = { tookMs: Math.min(tookMs, SYNC_MS_MAX), at: now }
  }

  /** Records another monitor's `ownMs`. */
  reported(rank: number, tookMs: number, now: number): void {
    this.#reports.set(rank, { tookMs: Math.min(tookMs, SYNC_MS_MAX), at: now })
  }

  /** Called when ranks are reassigned. */
  renumber(): void {
    this.#reports.clear()
  }

  /** Returns the timeout, or more if a monitor that is not too slow needs more. */
  extend(timeoutMs: number, now: number): number {
    const times = this.#times(now)
    const limitMs = this.#limitMs(times)
    return Math.max(timeoutMs, TIMEOUT_SYNCS * (times.findLast((tookMs) => tookMs <= limitMs) as number))
  }

  /** Returns true if a majority would be much faster without that monitor. */
  isTooSlow(rank: number, now: number): boolean {
    return (this.#reports.get(rank)?.tookMs ?? 0) > this.#limitMs(this.#times(now))
  }

  /** Returns the sync times of the running monitors, in ascending order. */
  #times(now: number): number[] {
    const times = [this.ownMs(now)]
    for (const { tookMs, at } of this.#reports.values()) if (now - at < REPORT_LEASES * this.#config.leaseMs) times.push(tookMs)
    return times.sort((a, b) => a - b)
  }

  /** The monitors wait for syncs of a lease period, and for twice the time that the fastest majority needs. */
  #limitMs(times: readonly number[]): number {
    const { count, leaseMs } = this.#config
    return Math.max(leaseMs, 2 * (times.slice(0, majorityOf(count)).at(-1) as number))
  }
}
