// LeapingTimers: timers on a monotonic clock that runs in real time and can also jump forward.
import { performance } from 'node:perf_hooks'
import { delayToNextTick, type TimerHandle, type Timers } from '../../src/env/mod.ts'

interface Timer {
  readonly dueMs: number
  readonly callback: () => void
  readonly isPeriodic: boolean
  real: TimerHandle | undefined
}

export class LeapingTimers implements Timers {
  readonly #real: Timers
  readonly #now: () => number
  readonly #onSoon: () => void
  readonly #running = new Set<Timer>()
  readonly #held = new Set<Timer>()

  constructor(real: Timers, now: () => number, onSoon: () => void) {
    this.#real = real
    this.#now = now
    this.#onSoon = onSoon
  }

  // These are properties, as in every Timers, because callers detach them from the object.
  readonly after: Timers['after'] = (delayMs, callback) => this.#add(delayMs, callback, false)
  readonly every: Timers['every'] = (intervalMs, callback) => {
    const again = (): void => {
      next = this.#add(delayToNextTick(performance.now(), intervalMs), again, true)
      callback()
    }
    let next = this.#add(intervalMs, again, true)
    return { cancel: () => next.cancel() }
  }
  readonly soon: Timers['soon'] = (callback) => {
    this.#onSoon()
    this.#real.soon(callback)
  }

  /** Fires, in order, the timers that a jump of the clock has made due. */
  follow(): void {
    const nowMs = this.#now()
    for (const timer of [...this.#running].sort((a, b) => a.dueMs - b.dueMs)) {
      timer.real?.cancel()
      if (timer.dueMs <= nowMs) this.#fire(timer)
      else if (this.#running.has(timer)) this.#arm(timer, timer.dueMs - nowMs)
    }
  }
  /** Suspends the existing timers until `release`. New timers are not affected. */
  hold(): void {
    for (const timer of this.#running) {
      timer.real?.cancel()
      this.#held.add(timer)
    }
    this.#running.clear()
  }
  release(which: 'periodic' | 'all'): void {
    for (const timer of this.#held) {
      if (which === 'periodic' && !timer.isPeriodic) continue
      this.#held.delete(timer)
      this.#running.add(timer)
    }
    this.follow()
  }

  #add(delayMs: number, callback: () => void, isPeriodic: boolean): TimerHandle {
    const timer: Timer = { dueMs: this.#now() + delayMs, callback, isPeriodic, real: undefined }
    this.#running.add(timer)
    this.#arm(timer, delayMs)
    return {
      cancel: () => {
        timer.real?.cancel()
        if (!this.#running.delete(timer)) this.#held.delete(timer)
      },
    }
  }
  #arm(timer: Timer, delayMs: number): void {
    // Round to whole milliseconds, because Node keeps a list for each distinct delay.
    timer.real = this.#real.after(Math.ceil(delayMs), () => this.#fire(timer))
  }
  #fire(timer: Timer): void {
    if (this.#running.delete(timer)) timer.callback()
  }
}
