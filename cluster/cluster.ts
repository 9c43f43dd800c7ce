// Cluster: a whole cluster to embed in a program or a test run, its daemons as processes or inside this one.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { performance } from 'node:perf_hooks'
import { checkOptions, refuseOptions, SepiolaError, silentLogger } from '../src/base/mod.ts'
import { type CephAccess, cephAccess, writeCephFiles } from '../src/datadir/ceph-files.ts'
import { abandonCreation, removeTemporaryCluster } from '../src/datadir/creation.ts'
import { type DaemonState, isAlive } from '../src/datadir/daemon-state.ts'
import { type DirectoryLock, lockDirectory } from '../src/datadir/directory-lock.ts'
import type { AdminCommand } from '../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, followLayout, hasCluster, parseDaemonId, readLayout, writeLayout } from '../src/datadir/layout.ts'
import { disown, own } from '../src/datadir/owner-process.ts'
import { freeSpaceToStart } from '../src/datadir/reserves.ts'
import { daemonTls } from '../src/datadir/tls.ts'
import { anchor, createNodeEnv, keepCompiledCode } from '../src/env/node/mod.ts'
import { KeepAlive, type Rados } from '../src/librados/mod.ts'
import { type ClusterClock, MovableClock } from './clock/clock.ts'
import { dueWork, LANES } from './clock/due-work.ts'
import { type ClusterOptions, checkClusterOptions, registerClasses, withoutNulls } from './config/options.ts'
import { isPortTaken } from './config/ports.ts'
import { Connections } from './connections.ts'
import { inlineRunner, isInlineRunner } from './daemons/inline-runner.ts'
import { processRunner } from './daemons/process-runner.ts'
import { type Runner, stopAll } from './daemons/runner.ts'
import { checkDashboard, chooseSettings, type DashboardAccess } from './dashboard/settings.ts'
import { launchDashboard, type RunningDashboard } from './dashboard/start.ts'
import { type Variables, variablesOf } from './environment.ts'
import { faultAdvice } from './faults/advice.ts'
import { checkFaults, type Faults } from './faults/injected.ts'
import type { Partition } from './faults/partitions.ts'
import { checkS3Faults } from './faults/s3-faults.ts'
import { Lifeline } from './keep-alive.ts'
import { addOsd, addServer } from './machines/add-daemon.ts'
import { awaitMonitor } from './provision/monitors.ts'
import type { OsdPlace } from './provision/osds.ts'
import { type PreparedCluster, prepare } from './provision/prepare.ts'
import { rebuildMonitor } from './provision/rebuild-monitor.ts'
import { type S3Access, s3Access } from './s3.ts'
import type { SeedsOptions, SimulatedRun, Simulation, SimulationOptions } from './simulation/types.ts'
import { SnapshotManager } from './snapshots/snapshot-manager.ts'
import { makeFromState, type Origin } from './snapshots/start-from.ts'
import { describeMissing, namesOf } from './startup/missing-daemons.ts'
import { type StartupResult, startCluster } from './startup/startup.ts'
import { allActive, type ClusterStatus, describe } from './startup/status.ts'
import { upgradeClusterImages } from './startup/upgrade-images.ts'
import type { ClusterState } from './state-file/cluster-state.ts'
import { waitForClean, watchDaemons } from './waiting.ts'

/** Temporary directories of clusters inside this process: nobody else takes them away when it ends without `stop`. */
const leftAtExit = new Set<string>()
let willRemove = false
function removeAtExit(dir: string): void {
  leftAtExit.add(dir)
  if (willRemove) return
  willRemove = true
  process.once('exit', () => {
    for (const left of leftAtExit) removeTemporaryCluster(left)
  })
}

/** As Node tells a program of what is no error: on stderr, unless it listens to `process.on('warning')`. */
function emitWarning(text: string): void {
  const [first = '', ...rest] = text.split('\n')
  process.emitWarning(first, { type: 'SepiolaWarning', detail: rest.join('\n') })
}

