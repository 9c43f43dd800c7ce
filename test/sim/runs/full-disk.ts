// The `fulldisk` workload, in which the local file systems really fill up. There are one or three OSDs, each on its own file system or all
// on one with the monitor. Clients fill the cluster, delete part of the data, and fill it again. Between the cycles the daemons are
// restarted, or another program takes all free space.
// No daemon may exit, health must report the full disk, every deletion must succeed, and the freed space must be usable again.
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { type LogSink, SimRandom, SimStorage, SimVolume } from '../../../src/env/sim/mod.ts'
import { type IoCtx, isCode, type Rados } from '../../../src/librados/mod.ts'
import type { Counts } from '../job.ts'
import { boot, runScenario, type Verdict } from '../scenario.ts'

const MIB = 1 << 20
const POOL = 'full'
const CYCLES = 4
const WRITERS = 6
const STEP_MS = 120_000
const LOG_BYTES = MIB
/** What a file system loses to the store's headroom, and to the reserve and the log of each daemon. */
const HEADROOM_BYTES = 16 * MIB
const OSD_BYTES = 8 * MIB + MIB + LOG_BYTES
const MON_BYTES = 4 * MIB

export interface FullDiskSeedResult extends Verdict {
  readonly operations: Counts
  readonly faultCounts: Counts
}

export async function runFullDiskSeed(seed: number, { log }: { log?: LogSink } = {}): Promise<FullDiskSeedResult> {
  const random = new SimRandom(seed, 'plan')
  const osds = random.pick([1, 3, 3])
  const size = random.pick([1, osds, osds])
  const isShared = random.chance(0.7)
  const largestBytes = random.pick([MIB / 4, MIB, 2 * MIB])
  const dataBytes = (10 + random.below(6)) * Math.max(MIB, largestBytes)
  const options = { osd_stats_interval_ms: 500, osd_pool_default_size: size }
  const cluster = new SimCluster({ seed, mons: 1, osds, store: 'block', commitMs: 0, logBytes: LOG_BYTES, rareSites: 0.2, options, log })
  const { world } = cluster
  const shared = new SimVolume(HEADROOM_BYTES + MON_BYTES + osds * (OSD_BYTES + dataBytes), 'shared')
  const volumes = cluster.osdIds.map((id) => (isShared ? shared : new SimVolume(HEADROOM_BYTES + OSD_BYTES + dataBytes, `of osd.${id}`)))
  for (const [id, volume] of volumes.entries()) world.setStorage(`osd.${id}`, new SimStorage(volume))
  world.setStorage('mon.a', new SimStorage(shared))

  const counts = { written: 0, refused: 0, removed: 0 }
  const faultCounts: Record<string, number> = {}
  const model = new Map<string, { byte: number; bytes: number }>()
  const storedBytes = (): number => [...model.values()].reduce((sum, { bytes }) => sum + bytes, 0)

  const write = async (io: IoCtx): Promise<boolean> => {
    const name = `o${random.below(2 ** 30)}`
    const object = { byte: 1 + random.below(255), bytes: 1 + random.below(random.pick([8192, 128 << 10, largestBytes, largestBytes])) }
    try {
      await io.writeFull(name, new Uint8Array(object.bytes).fill(object.byte))
      model.set(name, object)
      counts.written++
      return true
    } catch (error) {
      if (!isCode(error, 'ENOSPC')) throw error
      counts.refused++
      return false
    }
  }
  const writeUntilRefused = async (io: IoCtx): Promise<void> => {
    const writer = async (): Promise<void> => {
      while (await write(io));
    }
    await Promise.all(Array.from({ length: WRITERS }, writer))
  }
  const isReportedFull = async (rados: Rados): Promise<boolean> => {
    const { out } = await rados.monCommand({ prefix: 'health', format: 'json' })
    return 'OSD_FULL' in (JSON.parse(Buffer.from(out).toString()) as { checks: object }).checks
  }
  const fill = async (io: IoCtx, rados: Rados): Promise<void> => {
    do {
      await writeUntilRefused(io)
      await world.sleep(3000)
    } while (!(await isReportedFull(rados)))
  }
  const remove = async (io: IoCtx, names: readonly string[]): Promise<void> => {
    await Promise.all(names.map((name) => io.remove(name)))
    for (const name of names) model.delete(name)
    counts.removed += names.length
  }
  const verify = async (io: IoCtx): Promise<void> => {
    for (const [name, { byte, bytes }] of model) {
      if (!Buffer.alloc(bytes, byte).equals(await io.read(name))) cluster.violation(`${name} is not ${bytes} bytes of ${byte}`)
    }
  }
  const restartAll = (): void => {
    const powerLoss = random.chance(0.5)
    cluster.countFault(faultCounts, powerLoss ? 'powerLoss' : 'kill -9')
    for (const daemon of cluster.daemons) cluster.kill(daemon, { powerLoss })
    cluster.startAll()
  }
  /** Writes that were admitted just before may block until the other program frees its space. Deletions must not block. */
  const fillFromOutside = async (io: IoCtx): Promise<void> => {
    cluster.countFault(faultCounts, 'foreignFiller')
    const names = [...model.keys()]
    const writing = writeUntilRefused(io)
    await world.sleep(random.float() * 10)
    for (const volume of [shared, ...volumes]) volume.fill()
    await world.sleep(random.float() * 3000)
    if (random.chance(0.5)) restartAll()
    await remove(io, names)
    for (const volume of [shared, ...volumes]) volume.foreignBytes = 0
    await writing
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', async (rados) => void (await rados.createPool(POOL, { pgNum: 8 })))
    const rados = await world.run(cluster.connect('client.filler'), STEP_MS)
    const io = await world.run(rados.openPool(POOL), STEP_MS)
    for (let cycle = 0; cycle < CYCLES && cluster.violations.length === 0; cycle++) {
      const instances = [...cluster.osds.values()].map(({ daemon }) => daemon)
      await world.run(fill(io, rados), STEP_MS)
      if (instances.some(({ isRunning }) => !isRunning)) cluster.violation('an OSD admitted more than it could store, and restarted')
      if (storedBytes() < dataBytes / 2)
        cluster.violation(`cycle ${cycle}: only ${storedBytes()} bytes fit into a capacity of ${dataBytes}`)
      if (random.chance(0.3)) restartAll()
      const names = random.shuffle([...model.keys()])
      await world.run(remove(io, names.slice(0, Math.ceil(names.length * random.pick([0.2, 0.6, 1])))), STEP_MS)
      await world.run(world.sleep(4000))
      if (random.chance(0.4)) await world.run(fillFromOutside(io), STEP_MS)
      await world.run(world.sleep(4000))
    }
    await world.run(verify(io), STEP_MS)
  }
  const plan = `${osds} OSDs ${isShared ? 'on one file system' : 'apart'}, size ${size}, ${dataBytes / MIB} MiB each, writes to ${largestBytes}`
  const verdict = await runScenario(seed, cluster, scenario, () => `${plan}\n${cluster.describe()}`)
  return { ...verdict, operations: counts, faultCounts }
}
