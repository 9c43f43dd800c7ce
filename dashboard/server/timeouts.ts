// Timeouts for requests to a cluster that may be unavailable. The error names the component that did not respond.
import { clearTimeout, setTimeout } from 'node:timers'
import { HttpError } from './http/route.ts'

export const READ_MS = 10_000
/** Long enough for an OSD or metadata server failover, and shorter than the one-minute timeout of typical proxies. */
export const WRITE_MS = 50_000
/** The time allowed for a clean unmount when the server stops. */
export const GRACE_MS = 2000

/** Runs `work` with a signal that aborts on timeout. @throws HttpError 504 with the message `silence`, or the abort reason of `signal`. */
export async function withTimeout<T>(
  ms: number,
  silence: string,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted()
  const wait = new AbortController()
  const ended = new Promise<never>((_resolve, reject) => wait.signal.addEventListener('abort', () => reject(wait.signal.reason)))
  const timer = setTimeout(() => wait.abort(new HttpError(504, silence)), ms)
  const giveUp = (): void => wait.abort(signal?.reason)
  signal?.addEventListener('abort', giveUp)
  try {
    return await Promise.race([ended, work(wait.signal)])
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', giveUp)
  }
}
