// FaultContext, which every fault receives: the cluster, a random stream, and the daemons that other faults are using.
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import type { SimCluster } from '../sim-cluster.ts'

export interface FaultContext {
  readonly cluster: SimCluster
  readonly random: SimRandom
  readonly sleep: (ms: number) => Promise<void>
  /** The daemons that a fault is using. Other faults leave them alone. */
  readonly busy: Set<string>
  /** Runs work that continues after the fault returns. The faults count as finished only when that work has finished too. */
  readonly beside: (work: () => Promise<void>) => void
}

/** The client that only reads. */
export const READER = 'client.reader'

export type Fault = (context: FaultContext) => Promise<void>

export const idOf = (osd: string): string => osd.slice('osd.'.length)

/** Marks an OSD down as an operator would, whether it is dead or not. */
export const markDown = (cluster: SimCluster, osd: string): void => cluster.command({ prefix: 'osd down', ids: [idOf(osd)] })

/** Runs `work` on a random daemon of this kind that no other fault is using. */
export async function withDaemon(
  { cluster, random, busy }: FaultContext,
  kind: string,
  work: (daemon: string) => Promise<void>,
): Promise<void> {
  const free = cluster.daemons.filter((d) => d.startsWith(kind) && !busy.has(d))
  if (free.length === 0) return
  const daemon = random.pick(free)
  busy.add(daemon)
  await work(daemon)
  busy.delete(daemon)
}

export const anyKind = (random: SimRandom): string => (random.chance(0.65) ? 'osd' : 'mon')

export const NETWORK = 'network'

export async function withNetwork({ busy }: FaultContext, work: () => Promise<void>): Promise<void> {
  if (busy.has(NETWORK)) return
  busy.add(NETWORK)
  await work()
  busy.delete(NETWORK)
}

/** Cuts the links from the monitors or the OSDs to a client. Without the monitors, the client keeps using its current map. */
export const deafen = (context: FaultContext, client: string, to: 'mon' | 'osd', ms: number): Promise<void> =>
  withNetwork(context, async () => {
    const { cluster, sleep } = context
    cluster.world.cutLinks(cluster.daemons.filter((daemon) => daemon.startsWith(to)).map((daemon) => [daemon, client] as const))
    await sleep(ms)
    cluster.world.heal()
  })
