// The `upgrade` workload. Daemons are upgraded and rolled back in any order, under faults, while an operator keeps trying to finalize. A
// daemon of the previous release is simulated by the format that it announces.
// The format must not rise while one daemon stays behind, must never fall, and must keep older daemons out once it has risen.
import { errno, NEWEST_FORMAT, supportedFormat, UNNAMED_FORMAT } from '../../../src/base/mod.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { Monitor } from '../../../src/mon/mod.ts'
import { Owners } from '../clients/owners.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'upgrade'
const PREVIOUS = NEWEST_FORMAT - 1
const FAULTS = ['crash', 'crashMons', 'crashInWrite', 'pause', 'partition', 'island', 'resets', 'slowNetwork']

export async function runUpgradeSeed(
  seed: number,
  { log }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'upgrade')
  const drawn = planOf(seed, new SimRandom(seed, 'plan'), { snapshots: false, coordination: false, changePgNum: false, plain: true })
  // Some clusters have skipped the previous release's finalize.
  const plan = { ...drawn, options: { ...drawn.options, mon_initial_format: seed % 2 === 0 ? UNNAMED_FORMAT : PREVIOUS } }
  const cluster = clusterOf(seed, plan, log)
  const { world, daemons } = cluster
  const owners = new Owners(cluster, { seed, pool: POOL, clients: 1, objects: 6 })
  const faultCounts: Record<string, number> = {}
  const mapOf = (monitor: Monitor) => monitor.daemon.services.osdmap.map
  /** The first epoch that had the newest format. */
  let finalizedAt: number | undefined

  const install = (daemon: string, format: number): void => {
    cluster.ownOptions.set(daemon, { debug_announced_format: format })
    // An OSD exits when the monitors refuse it.
    if (format === PREVIOUS) cluster.failing.add(daemon)
    else cluster.failing.delete(daemon)
  }
  const replace = async (daemon: string, format: number): Promise<void> => {
    cluster.countFault(faultCounts, format === PREVIOUS ? 'rollBack' : 'upgrade')
    cluster.kill(daemon, { powerLoss: random.chance(0.5) })
    install(daemon, format)
    await world.sleep(random.float() * 1500)
    cluster.start(daemon)
  }

  const checkMaps = (): void => {
    const maps = [...cluster.monitors.values()].flatMap((monitor) => mapOf(monitor) ?? [])
    for (const map of [...maps, ...[...cluster.osds.values()].flatMap(({ daemon }) => (daemon.epoch > 0 ? daemon.map : []))]) {
      if (map.format === NEWEST_FORMAT) finalizedAt = Math.min(finalizedAt ?? map.epoch, map.epoch)
      else if (map.epoch >= (finalizedAt ?? Number.POSITIVE_INFINITY)) cluster.violation(`the format has fallen in epoch ${map.epoch}`)
    }
    for (const monitor of cluster.monitors.values()) {
      if (mapOf(monitor)?.format !== NEWEST_FORMAT) continue
      for (const id of cluster.osdIds)
        if (supportedFormat(monitor.daemon.services.osdmap.metadata(id) ?? {}) < NEWEST_FORMAT)
          cluster.violation(`the cluster is finalized, but osd.${id} last booted with an older release`)
    }
  }
  const finalize = (): void => {
    const monitors = [...cluster.monitors.values()]
    if (monitors.length === 0) return
    const answered = ({ rc, outs }: { rc: number; outs: string }): void => {
      cluster.countFault(faultCounts, rc === 0 ? 'finalized' : 'refused')
      if (![0, -errno.EBUSY, -errno.EAGAIN].includes(rc)) cluster.violation(`finalize failed: ${outs}`)
    }
    random
      .pick(monitors)
      .command({ prefix: 'upgrade finalize' })
      .then(answered, () => {})
  }

  /** Runs faults, changes of release and attempts to finalize for some time. `holdout` keeps the previous release. */
  const turmoil = async (holdout: string | undefined): Promise<void> => {
    const lanes = new FaultLanes(cluster, random)
    lanes.startRandom(FAULTS, 4000)
    lanes.startEvery(300, finalize)
    lanes.startEvery(40, checkMaps)
    const others = daemons.filter((daemon) => daemon !== holdout)
    lanes.start(async () => {
      for (const daemon of random.shuffle([...others])) await replace(daemon, NEWEST_FORMAT)
      // Each rollback races with the next attempt to finalize.
      while (!lanes.over) {
        await world.sleep(random.float() * 3000)
        const daemon = random.pick(others)
        await replace(daemon, PREVIOUS)
        await world.sleep(random.float() * 1500)
        await replace(daemon, NEWEST_FORMAT)
      }
    })
    await world.run(6000 + random.float() * 4000)
    await lanes.end()
    for (const [kind, count] of Object.entries(lanes.counts)) faultCounts[kind] = (faultCounts[kind] ?? 0) + count
    heal(cluster)
    await converge()
  }
  const converge = (): Promise<void> => step(cluster, 'convergence', () => cluster.unconverged === undefined, CONVERGE_MS_MAX)

  const checkRefused = async (daemon: string): Promise<void> => {
    await world.run(replace(daemon, PREVIOUS), 60_000)
    await world.run(8000)
    const [kind, id = ''] = daemon.split('.')
    for (const monitor of cluster.monitors.values()) {
      const isMember = kind === 'mon' ? monitor.quorum.includes(id) : mapOf(monitor)?.isUp(Number(id))
      if (isMember) cluster.violation(`${daemon} has joined the finalized cluster with an older release`)
    }
    await world.run(replace(daemon, NEWEST_FORMAT), 60_000)
  }

  const scenario = async (): Promise<void> => {
    for (const daemon of daemons) install(daemon, PREVIOUS)
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    owners.start()
    const holdout = random.pick(daemons)
    await turmoil(holdout)
    cluster.kill(holdout)
    for (let attempt = 0; attempt < 6; attempt++) await world.run(1000).then(finalize)
    await world.run(1000)
    checkMaps()
    if (finalizedAt !== undefined) cluster.violation(`the cluster was finalized although ${holdout} has never been upgraded`)
    cluster.start(holdout)
    await turmoil(undefined)
    await world.run(cluster.insist({ prefix: 'upgrade finalize' }), 60_000)
    await converge()
    await checkRefused(random.pick(daemons))
    owners.stopped = true
    await step(cluster, 'exit of the clients', () => owners.running === 0, CONVERGE_MS_MAX)
    await converge()
    checkMaps()
    const rados = await world.run(cluster.connect('client.final'), 60_000)
    if (rados.osdMap.format !== NEWEST_FORMAT) cluster.violation(`a client sees format ${rados.osdMap.format} after finalize`)
    const io = await world.run(rados.openPool(POOL), 60_000)
    for (const name of owners.names) await world.run(owners.check(io, name), 60_000)
  }
  const report = (): string => `${JSON.stringify(faultCounts)}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`
  return { ...(await runScenario(seed, cluster, scenario, report)), operations: { ...owners.counts }, faultCounts }
}
