// The life of a simulated cluster, in phases for which the longest turn of any monitor is measured. From the phase `reports` on, every OSD
// sends its periodic reports, and a client asks for the status, the health and the free space every second.
import { type ScaleCluster, TIMEOUT_MS } from './cluster.ts'
import { type FailureFigures, failOne } from './failure.ts'
import { Reporters } from './reporters.ts'
import { type LongestTurn, TurnMeter } from './turn-meter.ts'

/** The phases in which no turn may exceed TURN_MAX_MS. */
export const RUNNING_PHASES = {
  reports: 'all PGs report, and the balancer runs',
  failure: 'an OSD is killed and marked out',
  election: 'the leader is killed',
  rejoin: 'that monitor rejoins and leads again',
  crush: "an OSD's CRUSH weight changes",
} as const
/** The phases whose turns grow with the cluster. */
export const OTHER_PHASES = {
  setup: 'the CRUSH map is loaded and all OSDs boot',
  restart: 'a monitor loads its store, before it joins the quorum',
  listing: 'pg dump pgs_brief',
} as const
export type Phase = keyof typeof RUNNING_PHASES | keyof typeof OTHER_PHASES
export const TURN_MAX_MS = 100

const QUERIES = [{ prefix: 'status' }, { prefix: 'health', detail: 'detail' }, { prefix: 'df' }]

export interface ScenarioFigures {
  readonly failure: FailureFigures
  readonly turns: Readonly<Record<Phase, LongestTurn>>
}

export async function runScenario(cluster: ScaleCluster, clients: number): Promise<ScenarioFigures> {
  const { world, options } = cluster
  const meter = new TurnMeter(world)
  const begin = (phase: Phase): void => {
    meter.phase = phase
  }
  /** Queries the leader every second, until the condition holds and every PG is clean. */
  const untilClean = async (isDone = (): boolean => true): Promise<void> => {
    for (const deadlineMs = world.nowMs + TIMEOUT_MS; world.nowMs < deadlineMs; ) {
      for (const query of QUERIES) await cluster.command(query)
      await world.run(1000)
      const { pgmap } = JSON.parse(await cluster.command({ prefix: 'status', format: 'json' }))
      if (isDone() && pgmap.pgs_by_state.every(({ state_name }: { state_name: string }) => state_name === 'active+clean')) return
    }
    throw new Error(`the cluster did not settle in the phase '${meter.phase}': ${await cluster.command({ prefix: 'pg stat' })}`)
  }

  begin('setup')
  await cluster.start(clients)
  await cluster.connectClients(clients)

  begin('reports')
  new Reporters(cluster).start()
  const balancedByMs = world.nowMs + 3 * options.get('osd_stats_interval_ms')
  await untilClean(() => cluster.map.pgUpmapItems.size > 0 || world.nowMs > balancedByMs)
  // Further rounds would disturb the figures of the failure.
  await cluster.command({ prefix: 'balancer off' })

  begin('failure')
  const victim = world.random.below(cluster.size)
  const failure = await failOne(cluster, victim, async () => {
    for (const query of QUERIES) await cluster.command(query)
    await world.run(1000)
  })
  await untilClean()

  begin('election')
  const { name } = cluster.leader
  cluster.killMonitor(name)
  await world.run(() => cluster.leader !== undefined, TIMEOUT_MS)
  await untilClean()

  begin('restart')
  await world.run(cluster.startMonitor(name))

  begin('rejoin')
  await world.run(() => cluster.leader?.name === name, TIMEOUT_MS)
  await untilClean()

  begin('crush')
  for (const osd of cluster.osds) osd.dropPgs()
  const osd = (victim + 1) % cluster.size
  await cluster.command({ prefix: 'osd crush reweight', name: `osd.${osd}`, weight: '0.9' })
  await untilClean()

  begin('listing')
  await cluster.command({ prefix: 'pg dump', dumpcontents: ['pgs_brief'], format: 'json' })
  return { failure, turns: (await meter.finish()) as ScenarioFigures['turns'] }
}
