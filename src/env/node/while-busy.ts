// A fast poll for the management of memory, which an idle thread does not need. A thread that allocates much causes garbage collections, so
// a collection resumes the poll.
import { PerformanceObserver, performance } from 'node:perf_hooks'
import { clearInterval, setInterval, setTimeout } from 'node:timers'
import { delayToNextTick } from '../scheduling/ticks.ts'
import { thisRuntime } from './runtime.ts'

/** The poll pauses after this long without a change. */
const QUIET_MS = 1000
/** A paused poll still looks at this interval, because a few large buffers may cause no collection. */
const PAUSED_MS = 1000

/** @param look returns whether it has seen a change, or has work left. */
export function pollWhileBusy(intervalMs: number, look: () => boolean): void {
  let fast: NodeJS.Timeout | undefined
  let isSlowArmed = false
  const collections = new PerformanceObserver(() => {
    if (fast) return
    look()
    resume()
  })
  function resume(): void {
    let quietMs = 0
    collections.disconnect()
    fast = setInterval(() => {
      quietMs = look() ? 0 : quietMs + intervalMs
      if (quietMs >= QUIET_MS) pause()
    }, intervalMs).unref()
  }
  function pause(): void {
    clearInterval(fast)
    fast = undefined
    if (thisRuntime.name === 'Node') collections.observe({ entryTypes: ['gc'] })
    armSlow()
  }
  function armSlow(): void {
    if (isSlowArmed) return
    isSlowArmed = true
    setTimeout(
      () => {
        isSlowArmed = false
        if (fast) return
        if (look()) resume()
        else armSlow()
      },
      Math.ceil(delayToNextTick(performance.now(), PAUSED_MS)),
    ).unref()
  }
  resume()
}
