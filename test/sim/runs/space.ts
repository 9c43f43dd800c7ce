// The `space` workload, on small disks under the usual cluster faults. Clients write until they get ENOSPC, read acknowledged data, remove
// some of it and continue. No OSD may exit because its disk is full, no acknowledged write may be lost, and writes must resume
// automatically once there is free space.

import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { type IoCtx, isCode } from '../../../src/librados/mod.ts'
import { admitCephClients, cephClientsOf } from '../clients/ceph-clients.ts'
import { Pipelines } from '../clients/pipelines.ts'
import type { Counts, RunOptions } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'space'
const CLIENTS = 3
const OBJECTS_PER_CLIENT = 300
const DISK_BYTES = 24 << 20
const WRITE_BYTES_MAX = 256 << 10
const PAUSE_MS_MAX = 10

export interface SpaceSeedResult extends Verdict {
  readonly operations: Counts
  readonly faults: readonly string[]
  readonly faultCounts: Counts
  readonly convergedAfterMs: number
}

/** Excluded faults. They take a whole OSD out, fill its disk externally or kill a client, which is not what this workload tests. */
const LEFT_OUT: ReadonlySet<string> = new Set(['fullDisk', 'failingDisk', 'clientCrash'])

export async function runSpaceSeed(seed: number, { log, ceph }: RunOptions & { log?: LogSink } = {}): Promise<SpaceSeedResult> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const faults = plan.faults.filter((name) => !LEFT_OUT.has(name))
  const options = {
    ...plan.options,
    memstore_device_bytes: DISK_BYTES,
    bluestore_block_size_bytes: DISK_BYTES,
    osd_stats_interval_ms: 1000,
  }
  const cluster = clusterOf(seed, { ...plan, options }, log)
  const { world } = cluster
  if (ceph) admitCephClients(cluster, ceph)
  // Ceph's clients do not get ENOSPC. They block until there is free space.
  const pipelines = ceph ? new Pipelines(cluster, new SimRandom(seed, 'pipelines')) : undefined
  const counts = { written: 0, refused: 0, removed: 0, read: 0, wentOn: 0 }
  let stopped = false
  let running = 0
  /** The content of each object: one byte value, repeated `bytes` times. */
  const model = new Map<string, { byte: number; bytes: number }>()

  const live = async (client: string): Promise<void> => {
    const own = new SimRandom(seed, client)
    const rados = await cluster.connect(client)
    const io = await rados.openPool(POOL)
    const mine = (): string[] => [...model.keys()].filter((name) => name.startsWith(`${client}.`))
    let full = false
    while (!stopped) {
      const name = `${client}.${own.below(OBJECTS_PER_CLIENT)}`
      const written = { byte: 1 + own.below(255), bytes: 1 + own.below(WRITE_BYTES_MAX) }
      try {
        await io.writeFull(name, new Uint8Array(written.bytes).fill(written.byte))
        model.set(name, written)
        counts.written++
        if (full) counts.wentOn++
        full = false
      } catch (error) {
        if (!isCode(error, 'ENOSPC')) throw error
        counts.refused++
        full = true
        const [read, ...removed] = own.shuffle(mine()).slice(0, 2 + own.below(8))
        if (read) await check(io, read)
        for (const one of removed) {
          await io.remove(one)
          model.delete(one)
          counts.removed++
        }
        await world.sleep(200)
      }
      await world.sleep(own.float() * PAUSE_MS_MAX)
    }
    await rados.close()
    running--
  }
  const check = async (io: IoCtx, name: string): Promise<void> => {
    const wanted = model.get(name)
    const bytes = await io.read(name)
    counts.read++
    if (!wanted || bytes.length !== wanted.bytes || !bytes.every((byte) => byte === wanted.byte)) {
      cluster.violation(`${name} holds ${bytes.length} bytes of ${bytes[0]}, not ${wanted?.bytes} of ${wanted?.byte}`)
    }
  }

  const lanes = new FaultLanes(cluster, random)
  let convergedAfterMs = 0
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    for (let n = 0; n < CLIENTS; n++) {
      const client = `client.space${n}`
      cluster.clients.push(client)
      running++
      live(client).catch((error) => cluster.violation(`${client} failed: ${(error as Error).stack ?? error}`))
    }
    pipelines?.start(lanes.context)
    if (faults.length > 0) for (let n = 0; n < plan.faultLanes; n++) lanes.startRandom(faults, plan.faultGapMsMax)
    const end = world.nowMs + plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
    pipelines?.stop()
    await lanes.end()
    heal(cluster)
    const healedAtMs = world.nowMs
    stopped = true
    await step(cluster, 'exit of the clients', () => running === 0, CONVERGE_MS_MAX)
    const rados = await world.run(cluster.connect('client.final'), 60_000)
    const io = await world.run(rados.openPool(POOL), 60_000)
    // Free some space, one object at a time, because an OSD that was down while the others filled up may lack the space to recover
    // everything.
    for (const name of [...model.keys()].slice(0, Math.ceil(model.size / 2))) {
      await world.run(check(io, name), 60_000)
      await world.run(io.remove(name), 60_000)
      model.delete(name)
    }
    // An OSD that missed the removals is full of deleted objects, and so refuses the backfill that would delete them. As Ceph's
    // documentation advises, the administrator raises the full ratios.
    for (const what of ['full', 'backfillfull']) await world.run(cluster.insist({ prefix: `osd set-${what}-ratio`, ratio: '0.98' }), 60_000)
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && !pipelines?.running.size, CONVERGE_MS_MAX)
    convergedAfterMs = world.nowMs - healedAtMs
    const last = async (): Promise<void> => {
      for (;;) {
        try {
          await io.writeFull('last', new Uint8Array(WRITE_BYTES_MAX))
          return
        } catch (error) {
          if (!isCode(error, 'ENOSPC')) throw error
          await world.sleep(500)
        }
      }
    }
    await world.run(last(), 60_000)
    if (pipelines) await world.run(pipelines.check(io, rados), 60_000)
    for (const name of model.keys()) await world.run(check(io, name), 60_000)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => `faults ${faults.join(' ')}\n${cluster.describe()}`)
  return {
    ...verdict,
    operations: { ...counts, ...pipelines?.done, ...cephClientsOf(cluster)?.counts },
    faults,
    faultCounts: lanes.counts,
    convergedAfterMs,
  }
}
