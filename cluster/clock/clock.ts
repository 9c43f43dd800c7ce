// The clock of an in-process cluster. Tests move it with `advance`, or with fake timers that replace Date.
//
// Guarantees:
// - Wall time jumps immediately. That alone expires presigned URLs, locks, retention periods, lifecycle rules and blocklist entries.
// - Timers catch up in leaps, by at most TIMER_CATCH_UP_MS_MAX. This affects watches, MDS sessions and tickets. Clients and daemons on this
//   clock renew first, so only unresponsive peers time out.
// - Monitors see only the wall time. Their leases are among themselves, and a leap would only cause an election.
//
//   each leap:    clients renew -> daemons renew their leases and reply -> disconnected clients reconnect -> daemons run their timeouts
//   at the end:   steps shorter than any grace period, during which a paused or partitioned daemon is detected
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises'
import { type AbortOptions, SepiolaError } from '../../src/base/mod.ts'
import type { Clock, Env } from '../../src/env/mod.ts'
import { abortable } from '../abortable.ts'
import { LeapingTimers } from './leaping-timers.ts'

/** The clock of an in-process cluster, available as `cluster.clock`. */
export interface ClusterClock {
  /** Returns the cluster's time, in milliseconds since 1970. */
  now(): number
  /**
   * Moves the clock forward, and resolves when the work that became due has run, including lifecycle rules. The date moves by the full
   * amount, but one call runs at most 90 minutes of timers.
   * @throws SepiolaError EINVAL.
   */
  advance(ms: number, options?: AbortOptions): Promise<void>
  /**
   * Sets the time. A later time has the same effect as `advance`. An earlier time changes only the date, and does not bring back anything
   * that has expired.
   * @throws SepiolaError EINVAL.
   */
  set(time: Date | number, options?: AbortOptions): Promise<void>
}

export type Lane = 'monitor' | 'daemon' | 'client'

/** Longer than every default interval, of which the one-hour ticket lifetime is the longest. Beyond this only the date moves. */
const TIMER_CATCH_UP_MS_MAX = 90 * 60_000
/** More than half the ticket lifetime, so that each leap renews tickets, and less than the whole lifetime. */
const LEAP_MAX_MS = 45 * 60_000
/** A client whose ticket has expired reconnects after a short delay, so it gets several small steps before timeouts run. */
const NUDGE_MS = 150
const NUDGES = 8
const STEP_MS = 500
const STEPPED_MS = 3000
/** The tolerance for Date, which has whole milliseconds and is read slightly before the real time. */
const NOISE_MS = 5
/** Beyond this offset, clients' clocks are no longer expected to agree with the cluster's. */
const MOVED_MS = 60_000
const QUIET_TURNS_MAX = 100
/** S3 dates have four-digit years. */
const LATEST_MS = Date.UTC(9999, 0, 1)

const realNow = (): number => performance.timeOrigin + performance.now()

export class MovableClock implements ClusterClock {
  readonly #source: () => number
  readonly #afterMove: () => Promise<void>
  readonly #timers: Readonly<Record<'daemon' | 'client', LeapingTimers>>
  #offsetMs = 0
  #leaptMs = 0
  /** The difference between the source and the real time at the last reading. */
  #skewMs: number
  #isMoved = false
  /** The wall time that has passed and that timers have not yet caught up with. */
  #owedMs = 0
  #moving: Promise<void> | undefined
  /** A counter of activity. Any code that handles a message reads the clock or sends something. */
  #activity = 0

  /**
   * @param source the base time, usually from Date, which may be faked.
   * @param afterMove waits for the work that has become due.
   */
  constructor(real: Pick<Env, 'timers'>, source: () => number, afterMove: () => Promise<void>) {
    this.#source = source
    this.#afterMove = afterMove
    this.#skewMs = source() - realNow()
    const timers = () =>
      new LeapingTimers(
        real.timers,
        () => performance.now() + this.#leaptMs,
        () => this.#activity++,
      )
    this.#timers = { daemon: timers(), client: timers() }
  }

