// The `rbd` workload. Each client changes its own images at random and compares them with a model, under the usual cluster faults. A client
// that dies is replaced by another, which completes or undoes the interrupted operation and then checks all images against the model.
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { ImageModel } from '../../support/image-model.ts'
import { admitCephClients, connectLibrados } from '../clients/ceph-clients.ts'
import type { Counts, RunOptions } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'
import { SharedImage } from './rbd-shared.ts'

const POOL = 'rbd'
const CLIENTS = 2
const SHARERS = 2
const PAUSE_MS_MAX = 60

export interface ImageSeedResult extends Verdict {
  readonly steps: number
  readonly lives: number
  /** The number of operations on the shared image. `fenced` counts its clients that were blocklisted. */
  readonly shared: number
  readonly fenced: number
  readonly faults: readonly string[]
  readonly faultCounts: Counts
  readonly convergedAfterMs: number
}

export async function runImageSeed(
  seed: number,
  { log, plain = false, ceph }: RunOptions & { log?: LogSink } = {},
): Promise<ImageSeedResult> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain })
  const cluster = clusterOf(seed, plan, log)
  if (ceph) admitCephClients(cluster, ceph)
  const mayFailReads = plan.faults.includes('unreadable')
  const { world } = cluster
  const models = new Map<string, ImageModel>()
  let lives = 0
  let stopped = false
  let checking = 0
  const running = new Set<string>()
  const shared = new SharedImage(cluster, new SimRandom(seed, 'shared'))

  /** Runs one incarnation of a client. Its images outlive it. */
  const live = async (owner: string, process: string): Promise<void> => {
    const rados = await connectLibrados(cluster, process)
    const io = await rados.openPool(POOL)
    const pauses = new SimRandom(seed, `${process} pauses`)
    const known = models.get(owner)
    const model =
      known ?? new ImageModel(io, new SimRandom(seed, owner), { sizeMax: 60_000, prefix: `${owner}.`, sleep: (ms) => world.sleep(ms) })
    models.set(owner, model)
    let broken = known !== undefined
    while (!stopped || broken) {
      try {
        if (broken) await model.recover(io)
        broken = false
        while (!stopped) {
          await model.step()
          await world.sleep(pauses.float() * PAUSE_MS_MAX)
        }
      } catch (error) {
        // A full cluster refuses writes, and so does a single replica on an unreadable disk. The interrupted operation is completed later.
        if (!isCode(error, 'ENOSPC', 'EDQUOT', 'ETIMEDOUT') && !(mayFailReads && isCode(error, 'EIO'))) throw error
        broken = true
        await world.sleep(1000)
      }
    }
    await model.checkAll()
    await model.close()
    await rados.close()
    running.delete(process)
    checking--
  }
  const sharing = async (process: string): Promise<void> => {
    if (!(await shared.live(process, POOL, () => stopped))) return
    running.delete(process)
    checking--
  }
  const born = (owner: string, process: string): void => {
    lives++
    running.add(process)
    cluster.clients.push(process)
    const life = owner.startsWith('client.shared') ? sharing(process) : live(owner, process)
    life.catch((error) => {
      running.delete(process)
      cluster.violation(`${process} failed: ${(error as Error).stack ?? error}\n${models.get(owner)?.log.join('\n')}`)
    })
  }
  world.onDeath((process) => {
    if (!running.delete(process)) return
    const owner = process.replace(/\.life\d+$/, '')
    world.scheduler.after(1000, undefined, 'world', () => born(owner, `${owner}.life${lives}`))
  })

  const lanes = new FaultLanes(cluster, random)
  let convergedAfterMs = 0
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', async (rados) => {
      await makePool(cluster, rados, POOL, plan)
      await shared.create(rados, POOL)
    })
    checking = CLIENTS + SHARERS
    for (let n = 0; n < CLIENTS; n++) born(`client.images${n}`, `client.images${n}`)
    for (let n = 0; n < SHARERS; n++) born(`client.shared${n}`, `client.shared${n}`)
    for (let n = 0; n < plan.faultLanes; n++) lanes.startRandom(plan.faults, plan.faultGapMsMax)
    const end = world.nowMs + plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    const healedAtMs = world.nowMs
    stopped = true
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && checking === 0, CONVERGE_MS_MAX)
    convergedAfterMs = world.nowMs - healedAtMs
    const wrong = shared.check()
    if (wrong) cluster.violation(wrong)
  }
  return {
    ...(await runScenario(seed, cluster, scenario, () => `faults ${plan.faults.join(' ')}`)),
    steps: [...models.values()].reduce((sum, { steps }) => sum + steps, 0),
    lives,
    shared: shared.operations,
    fenced: shared.fenced,
    faults: plan.faults,
    faultCounts: lanes.counts,
    convergedAfterMs,
  }
}
