// A bound on the wait for a cluster that may be broken, with an error that names who does not answer.
import { clearTimeout, setTimeout } from 'node:timers'
import { HttpError } from './http/route.ts'

export const READ_MS = 10_000
/** Long enough for another OSD or metadata server to take over, and less than the minute after which a proxy answers in the server's place. */
export const WRITE_MS = 50_000
/** When the server stops: for a mount to leave its metadata server in order. */
export const GRACE_MS = 2000

/** Runs `work`, whose signal ends with the wait. @throws HttpError 504 with `silence` as its message; the reason of `signal`. */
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
