// Allows arenas (src/base/arenas.ts) for as long as large data is read or written: a daemon that rests keeps none.
import { clearInterval, setInterval } from 'node:timers'
import { allowArenas, forbidArenas } from '../../../base/mod.ts'

/** In place of those that are never given back. */
const EACH_SECOND_BYTES = 8 << 20
/** New ones cost a short stream a seventh of its CPU. They are let go before a daemon shrinks its heap (../heap.ts), which frees them. */
const REST_SECONDS = 100

/** undefined: none are allowed. */
let restedSeconds: number | undefined

export function noteLargeData(): void {
  const isAllowed = restedSeconds !== undefined
  restedSeconds = 0
  if (isAllowed) return
  allowArenas(Number.POSITIVE_INFINITY)
  const timer = setInterval(() => {
    restedSeconds = (restedSeconds ?? 0) + 1
    if (restedSeconds < REST_SECONDS) {
      allowArenas(EACH_SECOND_BYTES)
      return
    }
    clearInterval(timer)
    restedSeconds = undefined
    forbidArenas()
  }, 1000).unref()
}
