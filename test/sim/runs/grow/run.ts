// The `grow` workload. A cluster with one disk and one copy gains a second disk and copy, and then two machines with a monitor each, while
// S3 requests continue. The operator does not always wait between the steps, and every third seed also restarts daemons.
// No request may fail, or wait for long unless a daemon is down. At the end every PG is on three machines, pg_num has followed the data,
// and the unequal disks are within 5 points of the same fill.
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import { checkOsds, scrubAll } from '../../checks/end-checks.ts'
import type { Counts } from '../../job.ts'
import { FaultLanes, finish, runScenario, step, type Verdict } from '../../scenario.ts'
import { S3Load } from './load.ts'
import { GrowingCluster, Operator } from './operator.ts'

const MIB = 1 << 20
/** The capacity of each machine. Three replicas on three machines can fill them equally only if they are equally large. */
const MACHINE_BYTES = 24 * MIB
const STEP_MS = 600_000
/** Peering and the read lease delay a request. It must never wait for a backfill. */
const SLOWEST_MS_MAX = 5000

export async function runGrowSeed(
  seed: number,
  { log }: { log?: LogSink } = {},
): Promise<Verdict & { operations: Counts; faultCounts: Counts }> {
  const random = new SimRandom(seed, 'plan')
  const hasFaults = seed % 3 === 0
  const options = {
    osd_pool_default_size: 1,
    osd_stats_interval_ms: 1000,
    mon_balancer_min_bytes: 4 * MIB,
    target_max_misplaced_ratio: random.pick([0.25, 0.5, 1]),
    // A short log turns log-based recovery into backfill.
    ...(random.chance(0.7) ? { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 20 } : {}),
  }
  const store = random.chance(0.25) ? 'block' : 'memory'
  const commitMs = random.pick([1, 5, 20])
  const cluster = new GrowingCluster({
    seed,
    mons: 1,
    osds: 1,
    store,
    commitMs,
    logBytes: MIB / 2,
    rareSites: hasFaults ? 0.2 : 0,
    options,
    log,
  })
  const { world } = cluster
  const disksOf = (shares: readonly number[][]): number[] => random.pick(shares).map((share) => Math.round(share * MACHINE_BYTES))
  const [first = 0, second = 0] = disksOf([
    [1 / 3, 2 / 3],
    [2 / 3, 1 / 3],
    [0.4, 0.6],
  ])
  cluster.osdShapes.set(0, { host: 'one', bytes: first })
  // A block store's log and metadata take several points of so small a disk, so its machines can be equally full only with two disks each.
  const layouts = [store === 'block' ? [0.3, 0.7] : [1], [0.25, 0.75], [0.4, 0.6]]
  const load = new S3Load(cluster, seed)
  const lanes = new FaultLanes(cluster, random)
  let figures: Counts = {}

  const restartOne = (): void => {
    const daemon = random.pick(cluster.daemons)
    if (!world.alive(daemon) || !(cluster.osds.has(Number(daemon.slice(4))) || cluster.monitorOf(daemon))) return
    lanes.count('crash')
    cluster.kill(daemon, { powerLoss: random.chance(0.5) })
    lanes.start(() => world.sleep(random.float() * 3000).then(() => cluster.start(daemon)))
  }
  const scenario = async (): Promise<void> => {
    const wait = (what: string, work: Promise<unknown>): Promise<void> => finish(cluster, what, work, STEP_MS)
    const fill = async (share: number): Promise<void> => {
      load.wantedBytes = share * MACHINE_BYTES
      if (random.chance(0.5)) await step(cluster, 'the load', () => load.isFilled && cluster.unconverged === undefined, STEP_MS)
      else await world.run(random.float() * 2000)
    }
    await cluster.mkfs()
    cluster.startAll()
    const operator = new Operator(cluster, await world.run(cluster.connect('client.operator'), STEP_MS))
    await wait('the announcement', operator.announce(store))
    await wait('the gateway', load.start())
    load.wantedBytes = 0.1 * MACHINE_BYTES
    await step(cluster, 'the first data', () => load.isFilled, STEP_MS)

    await wait('the second disk', operator.addDisk('one', second))
    await fill(0.15)
    await wait('the second copy', operator.ask({ prefix: 'osd pool set-replicas', replicas: 2 }))
    if (hasFaults) lanes.startEvery(15_000, restartOne)
    for (const name of ['two', 'three']) {
      await fill(name === 'two' ? 0.18 : 0.25)
      await wait(`machine ${name}`, operator.addMachine(name, disksOf(layouts)))
    }
    // This load fills a disk in seconds, which no balancer can follow.
    await wait('the balancer', operator.untilBalanced())
    load.wantedBytes = random.pick([0.35, 0.45]) * MACHINE_BYTES
    await step(cluster, 'the last data', () => load.isFilled, STEP_MS)
    await lanes.end()
    await wait('the balancer', operator.untilBalanced())
    await wait('reading everything back', load.stop())
    await wait(
      'the final check',
      operator.checkEnd().then((found) => (figures = found)),
    )
    await wait(
      'the scrub',
      scrubAll(cluster).then(() => checkOsds(cluster)),
    )
    if (!hasFaults && load.counts.slowestMs > SLOWEST_MS_MAX) cluster.violation(`a request took ${load.counts.slowestMs} ms`)
  }
  const shapes = (): string => JSON.stringify([store, options, [...cluster.osdShapes.values()]])
  const verdict = await runScenario(seed, cluster, scenario, () => `${shapes()}\n${cluster.describe()}`)
  return { ...verdict, operations: { ...load.counts, ...figures }, faultCounts: lanes.counts }
}
