// FaultContext, which every kind of fault is given: the cluster, its own stream of randomness, and what other faults have in their hands.
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import type { SimCluster } from '../sim-cluster.ts'

export interface FaultContext {
  readonly cluster: SimCluster
  readonly random: SimRandom
  readonly sleep: (ms: number) => Promise<void>
  /** Daemons that a fault has in its hands: another leaves them alone. */
  readonly busy: Set<string>
  /** What a fault leaves to go on when it is over: the faults have ended only once that has, too. */
  readonly beside: (work: () => Promise<void>) => void
}

/** The client that only reads. */
export const READER = 'client.reader'

export type Fault = (context: FaultContext) => Promise<void>

export const idOf = (osd: string): string => osd.slice('osd.'.length)

/** An operator takes an OSD for dead, whether it is or not. */
export const markDown = (cluster: SimCluster, osd: string): void => cluster.command({ prefix: 'osd down', ids: [idOf(osd)] })

/** Takes a daemon that no other fault has, by kind. */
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

/** A client hears nothing of the monitors and goes on by the map that it has, or nothing of the OSDs. */
export const deafen = (context: FaultContext, client: string, to: 'mon' | 'osd', ms: number): Promise<void> =>
  withNetwork(context, async () => {
    const { cluster, sleep } = context
    cluster.world.cutLinks(cluster.daemons.filter((daemon) => daemon.startsWith(to)).map((daemon) => [daemon, client] as const))
    await sleep(ms)
    cluster.world.heal()
  })
