// Rados: a connection to a cluster. Follows the maps, opens pools, administers them through the monitors.

import type { MessageBody } from '../../proto/mod.ts'
import {
  checkOptions,
  entity,
  errorCodeOf,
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
import { createMessenger, type Message, type Messenger, MonClient, type MonClientApi, parseKey } from '../msg/mod.ts'
import { Tracer } from '../trace/mod.ts'
import { type ConnectContext, type ConnectOptions, prepareConnect } from './connect.ts'
import { type DescribeOptions, describeObject } from './describe-object.ts'
import { ClusterLog, type LogLine } from './monitors/cluster-log.ts'
import { Registration } from './monitors/registration.ts'
import { clusterStats } from './monitors/stats.ts'
import { tellMon } from './monitors/tell-mon.ts'
import { type Anchor, KeepAlive } from './objecter/keep-alive.ts'
import { Objecter, type ObjectTarget } from './objecter/objecter.ts'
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

/** @throws RadosError that the OSD answered with. */
function tellResultOf({ body, data }: Message): TellResult {
  const { result, text } = body as MessageBody<'OsdCommandReply'>
  if (result < 0) throw new RadosError(errorCodeOf(result), text)
  return { text, json: data.length === 0 ? undefined : JSON.parse(new TextDecoder().decode(data)) }
}

export type PoolVariable = 'size' | 'min_size' | 'pg_num' | 'pgp_num' | 'crush_rule'

/** What the link to the monitors throws, as librados' callers expect it. */
function rethrow(error: unknown): never {
  if (error instanceof SepiolaError && !(error instanceof RadosError)) throw new RadosError(error.code, error.message, { cause: error })
  throw error
}

const FIRST_MAP_WAIT_MS = 500

export class Rados implements RadosClient, AsyncDisposable {
  readonly #env: Env
  readonly #options: Options
  readonly #monitors: MonClientApi
  readonly #messenger: Messenger
  readonly #objecter: Objecter
  readonly #registration: Registration
  readonly #tracer: Tracer
  #fsMap: FSMap | undefined
  readonly #fsMapListeners = new Set<(map: FSMap) => void>()
  readonly #clusterLog: ClusterLog
  readonly #log: Logger
  readonly #onWait: ConnectOptions['onWait']
  /** The map that is here is from before a restore. */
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
      onFsMap: (map) => this.#takeFsMap(FSMap.fromPb(map)),
      onRestored: () => this.#startOver(),
      onMessage: (message) => {
        if (message.type === 'ClusterLog') this.#clusterLog.take(message.body)
      },
    })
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
   * Connects and resolves once the maps are here.
   * @throws RadosError EACCES (refused), ETIMEDOUT (no monitor in quorum answered), ENOENT (no cluster in `dir`), ESHUTDOWN (it does not run); TypeError for
   * wrong arguments.
   */
  static async connect(connect: ConnectOptions, inject: { env?: Env; tracer?: Tracer; anchor?: Anchor } = {}): Promise<Rados> {
    checkOptions(connect, {
      monHosts: 'string[]',
      name: 'string',
      key: 'string|object',
      dir: 'string',
      tls: 'object',
      options: 'object',
      log: 'object',
      onWait: 'function',
      signal: 'signal',
      timeoutMs: 'number',
    })
    checkOptions(inject, { env: 'object', tracer: 'object', anchor: 'object' })
    const asked = connect.name ?? 'client.admin'
    const around = await prepareConnect(connect, asked, inject)
    const { found, explain, over } = around
    const { name = asked } = found
    try {
      const hosts = connect.monHosts ?? found.monHosts
      const key = connect.key ?? found.key
      if (!hosts || hosts.length === 0 || key === undefined) throw new TypeError('Rados.connect takes monHosts and key, or dir')
      const secret = typeof key === 'string' ? parseKey(key) : key
      const rados = new Rados(around, parseMonHosts(hosts), name, secret, new Options(connect.options), connect, inject.tracer)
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

  /** Monitors say nothing to whoever may not have the map: after a while they are asked why. */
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
    this.#fsMap = undefined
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
    // An incremental between is missing: ask again from where we are.
    if (map && last > map.epoch) this.#monitors.subscribe('osdmap', map.epoch + 1)
  }

  /** @internal */
  get isClosed(): boolean {
    return this.#closed
  }
  get fsid(): string {
    return this.#objecter.map?.fsid ?? ''
  }
  /** The newest map that has come. */
  get osdMap(): OSDMap {
    return this.#objecter.map as OSDMap
  }
  get counters(): RadosCounters {
    return { epoch: this.#objecter.map?.epoch ?? 0, ...this.#objecter.counters }
  }

  /** This connection's instance address, as the blocklist, watchers and lockers name it: 0.0.0.0:0/NONCE, the host being what others see. */
  get addr(): string {
    return instanceString({ host: ANY_HOST, port: 0, nonce: this.#objecter.incarnation })
  }

  /** @internal A call has been waiting for this: the logger and `onWait` are told. */
  tellWait(what: string): void {
    this.#log.warn({ what }, 'a call waits')
    this.#onWait?.(what)
  }

  /** This client's instance (rados_get_instance_id): no other that is connected has the same. */
  get instanceId(): number {
    return this.#monitors.globalId
  }

  /** By its name, or its id (rados_ioctx_create2). @throws RadosError ENOENT. */
  async openPool(which: string | number, options: { namespace?: string } = {}): Promise<RadosIoCtx> {
    checkOptions(options, { namespace: 'string' })
    const { namespace = '' } = options
    const find = (map: OSDMap) => (typeof which === 'number' ? map.pools.get(which) : map.poolByName(which))
    const pool = find(this.osdMap) ?? find(await this.#newestMap())
    if (!pool) throw new RadosError('ENOENT', `pool '${which}' does not exist`)
    return new RadosPoolIoCtx(this, this.#objecter, this.#options, this.#openedPools.open(pool), namespace)
  }

  /**
   * Fences an instance off for so many seconds (default 3600): OSDs refuse its operations with ESHUTDOWN, those included that are under way.
   * @returns the map's epoch from which that holds. It is here: after any operation of ours on a PG the instance changes nothing there any more.
   * @throws RadosError EINVAL (not an instance address), EACCES.
   */
  async blocklistAdd(addr: string, seconds?: number, call: CallOptions = {}): Promise<number> {
    if (!parseInstance(addr)) throw new RadosError('EINVAL', `not an instance address (HOST:0/NONCE): ${JSON.stringify(addr)}`)
    const expire = seconds === undefined ? {} : { expire: seconds }
    await this.#mustCommand({ prefix: 'osd blocklist add', addr, ...expire }, call)
    return this.waitForLatestOsdMap()
  }
  /** An instance that is not listed is fine. */
  async blocklistRm(addr: string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd blocklist rm', addr }, call)
    await this.#newestMap()
  }

  /** Follows the map to where the monitors have it now (librados' wait_for_latest_osdmap). @returns its epoch. */
  async waitForLatestOsdMap(): Promise<number> {
    return (await this.#newestMap()).epoch
  }
  /** Resolves once this connection has the map of an epoch or a later one. */
  async waitForOsdMap(epoch: number): Promise<number> {
    return (await this.#objecter.mapAtLeast(epoch)).epoch
  }

  /** The map as the monitors have it now. */
  async #newestMap(): Promise<OSDMap> {
    const { version } = await this.awaited.during(this.#monitors.getVersion('osdmap').catch(rethrow))
    return this.#objecter.mapAtLeast(version)
  }

  /** Resolves once watchers' handlers are done with every notify that has come so far. */
  watchFlush(): Promise<void> {
    return this.#objecter.watches.flush()
  }

  listPools(): PoolSummary[] {
    return [...this.osdMap.pools.values()].map(({ id, name }) => ({ id, name })).sort((a, b) => a.id - b.id)
  }
  /** Resolves once it is in the map that this connection follows. @throws RadosError EEXIST is not one: an existing pool is fine, as `ceph osd pool create`. */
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
  async deletePool(name: string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd pool rm', pool: name, pool2: name, yes_i_really_really_mean_it: true }, call)
    await this.#newestMap()
  }
  async getPool(name: string, variable: PoolVariable, call: CallOptions = {}): Promise<number> {
    const { out } = await this.#mustCommand({ prefix: 'osd pool get', pool: name, var: variable, format: 'json' }, call)
    return (JSON.parse(new TextDecoder().decode(out)) as Record<string, number>)[variable] as number
  }
  async setPool(name: string, variable: PoolVariable, value: number | string, call: CallOptions = {}): Promise<void> {
    await this.#mustCommand({ prefix: 'osd pool set', pool: name, var: variable, val: String(value) }, call)
    await this.#newestMap()
  }

  /** Any command of the monitors, with Ceph's argument names. A refusal is in `rc`; only a missing answer throws. */
  async monCommand(args: Readonly<Record<string, unknown>>, data?: Uint8Array, call: CallOptions = {}): Promise<CommandResult> {
    checkOptions(call, CALL_OPTIONS)
    return this.awaited.during(this.#monitors.command(args, data, call).catch(rethrow))
  }
  async #mustCommand(args: Readonly<Record<string, unknown>>, call: CallOptions): Promise<CommandResult> {
    const result = await this.monCommand(args, undefined, call)
    if (result.rc < 0) throw RadosError.of(result.rc, result.outs || `${String(args['prefix'])} failed`)
    return result
  }

  async stats(call: CallOptions = {}): Promise<ClusterStats> {
    const ask = async (args: object): Promise<unknown> =>
      JSON.parse(fromUtf8((await this.#mustCommand({ ...args, format: 'json' }, call)).out))
    return clusterStats(
      ...(await Promise.all([ask({ prefix: 'df', detail: 'detail' }), ask({ prefix: 'pg dump', dumpcontents: ['pools'] })])),
    )
  }
  /** PGs in which scrubs have found errors (rados_inconsistent_pg_list); `tellPg(PGID, { prefix: 'list-inconsistent-obj' })` says more. */
  async inconsistentPgs(pool: string, call: CallOptions = {}): Promise<string[]> {
    const args = { prefix: 'pg ls-by-pool', poolstr: pool, states: ['inconsistent'], format: 'json' }
    const { pg_stats: stats } = JSON.parse(fromUtf8((await this.#mustCommand(args, call)).out)) as { pg_stats: { pgid: string }[] }
    return stats.map(({ pgid }) => pgid)
  }
  /**
   * Shows this program among the services in `status`, for as long as it is connected (rados_service_register): `serviceRegister('rgw', 'a', { hostname })`.
   * @throws RadosError EEXIST when it is one already, EINVAL for a name of the cluster's own.
   */
  serviceRegister(service: string, daemon: string, metadata: Readonly<Record<string, string>> = {}): void {
    this.#registration.register(service, daemon, metadata)
  }
  /** What it is doing, in words of its own (rados_service_update_status). @throws RadosError ENOENT when it is not registered. */
  serviceUpdateStatus(status: Readonly<Record<string, string>>): void {
    this.#registration.update(status)
  }
  /** @internal The counters of a registered service have changed: the monitors are told soon what `dump` gives then. */
  serviceCounted(dump: () => object): void {
    this.#registration.counted(dump)
  }
  /** What the monitor says of itself that this connection uses, as Ceph's mon_status (rados_ping_monitor). */
  async pingMonitor(call: CallOptions = {}): Promise<Readonly<Record<string, unknown>>> {
    return JSON.parse(fromUtf8((await this.#mustCommand({ prefix: 'mon_status', format: 'json' }, call)).out))
  }

  /**
   * A command to an OSD itself (`ceph tell osd.N`), by default for 30 s at most.
   * @param command `{ prefix: 'config show' }`.
   * @throws RadosError ENOENT (no such OSD), EINVAL (no such command), EACCES, ETIMEDOUT (it is down, or does not answer).
   */
  async tellOsd(osd: number, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const map = this.osdMap
    if (!map.exists(osd)) throw new RadosError('ENOENT', `there is no osd.${osd}`)
    return tellResultOf(await this.#objecter.command({ osd }, JSON.stringify(command), { timeoutMs: TELL_TIMEOUT_MS, ...options }))
  }
  /** The same to a monitor, by name (`ceph tell mon.a`). @throws RadosError ENOENT, EINVAL, EACCES; SepiolaError ECONNRESET, ETIMEDOUT. */
  async tellMon(name: string, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const connection = { env: this.#env, monitors: this.#monitors, options: this.#options, timeoutMs: TELL_TIMEOUT_MS }
    return tellMon(connection, name, command, options)
  }
  /** The same to a PG's primary, whoever that is by then (`ceph pg PGID COMMAND`). @param pgid "1.0" */
  async tellPg(pgid: string, command: TellCommand, options: CallOptions = {}): Promise<TellResult> {
    checkOptions(options, CALL_OPTIONS)
    const pg = parsePgId(pgid)
    const pool = pg && this.osdMap.pools.get(pg.pool)
    if (!pg || !pool || pg.seed >= pool.pgNum) throw new RadosError('ENOENT', `there is no PG ${pgid}`)
    return tellResultOf(await this.#objecter.command({ pg }, JSON.stringify(command), { timeoutMs: TELL_TIMEOUT_MS, ...options }))
  }

  /** Where the newest map puts an object. @throws RadosError ENOENT. */
  locate(pool: string, oid: string, namespace = ''): ObjectLocation {
    const map = this.osdMap
    const info = map.poolByName(pool)
    if (!info) throw new RadosError('ENOENT', `pool '${pool}' does not exist`)
    const pg = map.objectToPg(info.id, { name: oid, namespace }) as PgId
    return { epoch: map.epoch, pg, ...map.pgToUpActing(pg) }
  }

  /** Where an object is, and what every OSD that should have it has of it. An OSD that does not answer in `timeoutMs` (default 2 s) is shown so. @throws RadosError ENOENT. */
  async describeObject(pool: string, oid: string, options: DescribeOptions = {}): Promise<ObjectPlacement> {
    checkOptions(options, { namespace: 'string', snap: 'number', byte: 'number', timeoutMs: 'number', signal: 'signal' })
    return describeObject(this.#objecter, { ...this.locate(pool, oid, options.namespace), pool, oid }, options)
  }

  /** The cluster log as it grows, until the signal aborts or the connection is closed. A reader that falls more than a thousand lines behind loses the oldest. */
  watchClusterLog(options: { signal?: AbortSignal } = {}): AsyncIterable<LogLine> {
    checkOptions(options, { signal: 'signal' })
    const { signal } = options
    return this.#clusterLog.watch(signal)
  }

  /**
   * The map of file systems and MDSs: told now, if it is known, and each time it changes. The first listener begins the subscription.
   * @returns what ends it.
   */
  subscribeFsMap(listener: (map: FSMap) => void): () => void {
    this.#fsMapListeners.add(listener)
    if (this.#fsMap) listener(this.#fsMap)
    if (this.#fsMapListeners.size === 1) this.#monitors.subscribe('fsmap', this.#fsMap ? this.#fsMap.epoch + 1 : 0)
    return () => {
      if (this.#fsMapListeners.delete(listener) && this.#fsMapListeners.size === 0) this.#monitors.unsubscribe('fsmap')
    }
  }
  #takeFsMap(map: FSMap): void {
    if (this.#fsMap && map.epoch <= this.#fsMap.epoch) return
    this.#fsMap = map
    for (const listener of [...this.#fsMapListeners]) listener(map)
  }

  /** Ends the connection; operations in flight reject with ESHUTDOWN. */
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

  /** @internal The link to the monitors: it authenticates a messenger of one's own to MDSs. */
  get monClient(): MonClientApi {
    return this.#monitors
  }
  /** @internal The objects whose operations have not been answered, the oldest first. */
  unanswered(): ObjectTarget[] {
    return this.#objecter.unanswered()
  }
  /** @internal */
  get options(): Options {
    return this.#options
  }
  /** The environment it runs on. */
  get env(): Env {
    return this.#env
  }
}
