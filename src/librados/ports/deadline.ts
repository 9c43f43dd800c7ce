// A wait for a monitor that a timeout or a signal can end.
import { causedBy } from '../../base/causes.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'

export interface Deadline {
  readonly signal?: AbortSignal | undefined
  /** 0 means no timeout. */
  readonly timeoutMs: number
  /** Returns the message of the timeout. */
  describe(): string
}

/** @param begin starts the work, and returns the function that cleans up after it, however it ends. */
export function withDeadline<T>(
  timers: Timers,
  { signal, timeoutMs, describe }: Deadline,
  begin: (resolve: (value: T) => void, reject: (reason: unknown) => void) => () => void,
): Promise<T> {
  if (signal?.aborted) return Promise.reject(signal.reason)
  if (!(timeoutMs >= 0))
    return Promise.reject(new RangeError(`invalid timeout ${timeoutMs}: expected a non-negative number of milliseconds`))
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const cleanUp = begin(resolve, reject)
  const onAbort = (): void => reject(signal?.reason)
  signal?.addEventListener('abort', onAbort)
  const onLate = (): void => reject(causedBy(new SepiolaError('ETIMEDOUT', describe()), { kind: 'no-monitor' }))
  const timer = timeoutMs > 0 ? timers.after(timeoutMs, onLate) : undefined
  return promise.finally(() => {
    timer?.cancel()
    signal?.removeEventListener('abort', onAbort)
    cleanUp()
  })
}
