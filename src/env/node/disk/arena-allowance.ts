// Enables arenas (src/base/memory/arenas.ts) while large data is being read or written, so that an idle daemon keeps none.
import { readFileSync } from 'node:fs'
import nodeTimers from 'node:timers'
import { allowArenas, forbidArenas, logUnless, processLog } from '../../../base/mod.ts'
import { isNotInProc } from '../process/procfs.ts'

/** The budget per second for replacing arenas that are never released. */
const EACH_SECOND_BYTES = 8 << 20
/**
 * The idle time before arenas are dropped. It is long, because each page of a new arena causes a page fault. It ends before a daemon
 * shrinks its heap (../heap.ts), which frees them.
 */
const REST_SECONDS = 80

/** Decides from /proc/self/limits and /proc/self/maps. It is false under `ulimit -v`, and on a kernel with fewer than 47 address bits. */
export const hasAmpleAddresses = (limits: string, maps: string): boolean =>
  /^Max address space +unlimited/m.test(limits) && Number.parseInt(/^(\w+)-.*\[stack\]$/m.exec(maps)?.[1] ?? '0', 16) >= 2 ** 46

function lookAtAddresses(): boolean {
  try {
    return hasAmpleAddresses(readFileSync('/proc/self/limits', 'utf8'), readFileSync('/proc/self/maps', 'utf8'))
  } catch (error) {
    logUnless(error, processLog, 'cannot read the limit on the address space', isNotInProc)
    return false
  }
}

type Timers = Pick<typeof nodeTimers, 'setInterval' | 'clearInterval'>

export class ArenaAllowance {
  readonly #timers: Timers
  #isPossible: boolean | undefined
  #isAllowed = false
  #restedSeconds = 0
  #livingBytes = 0
  readonly #collected = new FinalizationRegistry((bytes: number) => {
    this.#livingBytes -= bytes
  })

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** No arena is created from now on. */
  disable(): void {
    this.#isPossible = false
    forbidArenas()
  }

  noteLargeData(): void {
    this.#restedSeconds = 0
    this.#isPossible ??= lookAtAddresses()
    if (this.#isAllowed || !this.#isPossible) return
    this.#isAllowed = true
    this.#allow(Number.POSITIVE_INFINITY)
    const timer = this.#timers.setInterval(() => {
      if (this.#isPossible && ++this.#restedSeconds < REST_SECONDS) return this.#allow(EACH_SECOND_BYTES)
      this.#timers.clearInterval(timer)
      this.#isAllowed = false
      forbidArenas()
    }, 1000)
    timer.unref()
  }

  #allow(bytes: number): void {
    const grown = (memory: object, added: number): void => {
      this.#livingBytes += added
      this.#collected.register(memory, added)
    }
    allowArenas(bytes, grown, this.#livingBytes)
  }
}

/** The allowance of this process. */
export const arenaAllowance = new ArenaAllowance(nodeTimers)
