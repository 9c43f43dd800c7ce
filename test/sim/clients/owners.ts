// Clients that each own a set of objects, and so always know what those objects must contain.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { type IoCtx, isCode } from '../../../src/librados/mod.ts'

const PAUSE_MS_MAX = 50

export interface OwnersOptions {
  readonly seed: number
  readonly pool: string
  readonly clients: number
  readonly objects: number
}

/** The clients write, read and remove until they are stopped. A read that does not return the last write is a violation. */
export class Owners {
  readonly model = new Map<string, string>()
  readonly counts = { written: 0, removed: 0, read: 0 }
  stopped = false
  running = 0
  readonly #cluster: SimCluster
  readonly #options: OwnersOptions
  #lives = 0

  constructor(cluster: SimCluster, options: OwnersOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  get names(): string[] {
    const { clients, objects } = this.#options
    return Array.from({ length: clients * objects }, (_, i) => `client.lost${Math.floor(i / objects)}.${i % objects}`)
  }
  start(): void {
    this.stopped = false
    this.#lives++
    for (let n = 0; n < this.#options.clients; n++) {
      const owner = `client.lost${n}`
      // A closed client cannot be reused, so each restart gets a new process name.
      const client = this.#lives === 1 ? owner : `${owner}/${this.#lives}`
      this.#cluster.clients.push(client)
      this.running++
      this.#live(owner, client).catch((error) => this.#cluster.violation(`${client} failed: ${(error as Error).stack ?? error}`))
    }
  }
  async #live(owner: string, client: string): Promise<void> {
    const { seed, pool, objects } = this.#options
    const own = new SimRandom(seed, client)
    const rados = await this.#cluster.connect(client)
    const io = await rados.openPool(pool)
    for (let n = 0; !this.stopped; n++) {
      const name = `${owner}.${own.below(objects)}`
      if (own.chance(0.3)) await this.check(io, name)
      else if (this.model.has(name) && own.chance(0.4)) {
        await io.remove(name)
        this.model.delete(name)
        this.counts.removed++
      } else {
        const text = `${n}`.padEnd(own.below(9000))
        await io.writeFull(name, new TextEncoder().encode(text))
        this.model.set(name, text)
        this.counts.written++
      }
      await this.#cluster.world.sleep(own.float() * PAUSE_MS_MAX)
    }
    await rados.close()
    this.running--
  }
  async check(io: IoCtx, name: string): Promise<void> {
    const wanted = this.model.get(name)
    const found = await io.read(name).then(
      (bytes) => new TextDecoder().decode(bytes),
      (error) => {
        if (isCode(error, 'ENOENT')) return undefined
        throw error
      },
    )
    this.counts.read++
    if (found !== wanted) this.#cluster.violation(`${name} is ${found}, not ${wanted}`)
  }
}
