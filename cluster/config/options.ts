// ClusterOptions, and their checks, before anything is written.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { checkOptions, describeValue, type Logger, OptionError, type OptionTypes, parseOption, SepiolaError } from '../../src/base/mod.ts'
import type { ObjectClass } from '../../src/osd/mod.ts'
import type { S3EventListener } from '../../src/rgw/mod.ts'
import type { ClusterState } from '../state-file/cluster-state.ts'
import type { S3User } from './s3-settings.ts'
import type { TlsChoice } from './tls-settings.ts'
import type { Topology } from './topology.ts'

export interface ClusterOptions {
  /** Monitors; odd numbers survive best. Default 1 inline, 3 as processes. */
  mons?: number
  osds?: number // default 3
  rgw?: number // S3 gateways, default 1
  /** Metadata servers; with any there is the file system `cephfs`. One is active, the others stand by. Default 0. */
  mds?: number
  size?: number // replicas of a pool, default min(3, osds)
  /** 'inline': all daemons inside this process. 'processes': each in one of its own. Default 'inline'. */
  mode?: 'inline' | 'processes'
  /** 'block' keeps data in files, 'memory' in the daemons' memory. Default 'memory' inline, 'block' as processes. */
  store?: 'block' | 'memory'
  /**
   * Where the cluster lives. One that is there is started, with what the other options change of it; defaults are those of a new one. Default: a
   * temporary directory, which goes with the cluster.
   */
  dir?: string
  host?: string // default 127.0.0.1
  /**
   * Other machines are to join this one, as after `sepiola up --host`; a text is its name in place of the hostname. With a `host` beyond loopback the
   * defaults are then TLS, HTTPS and one monitor (docs/operations/multiple-machines.md).
   */
  machine?: boolean | string
  portBase?: number // default 0: any free ports
  s3Port?: number // default 0: any free port
  accessKey?: string
  secretKey?: string
  /** Where the S3 gateways listen: an address, or a name that has one. Default: `host`. */
  s3Host?: string
  /** The region that the gateways say they are in; requests of any other are served as well. Default us-east-1. */
  s3Region?: string
  /** Names of the gateways' host, below which each bucket has its own (BUCKET.NAME), as it has below localhost. */
  s3Domains?: readonly string[]
  /** HTTPS at the S3 endpoint: with a certificate of the cluster's own (true), or with PEM files by their paths; false: HTTP. */
  s3Tls?: S3TlsChoice
  /**
   * Whoever reaches the S3 endpoint and does not sign is its first user, who may do everything. Pages of other origins are not, unless a
   * bucket's CORS rules name them. Names of buckets keep that to their objects, and these buckets exist from the start.
   */
  s3Anonymous?: boolean | readonly string[]
  /** Buckets of the first user that exist whenever the cluster has started. */
  buckets?: readonly string[]
  /** Users of the S3 gateways, beside the first, that exist whenever the cluster has started. */
  users?: readonly S3User[]
  /**
   * Hears of every change of an object in S3, at least once, and of each key in order; one that throws is called again. For daemons inside this
   * process; others tell topics (docs/s3/notifications.md).
   */
  onS3Event?: S3EventListener
  /** Serves the page that shows and breaks the cluster, and /metrics (`cluster.dashboard`). Default false. */
  dashboard?: boolean | DashboardOptions
  /** Options for every daemon, by Ceph's names (src/base/config/options.ts). */
  options?: Record<string, string | number | boolean>
  /** Whether Ceph's own clients may connect (`cluster.ceph`); kept with the cluster. Default true. */
  cephProtocol?: boolean
  /** TLS between all daemons and clients: with certificates of the cluster's own (true), or with PEM files by their paths; false: plain TCP. */
  tls?: TlsChoice | false
  /**
   * Object classes of one's own, for all OSDs: themselves, where these are inside this process, or modules that export them by name as their
   * default (option osd_class_modules, kept with the cluster).
   */
  classes?: Readonly<Record<string, ObjectClass>> | readonly string[]
  /** Hosts and racks, and how many OSDs each has, in place of `osds`. */
  topology?: Topology
  /** A state of `snapshot()`, or the file that one was saved to: the cluster starts as that one was. */
  from?: ClusterState | string
  /** The time that `cluster.clock` starts from and follows. Default: `Date.now`, also when fake timers replace it. */
  now?: () => number
  /**
   * Whether the program lives on until `stop()`, as with a server. False: it ends once it has nothing else to do. Default: true if `dir`, a host, a port or
   * `dashboard` is given, unless it runs under a test runner.
   */
  keepAlive?: boolean
  /** How long to wait for HEALTH_OK. Default 60,000 ms. */
  timeoutMs?: number
  onProgress?: (message: string) => void
  /** Told of what is wrong with a cluster that serves all the same: which daemon could not start, why, and what to do. Default: `process.emitWarning`. */
  onWarning?: (message: string) => void
  /** Gives up starting and stops what has been started. */
  signal?: AbortSignal
  log?: Logger
}

/** Kept with the cluster. */
export interface DashboardOptions {
  /** Where it listens. Default 127.0.0.1. */
  readonly host?: string
  /** Default: any free one. */
  readonly port?: number
  /** Default: a random one. */
  readonly password?: string
  /** Under which it is reached beside its addresses and localhost: https://NAME of a proxy. */
  readonly origins?: readonly string[]
}

/** Files by their paths; `ca` for clients, where the certificate is neither its own authority's nor a public one. */
export type S3TlsChoice = boolean | { readonly cert: string; readonly key: string; readonly ca?: string }

