// The `membership` workload. Monitors are added and removed while they crash, pause and are partitioned, most often at the moment of a
// change. Clients write config keys to the monitors and objects to the OSDs. At the end, one new monitor replaces all others. It must have
// every acknowledged key, and the clients and OSDs, which were started with other monitors, must find it.
import { fromUtf8 } from '../../../../src/base/mod.ts'
import type { Endpoint } from '../../../../src/env/mod.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import type { Counts } from '../../job.ts'
import { boot, FaultLanes, reportFailure, runScenario, type Verdict } from '../../scenario.ts'
import { ChangingCluster } from './cluster.ts'
import { Operator } from './operator.ts'

const POOL = 'data'
const FAULTS_MS = 60_000
const SETTLE_MS_MAX = 120_000
const FAULTS = ['crash', 'kill -9', 'crashInWrite', 'crashMons', 'restart', 'pause', 'partition', 'oneWay', 'resets', 'slowLinks']

/** A client that records its acknowledged writes. */
class Writer {
  readonly keys: string[] = []
  isStopped = false
  readonly rados: Rados
  readonly #name: string

  constructor(rados: Rados, name: string) {
    this.rados = rados
    this.#name = name
  }
  async write(pause: () => Promise<void>): Promise<void> {
    const io = await this.rados.openPool(POOL)
    while (!this.isStopped) {
      const key = `${this.#name}/${this.keys.length}`
      const { rc, outs } = await this.rados.monCommand({ prefix: 'config-key set', key, val: key }, undefined, { timeoutMs: 600_000 })
      if (rc !== 0) throw new Error(`config-key set: ${outs}`)
      this.keys.push(key)
      if (this.keys.length % 8 === 0) await io.writeFull(this.#name, new TextEncoder().encode(key))
      await pause()
    }
  }
  async verify(): Promise<void> {
    const kept = JSON.parse(fromUtf8((await this.rados.monCommand({ prefix: 'config-key dump' })).out)) as Record<string, string>
    const lost = this.keys.filter((key) => kept[key] !== key)
    if (lost.length > 0) throw new Error(`acknowledged keys are lost: ${lost.join(' ')}`)
    // The PGs of a new pool become active only if the OSDs still receive maps.
    await this.rados.createPool(this.#name, { pgNum: 2, size: 2 })
    await (await this.rados.openPool(this.#name)).writeFull('last', new Uint8Array(1))
  }
}

/** At a monmap change, or a few messages later, cuts the power of a monitor or isolates it from the other monitors. */
function aimAtChanges(cluster: ChangingCluster, lanes: FaultLanes, random: SimRandom): void {
  const { world } = cluster
  const { busy } = lanes.context
  cluster.onMonMap = () => {
    const victim = random.pick(cluster.daemons)
    if (lanes.over || busy.has(victim) || random.chance(0.4)) return
    const isCut = random.chance(0.5) && !busy.has('network')
    const held = isCut ? 'network' : victim
    busy.add(held)
    lanes.count(isCut ? 'cutAtChange' : 'powerLossAtChange')
    lanes.start(async () => {
      if (random.chance(0.5)) await world.sleep(random.float() * 10)
      if (isCut) world.partition([[victim], cluster.daemons.filter((other) => other !== victim)])
      else cluster.kill(victim)
      await world.sleep(random.float() * 6000)
      if (isCut) world.heal()
      else cluster.start(victim)
      busy.delete(held)
    })
  }
}

export async function runMembershipSeed(
  seed: number,
  { log }: { log?: LogSink } = {},
): Promise<Verdict & { readonly operations: Counts; readonly faultCounts: Counts }> {
  const random = new SimRandom(seed, 'membership')
  const options = { paxos_max_versions: random.pick([10, 500]), osd_pool_default_size: 2 }
  const shape = { mons: random.pick([1, 1, 2, 3, 3]), osds: 2, store: 'memory', commitMs: 1, rareSites: random.pick([0, 0.5]) } as const
  const cluster = new ChangingCluster({ seed, ...shape, options, log })
  const { world } = cluster
  const writers: Writer[] = []
  const isKnown = ({ host }: Endpoint): boolean =>
    [...writers.map(({ rados }) => rados), ...cluster.osds.values()].every(({ monClient }) =>
      monClient.monHosts.some((known) => known.host === host),
    )
  const operator = new Operator(cluster, new SimRandom(seed, 'operator'), isKnown)
  const lanes = new FaultLanes(cluster, new SimRandom(seed, 'faults'), 2)

  /** Runs the simulation until the work is done, and checks the monitors before every event. */
  const watched = async (what: string, work: Promise<unknown>, maxMs = SETTLE_MS_MAX): Promise<void> => {
    let isDone = false
    work.then(() => (isDone = true), reportFailure(cluster, what))
    const isOver = (): boolean => {
      cluster.check()
      return isDone || cluster.violations.length > 0
    }
    await world.run(isOver, maxMs).catch(() => cluster.violation(`timed out after ${maxMs} ms waiting for: ${what}`))
    if (cluster.violations.length > 0) throw new Error(`stopped during ${what}`)
  }
  const until = async (holds: () => boolean): Promise<void> => {
    while (!holds()) await world.sleep(100)
  }
  const isInQuorum = (process: string): boolean => cluster.monitorOf(process)?.daemon.isReadable === true

  /** Removes the stopped monitors first, because the running ones cannot be removed before them. */
  const removeAll = async (goes: (process: string) => boolean): Promise<void> => {
    for (;;) {
      const going = cluster.members.filter(goes)
      const next = going.find((process) => cluster.gone.has(process)) ?? going[0]
      if (next === undefined) return
      await operator.command({ prefix: 'mon remove', name: cluster.places.get(next)?.name })
      await world.sleep(500)
    }
  }
  const replaceAll = async (): Promise<void> => {
    await removeAll((process) => cluster.gone.has(process))
    const heir = await operator.join('z')
    while (!isInQuorum(heir)) await Promise.all([removeAll((process) => cluster.gone.has(process)), world.sleep(500)])
    await world.sleep(6000)
    const others = cluster.members.filter((process) => process !== heir)
    await removeAll((process) => process !== heir)
    await until(() => others.every((process) => !world.alive(process)))
  }

  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => rados.createPool(POOL, { pgNum: 2, size: 2 }))
    for (const name of ['first', 'second']) writers.push(new Writer(await world.run(cluster.connect(`client.${name}`)), name))
    cluster.check()
    const writing = Promise.all(writers.map((writer) => writer.write(() => world.sleep(random.float() * 600))))
    writing.catch(reportFailure(cluster, 'writing'))
    aimAtChanges(cluster, lanes, random)
    lanes.startRandom(FAULTS, random.pick([4000, 20_000]))
    const operating = async (): Promise<void> => {
      for (const endMs = world.nowMs + FAULTS_MS; world.nowMs < endMs; await world.sleep(random.float() * 2500)) await operator.act()
      lanes.over = true
      await until(() => lanes.context.busy.size === 0)
    }
    await watched('end of changes', operating(), FAULTS_MS + SETTLE_MS_MAX)
    for (const process of cluster.daemons) cluster.start(process)
    await watched(
      'quorum of all running monitors',
      until(() => cluster.members.every((process) => cluster.gone.has(process) || isInQuorum(process))),
    )
    await watched('replacement of all monitors', replaceAll())
    for (const writer of writers) writer.isStopped = true
    await watched('last write', writing)
    await watched('verification of the writes', Promise.all(writers.map((writer) => writer.verify())))
  }
  const operations = (): Counts => ({
    ...cluster.counts,
    ...operator.counts,
    keys: writers.reduce((sum, { keys }) => sum + keys.length, 0),
  })
  const report = (): string => `${JSON.stringify(operations())}\n${cluster.describe()}\n${world.logLines.slice(-40).join('\n')}`
  return { ...(await runScenario(seed, cluster, scenario, report)), operations: operations(), faultCounts: lanes.counts }
}
