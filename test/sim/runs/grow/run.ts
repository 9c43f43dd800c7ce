// The `grow` workload. A cluster with one disk and one copy gains a second disk and copy, and then two machines with a monitor each, while
// S3 requests continue. The operator does not always wait between the steps, and every third seed also restarts daemons.
// No request may fail, or wait for long unless a daemon is down. At the end every PG is on three machines, pg_num has followed the data,
// and the unequal disks are within 5 points of the same fill.
import { errno, fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import type { Announcement, JoinRequest } from '../../../../src/mon/types.ts'
import { formatKey } from '../../../../src/msg/mod.ts'
import { checkOsds, scrubAll } from '../../checks/end-checks.ts'
import type { Counts } from '../../job.ts'
import { FaultLanes, runScenario, step, type Verdict } from '../../scenario.ts'
import { ChangingCluster, type CommittedMonMap } from '../membership/cluster.ts'
import { S3Load } from './load.ts'

const MIB = 1 << 20
/** The capacity of each machine. Three replicas on three machines can fill them equally only if they are equally large. */
const MACHINE_BYTES = 24 * MIB
const STEP_MS = 600_000
/** Peering and the read lease delay a request. It must never wait for a backfill. */
const SLOWEST_MS_MAX = 5000

class GrowingCluster extends ChangingCluster {
  override get daemons(): string[] {
    return [...new Set([...super.daemons, ...this.osdIds.map((id) => `osd.${id}`)])]
  }
  protected override get quorumProblem(): string | undefined {
    const sizes = [...this.monitors.values()].map(({ quorum }) => quorum.length)
    return sizes.length === this.places.size && sizes.every((size) => size === sizes.length) ? undefined : `quorums of ${sizes}`
  }
}

type DiskUsage = Readonly<Record<'id' | 'kb' | 'kb_used_omap' | 'utilization', number>>

/**
 * Returns the fill of each disk in percent, less the machine's share of metadata. Each machine holds one copy of every PG, so no move can
 * make up for an older machine's additional metadata, which takes several points of so small a disk.
 */
function fillsOfMachine(disks: readonly DiskUsage[]): number[] {
  const sum = (field: keyof DiskUsage): number => disks.reduce((total, disk) => total + disk[field], 0)
  return disks.map(({ utilization }) => utilization - (100 * sum('kb_used_omap')) / sum('kb'))
}

class Operator {
  readonly #cluster: GrowingCluster
  readonly #rados: Rados

  constructor(cluster: GrowingCluster, rados: Rados) {
    this.#cluster = cluster
    this.#rados = rados
  }

  /** Repeats a command that asks for patience. @returns its JSON output. */
  async ask<T>(args: Record<string, unknown>, data?: object): Promise<T> {
    const input = data instanceof Uint8Array ? data : data && utf8(JSON.stringify(data))
    for (; ; await this.#cluster.world.sleep(500)) {
      const { rc, outs, out } = await this.#rados.monCommand({ ...args, format: 'json' }, input)
      if (rc === 0) return JSON.parse(fromUtf8(out) || 'null')
      if (rc !== -errno.EAGAIN) throw new Error(`${JSON.stringify(args)} was refused: ${outs}`)
    }
  }
  async addDisk(host: string, bytes: number): Promise<void> {
    const cluster = this.#cluster
    const id = cluster.osdIds.length
    cluster.osdShapes.set(id, { host, bytes })
    await cluster.addOsd(id, (keyring) => this.ask({ prefix: 'auth import' }, keyring))
    while ((await this.ask<{ num_up_osds: number }>({ prefix: 'osd stat' })).num_up_osds <= id) await cluster.world.sleep(200)
  }
  /** Follows the order of `sepiola join`: the admission, the OSDs, and the monitor last. */
  async addMachine(name: string, disks: readonly number[]): Promise<void> {
    const cluster = this.#cluster
    const n = cluster.places.size
    const [uuid, key] = [`0000000${n}-0000-4000-8000-000000000000`, formatKey(new Uint8Array(32).fill(n))]
    const request: JoinRequest = { uuid, key, name, host: `10.9.0.${n}`, mons: 0, osds: [], mds: 0, rgw: 0 }
    await this.ask({ prefix: 'machine join' }, request)
    await this.ask({ prefix: 'machine update', name }, request)
    for (const bytes of disks) await this.addDisk(name, bytes)
    cluster.check()
    const process = cluster.place(name)
    await cluster.make(process, cluster.monmap as CommittedMonMap)
    cluster.start(process)
    while ((await this.ask<{ quorum: number[] }>({ prefix: 'quorum_status' })).quorum.length <= n) await cluster.world.sleep(200)
    cluster.check()
  }

  /** Resolves when the balancer has had nothing to do for some time. */
  async untilBalanced(): Promise<void> {
    for (let calm = 0; calm < 8; await this.#cluster.world.sleep(1000)) {
      const { state } = await this.ask<{ state: string }>({ prefix: 'balancer status' })
      calm = state !== 'busy' && this.#cluster.unconverged === undefined ? calm + 1 : 0
    }
  }
  /** @returns figures for the summary. */
  async checkEnd(): Promise<Counts> {
    const cluster = this.#cluster
    const { nodes } = await this.ask<{ nodes: DiskUsage[] }>({ prefix: 'osd df' })
    const fills = [...Map.groupBy(nodes, ({ id }) => cluster.osdShapes.get(id)?.host).values()].flatMap(fillsOfMachine)
    const spread = Math.max(...fills) - Math.min(...fills)
    if (spread > 5) cluster.violation(`the disks are ${fills} % full: ${JSON.stringify(await this.ask({ prefix: 'balancer status' }))}`)
    const map = this.#rados.osdMap
    for (const pg of [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)])) {
      const hosts = new Set(map.pgToUpActing(pg).acting.map((osd) => cluster.osdShapes.get(osd)?.host))
      if (hosts.size !== 3) cluster.violation(`PG ${pg.pool}.${pg.seed} is on the machines ${[...hosts]}`)
    }
    const pgNum = map.poolByName('default.rgw.buckets.data')?.pgNum ?? 0
    if (pgNum < 32) cluster.violation(`the data pool has only ${pgNum} PGs`)
    return { pgNum, upmaps: map.pgUpmapItems.size, spreadTenths: Math.round(spread * 10) }
  }
}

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
    const wait = async (what: string, work: Promise<unknown>): Promise<void> => {
      let isDone = false
      work.then(
        () => (isDone = true),
        (error) => cluster.violation(`${what} failed: ${error.stack}`),
      )
      await step(cluster, what, () => isDone, STEP_MS)
    }
    const fill = async (share: number): Promise<void> => {
      load.wantedBytes = share * MACHINE_BYTES
      if (random.chance(0.5)) await step(cluster, 'the load', () => load.isFilled && cluster.unconverged === undefined, STEP_MS)
      else await world.run(random.float() * 2000)
    }
    await cluster.mkfs()
    cluster.startAll()
    const operator = new Operator(cluster, await world.run(cluster.connect('client.operator'), STEP_MS))
    const charter = { store, size: 1, sizeGrows: true, options: {} } as const
    const own: Announcement = { name: 'one', host: '10.1.0.1', mons: ['a'], osds: [], mdss: [], rgws: [], charter }
    await wait('the announcement', operator.ask({ prefix: 'machine announce' }, own))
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
