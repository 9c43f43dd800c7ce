// Keeps a query that gets no answer from holding a polling loop beyond its deadline.
import { performance } from 'node:perf_hooks'

/** The query in progress at the deadline may still finish, because its answer either ends the wait or explains the timeout. */
export const LAST_QUERY_MS = 2000

/** Returns the timeout of a loop's next query. The loop's deadline is a time of `performance.now`. */
export const queryTimeoutMs = (deadline: number): number => Math.max(0, deadline + LAST_QUERY_MS - performance.now())
