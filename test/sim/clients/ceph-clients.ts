// The clients of a run that use Ceph's protocol: their selection, their configuration and their counters.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { cephKeyOf } from '../../../src/msg/mod.ts'
import type { Settings } from '../ceph-client/context.ts'
import { CephRados } from '../ceph-client/rados.ts'
import type { CephClientKind } from '../job.ts'
import type { AnyRados } from './common-api.ts'

const SHARE = 0.65
/** Ceph's default intervals are as long as a whole run, so most clients shorten them by one of these factors. */
const SPEEDUPS = [1, 5, 10, 10]

const clientsOf = new WeakMap<SimCluster, CephClients>()

/** Makes some of the clients that connect from now on use Ceph's protocol. */
export const admitCephClients = (cluster: SimCluster, kind?: CephClientKind): void =>
  void clientsOf.set(cluster, new CephClients(cluster, kind))
export const cephClientsOf = (cluster: SimCluster): CephClients | undefined => clientsOf.get(cluster)

/** Connects with Sepiola's protocol or, in a run that has both, possibly with Ceph's. */
export function connectAnyProtocol(cluster: SimCluster, process: string): Promise<AnyRados> {
  const ceph = clientsOf.get(cluster)
  return ceph?.kind === 'independent' && ceph.takes(process) ? ceph.connect(process) : connectLibrados(cluster, process)
}
/** Connects Sepiola's librados. In Ceph's protocol it waits for the monitors without a timeout, as the independent client does. */
export function connectLibrados(cluster: SimCluster, process: string): Promise<Rados> {
  const ceph = clientsOf.get(cluster)
  if (ceph?.kind !== 'librados' || !ceph.takes(process)) return cluster.connect(process)
  return cluster.connect(process, undefined, { protocol: 'ceph', options: { rados_mon_op_timeout_ms: 0 } })
}

export class CephClients {
  readonly kind: CephClientKind
  readonly counts: Record<string, number> = {}
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  readonly #living = new Map<string, CephRados>()

  constructor(cluster: SimCluster, kind: CephClientKind = 'independent') {
    this.kind = kind
    this.#cluster = cluster
    this.#random = new SimRandom(cluster.world.seed, "Ceph's clients")
    cluster.world.onDeath((process) => this.#living.delete(process))
  }
  /** Whether this client uses Ceph's protocol. The choice is random for each incarnation, unless the name starts with `client.ceph`. */
  takes(process: string): boolean {
    return process.startsWith('client.ceph') || this.#random.chance(SHARE)
  }
  connect(process: string, settings: Partial<Settings> = {}): Promise<CephRados> {
    const rados = new CephRados(this.#cluster.world.process(process), {
      monitors: this.#cluster.monEndpoints,
      id: 'admin',
      key: cephKeyOf(this.#cluster.adminSecret),
      secure: this.#random.chance(0.3),
      speedup: this.#random.pick(SPEEDUPS),
      count: (what) => {
        this.counts[what] = (this.counts[what] ?? 0) + 1
      },
      ...settings,
    })
    this.#living.set(process, rados)
    return rados.connect()
  }
  /** A line for each pending request. */
  get waiting(): string[] {
    return [...this.#living].flatMap(([process, { monitors, objecter }]) =>
      [...monitors.waiting, ...objecter.waiting].map((what) => `${process} is waiting for ${what}`),
    )
  }
}
