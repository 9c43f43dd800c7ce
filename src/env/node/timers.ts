// The timers of a real process. They use node:timers rather than the globals, which a test may have replaced with fakes.
import { performance } from 'node:perf_hooks'
import { clearTimeout, setImmediate, setTimeout } from 'node:timers'
import { delayToNextTick } from '../scheduling/ticks.ts'
import type { Timers } from '../types.ts'

/** Node treats a longer delay as 1 ms. */
export const DELAY_MS_MAX = 2 ** 31 - 1

/**
 * Node has a list of timers for each delay. When the last timer of a list is cleared, Node keeps the list until that timer was due, unless
 * the timer is ref'd. The long delays that the movable clock computes are all different, so their lists would pile up.
 */
const LIST_KEPT_MS_MAX = 60_000

/** Timers are unref'd. A daemon's process is kept alive by its sockets or its entry point. */
export const timers: Timers = {
  after(delayMs, callback) {
    if (delayMs > DELAY_MS_MAX) {
      let rest = timers.after(DELAY_MS_MAX, () => {
        rest = timers.after(delayMs - DELAY_MS_MAX, callback)
      })
      return { cancel: () => rest.cancel() }
    }
    const timer = setTimeout(callback, delayMs).unref()
    return { cancel: () => clearTimeout(delayMs > LIST_KEPT_MS_MAX ? timer.ref() : timer) }
  },
  every(intervalMs, callback) {
    const again = (): void => {
      next = timers.after(Math.ceil(delayToNextTick(performance.now(), intervalMs)), again)
      callback()
    }
    let next = timers.after(intervalMs, again)
    return { cancel: () => next.cancel() }
  },
  soon: (callback) => void setImmediate(callback),
}

/** Timers that keep the process alive, for a deadline in code that has no Env. */
export const referencedTimers: Pick<Timers, 'after'> = {
  after(delayMs, callback) {
    const timer = setTimeout(callback, Math.min(delayMs, DELAY_MS_MAX))
    return { cancel: () => clearTimeout(timer) }
  },
}
