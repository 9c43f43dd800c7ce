// Connection options. The monitors, client name and key come from the caller, from a cluster's data directory or from a ceph.conf.
import { checkOptions, hostPort, type Logger, Options, type OptionTypes, parseMonHosts, SepiolaError } from '../base/mod.ts'
import type { CephClientConf } from '../datadir/ceph-conf/mod.ts'
import type { Env } from '../env/mod.ts'
import { parseKey } from '../msg/mod.ts'
import type { CephAccess } from './ceph/access.ts'
import { detectCeph } from './detect-ceph.ts'
import { nativePorts } from './native/ports.ts'
import type { Anchor } from './objecter/keep-alive.ts'
import type { OpenPorts } from './ports/ports.ts'
import { type Protocol, RadosError } from './types.ts'

/** The options of `Rados.connect`. Specify `dir`, or `conf`, or `monHosts` and `key`. */
export interface ConnectOptions {
  /** The monitor addresses, each as "host:port". */
  monHosts?: readonly string[]
  /** The client name. Default: client.admin. */
  name?: string
  /** The client's key, as bytes or as the base64 text from a keyring. */
  key?: Uint8Array | string
  /** The data directory of a cluster created by `sepiola up`. It provides the monitor addresses and the key. */
  dir?: string
  /** The path of a ceph.conf, of a Ceph or a Sepiola cluster. It provides the monitor addresses, the key and the timeouts. */
  conf?: string | undefined
  /**
   * The wire protocol. With 'ceph', a Sepiola cluster behaves as Ceph does, and a step that Ceph cannot perform is refused. Default: the
   * protocol of the monitors in `conf`, and otherwise 'sepiola'.
   */
  protocol?: Protocol | undefined
  /** The CA certificate (PEM) of a cluster that uses TLS. With `dir`, it is read from the data directory. */
  tls?: { readonly ca: string | Uint8Array } | undefined
  /** Configuration options by name. `sepiola config ls` lists them. */
  options?: Readonly<Record<string, unknown>>
  /** The logger for diagnostic messages. Default: no logging. */
  log?: Logger
  /**
   * Called with a description when a file system or image call has been waiting for a while, for example for another client to release a
   * file.
   */
  onWait?: ((what: string) => void) | undefined
  /** Aborts the connection attempt. */
  signal?: AbortSignal | undefined
  /** The timeout for connecting, in milliseconds. Default: the option rados_mon_op_timeout_ms. */
  timeoutMs?: number
}

const CONNECT_OPTIONS: OptionTypes<ConnectOptions> = {
  monHosts: 'string[]',
  name: 'string',
  key: 'string|object',
  dir: 'string',
  conf: 'string',
  protocol: 'string',
  tls: 'object',
  options: 'object',
  log: 'object',
  onWait: 'function',
  signal: 'signal',
  timeoutMs: 'number',
}

/** The environment and settings for one connection attempt. */
export interface ConnectContext {
  readonly env: Env
  readonly name: string
  readonly options: Options
  readonly openPorts: OpenPorts
  readonly signal: AbortSignal | undefined
  readonly timeoutMs: number
  /** Adds information from the data directory to an error, such as which monitors are down. */
  explain(error: SepiolaError): SepiolaError
  /** Keeps the process alive while calls are pending. */
  readonly anchor: Anchor | undefined
}

function checkConnectOptions(connect: ConnectOptions): void {
  checkOptions(connect, CONNECT_OPTIONS)
  const { protocol, conf, dir, tls, name } = connect
  if (conf !== undefined && name?.includes('.') === false)
    throw new TypeError(`invalid value '${name}' for option 'name': expected a name with its type, such as client.${name}`)
  if (protocol !== undefined && protocol !== 'sepiola' && protocol !== 'ceph')
    throw new TypeError(`invalid value '${protocol}' for option 'protocol': expected 'sepiola' or 'ceph'`)
  if (conf !== undefined && dir !== undefined) throw new TypeError("the options 'conf' and 'dir' cannot be combined: each names a cluster")
  if (protocol === 'ceph' && tls) throw new TypeError("the option 'tls' cannot be used with Ceph's protocol, which has its own encryption")
}

const asRadosError = (error: unknown): never => {
  throw error instanceof SepiolaError ? new RadosError(error.code, error.message, { cause: error }) : error
}

