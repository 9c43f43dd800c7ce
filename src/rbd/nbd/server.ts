// The NBD server. It serves block devices on TCP and Unix sockets, and opens each device once for all its connections.

import { lstatSync, unlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { checkOptions, checkOverrides, isError, type Logger, SepiolaError, unknownName } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { admitClient } from '../../env/node/descriptors.ts'
import { listenFailure } from '../../env/node/ports.ts'
import type { ExportProvider } from '../types.ts'
import { Budget } from './budget.ts'
import { NbdConnection } from './connection.ts'
import { Exports } from './exports.ts'
import { type NbdTls, TlsUpgrade } from './tls.ts'

/** The resource limits of an NBD server. */
export interface NbdLimits {
  /** The maximum number of connections. Further connections are refused. Default 1024. */
  readonly connectionsMax: number
  /** The maximum number of requests in flight per connection. Further requests wait in the socket. Default 128. */
  readonly requestsMax: number
  /** The maximum size of a read or write, announced to clients as the maximum block size. Default 32 MiB. */
  readonly requestBytesMax: number
  /** The maximum total size of the requests in flight on all connections. Default 512 MiB. */
  readonly workBytesMax: number
  /** The maximum size of a client's unsent replies, including those of reads in flight. Further requests wait. Default 32 MiB. */
  readonly queuedBytesMax: number
  /** The time without progress after which a client in the handshake is disconnected. Default 30 seconds. */
  readonly handshakeMs: number
}
/** The limits that apply unless `NbdServerOptions.limits` overrides them. */
export const defaultNbdLimits: NbdLimits = {
  connectionsMax: 1024,
  requestsMax: 128,
  requestBytesMax: 32 << 20,
  workBytesMax: 512 << 20,
  queuedBytesMax: 32 << 20,
  handshakeMs: 30_000,
}

/** A TCP address, or the path of a Unix socket. */
export type NbdAddress = { readonly host: string; readonly port: number } | { readonly path: string }

/** The options of `startNbd`. */
export interface NbdServerOptions {
  readonly env: Pick<Env, 'timers'>
  /** The devices to serve, such as an `ImageExports`. */
  readonly exports: ExportProvider
  /** The export for clients that give no name. If omitted, such clients can connect only when there is exactly one export. */
  readonly defaultExport?: string | undefined
  /** The addresses to listen on. Port 0 picks a free port. */
  readonly listen: readonly NbdAddress[]
  /** The TLS configuration. If omitted, STARTTLS is refused. */
  readonly tls?: NbdTls | undefined
  readonly log: Logger
  /**
   * Called once when a device fails with ESHUTDOWN, for example because the cluster has blocklisted this client. No further request can
   * succeed.
   */
  readonly onShutOut?: ((error: SepiolaError) => void) | undefined
  /** Overrides for `defaultNbdLimits`. */
  readonly limits?: Partial<NbdLimits> | undefined
}

/** A running NBD server. */
export interface NbdServer {
  /** The addresses that the server listens on, with the actual ports. */
  readonly addresses: readonly NbdAddress[]
  /** Returns the number of connections to each open device, by name. */
  users(): ReadonlyMap<string, number>
  /** Stops accepting connections, waits up to `graceMs` (default 10,000) for requests in flight, and closes all devices. */
  stop(graceMs?: number): Promise<void>
}

const FAILURES_LOGGED_MAX = 1000
const STOP_GRACE_MS = 10_000
/** The idle time before TCP keepalive probes start. */
const KEEP_ALIVE_MS = 30_000

/** A misspelled `mode` or `clientCa` would admit clients that the caller wants to refuse. @throws SepiolaError EINVAL. */
function checkTls(tls: NbdTls): void {
  checkOptions(tls, { mode: 'string', certificate: 'object', psk: 'object' }, 'tls option')
  const modes = ['allow', 'require']
  if (!modes.includes(tls.mode)) throw new SepiolaError('EINVAL', unknownName('TLS mode', String(tls.mode), modes))
  checkOptions<Record<string, unknown>>(tls.certificate, { cert: 'any', key: 'any', clientCa: 'any' }, 'certificate option')
}

/**
 * Starts an NBD server. @throws SepiolaError EBUSY if an address is in use, or EINVAL if an address or the TLS configuration is invalid.
 */
export async function startNbd(options: NbdServerOptions): Promise<NbdServer> {
  checkOptions(options, {
    env: 'object',
    exports: 'object',
    defaultExport: 'string',
    listen: 'array',
    tls: 'object',
    log: 'object',
    onShutOut: 'function',
    limits: 'object',
  })
  checkOverrides(options.limits, defaultNbdLimits, 'limit')
  if (options.tls) checkTls(options.tls)
  const { env, log } = options
  const limits = { ...defaultNbdLimits, ...options.limits }
  const exports = new Exports(options.exports, {
    defaultName: options.defaultExport,
    requestBytesMax: limits.requestBytesMax,
    onError: (error) => log.error({ err: String(error) }, 'cannot close a device'),
  })
  const tls = options.tls && { mode: options.tls.mode, upgrade: new TlsUpgrade(options.tls, limits.handshakeMs) }
  const budget = new Budget(limits.workBytesMax, env.timers)
  const connections = new Set<NbdConnection>()
  const servers: Server[] = []
  let onEmpty: (() => void) | undefined

  let shutOut = false
  const failed = new Set<string>()
  const onDeviceError = (name: string, error: unknown): void => {
    const code = error instanceof SepiolaError ? error.code : 'defect'
    // A client may keep retrying, so log each error code only once per device.
    if (!failed.has(`${name} ${code}`))
      log.warn({ device: name, err: isError(error) ? error.message : String(error) }, 'an nbd request failed')
    if (failed.size < FAILURES_LOGGED_MAX) failed.add(`${name} ${code}`)
    if (code !== 'ESHUTDOWN' || shutOut) return
    shutOut = true
    options.onShutOut?.(error as SepiolaError)
  }

  const accept = (socket: Socket): void => {
    socket.on('error', () => {})
    if (!admitClient(socket, log)) return
    if (connections.size >= limits.connectionsMax) {
      log.warn({ connections: connections.size }, 'refused an nbd connection: the connection limit is reached')
      socket.destroy()
      return
    }
    socket.setNoDelay(true)
    socket.setKeepAlive(true, KEEP_ALIVE_MS)
    const connection = new NbdConnection(socket, {
      env,
      exports,
      tls,
      limits,
      budget,
      log,
      onDeviceError,
      onGone: () => {
        connections.delete(connection)
        if (connections.size === 0) onEmpty?.()
      },
    })
    connections.add(connection)
  }

  const close = (): Promise<unknown> => Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
  const addresses: NbdAddress[] = []
  try {
    for (const address of options.listen) {
      const server = createServer({ allowHalfOpen: true }, accept)
      addresses.push(await listenOn(server, address))
      servers.push(server)
    }
  } catch (error) {
    void close()
    throw error
  }
  for (const server of servers) server.on('error', (error) => log.error({ err: error.message }, 'error on the nbd listener'))

  return {
    addresses,
    users: () => exports.users(),
    async stop(graceMs = STOP_GRACE_MS): Promise<void> {
      const closed = close()
      if (connections.size > 0) {
        const empty = new Promise<void>((resolve) => {
          onEmpty = resolve
        })
        for (const connection of connections) void connection.stop()
        const timer = env.timers.after(graceMs, () => {
          for (const connection of connections) connection.destroy()
        })
        await empty
        timer.cancel()
      }
      await closed
    },
  }
}

async function listenOn(server: Server, address: NbdAddress): Promise<NbdAddress> {
  const shown = 'path' in address ? address.path : `${address.host}:${address.port}`
  const attempt = (): Promise<void> =>
    new Promise((resolve, reject) => {
      server.once('error', reject)
      server.listen('path' in address ? { path: address.path } : { host: address.host, port: address.port, backlog: 1024 }, () => {
        server.off('error', reject)
        resolve()
      })
    })
  try {
    await attempt().catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE' || !('path' in address) || (await isServed(address.path))) throw error
      // Remove the stale socket of a server that was killed.
      unlinkSync(address.path)
      await attempt()
    })
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    if (code === 'EADDRINUSE') {
      throw new SepiolaError('EBUSY', 'path' in address ? `${shown} is in use` : `port ${address.port} on ${address.host} is in use`, {
        cause,
      })
    }
    const why = 'path' in address ? message : listenFailure(cause as Error, address.port)
    throw new SepiolaError('EINVAL', `cannot listen on ${shown}: ${why}`, { cause })
  }
  const bound = server.address()
  return 'path' in address || typeof bound !== 'object' || bound === null ? address : { host: address.host, port: bound.port }
}

/** Returns whether a server is listening on a Unix socket. A path that is not a socket counts as in use. */
async function isServed(path: string): Promise<boolean> {
  if (!lstatSync(path).isSocket()) return true
  return new Promise((resolve) => {
    const probe = connect({ path })
    probe.once('connect', () => {
      probe.destroy()
      resolve(true)
    })
    probe.once('error', (error: NodeJS.ErrnoException) => resolve(error.code !== 'ECONNREFUSED'))
  })
}
