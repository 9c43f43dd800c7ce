// The `loans` workload: a gateway stages its uploads on a local OSD, and reads that OSD's block file slowly under leases. Meanwhile connections
// break, the OSD restarts, is killed or loses power, and a second OSD joins. Unlike in the `server` workload, the gateway outlives its OSD.
// In the end all loans have ended, no block is leaked, and the replicas agree.
import assert from 'node:assert/strict'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { Options } from '../../../../src/base/mod.ts'
import { type LogSink, SimRandom } from '../../../../src/env/sim/mod.ts'
import { type Rgw, startRgw } from '../../../../src/rgw/mod.ts'
import { accountedBytes, allowManySlots, blockFilesOf, withBlockFiles } from '../../../support/local-osds.ts'
import { checkStores, scrubAll } from '../../checks/end-checks.ts'
import { boot, reportFailure, runScenario, step } from '../../scenario.ts'
import type { ServerSeedResult } from '../server/run.ts'
import { ROOT } from '../server/server.ts'
import { BUCKET, Clients, KEY_COUNT } from './clients.ts'

const GATEWAY = 'rgw.a'
const KEYS = Array.from({ length: KEY_COUNT }, (_, n) => n)
const ROUNDS = 3
const STEPS_PER_CLIENT = 4
/** Longer than a loan lasts without a renewal. */
const EXPIRY_MS = 33_000
const RETURN_MS = 200
const RUN_MS = 900_000

class LoansRun {
  readonly faultCounts: Record<string, number> = {}
  clients!: Clients
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  /** The delay of the gateway's reads of a block file, which stands for a slow client. */
  #readMs = (): number => 1
  #isRestarting = false

  constructor(cluster: SimCluster, seed: number) {
    this.#cluster = cluster
    this.#random = new SimRandom(seed, 'plan')
  }

  get #loans() {
    return [...this.#cluster.osds.values()].map(({ daemon }) => daemon.loans.counters)
  }

