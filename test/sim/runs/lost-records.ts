// The `lostrecords` workload, in which OSDs silently lose records of their stores, one OSD after another. The writes of some period
// disappear from the ordered store while later writes remain, as when an unsynced LevelDB log is lost. Clients keep working on their own
// objects. No read may be wrong, no acknowledged write may be lost, no removed object may reappear, and health must report the loss.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { KvMedium } from '../../../src/env/sim/kv-medium.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { SortedMap } from '../../../src/env/sim/sorted-map.ts'
import { scrubAll } from '../checks/end-checks.ts'
import { Owners } from '../clients/owners.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'lost'
const ROUNDS = 2

export type Records = ReadonlyMap<string, Uint8Array>
const mediumOf = (cluster: SimCluster, process: string): readonly [path: string, KvMedium] => {
  const [found] = cluster.world.machine(process).storage.stores
  if (!found) throw new Error(`${process} has no ordered store`)
  return found
}
export const recordsOf = (cluster: SimCluster, process: string): Records =>
  new Map(mediumOf(cluster, process)[1].current.snapshot(undefined, undefined, false))

/** Replaces the contents of the ordered store of a stopped process. */
export function putRecords(cluster: SimCluster, process: string, records: Records): void {
  const mapOf = (): SortedMap => {
    const map = new SortedMap()
    for (const key of [...records.keys()].sort()) map.set(key, records.get(key) as Uint8Array)
    return map
  }
  cluster.world.machine(process).storage.stores.set(mediumOf(cluster, process)[0], new KvMedium(mapOf(), mapOf()))
}

/** Reverts the records that changed between `from` and `to` and have not changed since. @returns their number. */
function lose(cluster: SimCluster, process: string, from: Records, to: Records): number {
  const now = recordsOf(cluster, process)
  const left = new Map(now)
  for (const key of new Set([...from.keys(), ...to.keys()])) {
    const [before, after] = [from.get(key), to.get(key)]
    if (before === after || now.get(key) !== after) continue
    if (before) left.set(key, before)
    else left.delete(key)
  }
  putRecords(cluster, process, left)
  return [...new Set([...now.keys(), ...left.keys()])].filter((key) => now.get(key) !== left.get(key)).length
}

export async function runLostRecordsSeed(
  seed: number,
  { log }: { log?: LogSink; plain?: boolean } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'lost records')
  const drawn = planOf(seed, new SimRandom(seed, 'plan'), { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const plan = { ...drawn, store: 'block' as const }
  const cluster = clusterOf(seed, plan, log)
  cluster.mayLoseRecords = true
  const { world } = cluster
  const owners = new Owners(cluster, { seed, pool: POOL, clients: 3, objects: 12 })
  const counts = { recordsLost: 0, noticed: 0 }
  /** The cluster tolerates one loss at a time, so the next round waits until all replicas have recovered. */
  const whole = (): boolean =>
    cluster.unconverged === undefined && [...cluster.osds.values()].every(({ daemon }) => daemon.lostRecords.doubtfulPgs === 0)

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    owners.start()
    for (let round = 0; round < ROUNDS; round++) {
      const id = random.pick(cluster.osdIds)
      const process = `osd.${id}`
      await world.run(random.float() * 1500)
      const from = recordsOf(cluster, process)
      await world.run(100 + random.float() * 1500)
      const to = recordsOf(cluster, process)
      await world.run(random.chance(0.3) ? 0 : random.float() * 1000)
      // A clean shutdown leaves nothing in the store's own log that would restore the lost records.
      await world.run(cluster.stop(process), 60_000)
      cluster.onFault?.('lostRecords')
      counts.recordsLost += lose(cluster, process, from, to)
      if (random.chance(0.5)) await world.run(random.float() * 3000)
      cluster.start(process)
      await world.run(1000)
      if (cluster.osds.get(id)?.daemon.lostRecords.why) counts.noticed++
      await step(cluster, 'recovery of all replicas', whole, CONVERGE_MS_MAX)
    }
    owners.stopped = true
    await step(cluster, 'exit of the clients', () => owners.running === 0, CONVERGE_MS_MAX)
    heal(cluster)
    await world.run(scrubAll(cluster), 240_000)
    const rados = await world.run(cluster.connect('client.final'), 60_000)
    const io = await world.run(rados.openPool(POOL), 60_000)
    for (const name of owners.names) await world.run(owners.check(io, name), 60_000)
    const health = async (): Promise<string> => {
      await world.sleep(6000)
      return new TextDecoder().decode((await rados.monCommand({ prefix: 'health', format: 'json' })).out)
    }
    const said = (await world.run(health(), 60_000)).includes('OSD_RECORDS_LOST')
    const known = [...cluster.osds.values()].some(({ daemon }) => daemon.lostRecords.why !== '')
    if (said !== known) cluster.violation(`health ${said ? 'wrongly reports' : 'does not report'} lost records`)
  }
  const verdict = await runScenario(
    seed,
    cluster,
    scenario,
    () => `${JSON.stringify({ ...owners.counts, ...counts })}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`,
  )
  return { ...verdict, operations: { ...owners.counts, ...counts }, faultCounts: { lostRecords: ROUNDS } }
}
