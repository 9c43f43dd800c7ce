// The effects of peering, collected in order until the step ends. The PG (pg/pg.ts) executes them.

import type { Effect, PeeringMessage } from './events.ts'
import type { Restore } from './log.ts'
import { lastCompleteOf } from './log.ts'
import type { PgState } from './pg-state.ts'
import type { ObjectKey } from './types.ts'

export class Effects {
  readonly #core: PgState
  #effects: Effect[] = []

  constructor(core: PgState) {
    this.#core = core
  }

  push(effect: Effect): void {
    this.#effects.push(effect)
  }
  send(to: number, type: PeeringMessage, body: object): void {
    const { map, pg } = this.#core
    this.push({ kind: 'send', to, type, body: { epoch: map.epoch, pg, ...body } })
  }
  persist(remove: readonly ObjectKey[] = [], restore: readonly Restore[] = []): void {
    const { info, missing } = this.#core
    info.lastComplete = lastCompleteOf(info, missing)
    this.push({ kind: 'persist', remove, restore })
  }
  /**
   * Moves the collected sends after a `persist`. Effects run in order and a `send` waits for earlier persists, so no peer learns of this
   * step before it is durable here.
   */
  persistBeforeSends(): void {
    const sends = this.#effects.filter((e) => e.kind === 'send')
    this.#effects = this.#effects.filter((e) => e.kind !== 'send')
    this.persist()
    this.#effects.push(...sends)
  }
  /** Requests a pg_temp from the monitors while the up set cannot serve. An empty list removes the pg_temp. */
  wantPgTemp(osds: readonly number[]): void {
    this.#core.wantActing = osds
    this.push({ kind: 'wantPgTemp', osds })
  }
  publish(): void {
    this.push({ kind: 'publish' })
  }

  take(): Effect[] {
    const effects = this.#effects
    this.#effects = []
    return effects
  }
}