/** However the program ends, its daemons end with it, unless it has let go of them (`disconnect`). Whether it may end is up to `keepAlive`. */
export class Cluster implements AsyncDisposable {
  readonly dir: string
  readonly #layout: () => ClusterLayout
  readonly mode: 'inline' | 'processes'
  readonly #runner: Runner
  readonly #temporary: boolean
  readonly #keepAlive: Lifeline
  readonly #clock: MovableClock | undefined
  readonly #connections: Connections
  readonly #snapshots: SnapshotManager
  #dashboard: RunningDashboard | undefined
  /** Ends what is still being started. */
  readonly #shutdown = new AbortController()
  readonly #starting = new Set<Promise<void>>()
  /** From the call of `start` until it resolved. */
  startedInMs = 0
  /** What the monitors said then. HEALTH_OK, unless this is a cluster that there was: see `start`. */
  startedHealth = 'HEALTH_OK'
  /** What `start` was asked for and has not done, in a sentence each. */
  readonly notes: readonly string[]

  private constructor(dir: string, { layout, notes }: PreparedCluster, options: ClusterOptions) {
    this.dir = dir
    this.#layout = followLayout(dir, layout)
    this.notes = notes
    this.mode = options.mode ?? 'inline'
    this.#temporary = options.dir === undefined
    const log = options.log ?? silentLogger
    const lifeline = new Lifeline(options)
    const env = createNodeEnv({ logger: log, tls: daemonTls(dir, layout), isBackground: !lifeline.isPermanent })
    const clock = this.mode === 'inline' ? new MovableClock(env, options.now ?? (() => Date.now()), () => dueWork(this.#runner)) : undefined
    this.#keepAlive = lifeline
    this.#clock = clock
    this.#runner = clock
      ? inlineRunner((kind) => clock.lane(env, LANES[kind]), dir, this.#layout, {
          onFatal: (name, error) => log.error({ daemon: name, err: error.message }, 'daemon failed'),
          onEvent: options.onS3Event,
          beforeRequest: () => {
            lifeline.touch()
            return clock.moving
          },
        })
      : processRunner(dir, this.#layout)
    const host = { dir, layout: this.#layout, signal: this.#shutdown.signal, clock }
    this.#connections = new Connections({ ...host, lifeline })
    this.#snapshots = new SnapshotManager({
      ...host,
      env,
      isTemporary: this.#temporary,
      runner: this.#runner,
      connections: this.#connections,
    })
    if (this.mode === 'processes') own(dir, this.#temporary)
    else if (this.#temporary) removeAtExit(dir)
  }
  get layout(): ClusterLayout {
    return this.#layout()
  }

  /**
   * Makes a cluster, or starts the one that is in `dir` with what the options change of it, and resolves at HEALTH_OK. One that there was is also started
   * when a daemon cannot start without which data is served, or when health warns of something that no waiting mends: `onWarning` is told.
   * @throws SepiolaError EINVAL (options, and what cannot be changed), EBUSY (a port, or the directory's cluster is running), EEXIST (the directory
   * holds something else), EACCES and the like (it cannot be written to), EIO (daemons could not start that it needs), ETIMEDOUT.
   */
  static async start(given: ClusterOptions = {}): Promise<Cluster> {
    checkClusterOptions(given)
    const options = withoutNulls(given)
    try {
      return await Cluster.#attempt(options)
    } catch (error) {
      // A port that was free when it was chosen may have gone to a cluster that starts beside this one.
      const mayChooseAnew = !options.portBase && (options.dir === undefined || !hasCluster(options.dir))
      if (mayChooseAnew && isPortTaken(error)) return Cluster.#attempt(options)
      throw error
    }
  }

  /** A cluster on virtual time, with faults drawn from a seed. With a body: once for each seed. @throws SimulationFailure of the first that fails. */
  static simulate(options?: SimulationOptions): Promise<Simulation>
  static simulate(options: SeedsOptions, body: (sim: Simulation) => unknown): Promise<SimulatedRun[]>
  static simulate(options?: SeedsOptions, body?: (sim: Simulation) => unknown): Promise<Simulation | SimulatedRun[]> {
    const { stack = '' } = new Error()
    return import('./simulation/simulate.ts').then(({ simulate }) => simulate(stack, options, body))
  }
  static async #attempt(options: ClusterOptions): Promise<Cluster> {
    const startedAt = performance.now()
    checkDashboard(options.dashboard)
    await registerClasses(options)
    const dir = options.dir === undefined ? mkdtempSync(join(tmpdir(), 'sepiola-')) : resolve(options.dir)
    const env = createNodeEnv({ logger: options.log ?? silentLogger })
    let claim: DirectoryLock | undefined
    let prepared: PreparedCluster | undefined
    let cluster: Cluster | undefined
    let origin: Origin | undefined
    let dashboard: Promise<void> | undefined
    let ran = false
    // Neither the daemons' processes nor an Env's timers keep a program alive that waits for the cluster.
    anchor.hold()
    try {
      await freeSpaceToStart(env.disk, dir)
      claim = await lockDirectory(env.disk, dir)
      origin = options.from === undefined ? undefined : await makeFromState(env, dir, options.from, options)
      prepared = await prepare(env, dir, options)
      cluster = new Cluster(dir, prepared, options)
      if (origin?.osds && isInlineRunner(cluster.#runner)) cluster.#runner.startFrom(origin.osds)
      if (origin && cluster.#clock) cluster.#clock.offsetMs = origin.source.head.clockOffsetMs
      dashboard = cluster.#startDashboard(options)
      // One with settings of its own may refuse them, which no daemon has to start for.
      if (options.dashboard !== true) await dashboard
      const risen = await startCluster(cluster.#startingCluster(), prepared, options, () => {
        ran = true
      })
      await dashboard
      await upgradeClusterImages(dir, cluster.layout, options.onWarning ?? emitWarning)
      writeCephFiles(dir, cluster.layout)
      if (risen.status) await cluster.#snapshots.started(origin?.source, risen.status.health.status === 'HEALTH_OK')
      cluster.#keepAlive.touch()
      cluster.startedInMs = performance.now() - startedAt
      cluster.startedHealth = risen.status?.health.status ?? 'NO_QUORUM'
      cluster.#warn(risen, options.onWarning ?? emitWarning)
      keepCompiledCode()
      return cluster
    } catch (error) {
      await dashboard?.catch(() => {})
      await cluster?.stop().catch(() => {})
      if (options.dir === undefined) removeTemporaryCluster(dir)
      else if (origin) abandonCreation(dir)
      else if (prepared && !ran) rollBackStart(dir, prepared)
      const faults = cluster ? faultAdvice(dir, cluster.#runner) : []
      if (faults.length === 0 || !(error instanceof SepiolaError)) throw error
      throw new SepiolaError(error.code, [error.message, ...faults].join('\n'), { cause: error })
    } finally {
      await claim?.release()
      anchor.release()
    }
  }

  /** Where nothing in particular was asked of it, a cluster starts without a dashboard that cannot. */
  async #startDashboard({ dashboard, log = silentLogger, onWarning = emitWarning }: ClusterOptions): Promise<void> {
    if (!dashboard) return
    const served = { dir: this.dir, runner: this.#runner, layout: this.#layout, log }
    try {
      this.#dashboard = await launchDashboard(served, await chooseSettings(this.dir, this.layout, dashboard === true ? {} : dashboard))
    } catch (error) {
      if (dashboard !== true) throw error
      onWarning(`the dashboard could not start: ${(error as Error).message}`)
    }
  }
  #startingCluster(): Parameters<typeof startCluster>[0] {
    const cluster = this
    return {
      dir: this.dir,
      isInline: this.mode === 'inline',
      get layout() {
        return cluster.layout
      },
      start: (name) => this.#start(name),
      states: () => this.daemons(),
      status: () => this.status(),
      command: this.#command,
    }
  }
  #warn({ status, missing, waiting }: StartupResult, tell: (text: string) => void): void {
    const ways = { dir: this.dir, isInline: this.mode === 'inline' }
    for (const one of missing) {
      const text = describeMissing(ways, one, status && allActive(status) ? 'all' : 'some')
      tell(text)
      if (status) this.log(text.split('\n', 1)[0] as string).catch(() => {}) // the warning has been given
    }
    const without = missing.length > 0 ? ` without ${namesOf(missing)}` : ''
    if (!status) tell(`${waiting}: this machine's daemons run, and serve as soon as there is one`)
    else if (without || status.health.status !== 'HEALTH_OK') tell(`the cluster is up${without}: ${describe(status)}`)
  }
  async #start(name: string): Promise<void> {
    const started = this.#runner.start(name, this.#shutdown.signal)
    this.#starting.add(started)
    await started.finally(() => this.#starting.delete(started))
  }

  readonly #command: AdminCommand = (args, data) => this.#connections.command(args, data)

  /** Of the first gateway that runs; `new S3Client(cluster.s3.client)` connects to it. @throws SepiolaError ENOENT without any. */
  get s3(): S3Access {
    return s3Access(this.dir, this.#served())
  }
  /** The variables by which programs find the cluster. `applyVariables(process.env, cluster.env)` also removes those that would lead them elsewhere. */
  get env(): Variables {
    return variablesOf(this.dir, this.#served())
  }
  /** The layout with the gateways that run, if any does. */
  #served(): ClusterLayout {
    const { rgws } = this.layout
    const down = this.daemons().flatMap((daemon) => (isAlive(daemon) ? [] : [daemon.name]))
    const running = rgws.filter(({ id }) => !down.includes(`rgw.${id}`))
    return { ...this.layout, rgws: running.length > 0 ? running : rgws }
  }

  /** For Ceph's own programs and libraries: `ceph -c ${cluster.ceph.conf} -s`. @throws SepiolaError ENOENT with `cephProtocol: false`. */
  get ceph(): CephAccess {
    return cephAccess(this.dir, this.layout)
  }

  /** The address of the page, and the password that it asks for. @throws SepiolaError ENOENT without one. */
  get dashboard(): DashboardAccess {
    if (!this.#dashboard) throw new SepiolaError('ENOENT', 'this cluster has no dashboard: start it with { dashboard: true }')
    return this.#dashboard.access
  }
  get hasDashboard(): boolean {
    return this.#dashboard !== undefined
  }

  get monHosts(): readonly string[] {
    return this.layout.monHosts
  }

  /** The time of a cluster inside this process. @throws SepiolaError EINVAL for daemons in processes of their own. */
  get clock(): ClusterClock {
    if (!this.#clock)
      throw new SepiolaError('EINVAL', "daemons in processes of their own go by the machine's clock: start with mode 'inline'")
    return this.#clock
  }

  /** A librados connection of its own, as client.admin and on the cluster's clock; the caller closes it. */
  connect(): Promise<Rados>
  async connect(...given: unknown[]): Promise<Rados> {
    refuseOptions('connect()', given[0])
    return this.#connections.connect()
  }

  /** `ceph status --format json`. */
  status(): Promise<ClusterStatus> {
    return this.#connections.status()
  }

  /** The cluster as it is now: data, pools, users, keys, settings, and how far its clock has been moved. Unless it is inline and in memory, its daemons restart. */
  snapshot(): Promise<ClusterState> {
    return this.#keepAlive.during(() => this.#snapshots.snapshot())
  }

  /**
   * Puts the cluster back to a state, its own or another's, with every daemon running and no fault. Addresses stay; S3 clients, connections and mounts go on.
   * @param state or the file that one was saved to. @throws SepiolaError ENOENT, EINVAL, EIO (the file): nothing has changed then.
   */
  restore(state: ClusterState | string): Promise<void> {
    return this.#keepAlive.during(() => this.#snapshots.restore(state))
  }

  /** Empties it: pools, buckets, files and users go, but for those that it started with (`buckets`, `users`, `from`). Otherwise as `restore`. */
  reset(): Promise<void>
  async reset(...given: unknown[]): Promise<void> {
    refuseOptions('reset()', given[0])
    return this.#keepAlive.during(() => this.#snapshots.reset())
  }

  daemons(): DaemonState[] {
    return this.#runner.states()
  }

  /** Ends a daemon at once, as `kill -9`. @throws SepiolaError EINVAL, ESHUTDOWN. */
  async kill(daemon: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.#keepAlive.during(() => this.#runner.kill(this.#known(daemon), signal))
  }

  /** Starts a daemon that is down. */
  async start(daemon: string): Promise<void> {
    await this.#keepAlive.during(() => this.#runner.start(this.#known(daemon)))
  }

  /**
   * Makes a new OSD and starts it: data moves to it as CRUSH says. @returns its name.
   * @throws SepiolaError EINVAL for a place that cannot be.
   */
  async addOsd(place: OsdPlace = {}): Promise<string> {
    const { name } = await addOsd(this.dir, place, this.#command)
    await this.#keepAlive.during(() => this.#runner.start(name))
    return name
  }

  /** Makes one more monitor, metadata server or gateway and starts it; the first metadata server brings the file system. @returns its name. */
  async addServer(kind: 'mon' | 'mds' | 'rgw'): Promise<string> {
    if (!['mon', 'mds', 'rgw'].includes(kind)) throw new SepiolaError('EINVAL', `a server is mon, mds or rgw, not ${JSON.stringify(kind)}`)
    const name = await addServer(this.dir, kind, this.#command)
    await this.#keepAlive.during(() => this.#runner.start(name))
    if (kind === 'mon') await awaitMonitor(this.#command, parseDaemonId(name).id)
    return name
  }

  /** Makes the store of a monitor anew that cannot start, and starts it: it learns all from the others. @throws SepiolaError EINVAL, EBUSY. */
  async rebuildMonitor(monitor: string): Promise<void> {
    await rebuildMonitor(this.dir, this.#known(monitor), this.#command)
    await this.#keepAlive.during(() => this.#runner.start(monitor))
  }

  /** Ends a daemon in order. */
  async stopDaemon(daemon: string): Promise<void> {
    await this.#keepAlive.during(() => this.#runner.stop(this.#known(daemon)))
  }

  /** Freezes a daemon: it keeps its connections and answers nothing. */
  async pause(daemon: string): Promise<void> {
    await this.#runner.pause(this.#known(daemon))
  }

  async resume(daemon: string): Promise<void> {
    await this.#runner.resume(this.#known(daemon))
  }

  /** Separates groups of daemons; those in no group still reach all. Replaces the partition in force. */
  async partition(groups: Partition): Promise<void> {
    for (const group of groups) for (const name of group) this.#known(name)
    await this.#runner.partition(groups)
  }

  async heal(): Promise<void> {
    await this.#runner.partition([])
  }

  /**
   * Faults of one daemon's disk and network, and of the answers of a gateway, in place of those in force; {} ends them. They outlive its process.
   * @throws SepiolaError EINVAL.
   */
  async inject(daemon: string, faults: Faults): Promise<void> {
    checkFaults(faults)
    await checkS3Faults(daemon, faults)
    await this.#runner.inject(this.#known(daemon), faults)
  }

  /** Those that have been injected into a daemon. */
  faults(daemon: string): Faults {
    return this.#runner.faults()[this.#known(daemon)] ?? {}
  }

  /** Resolves once all running OSDs are up and every PG is active+clean. @throws SepiolaError ETIMEDOUT with the last status. */
  async waitForClean(options: { timeoutMs?: number } = {}): Promise<void> {
    checkOptions(options, { timeoutMs: 'number' })
    await waitForClean(this, options.timeoutMs ?? 60_000)
  }

  /** Tells of each daemon whose state changes until the signal aborts (false) or all daemons have been stopped in order (true). */
  watch(signal: AbortSignal, onChange: (daemon: DaemonState) => Promise<void>): Promise<boolean> {
    return watchDaemons(this, signal, onChange)
  }

  /** Writes a line to the cluster's log. */
  async log(text: string): Promise<void> {
    await this.#command({ prefix: 'log', logtext: [text] })
  }

  /** Lets go of the cluster: its processes go on when this program has ended, until `sepiola down`. */
  async disconnect(): Promise<void> {
    if (this.mode === 'processes') disown(this.dir)
    await this.#connections.closeAdmin()
    if (this.mode === 'processes') this.#keepAlive.stop()
  }

  /** Stops every daemon in order: gateways, metadata servers, OSDs, monitors. A temporary directory goes too. */
  stop(): Promise<void> {
    return this.#keepAlive.during(() => this.#stop()).finally(() => this.#keepAlive.stop())
  }
  async #stop(): Promise<void> {
    this.#shutdown.abort()
    await this.#dashboard?.stop()
    await this.#connections.closeAdmin()
    await this.#snapshots.idle
    await Promise.allSettled(this.#starting)
    await stopAll(this.layout, this.#runner)
    KeepAlive.letGoOf(this.layout.fsid)
    if (this.mode === 'processes') disown(this.dir)
    if (this.#temporary) removeTemporaryCluster(this.dir)
    leftAtExit.delete(this.dir)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #known(daemon: string): string {
    const { name } = parseDaemonId(daemon)
    if (!daemonsOf(this.layout).some((d) => d.name === name)) {
      throw new SepiolaError(
        'ENOENT',
        `this cluster has no ${name}: it has ${daemonsOf(this.layout)
          .map((d) => d.name)
          .join(', ')}`,
      )
    }
    return name
  }
}

/** So that a start which failed does not spoil the next: a new cluster is none, and one that there was is as it had been. */
function rollBackStart(dir: string, { before, layout }: PreparedCluster): void {
  if (!before) abandonCreation(dir)
  else if (hasCluster(dir) && readLayout(dir).osds.length === layout.osds.length) writeLayout(dir, before)
}
