// Allows arenas (src/base/memory/arenas.ts) for as long as large data is read or written: a daemon that rests keeps none.
import { readFileSync } from 'node:fs'
import nodeTimers from 'node:timers'
import { allowArenas, forbidArenas } from '../../../base/mod.ts'

/** In place of those that are never given back. */
const EACH_SECOND_BYTES = 8 << 20
/** Long, for each page of a new one has to be fetched. They are let go before a daemon shrinks its heap (../heap.ts), which frees them. */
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

type Timers = Pick<typeof nodeTimers, 'setInterval' | 'clearInterval'>

export class ArenaAllowance {
  readonly #timers: Timers
  #isPossible: boolean | undefined
  #isAllowed = false
  #restedSeconds = 0
  #living = 0
  readonly #collected = new FinalizationRegistry(() => this.#living--)

  constructor(timers: Timers) {
    this.#timers = timers
  }

  noteLargeData(): void {
    this.#restedSeconds = 0
    this.#isPossible ??= lookAtAddresses()
    if (this.#isAllowed || !this.#isPossible) return
    this.#isAllowed = true
    this.#allow(Number.POSITIVE_INFINITY)
    const timer = this.#timers.setInterval(() => {
      if (++this.#restedSeconds < REST_SECONDS) return this.#allow(EACH_SECOND_BYTES)
      this.#timers.clearInterval(timer)
      this.#isAllowed = false
      forbidArenas()
    }, 1000)
    timer.unref()
  }

  #allow(bytes: number): void {
    allowArenas(this.#living < LIVING_MAX ? bytes : 0, (memory) => {
      this.#living++
      this.#collected.register(memory, undefined)
    })
  }
}

/** This process's. */
export const arenaAllowance = new ArenaAllowance(nodeTimers)
