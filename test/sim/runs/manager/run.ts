// The `manager` workload. Drivers use subvolumes and RBD tasks while the leading monitor is killed, paused and cut off, often just after it
// has accepted a command. Accepted work must finish without another command, clones must equal their snapshots, and nothing may be left.
import { fromUtf8 } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { RBD } from '../../../../src/rbd/mod.ts'
import type { Counts } from '../../job.ts'
import {
  boot,
  CONVERGE_MS_MAX,
  clusterOf,
  FaultLanes,
  heal,
  makePool,
  planOf,
  reportFailure,
  runScenario,
  step,
  type Verdict,
} from '../../scenario.ts'
import { Driver } from './driver.ts'
import { checkNothingElse, leaveForSchedule, liveImages } from './images.ts'
import { leftovers, liveSubvolume, VOLUME } from './subvolumes.ts'

const POOL = 'images'
const FAULTS = ['crash', 'crashMons', 'pause', 'partition', 'resets', 'slowNetwork']
const FAULTS_MS = 20_000
const LIVES_MAX = 2

export async function runManagerSeed(
  seed: number,
  { log }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'manager')
  const drawn = planOf(seed, new SimRandom(seed, 'plan'), { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const plan = { ...drawn, store: 'memory' as const, options: { ...drawn.options, osd_pool_default_pg_num: 2 } }
  const cluster = clusterOf(seed, plan, log, 2)
  const { world } = cluster
  const lanes = new FaultLanes(cluster, random)
  const operations: Record<string, number> = {}
  const imageChecks: (() => Promise<string>)[] = []
  let running = 0
  let isDeposing = false

  const deposeLeader = async (): Promise<void> => {
    await world.sleep(random.float() ** 3 * 1500)
    const leader = [...cluster.monitors.values()].find(({ isLeader }) => isLeader)
    if (!leader) return
    const process = `mon.${leader.name}`
    const way = random.pick(['killLeader', 'killLeader', 'stopLeader', 'pauseLeader'])
    lanes.count(way)
    if (way === 'pauseLeader') {
      // The manager resumes after its successor has started, with requests in flight.
      world.pause(process)
      await world.sleep(random.float() * 12_000)
      world.resume(process)
      return
    }
    if (way === 'stopLeader') await Promise.race([cluster.stop(process), world.sleep(3000)])
    cluster.kill(process, { powerLoss: random.chance(0.5) })
    await world.sleep(random.float() * 3000)
    cluster.start(process)
  }
  const onAccepted = (): void => {
    if (lanes.over || isDeposing || !random.chance(0.25)) return
    isDeposing = true
    lanes.start(() => deposeLeader().finally(() => (isDeposing = false)))
  }

  const startDriver = (name: string, work: (driver: Driver) => Promise<void>): void => {
    running++
    cluster
      .connect(`client.${name}`)
      .then((rados) => work(new Driver(world, rados, new SimRandom(seed, name), operations, onAccepted)))
      .catch(reportFailure(cluster, name))
      .finally(() => running--)
  }
  const repeat = async (live: (n: number) => Promise<unknown>): Promise<void> => {
    for (let n = 0; n === 0 || (n < LIVES_MAX && !lanes.over); n++) await live(n)
  }

  /** Uses only the monitors' commands and the data, so that it does not start the manager. */
  const verify = async (rados: Rados): Promise<void> => {
    const ask = async (args: object): Promise<string> => fromUtf8((await rados.monCommand({ ...args }, undefined, { timeoutMs: 0 })).out)
    const [io, scheduled] = [await rados.openPool(POOL), await rados.openPool(POOL, { namespace: 'scheduled' })]
    while ((await RBD.trash.list(scheduled)).length > 0) await world.sleep(1000)
    // An idle manager keeps only the schedule.
    while (/sepiola\/(connection|volumes|rbd_support\/task)/.test(await ask({ prefix: 'config-key ls' }))) await world.sleep(1000)
    const ids: string[] = []
    for (const check of imageChecks) ids.push(await check())
    await checkNothingElse(io, ids)
    const left = await leftovers(await FileSystem.mount(rados))
    if (left.length > 0) throw new Error(`/volumes still has ${left.join(' ')}`)
    if ((await ask({ prefix: 'auth ls' })).includes('client.share')) throw new Error('a deauthorized client still has its key')
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pools', async (rados) => {
      await makePool(cluster, rados, POOL, plan)
      await rados.monCommand({ prefix: 'osd pool application enable', pool: POOL, app: 'rbd' })
      await rados.monCommand({ prefix: 'fs volume create', name: VOLUME })
    })
    for (const name of ['share0', 'share1'])
      startDriver(name, async (driver) => {
        const fs = await FileSystem.mount(driver.rados)
        await repeat((n) => liveSubvolume(driver, fs, `${name}-${n}`))
      })
    startDriver('block', async (driver) => {
      const io = await driver.rados.openPool(POOL)
      await repeat(async (n) => imageChecks.push(await liveImages(driver, io, `i${n}`)))
      await leaveForSchedule(driver, io)
    })
    if (random.chance(0.6)) lanes.startRandom(FAULTS, 5000)
    await step(
      cluster,
      'the workload',
      (
        (endMs) => () =>
          running === 0 || world.nowMs >= endMs
      )(world.nowMs + FAULTS_MS),
      2 * FAULTS_MS,
    )
    await lanes.end()
    heal(cluster)
    await step(cluster, 'exit of the drivers', () => running === 0 && cluster.unconverged === undefined, CONVERGE_MS_MAX)
    // No command follows this change of leader.
    await world.run(deposeLeader(), 60_000)
    await world.run(cluster.connect('client.final').then(verify), CONVERGE_MS_MAX)
  }
  const report = (): string => `${JSON.stringify(lanes.counts)}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`
  return { ...(await runScenario(seed, cluster, scenario, report)), operations, faultCounts: lanes.counts }
}
