// SimCluster: a complete cluster in a simulated world. The production monitors, OSDs and clients each run in their own simulated process.
import {
  AssertionFailed,
  type EntityName,
  errno,
  isInterruption,
  logFailure,
  logUnless,
  Options,
  processLog,
  utf8,
} from '../../src/base/mod.ts'
import type { Endpoint, Env } from '../../src/env/mod.ts'
import { type KillOptions, type LogSink, type ProcessOptions, SimRandom, SimStorage, SimWorld } from '../../src/env/sim/mod.ts'
import { type Anchor, type ConnectOptions, Rados } from '../../src/librados/mod.ts'
import { type Mds, startMds } from '../../src/mds/mod.ts'
import { managerProgram } from '../../src/mgr/mod.ts'
import { type Monitor, mkfsMonitor, type StartMonitorOptions, startMonitor } from '../../src/mon/mod.ts'
import { formatKeyring, generateKey, type KeyringEntry } from '../../src/msg/mod.ts'
import { mkfsOsd, type Osd, type StartOsdOptions, startOsd } from '../../src/osd/mod.ts'
import { logPlace, MemoryDisk } from '../../src/store/mod.ts'

export interface SimClusterOptions {
  readonly seed: number
  readonly mons: number
  readonly osds: number
  /** The number of metadata servers. Default: 0. */
  readonly mdss?: number
  readonly store: 'block' | 'memory'
  /** The duration of a commit in a memory store. */
  readonly commitMs: number
  /** The size of each block store's write-ahead log. A small log wraps around sooner and is faster to read. */
  readonly logBytes?: number | undefined
  readonly options: Readonly<Record<string, string | number | boolean>>
  readonly log?: LogSink
  /** See SimWorldOptions.rareSites. */
  readonly rareSites?: number
}

export interface Violation {
  readonly atMs: number
  readonly what: string
}

const FSID = '5e91a000-0000-4000-8000-000000000001'
const MON_PORT = 6789
const OSD_PORT = 6800
const MDS_PORT = 6850
/** The maximum slowdown factor of a memory store. */
const SLOWNESS_MAX = 30
const OSD_CAPS = { mon: 'allow profile osd', osd: 'allow *' }
const mdsHost = (index: number): string => `10.3.0.${index + 1}`
const monHost = (rank: number): string => `10.1.0.${rank + 1}`
const osdHost = (id: number): string => `10.2.0.${id + 1}`
export const DATA = '/data'

export class SimCluster {
  /** Called with each new cluster before anything runs in it, to observe a run that creates its own cluster. */
  static onMade: ((cluster: SimCluster) => void) | undefined
  readonly world: SimWorld
  readonly monNames: readonly string[]
  osdIds: readonly number[]
  readonly monitors = new Map<string, Monitor>()
  /** @internal For the OSDs that restart inside their process, as those of a server do. */
  readonly leftLoans = new Map<string, StartOsdOptions['leftLoans']>()
  readonly osds = new Map<number, Osd>()
  /** The CRUSH host and the capacity of OSDs that do not have the defaults. Set before the OSD's store is created. */
  readonly osdShapes = new Map<number, { readonly host: string; readonly bytes: number }>()
  /** Options that apply to one daemon, from its next start. */
  readonly ownOptions = new Map<string, SimClusterOptions['options']>()
  readonly mdsNames: readonly string[]
  readonly mdss = new Map<string, Mds>()
  readonly keyring = new Map<EntityName, KeyringEntry>()
  /** The invariant violations so far. */
  readonly violations: Violation[] = []
  /** The number of processes that exited because of an injected fault. */
  expectedDeaths = 0
  /** Called just after a write has been acknowledged to a client. */
  onAcknowledged: (() => void) | undefined
  /** Called once, at the next acknowledgement. */
  readonly atNextAcknowledgement = new Set<() => void>()
  /** The client with which monitors that start from now on call the health webhook. */
  postJson: StartMonitorOptions['postJson']
  /** Called when a fault begins. */
  onFault: ((kind: string) => void) | undefined
  /** The daemons whose disks are failing. They are allowed to exit. */
  readonly failing = new Set<string>()
  /** Whether the faults include read errors. */
  mayFailReads = false
  /** Whether an OSD may silently lose records of its store. */
  mayLoseRecords = false
  /** A small value makes the OSDs evict the states of objects although a run has few objects. */
  cachedObjectsPerPg: number | undefined
  /** The daemon whose disk has bit rot. It may exit at any time because of what it reads. */
  rotten: string | undefined
  /** The restore mark. It increases whenever all stores are restored from a snapshot. */
  restoredMs = 0
  /** The processes of the workload. */
  readonly clients: string[] = []
  /** The commands that revert the changes made by faults, to run when the cluster is healed. */
  readonly undo: object[] = []
  /** The workload's pool, once it exists. */
  pool: { readonly id: number; readonly name: string; readonly pgNum: number; readonly size: number; readonly erasure?: true } | undefined
  readonly #options: SimClusterOptions
  readonly #disks: MemoryDisk[]
  readonly #clocks = new Map<string, ProcessOptions>()
  readonly #random: SimRandom
  #replaced = 1000

