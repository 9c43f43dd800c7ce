// Client roles that outlive their processes. When a client's process exits or is killed, a new incarnation starts shortly afterwards.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { connectAnyProtocol } from './ceph-clients.ts'
import type { AnyIo, AnyRados } from './common-api.ts'

/** One incarnation of a client process. */
export interface Incarnation {
  readonly process: string
  over: boolean
}
export type Role = (life: Incarnation, rados: AnyRados, io: AnyIo) => Promise<void>

const REBIRTH_MS = 200

export class Incarnations {
  readonly running = new Set<string>()
  readonly #cluster: SimCluster
  readonly #lives = new Map<string, Incarnation>()
  readonly #roles = new Map<string, Role>()
  stopped = false

  constructor(cluster: SimCluster, onDeath: (life: Incarnation) => void = () => {}) {
    this.#cluster = cluster
    cluster.world.onDeath((process) => {
      const life = this.#lives.get(process)
      if (!life) return
      life.over = true
      this.running.delete(process)
      onDeath(life)
      cluster.world.scheduler.after(REBIRTH_MS, undefined, 'world', () => {
        if (!cluster.world.alive(process)) this.#live(process)
      })
    })
  }

  begin(process: string, role: Role): void {
    this.#roles.set(process, role)
    this.#cluster.clients.push(process)
    this.#live(process)
  }
  #live(process: string): void {
    const role = this.#roles.get(process)
    if (!role || this.stopped) return
    const life: Incarnation = { process, over: false }
    this.#lives.set(process, life)
    this.running.add(process)
    const run = async (): Promise<void> => {
      const rados = await connectAnyProtocol(this.#cluster, process)
      await role(life, rados, await rados.openPool(this.#cluster.pool?.name ?? ''))
      await rados.close()
      if (!life.over) this.#cluster.kill(process) // which starts the next incarnation
    }
    run().catch((error) => {
      // No replica could be read, so the client restarts.
      if (!life.over && this.#cluster.mayFailReads && isCode(error, 'EIO')) return this.#cluster.kill(process)
      if (!life.over) this.#cluster.violation(`${process} failed: ${(error as Error).stack ?? error}`)
      this.running.delete(process)
    })
  }
  ends(life: Incarnation): boolean {
    return life.over || this.stopped
  }
  get waiting(): string {
    return [...this.running].join(', ')
  }
}
