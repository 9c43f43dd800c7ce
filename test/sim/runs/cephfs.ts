// The `cephfs` workload. Clients run random operations on one tree while metadata servers, OSDs and monitors crash and restart. Every call
// must return what a model predicts, every client must see all completed changes, no snapshot may change, and removed files and
// snapshots must leave no data behind.
import { Buffer } from 'node:buffer'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { FsModelChecker } from '../../support/fs-model.ts'
import { Fencing } from '../checks/fencing.ts'
import { Lockers } from '../clients/lockers.ts'
import { SnapshotHistory } from '../clients/snapshot-history.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, planOf, reportFailure, runScenario, step, type Verdict } from '../scenario.ts'

const CLIENTS = 2
const ROUNDS = 25
/** Short enough that no PG log is trimmed completely between two checks. */
const FENCING_LOOK_MS = 1000
const PAUSE_MS_MAX = 400
const MORTALS = 2
const MORTAL_NAMES = 6
const MORTAL_MS_MAX = 3000
const MORTAL_PAUSE_MS_MAX = 60
/** A write at the first offset makes the writer request a larger maximum size. The second offset is within that size. */
const FAR_OFFSETS = [40 << 20, 100 << 20]
/** The end of the name of the object at the first offset. */
const FIRST_FAR_OBJECT = '.0000000a'
const SUCCESSION_MS_MAX = 400
/** In some runs the first metadata server survives until it has written back its journal. */
const FIRST_LIFE_MS = 12_000
const PAUSED_MS_MAX = 12_000
const OPERATIONS = 15
const DATA_POOL = 'cephfs.cephfs.data'
const ADDED_POOL = 'added'
/** Excluded faults. They refuse writes or kill clients, so calls would not return what the model predicts. */
const OTHERS: readonly string[] = ['fullDisk', 'diskErrors', 'clientCrash', 'admin', 'unreadable']

export interface FileSystemSeedResult extends Verdict {
  readonly takeOvers: number
  /** The number of holders of the rank that clients saw. */
  readonly holders: number
  readonly faults: readonly string[]
  readonly faultCounts: Counts
  readonly convergedAfterMs: number
}

