// StartDeadline: decides when a start has waited long enough. A slow machine is not a failure, so only time without progress counts.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { findCause } from '../../src/base/causes.ts'
import { SepiolaError } from '../../src/base/mod.ts'

export const POLL_MS = 100
const FAST_POLLS = 25
/** The delay between status polls. The first polls are fast because most startups finish within a few of them. */
export const pause = (polls: number): Promise<void> => sleep(polls < FAST_POLLS ? 4 : 25)

/** The time for which a status must stay unchanged before a start stops waiting for HEALTH_OK. */
export const SETTLED_MS = 2000
const IDLE_MS = 60_000
/** The time without progress after which a cluster that keeps running anyway is reported as started. */
export const STUCK_MS = 3000
/** A longer gap between two checks means that this process was suspended or starved, and so were its daemons. */
const GAP_MS_MAX = 1000
/** The number of recent states that are remembered. A cluster that alternates between them makes no progress. */
const STATES_MAX = 1000

export class StartDeadline {
  readonly #now: () => number
  readonly #endMs: number | undefined
  readonly #seen = new Set<string>()
  #checkedAt: number
  #idleMs = 0

  /** @param timeoutMs a fixed limit for the whole start, which replaces the limit on time without progress. */
  constructor(timeoutMs: number | undefined, now = (): number => performance.now()) {
    this.#now = now
    this.#checkedAt = now()
    this.#endMs = timeoutMs === undefined ? undefined : now() + timeoutMs
  }

  /** Records the state of the start. A state that has not been seen before is progress. */
  note(state: string): void {
    if (this.#seen.has(state)) return
    if (this.#seen.size >= STATES_MAX) this.#seen.clear()
    this.#seen.add(state)
    this.#checkedAt = this.#now()
    this.#idleMs = 0
  }

  /** Must be called at least once a second. */
  tick(): void {
    const now = this.#now()
    this.#idleMs += Math.min(now - this.#checkedAt, GAP_MS_MAX)
    this.#checkedAt = now
  }
  /** The time since the last progress. */
  get idleMs(): number {
    this.tick()
    return this.#idleMs
  }
  get isOver(): boolean {
    return this.#endMs === undefined ? this.idleMs >= IDLE_MS : this.#now() >= this.#endMs
  }
}

/** Repeats a step of the start after each timeout, for as long as `mayRepeat` allows. */
export async function retryOnTimeout<T>(step: () => Promise<T>, mayRepeat: () => boolean): Promise<T> {
  for (;;) {
    try {
      return await step()
    } catch (error) {
      const code = error instanceof SepiolaError ? (findCause(error, 'exit-code') ?? error).code : undefined
      if (code !== 'ETIMEDOUT' || !mayRepeat()) throw error
    }
  }
}
