// A simulated `sepiola server`: one monitor, one OSD and the gateway in one process, on one file system and with local connections.
import { onlyReaderCheck } from '../../../../cluster/daemons/only-reader.ts'
import { SERVER_DEFAULTS } from '../../../../cluster/daemons/start.ts'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { type EntityName, fromUtf8, Options } from '../../../../src/base/mod.ts'
import { type Env, LocalNetwork, MixedFiles } from '../../../../src/env/mod.ts'
import type { KillOptions } from '../../../../src/env/sim/mod.ts'
import { Rados } from '../../../../src/librados/mod.ts'
import { type Monitor, mkfsMonitor, startMonitor } from '../../../../src/mon/mod.ts'
import { generateKey } from '../../../../src/msg/mod.ts'
import { mkfsOsd, startOsd } from '../../../../src/osd/mod.ts'
import { type InProcessResponse, type Rgw, startRgw } from '../../../../src/rgw/mod.ts'
import { repairBuckets } from '../../../../src/rgw/service/admin/repair.ts'
import { fsckBlockStore } from '../../../../src/store/mod.ts'
import { signedHeaders } from '../../../bench/s3-sign.ts'
import { allowManySlots } from '../../../support/local-osds.ts'
import { reportFailure, runScenario, step } from '../../scenario.ts'

export const SERVER = 'server'
export const BLOCK_FILE = '/data/osd.0/block'
export const LOG_BYTES = 1 << 20

/** The status is 0 if the process died before it answered. */
export interface Answer extends InProcessResponse {
  readonly text: string
}
export interface Health {
  readonly status: string
  readonly checks: object
}
interface Life {
  readonly env: Env
  readonly started: Promise<{ readonly rgw: Rgw; readonly rados: Rados }>
  readonly ended: PromiseWithResolvers<undefined>
}

const FSID = '5e91a000-0000-4000-8000-000000000002'
const HOST = '10.1.0.1'
const MONITOR = { host: HOST, port: 6789 }
export const KEYS = { endpoint: 'http://localhost', region: 'us-east-1', accessKeyId: 'SIMULATED', secretAccessKey: 'simulated-secret-key' }
export const ROOT = { uid: 'admin', displayName: 'Admin', accessKey: KEYS.accessKeyId, secretKey: KEYS.secretAccessKey }
const DIED: Answer = { status: 0, headers: {}, body: new Uint8Array(0), text: '' }
/** Few PGs, because even an idle PG costs time in every run. */
const PG_NUM = 2
/** A server answers within this time, if only with 503. */
const ANSWER_MS = 30_000
const RESTART_MS = 100

export class SimServer {
  readonly #cluster: SimCluster
  readonly #options: Readonly<Record<string, string | number | boolean>>
  readonly #key: Uint8Array
  #life: Life | undefined
  #monitor: Monitor | undefined
  #hasUnsettledLoss = false
  /** The number of times that the process has been started. */
  starts = 0
  /** While the disk fails, a daemon may exit or fail to start. The process is then started again, as its supervisor would do. */
  isDiskFailing = false
  /** Heavy damage can look like an older block file. The refused store and its buckets are then repaired, as the messages advise. */
  isHeavilyDamaged = false
  /** Applies to the Env of each later start. */
  wrapEnv = (env: Env): Env => env

  /** @param cluster has no daemons. It provides the world, and collects the violations. */
  constructor(cluster: SimCluster, options: Readonly<Record<string, string | number | boolean>>) {
    allowManySlots()
    this.#cluster = cluster
    this.#options = options
    this.#key = generateKey(cluster.world.random)
  }

