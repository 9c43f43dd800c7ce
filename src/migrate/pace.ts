// The rate limit of a migration, which all its transfers share.
import type { Env } from '../env/mod.ts'

/** How much unused time may be made up for later. */
const BURST_MS = 100

/** Returns a function that accounts for transferred bytes. If they were too early, it returns a promise to wait for. */
export function pacer(
  { clock, timers }: Pick<Env, 'clock' | 'timers'>,
  bytesPerSecond: number,
): (bytes: number) => Promise<void> | undefined {
  let dueMs = clock.monotonic()
  return (bytes) => {
    const nowMs = clock.monotonic()
    dueMs = Math.max(dueMs, nowMs - BURST_MS) + (1000 * bytes) / bytesPerSecond
    return dueMs - nowMs < 1 ? undefined : new Promise((resolve) => timers.after(dueMs - nowMs, resolve))
  }
}
