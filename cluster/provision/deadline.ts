// Keeps a query that gets no answer from holding a polling loop beyond its deadline.
import { performance } from 'node:perf_hooks'
import { clearTimeout, setTimeout } from 'node:timers'

/** The query in progress at the deadline may still finish, because its answer either ends the wait or explains the timeout. */
export const LAST_QUERY_MS = 2000
const TIMER_MS_MAX = 0x7fff_ffff

/** Resolves with the query's result, or with `late` soon after the deadline, which is a time of `performance.now`. */
export function byDeadline<T, L>(deadline: number, query: Promise<T>, late: L): Promise<T | L> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.min(deadline + LAST_QUERY_MS - performance.now(), TIMER_MS_MAX), late)
    query.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}
