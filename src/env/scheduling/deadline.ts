// A wait for work that a timeout or a signal can end.
import { untilAborted } from '../../base/abort.ts'
import type { Timers } from '../types.ts'

export interface Deadline<L> {
  /** Undefined means no timeout. */
  readonly ms: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Is called at the timeout. It returns the result of the wait, or throws its error. Default: the result is undefined. */
  readonly late?: () => L
}

/**
 * Settles like `work`, unless the timeout comes first. The work itself continues, and no timer outlives the wait.
 * @throws the signal's reason.
 */
export function withDeadline<T, L = undefined>(
  timers: Pick<Timers, 'after'>,
  { ms, signal, late }: Deadline<L>,
  work: Promise<T>,
): Promise<T | L> {
  const { promise, resolve, reject } = Promise.withResolvers<T | L>()
  const expire = (): void => {
    try {
      resolve(late?.() as L)
    } catch (error) {
      reject(error)
    }
  }
  const timer = ms === undefined ? undefined : timers.after(ms, expire)
  work.then(resolve, reject)
  return untilAborted(signal, promise).finally(() => timer?.cancel())
}
