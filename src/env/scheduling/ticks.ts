// Periodic timers that cost an idle process little. Each wake-up of a sleeping thread takes more CPU time than most callbacks do, so the
// timers of a thread share their wake-ups, and the timers that only look for work slow down while a server rests.
import type { Env, TimerHandle } from '../types.ts'

const GRID_MS = 1000
/** A period may be this much shorter, so that its end approaches the grid. */
const SHORTENING_MS_MAX = 25
/** A timer of the system can fire slightly before its time. */
const EARLY_MS = 2

/**
 * Returns the delay before the next run of a periodic timer. Runs drift towards whole seconds, or half seconds, and stay there.
 * The delay is never longer than the interval, apart from rounding, so no failure is detected later. It is never much shorter either,
 * because callers that count runs expect time to pass between them.
 */
export function delayToNextTick(nowMs: number, intervalMs: number): number {
  if (intervalMs <= 0 || intervalMs % (GRID_MS / 2) !== 0) return intervalMs
  const gridMs = intervalMs % GRID_MS === 0 ? GRID_MS : GRID_MS / 2
  const pastGridMs = ((nowMs + EARLY_MS) % gridMs) - EARLY_MS
  return intervalMs - Math.min(pastGridMs, SHORTENING_MS_MAX)
}

const RESTING_INTERVAL_MS = 10_000

/** Returns a function for each round of a periodic check. It tells whether the round is due, which in a resting server is every ten seconds. */
export function roundsUnlessResting(intervalMs: number, isResting: Env['isResting']): () => boolean {
  let sinceRunMs = 0
  return () => {
    sinceRunMs += intervalMs
    if (isResting?.() && sinceRunMs < RESTING_INTERVAL_MS) return false
    sinceRunMs = 0
    return true
  }
}

/**
 * Like `Timers.every`, for a timer that only looks for work. While a server rests, it runs every ten seconds. A timer that renews
 * something, or that another party waits for, must not use it.
 */
export function everyUnlessResting(env: Pick<Env, 'timers' | 'isResting'>, intervalMs: number, callback: () => void): TimerHandle {
  const isDue = roundsUnlessResting(intervalMs, env.isResting)
  return env.timers.every(intervalMs, () => isDue() && callback())
}
