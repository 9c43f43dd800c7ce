// The `states` workload. An in-memory cluster is restored to saved states, in place if its OSDs can do that and otherwise by restarting all
// daemons. In between, OSDs crash and some return empty. One client stays connected throughout, and must always read the last restored
// state plus its own later writes. At the end, all replicas must agree.
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { IoCtx } from '../../../src/librados/mod.ts'
import { type OsdContents, Rewinder } from '../../../src/osd/mod.ts'
import { MemoryDisk } from '../../../src/store/mod.ts'
import { scrubAll } from '../checks/end-checks.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'
import { putRecords, type Records, recordsOf } from './lost-records.ts'

const POOL = 'states'
const ROUNDS = 12
const NAMES = 16
const CALL_MS_MAX = 120_000

interface State {
  readonly model: ReadonlyMap<string, string>
  readonly monitors: ReadonlyMap<string, Records>
  readonly osds: ReadonlyMap<number, OsdContents>
}

async function read(io: IoCtx): Promise<Map<string, string>> {
  const found = new Map<string, string>()
  for await (const { oid } of io.list()) found.set(oid, Buffer.from(await io.read(oid)).toString())
  return found
}
const textOf = (model: ReadonlyMap<string, string>): string => JSON.stringify([...model].sort())

export async function runStatesSeed(
  seed: number,
  { log }: { log?: LogSink } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'states')
  const drawn = planOf(seed, new SimRandom(seed, 'plan'), { snapshots: false, coordination: false, changePgNum: false, plain: true })
  const plan = { ...drawn, store: 'memory' as const, size: 3, minSize: 2, osds: Math.max(3, drawn.osds) }
  const cluster = clusterOf(seed, plan, log)
  const { world } = cluster
  const counts = { writes: 0, inPlace: 0, restarts: 0 }
  const faultCounts = { crash: 0, emptied: 0 }
  const rewinders = new WeakMap<object, Rewinder>()
  const all = (): [number, Rewinder][] =>
    [...cluster.osds].map(([id, { daemon }]) => {
      if (!rewinders.has(daemon)) rewinders.set(daemon, new Rewinder(daemon, cluster.memoryDisk(id)))
      return [id, rewinders.get(daemon) as Rewinder]
    })
  const rest = (): Promise<void> =>
    step(cluster, 'rest', () => cluster.unconverged === undefined && all().every(([, osd]) => osd.isAtRest), CONVERGE_MS_MAX)
  let model = new Map<string, string>()

  const write = async (io: IoCtx): Promise<void> => {
    for (let left = random.below(10); left > 0; left--) {
      const [name, text] = [`o${random.below(NAMES)}`, `${++counts.writes};`]
      if (model.has(name) && random.chance(0.25)) await io.remove(name).then(() => model.delete(name))
      else await io.append(name, Buffer.from(text)).then(() => model.set(name, (model.get(name) ?? '') + text))
    }
  }
  const take = (): State => ({
    model: new Map(model),
    osds: new Map(all().map(([id, osd]) => [id, osd.contents()])),
    monitors: new Map(cluster.monNames.map((name) => [`mon.${name}`, recordsOf(cluster, `mon.${name}`)])),
  })
  const restore = (state: State): void => {
    const contents = (id: number): OsdContents => state.osds.get(id) as OsdContents
    model = new Map(state.model)
    if (random.chance(0.8) && all().every(([id, osd]) => osd.canRewind(contents(id)))) {
      for (const [id, osd] of all()) osd.rewind(contents(id), [])
      counts.inPlace++
      return
    }
    for (const process of cluster.daemons) cluster.kill(process, { powerLoss: false })
    for (const [process, records] of state.monitors) putRecords(cluster, process, records)
    for (const id of cluster.osdIds) cluster.setMemoryDisk(id, MemoryDisk.from(contents(id).image))
    cluster.restoredMs = ++counts.restarts
    cluster.startAll()
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    const rados = await world.run(cluster.connect('client.stays'), CALL_MS_MAX)
    const io = await world.run(rados.openPool(POOL), CALL_MS_MAX)
    const states: State[] = []
    for (let round = 0; round < ROUNDS && cluster.violations.length === 0; round++) {
      await world.run(write(io), CALL_MS_MAX)
      await rest()
      if (states.length === 0 || random.chance(0.3)) states.push(take())
      else restore(random.pick(states))
      if (random.chance(0.5)) {
        // Crash immediately, before the restore is durable on that OSD.
        const id = random.pick(cluster.osdIds)
        const isEmptied = random.chance(0.5)
        cluster.kill(`osd.${id}`)
        if (isEmptied) cluster.setMemoryDisk(id, new MemoryDisk())
        cluster.countFault(faultCounts, isEmptied ? 'emptied' : 'crash')
        await world.run(random.float() * 2000)
        cluster.start(`osd.${id}`)
      }
      const found = await world.run(read(io), CALL_MS_MAX)
      if (textOf(found) !== textOf(model)) cluster.violation(`round ${round}: the pool holds ${textOf(found)}, not ${textOf(model)}`)
    }
    await rest()
    await world.run(scrubAll(cluster), 240_000)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => `${JSON.stringify(counts)}\n${cluster.describe()}`)
  return { ...verdict, operations: counts, faultCounts }
}
