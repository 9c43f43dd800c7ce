// Delays calls until the monitor holds a lease, because a monitor without a lease may not know a new key or capability yet.
import { type Timers, withDeadline } from '../../env/mod.ts'

/** After this time, a call is authenticated by what the monitor knows, so a caller without a valid key never waits for a quorum. */
const WAIT_MS = 1000

export interface LeaseHolder {
  readonly isReadable: boolean
  /** Calls the listener whenever the monitor may have received a lease. */
  onProgress(listener: () => void): void
}

/** Returns a function that resolves when the monitor holds a lease, or after WAIT_MS. */
export function leaseWait(monitor: LeaseHolder, timers: Timers): () => Promise<void> {
  const waiting = new Set<() => void>()
  monitor.onProgress(() => {
    if (monitor.isReadable) for (const resume of waiting) resume()
  })
  return async () => {
    if (monitor.isReadable) return
    const { promise, resolve } = Promise.withResolvers<void>()
    waiting.add(resolve)
    await withDeadline(timers, { ms: WAIT_MS }, promise)
    waiting.delete(resolve)
  }
}
