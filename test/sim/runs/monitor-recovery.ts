// The `monrecovery` workload. A majority of the monitors is lost under load, and the cluster is recovered from one monitor, which is often
// far behind the OSDs' maps. The survivor and the OSDs crash during the recovery. The lost monitors then return, at first where only the OSDs
// and clients can reach them. No epoch may get two maps, no acknowledged write may be lost, and nobody may follow the old monitors.
import { DATA, SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { errno, fromUtf8, utf8 } from '../../../src/base/mod.ts'
import type { Endpoint } from '../../../src/env/mod.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { recoverMonitorStore } from '../../../src/mon/store/recover.ts'
import type { MonClient } from '../../../src/msg/mod.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, reportFailure, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'data'
const STEP_MS_MAX = 120_000

/** A cluster whose daemons keep the addresses of all original monitors. */
class ShrinkingCluster extends SimCluster {
  declare monNames: readonly string[]
  readonly #endpoints: Endpoint[] = super.monEndpoints
  override get monEndpoints(): Endpoint[] {
    return this.#endpoints
  }
}

/** A client that writes numbered objects, and remembers how many were acknowledged. */
class Writer {
  count = 0
  isStopped = false

  async write(rados: Rados, pause: () => Promise<void>): Promise<void> {
    const io = await rados.openPool(POOL)
    for (; !this.isStopped; this.count++) await io.writeFull(`o${this.count}`, utf8(String(this.count))).then(pause)
  }
  async verify(rados: Rados): Promise<void> {
    const io = await rados.openPool(POOL)
    for (let n = 0; n < this.count; n++) if (fromUtf8(await io.read(`o${n}`)) !== String(n)) throw new Error(`o${n} has wrong data`)
    await rados.createPool('later', { pgNum: 1, size: 2 })
    await (await rados.openPool('later')).writeFull('last', new Uint8Array(1))
  }
}

export async function runMonitorRecoverySeed(
  seed: number,
  { log }: { log?: LogSink } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'monitor recovery')
  const options = {
    paxos_max_versions: random.pick([10, 500]),
    rados_osd_op_timeout_ms: 0,
    ...(random.chance(0.3) ? { auth_service_ticket_ttl_ms: 30_000 } : {}),
  }
  const shape = { mons: random.pick([2, 3, 3, 5]), osds: 4, mdss: random.pick([0, 2]), store: 'memory', commitMs: 1 } as const
  const cluster = new ShrinkingCluster({ seed, ...shape, rareSites: random.pick([0, 0.5]), options, log })
  const { world } = cluster
  const name = random.pick(cluster.monNames)
  const survivor = `mon.${name}`
  const lost = cluster.monNames.filter((one) => one !== name).map((one) => `mon.${one}`)
  const lostOsd = random.chance(0.4) ? random.below(shape.osds) : undefined
  const writer = new Writer()
  const counts: Record<string, number> = {}
  const faults: Record<string, number> = {}
  const osdsButLost = (): string[] => cluster.osdIds.filter((id) => id !== lostOsd).map((id) => `osd.${id}`)
  const monitor = () => cluster.monitors.get(name)
  const monitorOf = (osd: number) => (cluster.osds.get(osd)?.monClient as MonClient | undefined)?.monitor

  /** Compares the maps of the OSDs that follow the survivor with its own, and checks that they never turn to another monitor. */
  const followers = new Set<number>()
  let isRecovering = false
  const check = (): void => {
    for (const { id, daemon } of isRecovering ? cluster.osds.values() : []) {
      if (monitorOf(id) === survivor) followers.add(id)
      else if (monitorOf(id) && followers.has(id) && id !== lostOsd) cluster.violation(`osd.${id} follows ${monitorOf(id)}`)
      const own = monitorOf(id) === survivor && daemon.epoch > 0 ? monitor()?.daemon.services.osdmap.mapAt(daemon.epoch) : undefined
      if (own && own.modifiedMs !== daemon.map.modifiedMs) cluster.violation(`osd.${id} and ${survivor} differ at epoch ${own.epoch}`)
    }
  }
  const until = (what: string, holds: () => boolean, maxMs = STEP_MS_MAX): Promise<void> => {
    const isOver = (): boolean => {
      check()
      return holds()
    }
    return step(cluster, what, isOver, maxMs)
  }
  const finish = (what: string, work: Promise<unknown>): Promise<void> => {
    let isDone = false
    work.then(() => (isDone = true), reportFailure(cluster, what))
    return until(what, () => isDone)
  }
  const pass = (maxMs: number): Promise<void> => finish('a pause', world.sleep(random.float() * maxMs))
  const crash = async (process: string, downMsMax: number): Promise<void> => {
    cluster.countFault(faults, `crash of ${process.slice(0, 3)}`)
    cluster.kill(process, { powerLoss: true })
    await pass(downMsMax)
    cluster.start(process)
  }
  const toggleFlag = (n: number): object => ({ prefix: n % 2 === 0 ? 'osd set' : 'osd unset', key: 'noscrub' })

  const changeMaps = async (): Promise<void> => {
    for (let round = random.below(4); round > 0; round--) {
      await crash(random.pick(cluster.daemons.filter((process) => !process.startsWith('mon.'))), 5000)
      await pass(5000)
    }
    if (!random.chance(0.25)) return
    // Enough epochs for the monitors and OSDs to trim the survivor's newest.
    for (let n = 0; n < 350; n++) {
      await finish('a new map', cluster.insist(toggleFlag(n)))
      // The PGs must report that they are clean at a later epoch.
      for (const osd of n === 280 ? ['osd.0', 'osd.1'] : []) await crash(osd, 1000).then(() => finish('reports', world.sleep(15_000)))
    }
  }

  const loseMonitors = async (): Promise<void> => {
    const isBehind = shape.mons > 2 && random.chance(0.7)
    if (isBehind) cluster.kill(survivor, { powerLoss: true })
    await changeMaps()
    // A change is in flight at the loss.
    cluster.command(toggleFlag(random.below(2)))
    await finish('a moment', world.sleep(random.float() * 10))
    for (const process of [survivor, ...lost]) cluster.kill(process, { powerLoss: true })
    if (lostOsd !== undefined) cluster.kill(`osd.${lostOsd}`, { powerLoss: true })
    await pass(random.pick([1000, 100_000]))
  }

  const recover = async (): Promise<void> => {
    await finish('the rewrite of the store', recoverMonitorStore(world.process(survivor), DATA, name))
    cluster.kill(survivor, { powerLoss: true })
    isRecovering = true
    cluster.start(survivor)
    await until('the start of the survivor', () => monitor()?.daemon.isReadable === true)
    const first = monitor()?.daemon.services.osdmap.map?.epoch ?? 0
    counts['mapsBehind'] = Math.max(...[...cluster.osds.values()].map(({ daemon }) => daemon.epoch)) - first
    for (let n = random.below(3); n > 0; n--) await pass(800).then(() => crash(random.pick([survivor, ...osdsButLost()]), 3000))
    const isFinished = (): boolean => monitor()?.daemon.services.recovery.isCollecting === false
    if (lostOsd !== undefined) {
      await pass(20_000)
      await until('the survivor', () => monitor()?.daemon.isReadable === true)
      const refused = monitor()?.command({ prefix: 'osd set', key: 'noout' })
      await finish('a refusal', Promise.resolve(refused))
      if (isFinished() || (await refused)?.rc !== -errno.EAGAIN) cluster.violation(`the recovery did not wait for osd.${lostOsd}`)
    }
    await until('the end of the recovery', () => {
      if (lostOsd !== undefined) cluster.command({ prefix: 'mon recovery finish', ids: [String(lostOsd)] })
      return isFinished()
    })
    counts['gaps'] = Number((monitor()?.daemon.services.osdmap.oldest ?? 0) > first)
  }

  const letLostMonitorsReturn = async (): Promise<void> => {
    const straggler = lostOsd === undefined ? [] : [`osd.${lostOsd}`]
    for (const process of [...lost, ...straggler]) cluster.failing.add(process)
    world.partition([[survivor], [...lost, ...straggler]])
    for (const process of lost) cluster.start(process)
    if (random.chance(0.5)) for (const process of straggler) cluster.start(process)
    await pass(15_000)
    // Without the survivor, only the old monitors answer.
    cluster.kill(survivor)
    for (const process of osdsButLost()) if (random.chance(0.5)) await crash(process, 1000)
    await pass(15_000)
    counts['secondQuorums'] = Number([...cluster.monitors.values()].some(({ isLeader }) => isLeader))
    cluster.start(survivor)
    await pass(5000)
    world.heal()
    await until('the dismissal of the old monitors', () => lost.every((process) => !world.alive(process)))
    cluster.monNames = [name]
    for (const process of straggler) cluster.start(process)
  }

  /** An OSD that the recovery did not wait for either rejoins or stops. */
  const settleLostOsd = async (id: number): Promise<void> => {
    await until(`the fate of osd.${id}`, () => !world.alive(`osd.${id}`) || monitorOf(id) === survivor)
    counts[world.alive(`osd.${id}`) ? 'rejoinedOsds' : 'refusedOsds'] = 1
    if (world.alive(`osd.${id}`)) return
    cluster.osdIds = cluster.osdIds.filter((other) => other !== id)
    await finish('the removal of the OSD', cluster.insist({ prefix: 'osd out', ids: [String(id)] }))
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', async (rados) => {
      await rados.createPool(POOL, { pgNum: 4, size: 3 })
      if (shape.mdss > 0) await rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
    })
    const rados = await world.run(cluster.connect('client.writer'))
    const writing = writer.write(rados, () => world.sleep(random.float() * 1500))
    writing.catch(reportFailure(cluster, 'writing'))
    await pass(3000)
    await loseMonitors()
    await recover()
    const before = writer.count
    await until('writes after the recovery', () => writer.count > before + 2)
    await letLostMonitorsReturn()
    if (lostOsd !== undefined) await settleLostOsd(lostOsd)
    writer.isStopped = true
    await finish('the last write', writing)
    await until('convergence', () => cluster.unconverged === undefined, CONVERGE_MS_MAX)
    await finish('verification of the writes', writer.verify(rados))
  }
  const operations = (): Counts => ({ ...counts, writes: writer.count })
  const report = (): string => `${JSON.stringify(operations())}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`
  return { ...(await runScenario(seed, cluster, scenario, report)), operations: operations(), faultCounts: faults }
}
