// Repeats a piece of work, never two runs at once. It does not keep the process alive.
import { clearTimeout, setTimeout } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterHost } from '../host.ts'

type Host = Pick<ClusterHost, 'signal' | 'log'>

export interface Pace {
  /** From the start of one run to that of the next. */
  readonly everyMs: number
  /** The least time between the end of one and the start of the next, however often it is woken. */
  readonly restMs: number
}

/** For work that nobody waits for: its failure is logged, unless the server stops. */
export async function guarded(work: () => Promise<void> | void, { signal, log }: Host): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!signal.aborted) log.warn({ error: String(error) }, 'the live views have missed something')
  }
}

/** Until the server stops. @returns what brings the next run forward. */
export function repeat(work: () => Promise<void> | void, pace: () => Pace, host: Host): () => void {
  let woken = Promise.withResolvers<void>()
  async function run(): Promise<void> {
    while (!host.signal.aborted) {
      woken = Promise.withResolvers()
      const beganMs = performance.now()
      await guarded(work, host)
      const { everyMs, restMs } = pace()
      const timer = setTimeout(woken.resolve, Math.max(0, beganMs + everyMs - performance.now())).unref()
      await Promise.all([woken.promise, sleep(restMs, undefined, { ref: false })])
      clearTimeout(timer)
    }
  }
  queueMicrotask(run)
  return () => woken.resolve()
}
