// The `backup` workload. Several gateways write to two buckets, the users and a plain pool under the usual faults, while backups run and
// are killed. Each finished backup is then restored into a new cluster of another size, by a process that is killed too. It must hold:
// - for the buckets and the users together, the state of one instant between its start and its end;
// - for each object of the plain pool, the state of such an instant;
// - with every third seed, the same for an image, and for a file system.
// No snapshot remains after a finished backup.
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { hasCode } from '../../../../src/backup/errors.ts'
import { allKinds as kinds } from '../../../../src/backup/kinds.ts'
import { createBackup, Repository, restoreBackup } from '../../../../src/backup/mod.ts'
import { s3Kind } from '../../../../src/backup/s3/mod.ts'
import type { DataKind } from '../../../../src/backup/section.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { Store } from '../../../../src/rgw/service/store.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import { memoryTarget } from '../../../support/memory-target.ts'
import { COLD, KEPT, PLAIN, storeContext, withSteadyClock } from '../../clients/s3-gateway.ts'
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
import { checkInstant, type Item, type Span, Timeline } from './timeline.ts'
import { createVolumes, FILES, fileWriter, IMAGE, imageWriter, itemsInVolumes } from './volumes.ts'
import { itemsAmongUsers, itemsInBucket, itemsInPool, POOL, Writer } from './writer.ts'

const GATEWAYS = 3
const RESTORES_MAX = 3
const PASSPHRASE = 'simulated'
const hasVolumes = (seed: number): boolean => seed % 3 === 0
const { signal } = new AbortController()

async function storeOn({ world }: SimCluster, rados: Rados, size?: number): Promise<Store> {
  const pools = await ensurePools({
    createPool: (name) => rados.createPool(name, { pgNum: 2, application: 'rgw', ...(size && { size }) }),
    openPool: (name) => rados.openPool(name),
  })
  return new Store(storeContext(withSteadyClock(rados.env, world), pools))
}

/** Runs `work` in a new process, and again in another whenever that process is killed. */
async function untilDone(cluster: SimCluster, name: string, work: (rados: Rados) => Promise<void>, lifeMs?: (life: number) => number) {
  const { world } = cluster
  let isDone = false
  for (let life = 0; !isDone; life++) {
    const process = `client.${name}${life}`
    const killAtMs = world.nowMs + (lifeMs?.(life) ?? Number.POSITIVE_INFINITY)
    cluster
      .connect(process)
      .then(work)
      .then(() => (isDone = true), reportFailure(cluster, process))
    await step(cluster, name, () => isDone || world.nowMs >= killAtMs, CONVERGE_MS_MAX)
    cluster.kill(process)
  }
}

/** @throws Error on a violation. */
async function checkRestore(seed: number, files: Map<string, Uint8Array>, timeline: Timeline, id: string, span: Span): Promise<void> {
  const random = new SimRandom(seed, `restore ${id}`)
  const osds = random.pick([1, 2, 4])
  const cluster = new SimCluster({
    seed,
    mons: 1,
    mdss: hasVolumes(seed) ? 1 : 0,
    osds,
    store: 'memory',
    commitMs: 1,
    options: { osd_pool_default_size: Math.min(osds, 3) },
  })
  const restore = async (rados: Rados): Promise<void> => {
    const repository = await Repository.open(rados.env, memoryTarget(files, rados.env), PASSPHRASE)
    await restoreBackup(repository, rados, { kinds, id, signal }).catch(async (error) => {
      const [, lock] = /config-key rm (\S+)'/.exec(error.message) ?? []
      if (lock) return rados.monCommand({ prefix: 'config-key rm', key: lock }).then(() => restore(rados))
      // The previous process may have been killed just after it had finished.
      if (!/^nothing was restored, because the cluster already has/.test(error.message)) throw error
    })
  }
  const check = async (rados: Rados): Promise<void> => {
    const store = await storeOn(cluster, rados)
    const found = new Set([...(await itemsAmongUsers(store)), ...(await itemsInPool(await rados.openPool(POOL), timeline))])
    for (const name of [PLAIN, KEPT]) for (const serial of await itemsInBucket(store, timeline, name, name)) found.add(serial)
    for (const serial of hasVolumes(seed) ? await itemsInVolumes(rados, timeline) : []) found.add(serial)
    const unitOf = ({ place }: Item): string => ([POOL, IMAGE, FILES].some((name) => place.startsWith(name)) ? place : 'S3')
    for (const items of Map.groupBy(timeline.items, unitOf).values()) checkInstant(items, found, span)
  }
  const verdict = await runScenario(
    seed,
    cluster,
    async () => {
      await cluster.mkfs()
      await boot(cluster, 'pools', async (rados) => {
        if (random.chance(0.7)) await storeOn(cluster, rados)
        if (hasVolumes(seed)) await rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
      })
      await untilDone(cluster, 'restore', restore, (life) => random.float() * 200 * 1.5 ** life)
      await untilDone(cluster, 'check', check)
    },
    () => `restoring backup ${id} to ${osds} OSDs`,
  )
  if (!verdict.ok) throw new Error(verdict.report)
}

