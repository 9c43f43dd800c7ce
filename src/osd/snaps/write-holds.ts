// Delays the writes to a pool while its map has a write hold (src/maps/write-holds.ts). A hold ends when the map releases it or when its
// time has passed, whichever is first, so it cannot outlast a client that was killed.
import type { Env, TimerHandle } from '../../env/mod.ts'
import { type OSDMap, writeHoldsOf } from '../../maps/mod.ts'

interface Hold {
  readonly pool: number
  readonly ended: Promise<void>
  readonly end: () => void
  readonly timer: TimerHandle
  isOver: boolean
}

export class WriteHolds {
  readonly #osd: { readonly env: Pick<Env, 'timers'>; readonly whoami: number; readonly map: OSDMap }
  #followed: OSDMap | undefined
  /** By pool and snapshot name. A hold that has expired stays here while it is in the map, so that it does not begin again. */
  readonly #holds = new Map<string, Hold>()

  constructor(osd: { readonly env: Pick<Env, 'timers'>; readonly whoami: number; readonly map: OSDMap }) {
    this.#osd = osd
  }

  /** Returns a promise if a write to the pool must wait. The caller asks again after it resolves. */
  delay(pool: number): Promise<void> | undefined {
    this.follow()
    if (this.#holds.size === 0) return undefined
    for (const hold of this.#holds.values()) if (hold.pool === pool && !hold.isOver) return hold.ended
    return undefined
  }

  /** Begins and ends holds according to the OSD's current map. */
  follow(): void {
    const { map, whoami } = this.#osd
    if (map === this.#followed) return
    this.#followed = map
    const gone = new Map(this.#holds)
    for (const pool of map.pools.values()) {
      for (const { snapshot, epoch, ms } of writeHoldsOf(pool)) {
        const name = `${pool.id} ${snapshot}`
        if ((map.osd(whoami)?.upFrom ?? 0) <= epoch && !gone.delete(name)) this.#holds.set(name, this.#begin(pool.id, ms))
      }
    }
    for (const [name, hold] of gone) {
      hold.end()
      this.#holds.delete(name)
    }
  }

  #begin(pool: number, ms: number): Hold {
    const { promise, resolve } = Promise.withResolvers<void>()
    const end = (): void => {
      hold.isOver = true
      hold.timer.cancel()
      resolve()
    }
    const hold: Hold = { pool, ended: promise, end, timer: this.#osd.env.timers.after(ms, end), isOver: false }
    return hold
  }

  /** Cancels the timers. The delayed writes are never resumed. */
  stop(): void {
    for (const { timer } of this.#holds.values()) timer.cancel()
  }
}
