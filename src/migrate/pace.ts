// The rate limit of a migration, which all its transfers share.
import type { Env } from '../env/mod.ts'
import { sleep } from '../env/mod.ts'

/** How much unused time may be made up for later. */
const BURST_MS = 100

/** Returns a function that accounts for transferred bytes. If they were too early, it returns a wait that `signal` can interrupt. */
export function pacer(
  { clock, timers }: Pick<Env, 'clock' | 'timers'>,
  bytesPerSecond: number,
  signal: AbortSignal,
): (bytes: number) => Promise<void> | undefined {
  const wait = (ms: number): Promise<void> => sleep(timers, ms, signal).then(() => signal.throwIfAborted())
  let dueMs = clock.monotonic()
  return (bytes) => {
    const nowMs = clock.monotonic()
    dueMs = Math.max(dueMs, nowMs - BURST_MS) + (1000 * bytes) / bytesPerSecond
    return dueMs - nowMs < 1 ? undefined : wait(dueMs - nowMs)
  }
}