export const CLUSTER_OPTIONS: OptionTypes<ClusterOptions> = {
  mons: 'number',
  osds: 'number',
  rgw: 'number',
  mds: 'number',
  size: 'number',
  mode: 'string',
  store: 'string',
  dir: 'string',
  host: 'string',
  machine: 'boolean|string',
  portBase: 'number',
  s3Port: 'number',
  accessKey: 'string',
  secretKey: 'string',
  s3Host: 'string',
  s3Region: 'string',
  s3Domains: 'string[]',
  s3Tls: 'boolean|object',
  s3Anonymous: 'boolean|string[]',
  buckets: 'string[]',
  users: 'array',
  onS3Event: 'function',
  dashboard: 'boolean|object',
  options: 'object',
  cephProtocol: 'boolean',
  tls: 'boolean|object',
  classes: 'string[]|object',
  topology: 'object',
  from: 'string|object',
  now: 'function',
  keepAlive: 'boolean',
  timeoutMs: 'number',
  onProgress: 'function',
  onWarning: 'function',
  signal: 'signal',
  log: 'object',
}
export const DASHBOARD_OPTIONS: OptionTypes<DashboardOptions> = { host: 'string', port: 'number', password: 'string', origins: 'string[]' }

/** Checks the names and types of the options, and of the objects inside them. @throws SepiolaError EINVAL. */
export function checkClusterOptions(options: ClusterOptions): void {
  checkOptions(options, CLUSTER_OPTIONS)
  const { tls, s3Tls, dashboard, users } = options
  if (typeof tls === 'object') checkOptions(tls, { cert: 'string', key: 'string', ca: 'string' }, 'tls option')
  if (typeof s3Tls === 'object') checkOptions(s3Tls, { cert: 'string', key: 'string', ca: 'string' }, 's3Tls option')
  if (typeof dashboard === 'object') checkOptions(dashboard, DASHBOARD_OPTIONS, 'dashboard option')
  for (const user of users ?? []) {
    if (typeof user !== 'object' || user === null)
      throw invalid(`option 'users' takes objects such as { uid: 'alice' }, not ${describeValue(user)}`)
    // The entries of `cluster.s3.users` have these names.
    if ('accessKeyId' in user && !user.accessKey)
      throw invalid("a user's keys are called accessKey and secretKey, not accessKeyId and secretAccessKey")
    checkOptions(user, { uid: 'string', accessKey: 'string', secretKey: 'string' }, 'user option')
    if (typeof user.uid !== 'string') throw invalid("each entry of option 'users' needs a uid, as in { uid: 'alice' }")
  }
}

/** The checks count `null` as absent, but the code behind them tests for `undefined`. */
export const withoutNulls = (options: ClusterOptions): ClusterOptions =>
  Object.values(options).includes(null) ? Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null)) : options

export type DaemonOptions = Readonly<Record<string, string | number | boolean>>

export const invalid = (text: string): SepiolaError => new SepiolaError('EINVAL', text)

/** @throws SepiolaError EINVAL. */
export function checkRange(what: string, value: number | undefined, min: number, max: number): void {
  if (value !== undefined && (!Number.isInteger(value) || value < min || value > max)) {
    throw invalid(`${what} must be a whole number from ${min} to ${max}, not ${typeof value === 'number' ? value : describeValue(value)}`)
  }
}

/** What types alone would hold a program to. @throws SepiolaError EINVAL. */
export function checkChoices({ mode, store, onS3Event }: Pick<ClusterOptions, 'mode' | 'store' | 'onS3Event'>): void {
  if (onS3Event && mode === 'processes')
    throw invalid('onS3Event hears of gateways inside this process alone: others send their events to a topic with a push-endpoint')
  const one = (what: string, value: string | undefined, choices: readonly string[]): void => {
    if (value !== undefined && !choices.includes(value)) throw invalid(`${what} is ${choices.join(' or ')}, not ${JSON.stringify(value)}`)
  }
  one('mode', mode, ['inline', 'processes'])
  one('store', store, ['block', 'memory'])
}

const isPaths = (classes: ClusterOptions['classes']): classes is readonly string[] => Array.isArray(classes)

/**
 * Options as every daemon takes them, with the modules of object classes among them by their full paths.
 * @throws SepiolaError EINVAL (an option that there is not, or a value that it does not take), ENOENT (a module).
 */
export function daemonOptions({
  options = {},
  classes,
  cephProtocol,
}: Pick<ClusterOptions, 'options' | 'classes' | 'cephProtocol'>): DaemonOptions {
  const given: Record<string, string | number | boolean> = {
    ...options,
    ...(cephProtocol === undefined ? {} : { ms_ceph_protocol: cephProtocol }),
    ...(isPaths(classes) ? { osd_class_modules: classes.join(',') } : {}),
  }
  for (const [name, value] of Object.entries(given)) {
    try {
      parseOption(name, value)
    } catch (cause) {
      throw cause instanceof OptionError ? new SepiolaError('EINVAL', cause.message, { cause }) : cause
    }
  }
  if (given['osd_class_modules'] !== undefined) {
    const modules = String(given['osd_class_modules'])
      .split(',')
      .filter((path) => path !== '')
      .map((path) => resolve(path))
    const missing = modules.find((path) => !existsSync(path))
    if (missing !== undefined) throw new SepiolaError('ENOENT', `object classes of ${missing} cannot be loaded: there is no such file`)
    given['osd_class_modules'] = modules.join(',')
  }
  return given
}

/** Those inside this process have them from here. @throws TypeError. */
export async function registerClasses({ mode, classes }: Pick<ClusterOptions, 'mode' | 'classes'>): Promise<void> {
  if (classes === undefined || isPaths(classes)) return
  if (mode === 'processes') throw new TypeError('daemons in processes of their own take object classes as paths of modules')
  const { registerClass } = await import('../../src/osd/mod.ts')
  for (const [name, methods] of Object.entries(classes)) registerClass(name, methods)
}
