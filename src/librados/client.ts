// Rados: a connection to a cluster. It follows the cluster maps, opens pools, and sends administrative commands to the monitors.

import type { MessageBody } from '../../proto/mod.ts'
import {
  checkOptions,
  entity,
  fromUtf8,
  type Logger,
  Options,
  type PgId,
  parseMonHosts,
  parsePgId,
  SepiolaError,
  silentLogger,
} from '../base/mod.ts'
import type { Endpoint, Env } from '../env/mod.ts'
import { ANY_HOST, FSMap, instanceString, OSDMap, parseInstance } from '../maps/mod.ts'
import { createMessenger, type Messenger, MonClient, type MonClientApi, parseKey } from '../msg/mod.ts'
import { Tracer } from '../trace/mod.ts'
import { CONNECT_OPTIONS, type ConnectContext, type ConnectOptions, prepareConnect } from './connect.ts'
import { type DescribeOptions, describeObject } from './describe-object.ts'
import { ClusterLog, type LogLine } from './monitors/cluster-log.ts'
import { FsMapSubscription } from './monitors/fs-map.ts'
import { Registration } from './monitors/registration.ts'
import { clusterStats } from './monitors/stats.ts'
import { tellMon } from './monitors/tell-mon.ts'
import { type Anchor, KeepAlive } from './objecter/keep-alive.ts'
import { Objecter } from './objecter/objecter.ts'
import type { ObjectTarget } from './objecter/requests.ts'
import { tellResultOf } from './objecter/tell-result.ts'
import { OpenedPools } from './pool/opened-pools.ts'
import { RadosPoolIoCtx } from './pool/rados-ioctx.ts'
import {
  CALL_OPTIONS,
  type CallOptions,
  type ClientCache,
  type ClusterStats,
  type CommandResult,
  type CreatePoolOptions,
  type ObjectLocation,
  type ObjectPlacement,
  type PoolSummary,
  type RadosClient,
  type RadosCounters,
  RadosError,
  type RadosIoCtx,
  type TellResult,
} from './types.ts'

export type TellCommand = Readonly<Record<string, unknown>> & { readonly prefix: string }
const TELL_TIMEOUT_MS = 30_000

export type PoolVariable = 'size' | 'min_size' | 'pg_num' | 'pgp_num' | 'crush_rule'

/** Rethrows an error of the monitor client as a RadosError. */
function rethrow(error: unknown): never {
  if (error instanceof SepiolaError && !(error instanceof RadosError)) throw new RadosError(error.code, error.message, { cause: error })
  throw error
}

const FIRST_MAP_WAIT_MS = 500

/** A connection to a cluster. Create it with `Rados.connect` and end it with `close`. */
export class Rados implements RadosClient, AsyncDisposable {
  readonly #env: Env
  readonly #options: Options
  readonly #monitors: MonClientApi
  readonly #messenger: Messenger
  readonly #objecter: Objecter
  readonly #registration: Registration
  readonly #tracer: Tracer
  readonly #fsMaps: FsMapSubscription
  readonly #clusterLog: ClusterLog
  readonly #log: Logger
  readonly #onWait: ConnectOptions['onWait']
  /** True if the current map predates a restore. */
  #isMapStale = false
  readonly #openedPools = new OpenedPools()
  /** @internal */
  readonly caches = new Set<ClientCache>()
  #closed = false
  /** @internal */
  readonly awaited: KeepAlive

