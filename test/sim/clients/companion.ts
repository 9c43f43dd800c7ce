// The base class of companions: special-purpose clients that run alongside the main read and write workload.

import type { FaultContext } from '../../../cluster/simulation/faults/context.ts'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import type { Rados, RadosIoCtx } from '../../../src/librados/mod.ts'
import type { Counts } from '../job.ts'
import { type Incarnation, Incarnations } from './incarnations.ts'

export abstract class Companion {
  readonly cluster: SimCluster
  protected readonly random: SimRandom
  protected readonly lives: Incarnations
  abstract readonly done: Counts

  constructor(cluster: SimCluster, random: SimRandom, onDeath?: (life: Incarnation) => void) {
    this.cluster = cluster
    this.random = random
    this.lives = new Incarnations(cluster, onDeath)
  }
  abstract start(context: FaultContext): void
  stop(): void {
    this.lives.stopped = true
  }
  get running(): ReadonlySet<string> {
    return this.lives.running
  }
  /** The final check, which runs after the cluster has converged. */
  check(_io: RadosIoCtx, _rados: Rados): Promise<void> {
    return Promise.resolve()
  }
}
