// The monitor's background work. Runs one slice of each job at a time, and handles messages and leases in between.
import type { TimerHandle, Timers } from '../env/mod.ts'
import type { MonService } from './core/common/service.ts'
import type { SlicedWork } from './core/common/sliced.ts'

const PAUSE_MS = 1

export interface BackgroundHost {
  readonly timers: Timers
  readonly services: readonly MonService[]
  /** Called when a job has finished, because requests may be waiting for it. */
  finished(): void
  guarded(what: string, run: () => void): void
}

export class Background {
  readonly #host: BackgroundHost
  readonly #added = new Map<string, SlicedWork>()
  #timer: TimerHandle | undefined
  #turn = 0
  #isStopped = false

  constructor(host: BackgroundHost) {
    this.#host = host
  }

  /** Adds a job that belongs to no service. It replaces an unfinished job with the same name. */
  add(name: string, work: SlicedWork): void {
    this.#added.set(name, work)
    this.resume()
  }
  /** Called whenever a service may have started a job. */
  resume(): void {
    if (this.#timer || this.#isStopped || this.#jobs().length === 0) return
    this.#timer = this.#host.timers.after(PAUSE_MS, () => this.#step())
  }
  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #jobs(): [name: string, work: SlicedWork<unknown>][] {
    for (const [name, work] of this.#added) if (work.isDone) this.#added.delete(name)
    const jobs: [string, SlicedWork<unknown>][] = [...this.#added]
    for (const { name, work } of this.#host.services) if (work && !work.isDone) jobs.push([name, work])
    return jobs
  }
  #step(): void {
    this.#timer = undefined
    const jobs = this.#jobs()
    const [name, work] = jobs[this.#turn++ % jobs.length] ?? []
    this.#host.guarded(`the background work of ${name}`, () => work?.step())
    if (work?.isDone) this.#host.finished()
    this.resume()
  }
}
