// Runs a task periodically, never concurrently with itself. Its timers do not keep the process alive.

import { sleep, Worker } from '../../../src/env/mod.ts'
import { timers } from '../../../src/env/node/timers.ts'
import type { ClusterHost } from '../host.ts'

type Host = Pick<ClusterHost, 'signal' | 'log'>

export interface Pace {
  /** The interval between the starts of two runs. */
  readonly everyMs: number
  /** The minimum time between the end of one run and the start of the next, even if the task is woken early. */
  readonly restMs: number
}

/** Runs a background task and logs its failure, unless the server is stopping. */
export async function guarded(work: () => Promise<void> | void, { signal, log }: Host): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!signal.aborted) log.warn({ error: String(error) }, 'failed to update the live views')
  }
}

/** Repeats `work` until the server stops. @returns a function that triggers the next run early. */
export function repeat(work: () => Promise<void> | void, pace: () => Pace, host: Host): () => void {
  const worker = new Worker({ timers }, async () => {
    if (host.signal.aborted) return undefined
    const beganMs = performance.now()
    await guarded(work, host)
    const { everyMs, restMs } = pace()
    await sleep(timers, restMs)
    return Math.max(0, beganMs + everyMs - performance.now())
  })
  let hasBegun = false
  queueMicrotask(() => {
    hasBegun = true
    worker.wake()
  })
  return () => void (hasBegun && worker.wake())
}
