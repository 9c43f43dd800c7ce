// The clock of a cluster inside this process, which tests move: by `advance`, or by fake timers that replace Date.
//
// It promises
// - Wall time jumps at once. Expiry dates follow by that alone: signed URLs, locks, retention, lifecycle, the blocklist.
// - Intervals follow in leaps, for up to LIVED_MAX_MS: watches, sessions with an MDS, tickets. Whoever lives on this clock renews first, so that
//   only the silent lose anything.
// - Monitors have the wall time alone. Their leases are between themselves, and a leap would only make them vote.
//
//   a leap:   clients renew -> daemons renew their own leases, and answer -> those that were cut off connect again -> daemons' timeouts
//   the end:  steps shorter than any grace, in which a daemon that is paused or cut off is missed
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import type { Clock, Env } from '../../src/env/mod.ts'
import { LeapingTimers } from './leaping-timers.ts'

/** `cluster.clock`. */
export interface ClusterClock {
  /** The cluster's time, in milliseconds since 1970. */
  now(): number
  /** Lets time pass. Resolves when what was due has happened, the day's lifecycle rules among it. @throws SepiolaError EINVAL. */
  advance(ms: number): Promise<void>
  /** Advances to a later time. To an earlier one only the date goes: what has expired and gone stays gone. @throws SepiolaError EINVAL. */
  set(time: Date | number): Promise<void>
}

export type Lane = 'monitor' | 'daemon' | 'client'

/** Longer than every interval by default: a ticket's life of an hour is the longest. Of more, only the date tells. */
const TIMER_CATCH_UP_MS_MAX = 90 * 60_000
/** More than half a ticket's life, so that each leap renews it, and less than all of it. */
const LEAP_MAX_MS = 45 * 60_000
/** A client whose ticket has ended connects again after a short wait, and so has some of these before timeouts count. */
const NUDGE_MS = 150
const NUDGES = 8
const STEP_MS = 500
const STEPPED_MS = 3000
/** Date has whole milliseconds, and is read a moment apart from the real time. */
const NOISE_MS = 5
/** So far off, a client's clock is no longer taken to agree with the cluster's. */
const MOVED_MS = 60_000
const QUIET_TURNS_MAX = 100
/** Dates of S3 have years of four digits. */
const LATEST_MS = Date.UTC(9999, 0, 1)

const realNow = (): number => performance.timeOrigin + performance.now()

export class MovableClock implements ClusterClock {
  readonly #source: () => number
  readonly #afterMove: () => Promise<void>
  readonly #timers: Readonly<Record<'daemon' | 'client', LeapingTimers>>
  #offsetMs = 0
  #leaptMs = 0
  /** By how much the source differed from the real time when it was last read. */
  #skewMs: number
  #isMoved = false
  /** Time that has passed on the wall, and not yet for timers. */
  #owedMs = 0
  #moving: Promise<void> | undefined
  /** Counts the signs of work: whoever handles a message reads the clock, or sends. */
  #activity = 0

  /** @param source the time that is added to: Date's, faked or not. @param afterMove waits for work that the time has made due. */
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
    // Fake timers that are taken away let no time pass.
    if (passedMs > NOISE_MS && Math.abs(skewMs) > NOISE_MS) void this.#catchUp(passedMs)
    return given + this.#offsetMs
  }

  async advance(ms: number): Promise<void> {
    if (typeof ms !== 'number' || !(ms >= 0))
      throw new SepiolaError('EINVAL', `the clock advances by a number of milliseconds from 0 on, not by ${String(ms)}`)
    this.#check(this.now() + ms)
    this.#offsetMs += Math.round(ms)
    await this.#catchUp(ms)
  }

  async set(time: Date | number): Promise<void> {
    const byMs = Math.round(this.#check(typeof time === 'object' ? Number(time) : time) - this.now())
    this.#offsetMs += byMs
    await this.#catchUp(Math.max(0, byMs))
  }
  #check(ms: number): number {
    if (typeof ms === 'number' && ms >= 0 && ms < LATEST_MS) return ms
    throw new SepiolaError('EINVAL', `the clock shows a Date, or milliseconds since 1970, up to the year 9998: not ${String(ms)}`)
  }

  /** How far `advance` and `set` have moved it; a state keeps that. */
  get offsetMs(): number {
    return this.#offsetMs
  }
  set offsetMs(ms: number) {
    this.#offsetMs = ms
  }

  /** Undefined, unless timers have yet to follow the wall time. */
  get moving(): Promise<void> | undefined {
    this.now()
    return this.#moving
  }

  /** The Env on this clock. */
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
    // Whoever has read the clock is in the middle of something.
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
  /** Resolves when the messages that are on their way have been handled. */
  async #quiet(): Promise<void> {
    for (let turns = 0, seen = -1; seen !== this.#activity && turns < QUIET_TURNS_MAX; turns++) {
      seen = this.#activity
      await sleep(1)
      await turn()
    }
  }
}
