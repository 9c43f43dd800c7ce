// The periodic work of the monitor's services. A leader's services may propose changes, so their ticks wait for the end of a Paxos round.
// Several ticks make a pass over all OSDs. In a large cluster each service therefore gets a turn of its own.
import type { Timers } from '../env/mod.ts'
import type { MonContext, MonService } from './core/common/service.ts'
import type { Services } from './core/services.ts'

const OSDS_PER_TURN = 500

export interface ServiceTicksHost {
  readonly timers: Timers
  readonly services: Pick<Services, 'all' | 'osdmap' | 'recovery'>
  /** Returns undefined while the services must not run. */
  context(): MonContext | undefined
  /** Called after the last service's tick. */
  finished(context: MonContext): void
  guarded(what: string, run: () => void): void
}

export class ServiceTicks {
  readonly #host: ServiceTicksHost
  #due: MonService[] = []
  #isScheduled = false

  constructor(host: ServiceTicksHost) {
    this.#host = host
  }

  /** Begins a round of ticks, unless the previous round is unfinished. */
  begin(): void {
    if (this.#due.length === 0) this.#due = [...this.#host.services.all]
    this.resume()
  }

  /** Continues the round, if there is one. */
  resume(): void {
    const { services, timers } = this.#host
    const context = this.#due.length > 0 && !this.#isScheduled ? this.#host.context() : undefined
    if (!context) return
    const isLarge = (services.osdmap.map?.maxOsd ?? 0) > OSDS_PER_TURN
    for (const service of this.#due.splice(0, isLarge ? 1 : this.#due.length)) {
      if (!services.recovery.blocks(service.name)) this.#host.guarded(`the tick of ${service.name}`, () => service.tick?.(context))
    }
    if (this.#due.length === 0) return void this.#host.finished(context)
    this.#isScheduled = true
    timers.soon(() => {
      this.#isScheduled = false
      this.resume()
    })
  }
}
