// Clients that check the monitors for stale reads. Once a change is acknowledged, no monitor may return an older state, even if it is
// partitioned. The value that they change is a pool's snapshot sequence number, which only increases even if a command is executed twice.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import type { AnyRados } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const CLIENTS = 3
const ASKERS: readonly string[] = Array.from({ length: CLIENTS }, (_, i) => `client.asker${i}`)
const ASKED_POOL = 'asked'

interface OsdDump {
  readonly pools: readonly { readonly pool_name: string; readonly snap_seq: number }[]
}

export class Monitors extends Companion {
  readonly #pauseMsMax: number
  /** The newest snapshot id that was acknowledged or read. */
  #newest = 0
  readonly done = { asked: 0, changedAtMonitors: 0 }

  constructor(cluster: SimCluster, random: SimRandom, pauseMsMax: number) {
    super(cluster, random)
    this.#pauseMsMax = pauseMsMax
  }
  start(): void {
    for (const process of ASKERS) this.lives.begin(process, (life, rados) => this.#ask(life, rados))
  }

  async #ask(life: Incarnation, rados: AnyRados): Promise<void> {
    await rados.createPool(ASKED_POOL, { pgNum: 1, size: 2 })
    const io = await rados.openPool(ASKED_POOL)
    while (!this.lives.ends(life)) {
      try {
        if (this.random.chance(0.3)) {
          const snap = await io.createSelfManagedSnap({ timeoutMs: 10_000 })
          this.#newest = Math.max(this.#newest, snap)
          this.done.changedAtMonitors++
        } else await this.#look(life.process, rados)
      } catch (error) {
        if (!isCode(error, 'ETIMEDOUT', 'EAGAIN')) throw error
      }
      await this.cluster.world.sleep(this.random.float() * this.#pauseMsMax)
    }
  }
  async #look(process: string, rados: AnyRados): Promise<void> {
    const before = this.#newest
    const calledMs = this.cluster.world.nowMs
    const { rc, out } = await rados.monCommand({ prefix: 'osd dump', format: 'json' }, undefined, { timeoutMs: 10_000 })
    if (rc !== 0) return
    const { pools } = JSON.parse(new TextDecoder().decode(out)) as OsdDump
    const seen = pools.find(({ pool_name }) => pool_name === ASKED_POOL)?.snap_seq ?? 0
    this.done.asked++
    if (seen < before)
      this.cluster.violation(
        `stale read: ${process} queried at ${calledMs.toFixed(1)} and got snapshot ${seen}, but ${before} was already known`,
      )
    this.#newest = Math.max(this.#newest, seen)
  }
}