export async function runBackupSeed(
  seed: number,
  { log, plain = false }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'plan')
  const drawn = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain })
  const plan = { ...drawn, options: { ...drawn.options, ...(seed % 4 === 0 && { mon_initial_format: 2 }) } }
  const cluster = clusterOf(seed, plan, log, hasVolumes(seed) ? 1 : 0)
  const { world } = cluster
  const timeline = new Timeline()
  const files = new Map<string, Uint8Array>()
  const finished: { readonly id: string; readonly span: Span }[] = []
  const counts: Record<string, number> = {}
  const count = (what: string): number => (counts[what] = (counts[what] ?? 0) + 1)
  const running = new Map<string, keyof typeof roles>()
  /** The writers make no pauses before this time, so that many writes meet a backup's snapshots. */
  let [rushUntilMs, stopped] = [0, false]

  const answers = ['ENOSPC', 'EDQUOT', 'ETIMEDOUT', 'EAGAIN', ...(plan.faults.includes('unreadable') ? ['EIO'] : [])]
  const tolerate = (error: unknown): void => {
    if (!(error instanceof S3Error || hasCode(error, ...answers))) throw error
    count(error.code)
  }
  const repeat = async (process: string, work: () => Promise<unknown>, pauseMs: () => number): Promise<void> => {
    while (!stopped && running.has(process)) {
      await work().catch(tolerate)
      await world.sleep(pauseMs())
    }
  }
  const gateway = async (process: string): Promise<unknown> => {
    const rados = await cluster.connect(process)
    const [store, own] = [await storeOn(cluster, rados), new SimRandom(seed, process)]
    const writer = new Writer(store, await rados.openPool(POOL), timeline, own)
    const write = () => writer.step().then(() => count('writes'))
    const collect = () => collectEarly(store.context, store.gc)
    const pauseMs = (): number => own.float() * (world.nowMs < rushUntilMs ? 2 : 300)
    return Promise.all([repeat(process, write, pauseMs), repeat(process, collect, () => own.float() * 3000)])
  }
  const backUp = async (rados: Rados): Promise<void> => {
    for (const path of files.keys()) if (path.startsWith('locks/')) files.delete(path)
    const repository = await Repository.open(rados.env, memoryTarget(files, rados.env), PASSPHRASE)
    const span = timeline.begin()
    const rushed = (kind: DataKind): DataKind => ({
      ...kind,
      capture(context) {
        if (kind === s3Kind || hasVolumes(seed)) rushUntilMs = world.nowMs + 150
        return kind.capture(context)
      },
    })
    const { id, notes } = await createBackup(repository, rados, { kinds: kinds.map(rushed), signal })
    timeline.end(span)
    finished.push({ id, span })
    const damage = notes.find((note) => note.includes('damaged'))
    if (damage) throw new Error(damage)
    const left = [...rados.osdMap.pools.values()].flatMap(({ poolSnaps }) => poolSnaps)
    if (left.length > 0 && !notes.some((note) => note.includes('remain')))
      throw new Error(`the backup left the snapshots ${JSON.stringify(left)}`)
  }
  const operator = async (process: string): Promise<void> => {
    const rados = await cluster.connect(process)
    await repeat(
      process,
      () => backUp(rados),
      () => random.float() * 3000,
    )
  }
  const volume = (writerOf: typeof imageWriter) => async (process: string) => {
    const own = new SimRandom(seed, process)
    const write = await writerOf(await cluster.connect(process), timeline, own)
    await repeat(process, write, () => own.float() * (world.nowMs < rushUntilMs ? 10 : 300))
  }
  const roles = { gateway, operator, image: volume(imageWriter), mount: volume(fileWriter) }
  const born = (role: keyof typeof roles): void => {
    const process = `client.${role}${count(`${role}s`)}`
    running.set(process, role)
    cluster.clients.push(process)
    // A client exits if the cluster has blocklisted it, or if it cannot start on a full cluster.
    const exit = (error: unknown): void => {
      if (!hasCode(error, 'ESHUTDOWN')) tolerate(error)
      cluster.kill(process)
    }
    roles[role](process).catch(exit).catch(reportFailure(cluster, process))
  }
  world.onDeath((process) => {
    const role = running.get(process)
    running.delete(process)
    if (role) world.scheduler.after(500, undefined, 'world', () => stopped || born(role))
  })

  const lanes = new FaultLanes(cluster, random)
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'buckets', async (rados) => {
      // The pool that faults are aimed at.
      await makePool(cluster, rados, `default.rgw.${random.pick(['buckets.data', 'buckets.index', 'meta'])}`, plan)
      await rados.createPool(POOL, { pgNum: 2, size: plan.size })
      const { buckets, classes } = await storeOn(cluster, rados, plan.size)
      if (random.chance(0.5)) await classes.placementOf(COLD)
      await buckets.create(PLAIN, 'owner', 0)
      await buckets.create(KEPT, 'owner', 0, '', { versioning: 'Enabled' })
      if (hasVolumes(seed)) await createVolumes(rados)
      await Repository.create(rados.env, memoryTarget(files, rados.env), PASSPHRASE, 4)
    })
    for (let n = 0; n < GATEWAYS; n++) born('gateway')
    for (const role of hasVolumes(seed) ? (['operator', 'image', 'mount'] as const) : (['operator'] as const)) born(role)
    for (let n = 0; n < plan.faultLanes; n++) lanes.startRandom(plan.faults, plan.faultGapMsMax)
    lanes.startEvery(5000, () => running.size > 0 && cluster.kill(random.pick([...running.keys()])))
    const end = world.nowMs + Math.min(plan.workloadMs, 10_000)
    await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    const known = finished.length
    await step(cluster, 'a backup without faults', () => finished.length > known, CONVERGE_MS_MAX)
    stopped = true
    for (const process of [...running.keys()]) cluster.kill(process)
    const chosen = [...random.shuffle(finished.slice(0, -1)).slice(0, RESTORES_MAX - 1), ...finished.slice(-1)]
    for (const { id, span } of chosen) await checkRestore(seed, files, timeline, id, span)
    Object.assign(counts, { backups: finished.length, restores: chosen.length })
  }
  const verdict = await runScenario(seed, cluster, scenario, () => `faults ${plan.faults.join(' ')}`)
  return { ...verdict, operations: counts, faultCounts: lanes.counts }
}