  now(): number {
    const given = this.#source()
    const skewMs = given - realNow()
    const passedMs = skewMs - this.#skewMs
    this.#skewMs = skewMs
    if (Math.abs(skewMs + this.#offsetMs) > MOVED_MS) this.#isMoved = true
    // Removing fake timers does not count as time passing.
    if (passedMs > NOISE_MS && Math.abs(skewMs) > NOISE_MS) void this.#catchUp(passedMs)
    return given + this.#offsetMs
  }

  advance(ms: number, options?: AbortOptions): Promise<void> {
    return abortable(options, () => this.#advance(ms))
  }
  async #advance(ms: number): Promise<void> {
    if (typeof ms !== 'number' || !(ms >= 0))
      throw new SepiolaError('EINVAL', `cannot advance the clock by ${String(ms)}: expected a number of milliseconds, 0 or more`)
    this.#check(this.now() + ms)
    this.#offsetMs += Math.round(ms)
    await this.#catchUp(ms)
  }

  set(time: Date | number, options?: AbortOptions): Promise<void> {
    return abortable(options, () => this.#set(time))
  }
  async #set(time: Date | number): Promise<void> {
    const byMs = Math.round(this.#check(typeof time === 'object' ? Number(time) : time) - this.now())
    this.#offsetMs += byMs
    await this.#catchUp(Math.max(0, byMs))
  }
  #check(ms: number): number {
    if (typeof ms === 'number' && ms >= 0 && ms < LATEST_MS) return ms
    throw new SepiolaError(
      'EINVAL',
      `cannot set the clock to ${String(ms)}: expected a Date or milliseconds since 1970, up to the year 9998`,
    )
  }

  /** The total offset from `advance` and `set`. Snapshots include it. */
  get offsetMs(): number {
    return this.#offsetMs
  }
  set offsetMs(ms: number) {
    this.#offsetMs = ms
  }

  /** Resolves when the timers have caught up with the wall time. Undefined if they already have. */
  get moving(): Promise<void> | undefined {
    this.now()
    return this.#moving
  }

  /** Returns an Env that uses this clock. */
  lane(env: Env, lane: Lane): Env {
    const self = this
    const clock: Clock = {
      now: () => this.now(),
      monotonic: () => {
        this.#activity++
        return performance.now() + (lane === 'monitor' ? 0 : this.#leaptMs)
      },
      get isMoved() {
        return self.#isMoved
      },
    }
    return { ...env, clock, timers: lane === 'monitor' ? env.timers : this.#timers[lane] }
  }

  #catchUp(ms: number): Promise<void> {
    this.#owedMs = Math.min(TIMER_CATCH_UP_MS_MAX, this.#owedMs + ms)
    this.#moving ??= this.#follow()
    return this.#moving
  }
  async #follow(): Promise<void> {
    // Let the code that has just read the clock finish first.
    await turn()
    do {
      while (this.#owedMs > 0) await (this.#owedMs > 2 * STEPPED_MS ? this.#leap() : this.#step(STEP_MS))
      await this.#afterMove()
    } while (this.#owedMs > 0)
    this.#moving = undefined
  }
  async #leap(): Promise<void> {
    const { daemon } = this.#timers
    daemon.hold()
    await this.#step(Math.min(LEAP_MAX_MS, this.#owedMs - STEPPED_MS - NUDGES * NUDGE_MS))
    daemon.release('periodic')
    await this.#quiet()
    for (let n = 0; n < NUDGES; n++) await this.#step(NUDGE_MS)
    daemon.release('all')
    await this.#quiet()
    // The next leap would time out the work that this one has begun.
    await this.#afterMove()
  }
  async #step(ms: number): Promise<void> {
    const byMs = Math.min(ms, this.#owedMs)
    this.#owedMs -= byMs
    this.#leaptMs += byMs
    this.#timers.client.follow()
    this.#timers.daemon.follow()
    await this.#quiet()
  }
  /** Resolves when the messages in flight have been handled. */
  async #quiet(): Promise<void> {
    for (let turns = 0, seen = -1; seen !== this.#activity && turns < QUIET_TURNS_MAX; turns++) {
      seen = this.#activity
      await sleep(1)
      await turn()
    }
  }
}
