// Timeouts for requests to a cluster that may be unavailable. The error names the component that did not respond.

import { withDeadline } from '../../src/env/mod.ts'
import { referencedTimers } from '../../src/env/node/timers.ts'
import { HttpError } from './http/route.ts'

export const READ_MS = 10_000
/** Long enough for an OSD or metadata server failover, and shorter than the one-minute timeout of typical proxies. */
export const WRITE_MS = 50_000
/** The time allowed for a clean unmount when the server stops. */
export const GRACE_MS = 2000

/** Runs `work` with a signal that aborts on timeout. @throws HttpError 504 with the message `silence`, or the abort reason of `signal`. */
export async function answerWithin<T>(
  ms: number,
  silence: string,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted()
  const wait = new AbortController()
  const late = (): never => {
    wait.abort(new HttpError(504, silence))
    throw wait.signal.reason
  }
  try {
    return await withDeadline(referencedTimers, { ms, signal, late }, work(wait.signal))
  } catch (error) {
    if (signal?.aborted) wait.abort(signal.reason)
    throw error
  }
}
