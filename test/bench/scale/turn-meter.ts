// Times every turn of the monitors in a simulated world: each event of a monitor's process, with the microtasks that follow it.
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { SimWorld } from '../../../src/env/sim/mod.ts'

export interface LongestTurn {
  /** Without garbage collection, which serves the heap of the whole simulated cluster. */
  readonly ms: number
  readonly withGcMs: number
}
interface Turn {
  readonly phase: string
  readonly startMs: number
  readonly endMs: number
  readonly cpuMs: number
}

/** Shorter turns are not kept, except for the first of each phase. */
const KEPT_FROM_MS = 0.2
/** The kernel may update a thread's CPU time only this often. */
const CPU_CLOCK_STEP_MS = 4

/** The CPU time excludes the time that other programs took. Node 22.18 has no clock for a thread. */
function cpuMs(): number {
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1000
}

export class TurnMeter {
  /** The name under which the following turns are recorded. */
  phase = ''
  readonly #turns: Turn[] = []
  readonly #collections: PerformanceEntry[] = []
  readonly #observer = new PerformanceObserver((list) => this.#collections.push(...list.getEntries()))

  constructor({ scheduler }: SimWorld) {
    this.#observer.observe({ entryTypes: ['gc'] })
    let last = { startMs: 0, cpuMs: 0, phase: '', isOfMonitor: false }
    // The scheduler queues a batch of steps together, and a further one ends the measurement of the step before.
    scheduler.nextTurn = (step) => {
      setImmediate(() => {
        const { delivered } = scheduler
        last = { startMs: performance.now(), cpuMs: cpuMs(), phase: this.phase, isOfMonitor: false }
        step()
        last.isOfMonitor = scheduler.delivered > delivered && scheduler.lastProcess?.startsWith('mon.') === true
      })
      setImmediate(() => {
        const { startMs, phase, isOfMonitor } = last
        const endMs = performance.now()
        if (isOfMonitor && (endMs - startMs >= KEPT_FROM_MS || this.#turns.at(-1)?.phase !== phase))
          this.#turns.push({ phase, startMs, endMs, cpuMs: cpuMs() - last.cpuMs + CPU_CLOCK_STEP_MS })
      })
    }
  }

  /** Ends the measurement. @returns the longest turn of each phase. */
  async finish(): Promise<Record<string, LongestTurn>> {
    await nextTurn()
    const collections = [...this.#collections, ...this.#observer.takeRecords()]
    this.#observer.disconnect()
    const longest: Record<string, LongestTurn> = {}
    let next = 0
    for (const { phase, startMs, endMs, cpuMs } of this.#turns) {
      let gcMs = 0
      for (let gc = collections[next]; gc && gc.startTime < endMs; gc = collections[++next])
        if (gc.startTime >= startMs) gcMs += gc.duration
      const { ms = 0, withGcMs = 0 } = longest[phase] ?? {}
      // On a busy machine, the CPU time is less than the elapsed time.
      const busyMs = Math.min(cpuMs, endMs - startMs)
      longest[phase] = { ms: Math.max(ms, busyMs * (1 - gcMs / (endMs - startMs))), withGcMs: Math.max(withGcMs, busyMs) }
    }
    return longest
  }
}