  constructor(options: SimClusterOptions) {
    this.#options = options
    this.#random = new SimRandom(options.seed, 'cluster')
    this.world = new SimWorld({ seed: options.seed, log: options.log, rareSites: options.rareSites ?? 0 })
    this.monNames = Array.from({ length: options.mons }, (_, i) => String.fromCharCode(97 + i))
    this.osdIds = Array.from({ length: options.osds }, (_, i) => i)
    this.mdsNames = Array.from({ length: options.mdss ?? 0 }, (_, i) => String.fromCharCode(97 + i))
    this.#disks = this.osdIds.map(() => new MemoryDisk())
    this.world.scheduler.onUncaught = (life, error) => {
      this.violation(`${life?.process ?? 'the world'} threw: ${(error as Error).stack ?? error}`)
      if (life) this.world.kill(life.process, { powerLoss: false })
    }
    this.world.onDeath((process) => {
      const { kind, id } = split(process)
      if (kind === 'mon') this.monitors.delete(id)
      if (kind === 'osd') this.osds.delete(Number(id))
      if (kind === 'mds') this.mdss.delete(id)
    })
    SimCluster.onMade?.(this)
  }

  get daemons(): string[] {
    return [
      ...this.monNames.map((name) => `mon.${name}`),
      ...this.osdIds.map((id) => `osd.${id}`),
      ...this.mdsNames.map((name) => `mds.${name}`),
    ]
  }
  get monHosts(): string[] {
    return this.monNames.map((_, rank) => `${monHost(rank)}:${MON_PORT}`)
  }
  get monEndpoints(): Endpoint[] {
    return this.monNames.map((_, rank) => ({ host: monHost(rank), port: MON_PORT }))
  }
  get adminSecret(): Uint8Array {
    return (this.keyring.get('client.admin' as EntityName) as KeyringEntry).key
  }
  violation(what: string): void {
    this.violations.push({ atMs: this.world.nowMs, what })
  }

  countFault(counts: Record<string, number>, kind: string): void {
    counts[kind] = (counts[kind] ?? 0) + 1
    this.onFault?.(kind)
  }

  acknowledged(): void {
    this.onAcknowledged?.()
    const hooks = [...this.atNextAcknowledgement]
    this.atNextAcknowledgement.clear()
    for (const hook of hooks) hook()
  }

  /** Sets a process's clock skew and drift, which persist across restarts. */
  setClock(process: string, clock: ProcessOptions): void {
    this.#clocks.set(process, clock)
  }

