// Allows arenas (src/base/arenas.ts) for as long as large data is read or written: a daemon that rests keeps none.
import { readFileSync } from 'node:fs'
import nodeTimers from 'node:timers'
import { allowArenas, forbidArenas } from '../../../base/mod.ts'

/** In place of those that are never given back. */
const EACH_SECOND_BYTES = 8 << 20
/** New ones cost a short stream a seventh of its CPU. They are let go before a daemon shrinks its heap (../heap.ts), which frees them. */
const REST_SECONDS = 100
/** Each takes some 8 GiB of addresses. Other WebAssembly cannot start once those are used up. */
const LIVING_MAX = 512

/** By the texts of /proc/self/limits and /proc/self/maps: not under `ulimit -v`, nor on a kernel with fewer than 47 bits of addresses. */
export const hasAmpleAddresses = (limits: string, maps: string): boolean =>
  /^Max address space +unlimited/m.test(limits) && Number.parseInt(/^(\w+)-.*\[stack\]$/m.exec(maps)?.[1] ?? '0', 16) >= 2 ** 46

function lookAtAddresses(): boolean {
  try {
    return hasAmpleAddresses(readFileSync('/proc/self/limits', 'utf8'), readFileSync('/proc/self/maps', 'utf8'))
  } catch {
    return false
  }
}

let living = 0
const collected = new FinalizationRegistry(() => living--)
function count(memory: object): void {
  living++
  collected.register(memory, undefined)
}
const allow = (bytes: number): void => allowArenas(living < LIVING_MAX ? bytes : 0, count)

let isPossible: boolean | undefined
/** undefined: none are allowed. */
let restedSeconds: number | undefined

export function noteLargeData(timers: Pick<typeof nodeTimers, 'setInterval' | 'clearInterval'> = nodeTimers): void {
  isPossible ??= lookAtAddresses()
  if (!isPossible) return
  const isAllowed = restedSeconds !== undefined
  restedSeconds = 0
  if (isAllowed) return
  allow(Number.POSITIVE_INFINITY)
  const timer = timers
    .setInterval(() => {
      restedSeconds = (restedSeconds ?? 0) + 1
      if (restedSeconds < REST_SECONDS) {
        allow(EACH_SECOND_BYTES)
        return
      }
      timers.clearInterval(timer)
      restedSeconds = undefined
      forbidArenas()
    }, 1000)
    .unref()
}
