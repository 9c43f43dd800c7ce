// A wait on the timers of an Env.
import type { Timers } from '../types.ts'

/** Resolves after the delay, or as soon as the signal aborts. */
export function sleep(timers: Timers, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      timer.cancel()
      signal?.removeEventListener('abort', wake)
      resolve()
    }
    const timer = timers.after(ms, signal ? wake : resolve)
    signal?.addEventListener('abort', wake)
    if (signal?.aborted) wake()
  })
}