export async function runFileSystemSeed(
  seed: number,
  { log, plain = false }: { log?: LogSink; plain?: boolean } = {},
): Promise<FileSystemSeedResult> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain })
  const chosen = plan.faults.filter((name) => !OTHERS.includes(name))
  const cluster = clusterOf(seed, plan, log, 2)
  const { world } = cluster
  const fencing = new Fencing(cluster)
  let takeOvers = 0
  let convergedAfterMs = 0
  const lanes = new FaultLanes(cluster, random)

  const mounts: FileSystem[] = []
  const connections = new Map<string, Rados>()
  /** In half of the runs, the files of the snapshot history are in a second data pool. */
  const pools = !plain && new SimRandom(seed, 'pools').chance(0.5) ? [DATA_POOL, ADDED_POOL] : [DATA_POOL]
  let history: SnapshotHistory | undefined
  let hammered = false
  let verified = false
  let purged = false
  const mount = async (process: string): Promise<FileSystem> => {
    const rados = await cluster.connect(process)
    rados.subscribeFsMap((map) => fencing.take(map))
    connections.set(process, rados)
    return FileSystem.mount(rados)
  }
  const hammer = async (): Promise<FsModelChecker> => {
    for (let n = 0; n < CLIENTS; n++) mounts.push(await mount(`client.fs${n}`))
    const pauses = new SimRandom(seed, 'pauses')
    const between = (): Promise<void> => world.sleep(pauses.float() * PAUSE_MS_MAX)
    const hammering = new FsModelChecker({
      clients: mounts,
      random: new SimRandom(seed, 'hammer'),
      rounds: ROUNDS,
      operations: OPERATIONS,
      between,
    })
    if (!plain) history = new SnapshotHistory(cluster, seed, mounts)
    await Promise.all([hammering.run(), history?.run(mounts[0] as FileSystem, pools.at(-1) as string)])
    hammered = true
    return hammering
  }
  const verify = async (hammering: FsModelChecker): Promise<void> => {
    const [first] = mounts as [FileSystem]
    for (const fs of mounts) await hammering.verify(fs)
    const fresh = await mount(`client.fs${CLIENTS}`)
    await hammering.verify(fresh)
    await history?.verify(fresh)
    await lockers.verify(first)
    for (const [path, data] of synced)
      if (!(await first.readFile(path)).equals(data)) throw new Error(`${path} differs from the data that was synced`)
    for (const [path, size] of syncedSizes)
      if ((await first.stat(path)).size < size) throw new Error(`${path} is shorter than its synced size`)
    for (const name of await first.readdir('/')) await first.rm(`/${name}`, { recursive: true })
    verified = true
    const ios = await Promise.all(pools.map((pool) => (connections.get('client.fs0') as Rados).openPool(pool)))
    for (;;) {
      const left: string[] = []
      for (const io of ios) for await (const { oid } of io.list({ withRemoved: true })) left.push(oid)
      // A documented limit: the MDS cannot find the data of a lost file whose first object was never written.
      if (left.length <= unsyncedFar.size && left.every((oid) => oid.endsWith(FIRST_FAR_OBJECT))) break
      await world.sleep(500)
    }
    purged = true
  }
  const firstDeathMs = new SimRandom(seed, 'first life').below(4) === 0 ? world.nowMs + FIRST_LIFE_MS : 0
  /** The files synced by clients that die in the middle of their work, sometimes together with the metadata server. They must survive. */
  const synced = new Map<string, Buffer>()
  const syncedSizes = new Map<string, number>()
  const unsyncedFar = new Set<string>()
  const writeFar = async (fs: FileSystem, path: string): Promise<void> => {
    const handle = await fs.open(path, 'w')
    unsyncedFar.add(path)
    for (const offset of FAR_OFFSETS) {
      await handle.write('x', offset)
      await handle.sync()
      unsyncedFar.delete(path)
      syncedSizes.set(path, offset + 1)
    }
    // The file stays open, so that the client dies without reporting its size.
  }
  const mortals = async (): Promise<void> => {
    const fate = new SimRandom(seed, 'mortals')
    for (let n = 0; n < MORTALS && !lanes.over; n++) {
      const process = `client.mortal${n}`
      const work = async (): Promise<void> => {
        const fs = await mount(process)
        const names = new SimRandom(seed, process)
        const far = new SimRandom(seed, `far ${process}`)
        for (let i = 0; ; i++) {
          if (far.below(16) === 0) await writeFar(fs, `/mortal${n}.far${i}`)
          await world.sleep(fate.float() * MORTAL_PAUSE_MS_MAX)
          // Most names were used by earlier files, and some files are in a directory that was just created.
          const dir = names.below(4) === 0 ? `/mortal${n}.dir${i}` : ''
          if (dir !== '') await fs.mkdir(dir)
          const [path, data] = [`${dir}/mortal${n}.${names.below(MORTAL_NAMES)}`, Buffer.from(fate.bytes(1 + fate.below(100_000)))]
          synced.delete(path)
          const handle = await fs.open(path, 'w')
          await handle.write(data)
          if (fate.below(3) > 0) {
            await handle.sync()
            synced.set(path, data)
          }
          await handle.close()
          if (fate.below(4) > 0 && names.below(3) > 0) continue
          synced.delete(path)
          if (names.below(2) > 0) await fs.rename(path, `${path}.old`)
          else await fs.unlink(path)
        }
      }
      work().catch(reportFailure(cluster, process))
      await world.sleep(200 + fate.float() * MORTAL_MS_MAX)
      const active = [...cluster.mdss].find(([, { state }]) => state === 'up:active')?.[0]
      if (!active || world.nowMs < firstDeathMs || fate.below(3) === 0) {
        if (new SimRandom(seed, `end of ${process}`).chance(0.5)) world.exit(process)
        else cluster.kill(process)
        continue
      }
      takeOvers++
      cluster.kill(`mds.${active}`, { powerLoss: true })
      // The client dies with the MDS, or while the successor replays its changes.
      if (fate.below(2) === 0) await world.sleep(fate.float() * SUCCESSION_MS_MAX)
      cluster.kill(process)
      await world.sleep(fate.float() * 1000)
      cluster.start(`mds.${active}`)
    }
  }
  const lockers = new Lockers(cluster, mount)
  const killMds = async (): Promise<void> => {
    while (world.nowMs < firstDeathMs && !lanes.over) await world.sleep(1000)
    while (!lanes.over) {
      await world.sleep(100 + random.float() * Math.min(1500, plan.faultGapMsMax))
      const name = [...cluster.mdss].find(([, { state }]) => state === 'up:active')?.[0]
      if (lanes.over || !name) continue
      const mds = `mds.${name}`
      const way = random.float()
      if (way < 0.2) {
        // The pause may be long enough for a failover. The MDS then resumes with requests in flight, and must not execute them after its
        // successor.
        world.pause(mds)
        await world.sleep(random.float() * PAUSED_MS_MAX)
        world.resume(mds)
        continue
      }
      takeOvers++
      if (way < 0.35) await Promise.race([cluster.stop(mds), world.sleep(3000)])
      cluster.kill(mds, { powerLoss: true })
      await world.sleep(random.float() * 3000)
      cluster.start(mds)
    }
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    const looking = (): void => {
      fencing.look()
      world.scheduler.after(FENCING_LOOK_MS, undefined, 'world', looking)
    }
    looking()
    await boot(cluster, 'file system', async (rados) => {
      await rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
      if (!pools.includes(ADDED_POOL)) return
      await rados.createPool(ADDED_POOL, { pgNum: 2 })
      await rados.monCommand({ prefix: 'fs add_data_pool', fs_name: 'cephfs', pool: ADDED_POOL })
    })
    const hammering = hammer()
    hammering.catch(reportFailure(cluster, 'the random workload'))
    lanes.start(killMds)
    lanes.start(mortals)
    if (new SimRandom(seed, 'lockers').chance(0.5)) lanes.start(() => lockers.run(() => lanes.over))
    if (chosen.length > 0) lanes.startRandom(chosen, plan.faultGapMsMax)
    const end = world.nowMs + plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end || hammered, plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    const healedAtMs = world.nowMs
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && hammered, CONVERGE_MS_MAX)
    convergedAfterMs = world.nowMs - healedAtMs
    verify(await hammering).catch(reportFailure(cluster, 'the verification'))
    await step(cluster, 'verification', () => verified, CONVERGE_MS_MAX)
    await step(cluster, 'purge', () => purged, CONVERGE_MS_MAX)
    fencing.look()
  }
  return {
    ...(await runScenario(seed, cluster, scenario, () => `faults ${chosen.join(' ')}\n${cluster.describe()}`)),
    takeOvers,
    holders: fencing.seen,
    faults: chosen,
    faultCounts: lanes.counts,
    convergedAfterMs,
  }
}