  /** Creates the stores of all daemons, durably. */
  async mkfs(): Promise<void> {
    const { world, keyring } = this
    const add = (name: string, caps: Record<string, string>): void =>
      void keyring.set(name as EntityName, { key: generateKey(this.#random), caps })
    add('mon.', { mon: 'allow *' })
    add('client.admin', { mon: 'allow *', osd: 'allow *', ...(this.mdsNames.length > 0 ? { mds: 'allow *' } : {}) })
    for (const id of this.osdIds) add(`osd.${id}`, OSD_CAPS)
    for (const name of this.mdsNames) add(`mds.${name}`, { mon: 'allow profile mds', osd: 'allow *', mds: 'allow *' })
    const monmap = {
      fsid: FSID,
      mons: this.monNames.map((name, rank) => ({ name, rank, addr: { host: monHost(rank), port: MON_PORT } })),
    }
    const make = async (process: string, work: (env: Env) => Promise<void>): Promise<void> => {
      await world.run(work(world.process(process)))
      world.machine(process).storage.settle()
      world.kill(process, { powerLoss: false })
    }
    for (const name of this.monNames) {
      await make(`mon.${name}`, (env) =>
        mkfsMonitor({ env, dataDir: DATA, name, monmap, keyring, initialConfig: { ...this.#options.options } }),
      )
    }
    for (const id of this.osdIds) {
      await make(`osd.${id}`, (env) =>
        mkfsOsd({
          env,
          dataDir: DATA,
          id,
          fsid: FSID,
          uuid: `5e91a000-0000-4000-8000-00000000010${id}`,
          store: this.#options.store,
          logBytes: this.#options.logBytes,
          sizeBytes: this.osdShapes.get(id)?.bytes ?? Number(this.#options.options['bluestore_block_size_bytes'] ?? 0),
        }),
      )
    }
  }

  /** Returns the disk of an OSD's memory store. */
  memoryDisk(id: number): MemoryDisk {
    return this.#disks[id] as MemoryDisk
  }
  /** The OSD must not be running. */
  setMemoryDisk(id: number, disk: MemoryDisk): void {
    this.#disks[id] = disk
  }
  /** Replaces a dead OSD's disk with an empty disk. @returns the uuid for the new OSD. */
  emptyDisk(id: number): string {
    const { world } = this
    world.setStorage(`osd.${id}`, new SimStorage(world.machine(`osd.${id}`).config.capacityBytes))
    this.#disks[id] = new MemoryDisk()
    const uuid = `5e91a000-0000-4000-8000-${String(++this.#replaced).padStart(11, '0')}${id}`
    return uuid
  }
  /** The byte range of a block store's log. */
  get logPlace(): { from: number; to: number } {
    return logPlace(this.#options.logBytes)
  }
  /** Creates the store of an OSD with an empty disk, while the other daemons run. */
  async mkfsOsd(id: number, uuid: string): Promise<void> {
    const process = `osd.${id}`
    const { store, logBytes } = this.#options
    await mkfsOsd({
      env: this.world.process(process),
      dataDir: DATA,
      id,
      fsid: FSID,
      uuid,
      store,
      logBytes,
      sizeBytes: this.osdShapes.get(id)?.bytes ?? 0,
    })
    this.world.machine(process).storage.settle()
    this.world.kill(process, { powerLoss: false })
  }

  /** Creates and starts another OSD, after `register` has sent its keyring to the monitors. */
  async addOsd(id: number, register: (keyring: Uint8Array) => Promise<unknown>): Promise<void> {
    const name = `osd.${id}` as EntityName
    const entry = { key: generateKey(this.#random), caps: OSD_CAPS }
    this.keyring.set(name, entry)
    await register(utf8(formatKeyring(new Map([[name, entry]]))))
    await this.mkfsOsd(id, this.emptyDisk(id))
    this.osdIds = [...this.osdIds, id].sort((a, b) => a - b)
    this.start(name)
  }

  /** Starts a daemon. It listens and joins the cluster after this call returns. */
  start(process: string): void {
    const { world } = this
    if (world.alive(process)) return
    const { kind, id } = split(process)
    const env = world.process(process, this.#clocks.get(process))
    let over = false
    const onFatal = (error: Error): void => {
      if (over) return
      over = true
      // A bad disk may end a daemon, but never through an assertion.
      const hasBadDisk = this.failing.has(process) || process === this.rotten
      if (hasBadDisk && !(error instanceof AssertionFailed)) this.expectedDeaths++
      else this.violation(`${process} exited unexpectedly: ${error.stack ?? error.message}`)
      world.scheduler.soon(undefined, () => world.kill(process, { powerLoss: false }))
    }
    const restored = this.restoredMs > 0 ? { mon_restored_ms: this.restoredMs } : {}
    const common = {
      env,
      options: new Options({ ...this.#options.options, ...restored, ...this.ownOptions.get(process) }),
      log: env.log,
      onFatal,
    }
    const monHosts = this.monEndpoints
    const secret = (this.keyring.get(process as EntityName) as KeyringEntry | undefined)?.key as Uint8Array
    const commitDelayMs = (): number => this.#options.commitMs * Math.min(world.machine(process).slowness, SLOWNESS_MAX)
    const shape = this.osdShapes.get(Number(id))
    const starting =
      kind === 'mon'
        ? startMonitor({ ...common, dataDir: DATA, name: id, manager: managerProgram, postJson: this.postJson }).then(
            (monitor) => void this.monitors.set(id, monitor),
          )
        : kind === 'mds'
          ? startMds({ ...common, name: id, monHosts, secret, host: mdsHost(this.mdsNames.indexOf(id)), port: MDS_PORT }).then(
              (mds) => void this.mdss.set(id, mds),
            )
          : startOsd({
              ...common,
              dataDir: DATA,
              id: Number(id),
              store: this.#options.store,
              memory: { disk: this.#disks[Number(id)] as MemoryDisk, commitDelayMs, ...(shape && { totalBytes: shape.bytes }) },
              monHosts,
              secret,
              host: osdHost(Number(id)),
              port: OSD_PORT,
              cachedObjectsPerPg: this.cachedObjectsPerPg,
              leftLoans: this.leftLoans.get(process),
              crushLocation: { root: 'default', host: shape?.host ?? `host-${id}` },
            }).then((osd) => void this.osds.set(Number(id), osd))
    starting.catch(onFatal)
  }
  startAll(): void {
    for (const process of this.daemons) this.start(process)
  }
  kill(process: string, options?: KillOptions): void {
    this.world.kill(process, options)
  }
  /** Stops a daemon gracefully, and resolves when its process has exited. */
  async stop(process: string): Promise<void> {
    const { kind, id } = split(process)
    const daemon = kind === 'mon' ? this.monitors.get(id) : kind === 'mds' ? this.mdss.get(id) : this.osds.get(Number(id))
    if (!daemon) return
    await daemon.stop()
    this.world.kill(process, { powerLoss: false })
  }

  async connect(
    process: string,
    env = this.world.process(process, this.#clocks.get(process)),
    { anchor, protocol, options }: { anchor?: Anchor } & Pick<ConnectOptions, 'protocol' | 'options'> = {},
  ): Promise<Rados> {
    const access = { monHosts: this.monHosts, name: 'client.admin', key: this.adminSecret, protocol }
    return Rados.connect({ ...access, options: { ...this.#options.options, ...options }, log: env.log, timeoutMs: 0 }, { env, anchor })
  }

  /** Sends a command to a monitor, preferably the leader, without waiting for the reply. */
  command(args: object): void {
    const monitors = [...this.monitors.values()]
    const monitor = monitors.find((m) => m.isLeader) ?? monitors[0]
    monitor?.command(args).catch(logFailure(processLog, 'a command to a simulated monitor failed', isInterruption))
  }

  /** Imports the key of a destroyed daemon again, so that it can authenticate. */
  renewKey(name: string): Promise<void> {
    const entry = this.keyring.get(name as EntityName) as KeyringEntry
    return this.insist({ prefix: 'auth import' }, { input: utf8(formatKeyring(new Map([[name as EntityName, entry]]))) })
  }
  /**
   * Retries a command until a monitor replies. A rejection is a violation. `mayBeGone` tolerates ENOENT, for example for a PG that has been
   * merged.
   */
  async insist(args: object, { mayBeGone = false, input }: { mayBeGone?: boolean; input?: Uint8Array } = {}): Promise<void> {
    for (;;) {
      const monitors = [...this.monitors.values()]
      const monitor = monitors.find((m) => m.isLeader) ?? monitors[0]
      const answer = monitor?.command(args, input).then(
        ({ rc, outs }) => {
          if (rc < 0 && rc !== -errno.EAGAIN && !(mayBeGone && rc === -errno.ENOENT))
            this.violation(`${JSON.stringify(args)} was refused: ${outs}`)
          return true
        },
        (error) => logUnless(error, processLog, 'a command to a simulated monitor failed', isInterruption) ?? false,
      )
      if (await Promise.race([answer ?? false, this.world.sleep(3000).then(() => false)])) return
      await this.world.sleep(200)
    }
  }

  protected get quorumProblem(): string | undefined {
    const quorums = new Set([...this.monitors.values()].map((m) => m.quorum.join()))
    if (this.monitors.size < this.monNames.length) return 'monitors are missing'
    return quorums.size === 1 && quorums.has(this.monNames.join()) ? undefined : `quorums: ${[...quorums].join(' / ')}`
  }
  /**
   * Describes what is not yet healthy. Undefined if every daemon runs, all monitors are in the quorum, all OSDs are up and every PG is
   * active+clean.
   */
  get unconverged(): string | undefined {
    const { quorumProblem } = this
    if (quorumProblem) return quorumProblem
    if (this.osds.size < this.osdIds.length) return 'OSDs are missing'
    if (this.mdss.size < this.mdsNames.length) return 'metadata servers are missing'
    const osds = [...this.osds.values()]
    const newest = osds.reduce((a, b) => (b.daemon.epoch > a.daemon.epoch ? b : a)).daemon
    for (const osd of osds) {
      if (osd.daemon.epoch !== newest.epoch) return `osd.${osd.id} is at epoch ${osd.daemon.epoch} of ${newest.epoch}`
      if (osd.state !== 'active' || !newest.map.isUp(osd.id)) return `osd.${osd.id} is ${osd.state}`
    }
    for (const pool of newest.map.pools.values()) {
      if (pool.removedSnaps.length > 0) return `pool ${pool.id} has snapshots [${pool.removedSnaps}] to trim`
      const { pgNum, pgNumTarget, pgpNum, pgpNumTarget, pgNumPending } = pool
      if (pgNum !== pgNumTarget || pgNumPending !== pgNum || pgpNum !== pgpNumTarget) {
        return `pool ${pool.id} has pg_num ${pgNum} (${pgNumPending}) of ${pgNumTarget}, pgp_num ${pgpNum} of ${pgpNumTarget}`
      }
      for (const pg of newest.map.pgsOfPool(pool.id)) {
        const { actingPrimary, acting } = newest.map.pgToUpActing(pg)
        const shard = pool.dataChunks ? `s${acting.indexOf(actingPrimary)}` : ''
        const name = `${pg.pool}.${pg.seed.toString(16)}${shard}`
        const held = this.osds.get(actingPrimary)?.daemon.pgs.get(name)
        if (!held) return `${name}: its primary osd.${actingPrimary} does not have it`
        const state = held.core.states(held.recovery.recovering, held.recovery.backfilling).join('+')
        if (state !== 'active+clean' || acting.length < pool.size) return `${name} is ${state} on ${acting.join()}`
        if (held.writes.inFlight.size > 0) return `${name} has writes in flight`
        if (held.core.info.statsInvalid || held.core.snapIndexStale) return `${name} has invalid statistics or a stale snapshot index`
      }
    }
    const serving = [...this.mdss.values()].filter(({ state }) => state === 'up:active').length
    if (this.mdsNames.length > 0 && serving !== 1) return `${serving} metadata servers are active`
    return undefined
  }

  /** Describes the state of every daemon, for a failure report. */
  describe(): string {
    const lines: string[] = []
    for (const process of this.daemons) {
      const { kind, id } = split(process)
      const state = !this.world.alive(process) ? 'dead' : this.world.paused(process) ? 'paused' : 'runs'
      if (kind === 'mon') {
        const m = this.monitors.get(id)
        lines.push(
          `${process} ${state}${m ? ` leader ${m.isLeader} quorum ${m.quorum.join() || 'none'} election ${m.electionEpoch}` : ' not started'}`,
        )
        continue
      }
      if (kind === 'mds') {
        lines.push(`${process} ${state} ${this.mdss.get(id)?.state ?? 'not started'}`)
        continue
      }
      const osd = this.osds.get(Number(id))
      if (!osd) {
        lines.push(`${process} ${state} not started`)
        continue
      }
      const { epoch, state: osdState, pgs } = osd.dump()
      lines.push(`${process} ${state} ${osdState} epoch ${epoch}`)
      for (const pg of pgs) {
        if (pg.state !== 'active+clean' && pg.acting[0] === osd.id) {
          lines.push(
            `  ${pg.pgid} ${pg.state} up ${pg.up} acting ${pg.acting} missing ${pg.missing} log ${pg.log} ${JSON.stringify(pg.info)}`,
          )
        }
      }
    }
    return lines.join('\n')
  }
}

export function split(process: string): { kind: string; id: string } {
  const dot = process.indexOf('.')
  return { kind: process.slice(0, dot), id: process.slice(dot + 1) }
}