  /** @param losesReplies the loan in a lost reply is never returned, and must expire. */
  async run(losesReplies: boolean): Promise<void> {
    const cluster = this.#cluster
    const capacity = await accountedBytes(cluster, 0)
    const rgw = await this.#startGateway()
    for (const n of KEYS) await this.clients.change(n, 'put')
    await this.#readAll()
    assert(this.#loans[0]?.staged_bytes && this.#loans[0].leased_bytes, 'the gateway does not both stage and lease')
    const faults = [
      () => this.#crash(),
      () => this.#crash(),
      () => this.#restart(),
      () => this.#breakConnections(),
      () => this.#stallReaders(),
    ]
    await this.#underLoad(async () => {})
    if (!losesReplies) await this.#expectNoLoans(RETURN_MS)
    for (let round = 1; round <= ROUNDS; round++) {
      const joins = round >= ROUNDS - 1 && cluster.osdIds.length === 1 && this.#random.chance(0.4)
      await this.#underLoad(joins ? () => this.#join() : this.#random.pick(faults))
    }
    if (cluster.osdIds.length > 1) await this.#withShortMemory(rgw)
    await this.#expectNoLoans(EXPIRY_MS)
    for (const id of cluster.osdIds) assert.equal(await accountedBytes(cluster, id), capacity, `osd.${id} has leaked blocks`)
    await scrubAll(cluster)
    await checkStores(cluster, true)
  }

  async #startGateway(): Promise<Rgw> {
    const { world } = this.#cluster
    const env = withBlockFiles(world, world.process(GATEWAY), () => this.#readMs())
    const rados = await this.#cluster.connect(GATEWAY, env)
    // The second OSD is either another disk or another machine.
    rados.useLocalOsds({ blockFiles: blockFilesOf(this.#random.pick([[0], [0, 1]])), mayStage: true })
    const createPool = rados.createPool.bind(rados)
    rados.createPool = (name, shape) => createPool(name, { ...shape, pgNum: 2 })
    const options = new Options({ rgw_obj_stripe_size_bytes: this.#random.pick([192, 256, 1280]) << 10 })
    const rgw = await startRgw({ env, rados, name: GATEWAY, host: '10.4.0.1', port: 'none', options, log: env.log, initialUser: ROOT })
    this.clients = new Clients(rgw, env, new SimRandom(world.seed, 'clients'))
    world.onDeath(() => this.#isRestarting || this.clients.osdDeaths++)
    assert.equal((await this.clients.request('PUT', `/${BUCKET}`)).status, 200)
    return rgw
  }

  async #underLoad(fault: () => Promise<void>): Promise<void> {
    const { world } = this.#cluster
    const client = async (act: () => Promise<void>): Promise<void> => {
      for (let n = 0; n < STEPS_PER_CLIENT; n++) await world.sleep(this.#random.below(500)).then(act)
    }
    this.#readMs = () => this.#random.below(this.#random.pick([2, 2, 3000]))
    await Promise.all([fault(), ...KEYS.flatMap((n) => [client(() => this.clients.change(n)), client(() => this.clients.read(n))])])
    while (this.#cluster.unconverged) await world.sleep(250)
    await this.#readAll()
  }

  /** Downloads then depend on their leases, also if the OSD is on another machine. */
  async #withShortMemory({ store }: Rgw): Promise<void> {
    this.#cluster.countFault(this.faultCounts, 'shortMemory')
    using others = store.memory.open()
    others.charge(0.75 * store.memory.maxBytes)
    await this.#underLoad(() => this.#breakConnections())
  }

  async #readAll(): Promise<void> {
    this.#readMs = () => 1
    for (const n of KEYS) await this.clients.read(n, false)
  }

  /** Ends an OSD at one of its next writes. */
  async #crash(): Promise<void> {
    const cluster = this.#cluster
    const [name, options] = [`osd.${this.#random.pick(cluster.osdIds)}`, { powerLoss: this.#random.chance(0.6) }]
    cluster.countFault(this.faultCounts, options.powerLoss ? 'powerLoss' : 'kill -9')
    const machine = cluster.world.machine(name)
    machine.crashAt(1 + this.#random.below(100), options)
    for (let polls = 0; polls < 50 && cluster.world.alive(name); polls++) await cluster.world.sleep(100)
    machine.crashAtPoint = undefined
    cluster.kill(name, options)
    cluster.start(name)
  }

  /** An orderly restart fails no request. */
  async #restart(): Promise<void> {
    const cluster = this.#cluster
    cluster.countFault(this.faultCounts, 'restart')
    await cluster.world.sleep(this.#random.below(2000))
    this.#isRestarting = true
    await cluster.stop('osd.0')
    this.#isRestarting = false
    cluster.start('osd.0')
  }

  /** Loses the OSD's replies for a while, and then breaks a connection, after which the gateway sends its operations again. */
  async #breakConnections(): Promise<void> {
    const { world } = this.#cluster
    this.#cluster.countFault(this.faultCounts, 'lostReplies')
    for (let n = 0; n < 10; n++) {
      await world.sleep(this.#random.below(this.#random.pick([50, 500])))
      world.cutLinks([['osd.0', GATEWAY]])
      await world.sleep(this.#random.below(300))
      world.network.breakOne(GATEWAY)
      world.heal()
    }
  }

  /** Some readers wait for so long that only renewals keep their leases, and the freed space is then written again. */
  async #stallReaders(): Promise<void> {
    const { world } = this.#cluster
    this.#cluster.countFault(this.faultCounts, 'stalledReaders')
    const untilMs = world.nowMs + EXPIRY_MS + 3000
    this.#readMs = () => untilMs - world.nowMs
    await world.sleep(EXPIRY_MS)
    for (let n = 0; n < 3; n++) await this.clients.request('PUT', `/${BUCKET}/other`, new Uint8Array(1 << 20))
  }

  async #join(): Promise<void> {
    const cluster = this.#cluster
    cluster.countFault(this.faultCounts, 'secondOsd')
    await cluster.world.sleep(this.#random.below(1500))
    const pools = [...(cluster.osds.get(0)?.daemon.map.pools.values() ?? [])]
    // With one replica, some PGs move instead.
    if (this.#random.chance(0.7))
      for (const { name } of pools) await cluster.insist({ prefix: 'osd pool set', pool: name, var: 'size', val: '2' })
    await cluster.addOsd(1, (input) => cluster.insist({ prefix: 'auth import' }, { input }))
  }

  async #expectNoLoans(limitMs: number): Promise<void> {
    const { world } = this.#cluster
    for (const untilMs = world.nowMs + limitMs; this.#loans.some(({ active }) => active > 0); await world.sleep(100))
      assert(world.nowMs < untilMs, `loans remain ${limitMs} ms after the last request: ${JSON.stringify(this.#loans)}`)
  }
}

export async function runLoansSeed(seed: number, { log }: { log?: LogSink } = {}): Promise<ServerSeedResult> {
  allowManySlots()
  const rareSites = seed % 2 === 0 ? 0.3 : 0
  const cluster = new SimCluster({
    seed,
    mons: 1,
    osds: 1,
    store: 'block',
    commitMs: 0,
    logBytes: 1 << 20,
    rareSites,
    options: { osd_pool_default_size: 1 },
    log,
  })
  for (const id of [0, 1]) cluster.osdShapes.set(id, { host: `host-${id}`, bytes: 256 << 20 })
  cluster.leftLoans.set('osd.0', [])
  const run = new LoansRun(cluster, seed)
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'cluster', async () => {})
    let isOver = false
    run.run(rareSites > 0).then(() => (isOver = true), reportFailure(cluster, 'the run'))
    await step(cluster, 'the rounds', () => isOver, RUN_MS)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => cluster.world.logLines.slice(-20).join('\n'))
  return { ...verdict, operations: run.clients?.counts ?? {}, faultCounts: run.faultCounts, rare: cluster.world.rareCounts }
}
