// The `ceph-cephfs` workload. Two of Ceph's clients and a native client share files, while metadata servers, OSDs and monitors crash and
// connections break. Further clients cache the files and are then cut off or evicted, and must never have stale data within their leases.
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import { CephFiles } from '../../cephfs-client/client.ts'
import { admitCephClients, type CephClients, cephClientsOf } from '../../clients/ceph-clients.ts'
import type { Counts } from '../../job.ts'
import {
  boot,
  CONVERGE_MS_MAX,
  clusterOf,
  FaultLanes,
  heal,
  planOf,
  reportFailure,
  runScenario,
  step,
  type Verdict,
} from '../../scenario.ts'
import { cephActor, nativeActor } from './actors.ts'
import { History } from './history.ts'
import { Outside } from './outside.ts'

const DIRECTORIES = 2
const STEPS = 200
const PAUSE_MS_MAX = 150
/** A client that is cut off blocks the others for this long. A short outage of the monitors must not evict the others. */
const SESSION_TIMEOUT_S = 20
/** The faults that do not cut a client off, which would rightly end its session. */
const FAULTS: readonly string[] = ['crash', 'kill -9', 'crashInWrite', 'crashOsds', 'crashAfterAck', 'resets', 'slowDisk']
const DATA_POOL = 'cephfs.cephfs.data'

export async function runCephFilesSeed(
  seed: number,
  { log, plain = false }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain })
  const cluster = clusterOf(seed, plan, log, 2)
  const { world } = cluster
  const lanes = new FaultLanes(cluster, random)
  admitCephClients(cluster)
  const clients = cephClientsOf(cluster) as CephClients
  const histories: History[] = []
  const mounts: CephFiles[] = []
  let phase: 'working' | 'worked' | 'finished' = 'working'
  let mounted = 0

  const mountCeph = async (): Promise<CephFiles> =>
    new CephFiles(await clients.connect(`client.ceph${mounted++}`, { usesFiles: true, speedup: 10 }))
  const killMds = async (): Promise<void> => {
    const name = [...cluster.mdss].find(([, { state }]) => state === 'up:active' || (state !== 'up:standby' && random.chance(0.3)))?.[0]
    if (!name) return
    lanes.count('takeOver')
    cluster.kill(`mds.${name}`, { powerLoss: true })
    await world.sleep(random.float() * 1500)
    cluster.start(`mds.${name}`)
  }
  /** Adds a client that caches the directory's files and then loses its session in one of four ways. */
  const loseClient = async (history: History, dir: number): Promise<void> => {
    const ceph = await mountCeph()
    await history.readAll(cephActor('the lost client', ceph, dir))
    history.observers.add(ceph)
    const fate = random.pick(['cutOff', 'cutOffInTakeOver', 'evicted', 'cutOffAndEvicted'])
    lanes.count(fate)
    if (fate !== 'evicted') ceph.caps.session.deafen()
    if (fate === 'cutOffInTakeOver') await killMds()
    else if (fate !== 'cutOff') await mounts[0]?.rados.blocklistAdd(ceph.rados.addr, 3600)
    // A client that blocks no other client is kept until its session closes by itself, which takes minutes.
    ceph.rados.context.env.timers.after(2000 * SESSION_TIMEOUT_S, () => void mounts[0]?.rados.blocklistAdd(ceph.rados.addr, 3600))
  }
  const work = async (): Promise<void> => {
    const rados = await cluster.connect('client.native')
    const fs = await FileSystem.mount(rados)
    mounts.push(await mountCeph(), await mountCeph())
    const lostAt = random.chance(0.5) ? random.below(STEPS) : -1
    const live = async (n: number): Promise<void> => {
      const path = `/dir${n}`
      await fs.mkdir(path)
      const { ino } = await fs.stat(path)
      const steps = new SimRandom(seed, path)
      const actors = [...mounts.map((ceph, i) => cephActor(`Ceph's client ${i}`, ceph, ino)), ...(n === 0 ? [nativeActor(fs, path)] : [])]
      const history = new History(actors, ino, path, steps)
      const links = new SimRandom(seed, `links of ${path}`)
      const outside = !plain && links.chance(0.5) ? new Outside(fs, history, path, links) : undefined
      histories[n] = history
      for (let i = 0; i < STEPS; i++) {
        if (n === 0 && i === lostAt) await loseClient(history, ino)
        if (outside && links.chance(0.15)) await outside.step()
        await history.step()
        // The journal does not have the last step yet.
        if (steps.chance(0.02) && !lanes.over) lanes.start(killMds)
        if (steps.chance(0.5)) await world.sleep(steps.float() * PAUSE_MS_MAX)
      }
      await outside?.finish()
    }
    await Promise.all(Array.from({ length: DIRECTORIES }, (_, n) => live(n)))
    phase = 'worked'
    for (const history of histories) await history.finish(fs)
    const io = await rados.openPool(DATA_POOL)
    while ((await Array.fromAsync(io.list({ withRemoved: true }))).length > 0) {
      for (const ceph of mounts) await ceph.sync()
      await world.sleep(1000)
    }
    phase = 'finished'
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'file system', async (rados) => {
      await rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
      await rados.monCommand({ prefix: 'fs set', fs_name: 'cephfs', var: 'session_timeout', val: String(SESSION_TIMEOUT_S) })
    })
    work().catch(reportFailure(cluster, 'the workload'))
    lanes.start(async () => {
      while (!lanes.over) {
        await world.sleep(200 + random.float() * 3000)
        if (!lanes.over) await killMds()
      }
    })
    lanes.startEvery(1500, () => mounts[random.below(2)]?.caps.session.interrupt())
    const faults = plan.faults.filter((name) => FAULTS.includes(name))
    if (faults.length > 0) lanes.startRandom(faults, plan.faultGapMsMax)
    const end = world.nowMs + 2 * plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end || phase !== 'working', 2 * plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    await step(cluster, 'the end of the histories', () => phase !== 'working', CONVERGE_MS_MAX)
    await step(cluster, 'verification and purge', () => phase === 'finished', CONVERGE_MS_MAX)
  }
  const report = (): string =>
    [...histories.flatMap(({ steps }, n) => [`the last steps in /dir${n}:`, ...steps]), cluster.describe()].join('\n')
  return { ...(await runScenario(seed, cluster, scenario, report)), operations: clients.counts, faultCounts: lanes.counts }
}
