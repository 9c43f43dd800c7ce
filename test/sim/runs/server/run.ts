// The `server` workload: the configuration of `sepiola server`, in which no second replica hides a fault. In each round, S3 clients run
// while the whole process crashes, the disk fills up, syncs fail, the OSD stays down, or the block file is damaged or cut short. The rounds
// end with the checks of model.ts. Health must report a failed read until the damaged objects are gone.
// After a restart, no interrupted upload may hold space. After everything has been deleted, the space must be usable again.
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { type LogSink, SimRandom, SimStorage, SimVolume } from '../../../../src/env/sim/mod.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import { loansOf } from '../../../support/local-osds.ts'
import type { Counts } from '../../job.ts'
import { reportFailure, runScenario, step, type Verdict } from '../../scenario.ts'
import { Clients, LARGE_BYTES } from './clients.ts'
import type { Content } from './contents.ts'
import { BadSectors } from './damage.ts'
import { describe, isOk, Model, PLAIN, VERSIONED } from './model.ts'
import { expectGarbage, stallDownloads } from './readers.ts'
import { BLOCK_FILE, type Health, LOG_BYTES, SERVER, SimServer } from './server.ts'

const MIB = 1 << 20
const ROUNDS = 4
const OBJECT_CLIENTS = 4
const BUCKET_CLIENTS = 3
const STEPS_PER_CLIENT = 10
const DATA_BYTES = 12 * MIB
/** What the file system loses to the store's headroom and to the daemons' reserves. */
const OVERHEAD_BYTES = 29 * MIB + LOG_BYTES
const CHECKPOINT_MS = 3000
const RELEASE_MS = 5000
const REPORT_MS = 5000
const CLEAR_MS = 90_000
const UNREADABLE = 'OBJECT_UNREADABLE'
/** A stall is rare, because it lasts half a minute of virtual time. */
const STALL_CHANCE = 0.06
/** Only one of this many seeds has stalled downloads, because they last up to two minutes of virtual time. */
const READERS_EVERY = 3
const RUN_MS = 900_000
const OPTIONS = {
  osd_pool_default_size: 1,
  mon_warn_on_pool_no_redundancy: false,
  osd_stats_interval_ms: 500,
  rgw_obj_stripe_size_bytes: 192 << 10,
  rgw_copy_share_above_bytes: 0,
}

export interface ServerSeedResult extends Verdict {
  readonly operations: Counts
  readonly faultCounts: Counts
  readonly rare: Counts
}

class ServerRun {
  readonly faultCounts: Record<string, number> = {}
  readonly clients: Clients
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  readonly #volume = new SimVolume(OVERHEAD_BYTES + DATA_BYTES, 'shared')
  readonly #server: SimServer
  readonly #model: Model
  readonly #badSectors = new BadSectors()