  /** Creates the stores and starts the server. From then on, it is restarted whenever it dies. */
  async create(): Promise<void> {
    const { world } = this.#cluster
    const env = world.process(SERVER)
    const entry = (mon: string) => ({ key: this.#key, caps: { mon, osd: 'allow *' } })
    const entries = { 'mon.': entry('allow *'), 'osd.0': entry('allow profile osd'), 'client.rgw.a': entry('allow rw') }
    const keyring = new Map(Object.entries(entries).map(([name, value]) => [name as EntityName, value]))
    const monmap = { fsid: FSID, mons: [{ name: 'a', rank: 0, addr: MONITOR }] }
    await mkfsMonitor({ env, dataDir: '/data/mon.a', name: 'a', monmap, keyring, initialConfig: { ...this.#options } })
    await mkfsOsd({ env, dataDir: '/data/osd.0', id: 0, fsid: FSID, uuid: FSID, store: 'block', logBytes: LOG_BYTES, sizeBytes: 0 })
    world.machine(SERVER).storage.settle()
    world.kill(SERVER, { powerLoss: false })
    world.onDeath((process) => {
      if (process !== SERVER) return
      this.#life?.ended.resolve(undefined)
      this.#life = undefined
      void world.sleep(RESTART_MS).then(() => this.#start())
    })
    this.#start()
  }

  #start(): void {
    this.starts++
    const own = this.wrapEnv(this.#cluster.world.process(SERVER))
    const env = { ...own, network: new LocalNetwork(own.network, own.timers.soon) }
    const started = this.#startDaemons(env)
    // A request that waits for a start that fails ends with the process.
    const orNever = started.catch((error: Error) => {
      this.#exit(`the server did not start: ${error.stack}`)
      return new Promise<never>(() => {})
    })
    this.#life = { env, started: orNever, ended: Promise.withResolvers() }
  }

  #exit(why: string): void {
    if (this.isDiskFailing) this.#cluster.world.scheduler.soon(undefined, () => this.kill({ powerLoss: false }))
    else this.#cluster.violation(why)
  }

  async #startDaemons(env: Env): Life['started'] {
    const partsOf = (daemon: string) => ({
      env,
      dataDir: `/data/${daemon}`,
      options: new Options(this.#options, SERVER_DEFAULTS),
      log: env.log.child({ daemon }),
      onFatal: (error: Error) => this.#exit(`${daemon} exited: ${error.stack}`),
    })
    this.#monitor = await startMonitor({ ...partsOf('mon.a'), name: 'a', pausesRotation: true })
    const place = { host: HOST, port: 6800, crushLocation: { root: 'default', host: 'server' } }
    const start = () => startOsd({ ...partsOf('osd.0'), ...place, id: 0, store: 'block', monHosts: [MONITOR], secret: this.#key })
    await start().catch(async (error: unknown) => {
      if (!(this.isHeavilyDamaged && error instanceof MixedFiles)) throw error
      this.#hasUnsettledLoss = true
      await fsckBlockStore(env, '/data/osd.0', { repair: true })
      await start()
    })
    const rados = await this.#connect(env)
    rados.useLocalOsds({ blockFiles: new Map([[0, BLOCK_FILE]]), mayStage: true })
    const createPool = rados.createPool.bind(rados)
    rados.createPool = (name, shape) => createPool(name, { ...shape, pgNum: PG_NUM })
    const { options, log } = partsOf('rgw.a')
    const isOnlyReader = onlyReaderCheck(rados, () => ({ mons: [{ id: 'a' }], rgws: ['a'] }))
    const rgw = await startRgw({ env, rados, name: 'rgw.a', host: HOST, port: 'none', options, log, initialUser: ROOT, isOnlyReader })
    if (this.#hasUnsettledLoss) {
      await repairBuckets(rgw.store, {})
      await rados.tellOsd(0, { prefix: 'clear_shards_repaired' })
      this.#hasUnsettledLoss = false
    }
    return { rgw, rados }
  }

  #connect(env: Env): Promise<Rados> {
    const access = { monHosts: [`${HOST}:${MONITOR.port}`], name: 'client.rgw.a', key: this.#key }
    return Rados.connect({ ...access, options: this.#options, log: env.log, timeoutMs: 0 }, { env })
  }
  /** Connects as another program does, such as a backup. */
  connectFromOutside(): Promise<Rados> {
    return this.#connect(this.#cluster.world.process('program'))
  }
  /** Returns the IDs of the secrets that open tickets for the OSD. */
  secretIds(): number[] {
    return this.#monitor?.daemon.services.auth.secrets('osd').map(({ id }) => id) ?? []
  }

  kill(options: KillOptions): void {
    this.#cluster.world.kill(SERVER, options)
  }

  /** Runs work inside the process, once that has started. @returns undefined if the process dies first. */
  async inside<T>(what: string, work: (daemons: Awaited<Life['started']>, env: Env) => Promise<T>): Promise<T | undefined> {
    while (!this.#life) await this.#cluster.world.sleep(RESTART_MS)
    const { env, started, ended } = this.#life
    const timer = env.timers.after(ANSWER_MS, () => this.#cluster.violation(`${what} has had no answer for ${ANSWER_MS} ms`))
    return Promise.race([ended.promise, started.then((daemons) => work(daemons, env))]).finally(() => timer.cancel())
  }

  /** @param url has its query in canonical order. */
  async request(method: string, url: string, body: Uint8Array = new Uint8Array(0), more?: Record<string, string>): Promise<Answer> {
    const response = await this.inside(`${method} ${url}`, ({ rgw }, { clock }) => {
      const headers = { ...signedHeaders(KEYS, method, url, new Date(clock.now()), undefined, more), 'content-length': String(body.length) }
      return rgw.answer({ method, url, headers, body, signal: new AbortController().signal })
    })
    return response ? { ...response, text: response.headers['content-type'] === 'application/xml' ? fromUtf8(response.body) : '' } : DIED
  }

  async command(args: Readonly<Record<string, unknown>>): Promise<string> {
    const reply = await this.inside(JSON.stringify(args), ({ rados }) => rados.monCommand(args))
    if (reply && reply.rc < 0) throw new Error(`${JSON.stringify(args)} was refused: ${reply.outs}`)
    return reply ? fromUtf8(reply.out) : this.command(args)
  }

  async health(): Promise<Health> {
    return JSON.parse(await this.command({ prefix: 'health', detail: 'detail', format: 'json' })) as Health
  }
}

/**
 * Runs a scenario on a server that it must create itself, for at most two hours of virtual time.
 * @returns the report of its failure, or ''.
 */
export async function runOnServer(
  { seed = 1, rareSites = 0, options = {} }: { seed?: number; rareSites?: number; options?: Readonly<Record<string, number>> },
  run: (server: SimServer, cluster: SimCluster) => Promise<void>,
): Promise<string> {
  const cluster = new SimCluster({ seed, mons: 0, osds: 0, store: 'block', commitMs: 0, rareSites, options: {} })
  const server = new SimServer(cluster, { osd_pool_default_size: 1, mon_warn_on_pool_no_redundancy: false, ...options })
  let isOver = false
  const scenario = (): Promise<void> => {
    void run(server, cluster)
      .catch(reportFailure(cluster, 'the run'))
      .finally(() => (isOver = true))
    return step(cluster, 'the run', () => isOver, 2 * 3_600_000)
  }
  return (await runScenario(seed, cluster, scenario, () => '')).report
}

/** Returns the text of every element with this name. */
export const elements = (xml: string, name: string): string[] =>
  xml
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf(`</${name}>`)))
