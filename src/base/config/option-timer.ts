// A periodic timer whose interval comes from options. It restarts when the interval changes, because the monitors' configuration reaches a
// daemon only after its timers have started.
import type { Options } from './option-values.ts'

interface Timer {
  cancel(): void
}

export function everyByOption(
  timers: { every(intervalMs: number, run: () => void): Timer },
  options: Options,
  intervalMs: () => number,
  run: () => void,
): Timer {
  let currentMs = intervalMs()
  let timer = timers.every(currentMs, run)
  const unwatch = options.onChange(() => {
    if (intervalMs() === currentMs) return
    currentMs = intervalMs()
    timer.cancel()
    timer = timers.every(currentMs, run)
  })
  return {
    cancel(): void {
      unwatch()
      timer.cancel()
    },
  }
}