  private constructor(
    { env, anchor }: Pick<ConnectContext, 'env' | 'anchor'>,
    monHosts: readonly Endpoint[],
    name: string,
    key: Uint8Array,
    options: Options,
    { log = silentLogger, onWait }: ConnectOptions,
    serversTracer: Tracer | undefined,
  ) {
    this.#log = log
    this.#onWait = onWait
    this.#env = env
    this.awaited = new KeepAlive(anchor, () => this.fsid)
    this.#options = options
    this.#tracer = serversTracer ?? new Tracer({ env, options, log }, name)
    const self = entity(name)
    const nonce = env.random.below(0xffff_fffe) + 1
    this.#monitors = new MonClient({
      env,
      monHosts,
      name: self,
      secret: key,
      options,
      log,
      nonce,
      services: ['osd', 'mds'],
      onOsdMaps: (maps) => this.#takeMaps(maps),
      onFsMap: (map) => this.#fsMaps.take(FSMap.fromPb(map)),
      onRestored: () => this.#startOver(),
      onMessage: (message) => {
        if (message.type === 'ClusterLog') this.#clusterLog.take(message.body)
      },
    })
    this.#fsMaps = new FsMapSubscription(this.#monitors)
    this.#clusterLog = new ClusterLog(this.#monitors)
    this.#messenger = createMessenger({
      env,
      self,
      nonce,
      auth: { client: this.#monitors },
      options,
      log,
      dispatcher: {
        onMessage: (_session, message) => this.#objecter.onMessage(message),
        onReset: (session) => this.#objecter.onReset(session),
      },
    })
    this.#objecter = new Objecter({
      env,
      messenger: this.#messenger,
      options,
      log,
      client: self,
      incarnation: nonce,
      awaited: this.awaited,
      tracing: { tracer: this.#tracer, isOfServer: serversTracer !== undefined },
      wantMap: (epoch) => {
        this.#monitors.subscribe('osdmap', epoch === 0 ? 0 : epoch + 1)
        this.#monitors.doubt()
      },
    })
    this.#registration = new Registration(env, this.#monitors, this.addr)
  }

  /**
   * Connects to a cluster. Resolves when the first OSD map has arrived.
   * @throws RadosError EACCES (authentication failed), ETIMEDOUT (no monitor in quorum replied), ENOENT (no cluster in `dir`) or ESHUTDOWN
   * (the cluster is not running); TypeError for invalid arguments.
   */
  static async connect(connect: ConnectOptions, inject: { env?: Env; tracer?: Tracer; anchor?: Anchor } = {}): Promise<Rados> {
    checkOptions(connect, CONNECT_OPTIONS)
    checkOptions(inject, { env: 'object', tracer: 'object', anchor: 'object' })
    const requestedName = connect.name ?? 'client.admin'
    const context = await prepareConnect(connect, requestedName, inject)
    const { found, explain, over } = context
    const { name = requestedName } = found
    try {
      const hosts = connect.monHosts ?? found.monHosts
      const key = connect.key ?? found.key
      if (!hosts || hosts.length === 0 || key === undefined)
        throw new TypeError('cannot connect: monHosts or key is missing; pass both to Rados.connect(), or pass dir')
      const secret = typeof key === 'string' ? parseKey(key) : key
      const rados = new Rados(context, parseMonHosts(hosts), name, secret, new Options(connect.options), connect, inject.tracer)
      return await rados.#open({ ...connect, name }, explain)
    } finally {
      over()
    }
  }
  async #open({ name = 'client.admin', signal, timeoutMs }: ConnectOptions, explain: ConnectContext['explain']): Promise<this> {
    try {
      this.#monitors.subscribe('osdmap', 0)
      await this.#monitors.start({ signal, timeoutMs: timeoutMs ?? this.#options.get('rados_mon_op_timeout_ms') })
      await this.#firstMap()
      return this
    } catch (error) {
      await this.close()
      if (error instanceof SepiolaError && !(error instanceof RadosError)) {
        throw new RadosError(error.code, `cannot connect as ${name}: ${explain(error).message}`, { cause: error })
      }
      throw error
    }
  }

  /**
   * Waits for the first map. Monitors silently ignore a subscription that lacks permission, so a query after a delay retrieves the error.
   */
  async #firstMap(): Promise<void> {
    const refused = new Promise<never>((_resolve, reject) => {
      const ask = (): void => {
        if (!this.#objecter.map && !this.#closed) this.#monitors.getVersion('osdmap').then(undefined, reject)
      }
      this.#env.timers.after(FIRST_MAP_WAIT_MS, ask)
    })
    await Promise.race([this.#objecter.mapAtLeast(1), refused])
  }

  #startOver(): void {
    this.#isMapStale = true
    this.#fsMaps.reset()
    for (const cache of [...this.caches]) cache.drop()
  }

  #takeMaps(maps: MessageBody<'OsdMaps'>): void {
    let map = this.#isMapStale ? undefined : this.#objecter.map
    for (const full of maps.full) {
      if ((full.epoch ?? 0) > (map?.epoch ?? 0)) map = OSDMap.fromPb(full)
    }
    for (const inc of maps.incremental) {
      if (map && inc.epoch === map.epoch + 1) map = map.apply(inc as Parameters<OSDMap['apply']>[0])
    }
    if (map) {
      this.#openedPools.follow(map, this.#isMapStale)
      this.#isMapStale = false
    }
    if (map && map !== this.#objecter.map) this.#objecter.useMap(map)
    const last = maps.incremental.at(-1)?.epoch ?? 0
    // An incremental map is missing. Subscribe again from the current epoch.
    if (map && last > map.epoch) this.#monitors.subscribe('osdmap', map.epoch + 1)
  }

  /** @internal */
  get isClosed(): boolean {
    return this.#closed
  }
  get fsid(): string {
    return this.#objecter.map?.fsid ?? ''
  }
  /** The newest OSD map that this connection has received. */
  get osdMap(): OSDMap {
    return this.#objecter.map as OSDMap
  }
  get counters(): RadosCounters {
    return { epoch: this.#objecter.map?.epoch ?? 0, ...this.#objecter.counters }
  }

  /**
   * This connection's instance address, as used in the blocklist and for watchers and lockers. Its form is 0.0.0.0:0/NONCE, where 0.0.0.0
   * stands for the host that peers see.
   */
  get addr(): string {
    return instanceString({ host: ANY_HOST, port: 0, nonce: this.#objecter.incarnation })
  }

  /** @internal Reports what a call is waiting for to the logger and to `onWait`. */
  tellWait(what: string): void {
    this.#log.warn({ what }, 'a call is waiting')
    this.#onWait?.(what)
  }

  /** This client's instance ID (rados_get_instance_id). It is unique among the connected clients. */
  get instanceId(): number {
    return this.#monitors.globalId
  }

  /** Opens a pool by name or ID (rados_ioctx_create, rados_ioctx_create2). @throws RadosError ENOENT if the pool does not exist. */
  async openPool(which: string | number, options: { namespace?: string } = {}): Promise<RadosIoCtx> {
    checkOptions(options, { namespace: 'string' })
    const { namespace = '' } = options
    const find = (map: OSDMap) => (typeof which === 'number' ? map.pools.get(which) : map.poolByName(which))
    const pool = find(this.osdMap) ?? find(await this.#newestMap())
    if (!pool) throw new RadosError('ENOENT', `pool '${which}' does not exist`)
    return new RadosPoolIoCtx(this, this.#objecter, this.#options, this.#openedPools.open(pool), namespace)
  }

  /**
   * Blocklists a client instance for `seconds` (default: 3600). OSDs reject its operations with ESHUTDOWN, including those in flight.
   * @returns the epoch from which the entry applies. This connection already has that map, so after any of its operations on a PG, the
   * blocklisted instance can no longer change that PG.
   * @throws RadosError EINVAL (invalid instance address), EACCES.
   */
  async blocklistAdd(addr: string, seconds?: number, call: CallOptions = {}): Promise<number> {
    if (!parseInstance(addr)) throw new RadosError('EINVAL', `invalid instance address ${JSON.stringify(addr)}: expected HOST:0/NONCE`)
    const expire = seconds === undefined ? {} : { expire: seconds }
    await this.#mustCommand({ prefix: 'osd blocklist add', addr, ...expire }, call)
    return this.waitForLatestOsdMap()
  }
  /** Removes a client instance from the blocklist. Succeeds even if the instance is not listed. */
  async blocklistRm(addr: string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd blocklist rm', addr }, call)
    await this.#newestMap()
  }

  /** Waits until this connection has the monitors' latest OSD map (rados_wait_for_latest_osdmap). @returns its epoch. */
  async waitForLatestOsdMap(): Promise<number> {
    return (await this.#newestMap()).epoch
  }
  /** Waits until this connection has an OSD map of at least the given epoch. @returns the epoch of that map. */
  async waitForOsdMap(epoch: number): Promise<number> {
    return (await this.#objecter.mapAtLeast(epoch)).epoch
  }

  /** Fetches the monitors' latest map. */
  async #newestMap(): Promise<OSDMap> {
    const { version } = await this.awaited.during(this.#monitors.getVersion('osdmap').catch(rethrow))
    return this.#objecter.mapAtLeast(version)
  }

  /** Resolves when the watch handlers have finished processing all notifications received so far (rados_watch_flush). */
  watchFlush(): Promise<void> {
    return this.#objecter.watches.flush()
  }

  /** Lists the pools in the current map, sorted by ID. */
  listPools(): PoolSummary[] {
    return [...this.osdMap.pools.values()].map(({ id, name }) => ({ id, name })).sort((a, b) => a.id - b.id)
  }
  /**
   * Creates a pool and resolves when it is in this connection's map. Like `ceph osd pool create`, it succeeds if the pool already exists.
   */
  async createPool(name: string, options: CreatePoolOptions = {}): Promise<void> {
    checkOptions(options, { ...CALL_OPTIONS, pgNum: 'number', size: 'number', minSize: 'number', rule: 'string', application: 'string' })
    const { pgNum, size, minSize, rule, application, ...call } = options
    const args: Record<string, unknown> = { prefix: 'osd pool create', pool: name }
    if (pgNum !== undefined) args['pg_num'] = pgNum
    if (rule !== undefined) args['rule'] = rule
    if (size !== undefined) args['size'] = size
    await this.#mustCommand(args, call)
    if (minSize !== undefined) await this.setPool(name, 'min_size', minSize, call)
    if (application !== undefined) await this.#mustCommand({ prefix: 'osd pool application enable', pool: name, app: application }, call)
    await this.#newestMap()
  }
  /** Deletes a pool and all its objects permanently. */
  async deletePool(name: string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd pool rm', pool: name, pool2: name, yes_i_really_really_mean_it: true }, call)
    await this.#newestMap()
  }
  /** Returns a pool setting (`ceph osd pool get`). */
  async getPool(name: string, variable: PoolVariable, call: CallOptions = {}): Promise<number> {
    const { out } = await this.#mustCommand({ prefix: 'osd pool get', pool: name, var: variable, format: 'json' }, call)
    return (JSON.parse(new TextDecoder().decode(out)) as Record<string, number>)[variable] as number
  }
  /** Changes a pool setting (`ceph osd pool set`). */
  async setPool(name: string, variable: PoolVariable, value: number | string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd pool set', pool: name, var: variable, val: String(value) }, call)
    await this.#newestMap()
  }

  /**
   * Sends a monitor command, with Ceph's argument names. A failed command is reported in `rc`. The call rejects only if no reply arrives.
   */
  async monCommand(args: Readonly<Record<string, unknown>>, data?: Uint8Array, call: CallOptions = {}): Promise<CommandResult> {
    checkOptions(call, CALL_OPTIONS)
    return this.awaited.during(this.#monitors.command(args, data, call).catch(rethrow))
  }
  async #mustCommand(args: Readonly<Record<string, unknown>>, call: CallOptions): Promise<CommandResult> {
    const result = await this.monCommand(args, undefined, call)
    if (result.rc < 0)
      throw RadosError.of(result.rc, result.outs || `the monitor command '${String(args['prefix'])}' failed with error code ${result.rc}`)
    return result
  }

  /** Returns the space usage and I/O statistics of the cluster and its pools. */
  async stats(call: CallOptions = {}): Promise<ClusterStats> {
    const ask = async (args: object): Promise<unknown> =>
      JSON.parse(fromUtf8((await this.#mustCommand({ ...args, format: 'json' }, call)).out))
    return clusterStats(
      ...(await Promise.all([ask({ prefix: 'df', detail: 'detail' }), ask({ prefix: 'pg dump', dumpcontents: ['pools'] })])),
    )
  }
  /**
   * Lists the PGs in which scrubs have found errors (rados_inconsistent_pg_list). For details, use `tellPg(PGID, { prefix:
   * 'list-inconsistent-obj' })`.
   */
  async inconsistentPgs(pool: string, call: CallOptions = {}): Promise<string[]> {
    const args = { prefix: 'pg ls-by-pool', poolstr: pool, states: ['inconsistent'], format: 'json' }
    const { pg_stats: stats } = JSON.parse(fromUtf8((await this.#mustCommand(args, call)).out)) as { pg_stats: { pgid: string }[] }
    return stats.map(({ pgid }) => pgid)
  }
  /**
   * Registers this client as a service daemon, which `status` lists while the client is connected (rados_service_register). Example:
   * `serviceRegister('rgw', 'a', { hostname })`.
   * @throws RadosError EEXIST if the client is already registered, EINVAL for an empty or reserved name.
   */
  serviceRegister(service: string, daemon: string, metadata: Readonly<Record<string, string>> = {}): void {
    this.#registration.register(service, daemon, metadata)
  }
  /**
   * Updates the status of the registered service (rados_service_update_status). @throws RadosError ENOENT if the client is not registered.
   */
  serviceUpdateStatus(status: Readonly<Record<string, string>>): void {
    this.#registration.update(status)
  }
  /**
   * @internal Signals that the registered service's counters have changed. The result of `dump` is sent to the monitors after a short
   * delay.
   */
  serviceCounted(dump: () => object): void {
    this.#registration.counted(dump)
  }
  /** Returns the status of the monitor that this connection uses, in the format of Ceph's mon_status (rados_ping_monitor). */
  async pingMonitor(call: CallOptions = {}): Promise<Readonly<Record<string, unknown>>> {
    return JSON.parse(fromUtf8((await this.#mustCommand({ prefix: 'mon_status', format: 'json' }, call)).out))
  }

  /**
   * Sends a command directly to an OSD (`ceph tell osd.N`). The default timeout is 30 seconds.
   * @param command for example `{ prefix: 'config show' }`.
   * @throws RadosError ENOENT (no such OSD), EINVAL (unknown command), EACCES, ETIMEDOUT (the OSD is down or does not reply).
   */
  async tellOsd(osd: number, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const map = this.osdMap
    if (!map.exists(osd)) throw new RadosError('ENOENT', `osd.${osd} does not exist`)
    return tellResultOf(await this.#objecter.command({ osd }, JSON.stringify(command), { timeoutMs: TELL_TIMEOUT_MS, ...options }))
  }
  /**
   * Sends a command directly to the named monitor (`ceph tell mon.a`). The default timeout is 30 seconds.
   * @throws RadosError ENOENT, EINVAL, EACCES; SepiolaError ECONNRESET, ETIMEDOUT.
   */
  async tellMon(name: string, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const connection = { env: this.#env, monitors: this.#monitors, options: this.#options, timeoutMs: TELL_TIMEOUT_MS }
    return tellMon(connection, name, command, options)
  }
  /**
   * Sends a command to the current primary of a PG (`ceph pg PGID COMMAND`). The default timeout is 30 seconds.
   * @param pgid a PG ID such as "1.0".
   */
  async tellPg(pgid: string, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const pg = parsePgId(pgid)
    const pool = pg && this.osdMap.pools.get(pg.pool)
    if (!pg || !pool || pg.seed >= pool.pgNum) throw new RadosError('ENOENT', `PG ${pgid} does not exist`)
    return tellResultOf(await this.#objecter.command({ pg }, JSON.stringify(command), { timeoutMs: TELL_TIMEOUT_MS, ...options }))
  }

  /** Returns the PG and OSDs of an object according to the current map. @throws RadosError ENOENT if the pool does not exist. */
  locate(pool: string, oid: string, namespace = ''): ObjectLocation {
    const map = this.osdMap
    const info = map.poolByName(pool)
    if (!info) throw new RadosError('ENOENT', `pool '${pool}' does not exist`)
    const pg = map.objectToPg(info.id, { name: oid, namespace }) as PgId
    return { epoch: map.epoch, pg, ...map.pgToUpActing(pg) }
  }

  /**
   * Returns the location of an object and the state of each replica. An OSD that does not reply within `timeoutMs` (default: 2 seconds) has
   * the state 'no answer'.
   * @throws RadosError ENOENT if the pool does not exist.
   */
  async describeObject(pool: string, oid: string, options: DescribeOptions = {}): Promise<ObjectPlacement> {
    checkOptions(options, { namespace: 'string', snap: 'number', byte: 'number', timeoutMs: 'number', signal: 'signal' })
    return describeObject(this.#objecter, { ...this.locate(pool, oid, options.namespace), pool, oid }, options)
  }

  /**
   * Streams the cluster log until the signal aborts or the connection closes. A reader that falls more than 1,000 lines behind loses the
   * oldest lines.
   */
  watchClusterLog(options: { signal?: AbortSignal } = {}): AsyncIterable<LogLine> {
    checkOptions(options, { signal: 'signal' })
    const { signal } = options
    return this.#clusterLog.watch(signal)
  }

  /**
   * Subscribes to the map of file systems and MDSs. The listener is called immediately if the map is known, and again whenever it changes.
   * @returns a function that removes the listener.
   */
  subscribeFsMap(listener: (map: FSMap) => void): () => void {
    return this.#fsMaps.subscribe(listener)
  }

  /** Closes the connection. Operations in flight reject with ESHUTDOWN. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.awaited.begin()
    this.#clusterLog.close()
    this.#registration.end()
    await this.#objecter.leave()
    await Promise.all([this.#messenger.close(), this.#monitors.stop(), this.#tracer.close()])
    this.awaited.letGo()
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** @internal The monitor client. It also authenticates the messenger that a file system client uses for MDSs. */
  get monClient(): MonClientApi {
    return this.#monitors
  }
  /** @internal Returns the targets of the operations that are still waiting for a reply, oldest first. */
  unanswered(): ObjectTarget[] {
    return this.#objecter.unanswered()
  }
  /** @internal */
  get options(): Options {
    return this.#options
  }
  /** The environment (clock, timers and network) in which this connection runs. */
  get env(): Env {
    return this.#env
  }
}