  constructor(cluster: SimCluster, seed: number) {
    const violation = (what: string): void => cluster.violation(what)
    cluster.world.setStorage(SERVER, new SimStorage(this.#volume))
    this.#cluster = cluster
    this.#random = new SimRandom(seed, 'plan')
    this.#server = new SimServer(cluster, OPTIONS)
    this.#model = new Model(this.#server, violation)
    this.clients = new Clients(this.#server, this.#model, new SimRandom(seed, 'clients'), violation)
  }

  async run(): Promise<void> {
    await this.#server.create()
    for (const bucket of [PLAIN, VERSIONED]) await this.clients.createBucket(bucket)
    const enabled = Buffer.from('<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
    if (!isOk(await this.#server.request('PUT', `/${VERSIONED}?versioning=`, enabled))) throw new Error('versioning was not enabled')
    if (this.#cluster.world.seed % READERS_EVERY === 1) await this.#stallDownloads()
    const crash = (): Promise<void> => this.#underLoad(() => this.#crash())
    const rounds = [
      crash,
      crash,
      () => this.#failSyncs(),
      () => this.#damage(),
      () => this.#cutEnd(),
      () => this.#fill(),
      () => this.#fillFromOutside(),
    ]
    for (let round = 0; round < ROUNDS; round++) {
      await (this.#random.chance(STALL_CHANCE) ? this.#stall() : this.#random.pick(rounds)())
      await this.#check()
    }
    await this.#checkSpaceReturns()
  }

  /** The clients stop at a restart, so that the checks find what the crash has left. */
  async #underLoad(fault: () => Promise<void>): Promise<void> {
    const { starts } = this.#server
    const client = async (act: () => Promise<void>): Promise<void> => {
      for (let n = 0; n < STEPS_PER_CLIENT && this.#server.starts === starts && this.#cluster.world.alive(SERVER); n++) await act()
    }
    await Promise.all([
      fault(),
      ...Array.from({ length: OBJECT_CLIENTS }, (_, n) => client(() => this.clients.useObject(n))),
      ...Array.from({ length: BUCKET_CLIENTS }, (_, n) => client(() => this.clients.useBucket(n))),
    ])
  }

  /** Crashes the process at one of its next writes, and sometimes again while it starts or cleans up. */
  async #crash(): Promise<void> {
    const { world } = this.#cluster
    const machine = world.machine(SERVER)
    do {
      const { starts } = this.#server
      const options = { powerLoss: this.#random.chance(0.6) }
      this.#cluster.countFault(this.faultCounts, options.powerLoss ? 'powerLoss' : 'kill -9')
      machine.crashAt(1 + this.#random.below(this.#random.pick([40, 400])), options)
      for (const untilMs = world.nowMs + 1000; this.#server.starts === starts; await world.sleep(20))
        if (world.nowMs > untilMs) this.#server.kill(options)
      machine.crashAtPoint = undefined
    } while (this.#random.chance(0.3))
  }

  /** Writes until the disk is full. The server must then survive a crash, and accept deletions. */
  async #fill(): Promise<void> {
    this.#cluster.countFault(this.faultCounts, 'fullDisk')
    const urls: string[] = []
    const filler = async (): Promise<void> => {
      do urls.push(`/${PLAIN}/filler-${urls.length}`)
      while (await this.clients.put(urls.at(-1) as string, LARGE_BYTES))
    }
    await Promise.all([filler(), filler()])
    await this.#underLoad(async () => (this.#random.chance(0.7) ? this.#crash() : undefined))
    await this.#removeAll(urls)
    await this.#collectGarbage()
  }

  async #fillFromOutside(): Promise<void> {
    const { world } = this.#cluster
    this.#cluster.countFault(this.faultCounts, 'foreignFiller')
    await this.#underLoad(async () => {
      await world.sleep(this.#random.below(100))
      this.#volume.fill()
      await world.sleep(this.#random.below(2000))
      if (this.#random.chance(0.5)) await this.#crash()
      await world.sleep(this.#random.below(3000))
      this.#volume.foreignBytes = 0
    })
  }

  /** Syncs fail for a moment, and their data stays in the page cache. The server continues on that cache, and loses it only later. */
  async #failSyncs(): Promise<void> {
    const { world } = this.#cluster
    const machine = world.machine(SERVER)
    const code = this.#random.pick(['ENOSPC', 'EIO'] as const)
    this.#cluster.countFault(this.faultCounts, `failedSync${code}`)
    let untilFailure = this.#random.below(60)
    let failures = this.#random.pick([1, 1, 4])
    this.#server.isDiskFailing = this.clients.isOsdDown = true
    machine.syncError = () => (untilFailure-- <= 0 && failures-- > 0 ? code : undefined)
    await this.#underLoad(async () => {})
    machine.syncError = undefined
    await world.sleep(CHECKPOINT_MS)
    await this.#untilServing()
    this.#server.isDiskFailing = this.clients.isOsdDown = false
    await this.#checkAllReadable()
    machine.storage.evict()
    await this.#restart()
  }

  /** While the OSD stays down, requests are answered with 503. The server accepts the command that repairs it, even after a restart. */
  async #stall(): Promise<void> {
    this.#cluster.countFault(this.faultCounts, 'osdDown')
    await this.#server.command({ prefix: 'osd set', key: 'noup' })
    this.clients.isOsdDown = true
    await this.#underLoad(async () => {
      await this.#cluster.world.sleep(this.#random.below(100))
      await this.#server.command({ prefix: 'osd down', ids: ['0'] })
      if (this.#random.chance(0.5)) await this.#restart()
      const answer = await this.#server.request('GET', `/${PLAIN}/any`)
      if (answer.status !== 503) this.#cluster.violation(`without an OSD, a read was answered with ${describe(answer)}`)
      await this.#expectHealth('the OSD is down', 0, ({ status }) => status !== 'HEALTH_OK')
      await this.#server.command({ prefix: 'osd unset', key: 'noup' })
    })
    this.clients.isOsdDown = false
    await this.#untilServing()
    await this.#checkAllReadable()
    // While their gateway runs, writes with an unknown outcome keep their leases.
    await this.#restart()
  }

  #untilServing(): Promise<void> {
    return this.#eventually(CLEAR_MS, async () => {
      const answer = await this.#server.request('GET', `/${PLAIN}`)
      return isOk(answer) ? undefined : `the OSD may start, but a listing is answered with ${describe(answer)}`
    })
  }

  #contentsOf(url: string): Content[] {
    return [...(this.#model.objects.get(url) ?? [])].filter((content) => content !== undefined)
  }

  /** The store is idle first, because a crash together with damage to the log may lose writes. */
  async #damage(): Promise<void> {
    const { world } = this.#cluster
    const machine = world.machine(SERVER)
    const earlier = machine.storage.inode(BLOCK_FILE).copy()
    await this.#underLoad(async () => {})
    await world.sleep(CHECKPOINT_MS)
    const live = new Set([...this.#model.objects.keys()].flatMap((url) => this.#contentsOf(url)).map(({ id }) => id))
    for (const kind of this.#badSectors.inflict(machine, live, earlier, this.#random)) this.#cluster.countFault(this.faultCounts, kind)
    this.#server.isHeavilyDamaged = this.#badSectors.areMany
    if (this.#random.chance(0.5)) await this.#restart()
    await this.#settleDamage()
  }

  /** The block file loses its end. If that has cost an object, the health must report it before any client reads. */
  async #cutEnd(): Promise<void> {
    const { world } = this.#cluster
    await this.#underLoad(async () => {})
    // The health also reports the data of abandoned uploads and deleted objects, for as long as it exists. The model knows neither.
    await this.#abortUploads()
    await this.#collectGarbage()
    await world.sleep(CHECKPOINT_MS)
    this.#cluster.countFault(this.faultCounts, 'shortFile')
    this.#server.kill({ powerLoss: true })
    this.#badSectors.cutEnd(world.machine(SERVER), this.#random)
    await this.#untilServing()
    await world.sleep(REPORT_MS)
    const health = await this.#server.health()
    if ((await this.#settleDamage()) > 0 && !(UNREADABLE in health.checks))
      this.#cluster.violation(`the block file was too short for its objects, but the health was ${JSON.stringify(health)}`)
  }

  /** Checks that only objects with damaged data fail, and that the health reports them until they are gone. @returns their number. */
  async #settleDamage(): Promise<number> {
    const isDamaged = (url: string): boolean => this.#contentsOf(url).some((content) => this.#badSectors.holds(content))
    await this.#model.checkBuckets()
    const failed = await this.#model.checkObjects()
    for (const [url, answer] of failed)
      if (!isDamaged(url)) this.#cluster.violation(`${url} has no data in a bad sector, but cannot be read: ${describe(answer)}`)
    if (failed.size > 0) {
      await this.#expectHealth('a read has failed', REPORT_MS, ({ status, checks }) => status === 'HEALTH_ERR' && UNREADABLE in checks)
      if (this.#random.chance(0.5)) await this.#restart()
      await this.#expectHealth('a read has failed', 0, ({ status }) => status !== 'HEALTH_OK')
      await this.#expectHealth('a read has failed', REPORT_MS, ({ checks }) => UNREADABLE in checks)
    }
    for (const url of [...this.#model.objects.keys()].filter(isDamaged)) {
      const isOverwritten = url.startsWith(`/${PLAIN}/`) && this.#random.chance(0.5) && (await this.clients.put(url))
      if (!isOverwritten) await this.#removeAll([url])
    }
    // If a completion was interrupted after it had taken effect, its upload is still listed, and keeps the damaged parts.
    await this.#abortUploads()
    await this.#expectHealth('the damaged objects are gone', CLEAR_MS, ({ checks }) => !(UNREADABLE in checks))
    return failed.size
  }

  /**
   * Another program's download also outlasts a crash. Afterwards, a crash may interrupt the removal of the data. The disk should not fill up,
   * because the gateway then frees all garbage.
   */
  async #stallDownloads(): Promise<void> {
    const parts = { cluster: this.#cluster, server: this.#server, model: this.#model, clients: this.clients, random: this.#random }
    const isOutside = this.#random.chance(0.5)
    this.#cluster.countFault(this.faultCounts, isOutside ? 'outsideReader' : 'stalledReader')
    this.clients.mayBeHuge = false
    await stallDownloads(parts, isOutside, () => this.#underLoad(async () => (isOutside ? this.#crash() : undefined)))
    if (this.#random.chance(0.5)) await this.#cluster.world.sleep(this.#random.below(4000)).then(() => this.#crash())
    await expectGarbage(parts, [])
    this.clients.mayBeHuge = true
    await this.#check()
  }

  async #restart(): Promise<void> {
    this.#server.kill({ powerLoss: this.#random.chance(0.5) })
    await this.#server.inside('the start', async () => {})
  }

  async #abortUploads(): Promise<void> {
    for (const bucket of [PLAIN, VERSIONED]) await this.clients.abortUploads(bucket)
  }

  async #removeAll(urls: readonly string[]): Promise<void> {
    for (const url of urls) if (!(await this.clients.remove(url))) this.#cluster.violation(`the deletion of ${url} was refused`)
  }

  /** Runs `gc process --include-all`. */
  async #collectGarbage(): Promise<void> {
    await this.#cluster.world.sleep(1500)
    await this.#server.inside('garbage collection', ({ rgw: { store } }) => collectEarly(store.context, store.gc))
  }

  /** Waits until `problem` returns undefined. */
  async #eventually(limitMs: number, problem: () => Promise<string | undefined>): Promise<void> {
    const { world } = this.#cluster
    for (const untilMs = world.nowMs + limitMs; ; await world.sleep(250)) {
      const found = await problem()
      if (found === undefined) return
      if (world.nowMs > untilMs) throw new Error(`after ${limitMs} ms, ${found}`)
    }
  }

  #expectHealth(when: string, limitMs: number, isExpected: (health: Health) => boolean): Promise<void> {
    return this.#eventually(limitMs, async () => {
      const health = await this.#server.health()
      return isExpected(health) ? undefined : `${when}, but the health is ${JSON.stringify(health)}`
    })
  }

  async #checkAllReadable(): Promise<void> {
    for (const [url, answer] of await this.#model.checkObjects()) this.#cluster.violation(`${url} cannot be read: ${describe(answer)}`)
  }

  async #check(): Promise<void> {
    await this.#model.checkBuckets()
    for (const [name, states] of this.#model.buckets)
      if (name.startsWith('bucket-') && states.has(true) && this.#random.chance(0.5)) await this.clients.removeBucket(name)
    await this.#checkAllReadable()
    await this.#eventually(RELEASE_MS, async () =>
      this.#server.inside('gc list', async ({ rgw, rados }) => {
        const held = (await Array.fromAsync(rgw.store.gc.entries())).find(({ entry }) => !entry.garbage && entry.gateway !== rados.addr)
        return held && `an interrupted upload of '${held.entry.key}' still holds its space`
      }),
    )
  }

  async #checkSpaceReturns(): Promise<void> {
    await this.#crash()
    await this.#removeAll([...this.#model.objects.keys()])
    await this.#abortUploads()
    await this.#eventually(RELEASE_MS, async () => {
      await this.#collectGarbage()
      const left = await this.#server.inside('rados ls', async ({ rgw }) => {
        const { data, index } = rgw.store.context.pools
        const references = (await Array.fromAsync(index.list())).filter(({ oid }) => oid.startsWith('.refs.'))
        return [...(await Array.fromAsync(data.list())), ...references].map(({ oid }) => oid)
      })
      return left?.length === 0 ? undefined : `an empty server still has ${left}`
    })
    await this.#expectHealth('the server is empty', CLEAR_MS, ({ status }) => status === 'HEALTH_OK')
    if (!(await this.clients.put(`/${PLAIN}/last`, DATA_BYTES / 3))) this.#cluster.violation('an empty server refuses a large object')
    await this.#checkAllReadable()
    const loans = await this.#server.inside('perf dump', ({ rados }) => loansOf(rados))
    if (!loans?.staged_bytes) this.#cluster.violation('a large object was not staged')
  }
}

export async function runServerSeed(seed: number, { log }: { log?: LogSink } = {}): Promise<ServerSeedResult> {
  const cluster = new SimCluster({
    seed,
    mons: 0,
    osds: 0,
    store: 'block',
    commitMs: 0,
    rareSites: seed % 2 === 0 ? 0.2 : 0,
    options: {},
    log,
  })
  const run = new ServerRun(cluster, seed)
  let isOver = false
  const scenario = (): Promise<void> => {
    run
      .run()
      .catch(reportFailure(cluster, 'the run'))
      .finally(() => {
        isOver = true
      })
    return step(cluster, 'the rounds', () => isOver, RUN_MS)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => cluster.world.logLines.slice(-20).join('\n'))
  return { ...verdict, operations: run.clients.counts, faultCounts: run.faultCounts, rare: cluster.world.rareCounts }
}