/** Collects the cluster's addresses and the credentials. The caller's values come first. */
async function findAccess(connect: ConnectOptions) {
  const { dir, conf: path, name = 'client.admin' } = connect
  const directory = dir === undefined ? undefined : await import('../datadir/access.ts')
  const found = await directory?.accessTo(dir as string, name, connect).catch(asRadosError)
  const given = { hasKey: connect.key !== undefined, hasMonitors: connect.monHosts !== undefined }
  const reader = path === undefined ? undefined : await import('../datadir/ceph-conf/mod.ts')
  const conf = await reader?.readCephConf(path as string, name, given).catch(asRadosError)
  const hosts = connect.monHosts ?? found?.monHosts ?? conf?.monHosts ?? []
  const key = connect.key ?? found?.key ?? conf?.key
  if (hosts.length === 0 || (key === undefined && !conf && connect.protocol !== 'ceph'))
    throw new TypeError('cannot connect: monHosts or key is missing; pass both to Rados.connect(), or pass dir or conf')
  return {
    name: found?.name ?? name,
    monHosts: parseMonHosts(hosts),
    key: typeof key === 'string' ? parseKey(key) : key,
    tls: connect.tls ?? found?.tls ?? (conf?.ca === undefined ? undefined : { ca: conf.ca }),
    conf,
    explain: (error: SepiolaError) => directory?.withDownMonitors(dir as string, error) ?? error,
  }
}
type Access = Awaited<ReturnType<typeof findAccess>>

/** Without a ceph.conf, Ceph's defaults apply. A cluster that uses TLS gets secure mode instead. */
function cephAccessOf({ monHosts, key, tls, conf }: Access): CephAccess {
  return {
    monitors: conf?.monitors.length ? conf.monitors : monHosts,
    key,
    authMethods: conf?.authMethods ?? (key ? ['cephx', 'none'] : ['none']),
    monModes: tls ? ['secure'] : (conf?.monModes ?? ['secure', 'crc']),
    osdModes: tls ? ['secure'] : (conf?.osdModes ?? ['crc', 'secure']),
    missingKey: conf?.missingKey ?? (key ? undefined : 'no key was given'),
  }
}

function optionsOf(given: ConnectOptions['options'], { monOpMs, osdOpMs }: CephClientConf['timeouts'] = {}): Options {
  return new Options({
    ...(monOpMs === undefined ? {} : { rados_mon_op_timeout_ms: monOpMs }),
    ...(osdOpMs === undefined ? {} : { rados_osd_op_timeout_ms: osdOpMs }),
    ...given,
  })
}

/**
 * Calls `open` with the context for the cluster's protocol, and keeps the process alive meanwhile. If the monitors of a ceph.conf turn out
 * to be Ceph's, it aborts that call and calls `open` again. A caller-supplied Env already has its network, and keeps the process alive either
 * itself or through the given anchor.
 * @throws RadosError, TypeError.
 */
export async function connectWith<T>(
  connect: ConnectOptions,
  inject: { env?: Env; anchor?: Anchor },
  open: (context: ConnectContext) => Promise<T>,
): Promise<T> {
  checkConnectOptions(connect)
  const node = inject.env ? undefined : await import('../env/node/mod.ts')
  node?.anchor.hold()
  try {
    const access = await findAccess(connect)
    const { name, monHosts, key, tls, conf, explain } = access
    const { protocol, signal } = connect
    const options = optionsOf(connect.options, conf?.timeouts)
    const timeoutMs = connect.timeoutMs ?? conf?.timeouts.connectMs ?? options.get('rados_mon_op_timeout_ms')
    const common = { name, options, signal, timeoutMs, explain, anchor: inject.anchor ?? node?.anchor }
    const envOf = (settings: Access['tls']): Env => {
      try {
        return inject.env ?? (node as NonNullable<typeof node>).createNodeEnv({ tls: settings })
      } catch (error) {
        return asRadosError(error)
      }
    }
    const openCeph = async (): Promise<T> => {
      if (!name.startsWith('client.'))
        throw new TypeError(`cannot connect as ${name} in Ceph's protocol: expected a name such as client.admin`)
      const { cephPorts } = await import('./ceph/ports.ts')
      return open({ ...common, env: envOf(undefined), openPorts: cephPorts(cephAccessOf(access)) })
    }
    if (protocol === 'ceph' || (!key && protocol === undefined)) return await openCeph()
    if (!key) throw new RadosError('ENOENT', `cannot connect as ${name}: Sepiola's protocol needs a key, and ${connect.conf} provides none`)
    const native = { ...common, env: envOf(tls), openPorts: nativePorts({ monHosts, secret: key }) }
    if (!conf || tls || protocol === 'sepiola') return await open(native)

    const isCeph = new AbortController()
    const addresses = new Map([...conf.monitors, ...monHosts].map((at) => [hostPort(at), at]))
    const probes = [...addresses.values()].map((at) => ({ at, isDelayed: !monHosts.some(({ port }) => port === at.port) }))
    const endProbes = detectCeph(native.env, probes, () => isCeph.abort())
    return await open({ ...native, signal: signal ? AbortSignal.any([signal, isCeph.signal]) : isCeph.signal })
      .finally(endProbes)
      .catch((error: unknown) => (isCeph.signal.aborted ? openCeph() : Promise.reject(error)))
  } finally {
    node?.anchor.release()
  }
}
