// The front of a gateway: its port, and the answers that need no cluster. It can outlive a connection to the cluster, so a gateway that
// cannot start still answers with the cause.
import type { Cause } from '../../base/causes.ts'
import { type Logger, silentLogger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Tracer } from '../../trace/mod.ts'
import type { RgwRados } from '../common/cluster.ts'
import { MemoryBudget } from '../common/memory-budget.ts'
import { StallGuard } from '../common/stall-guard.ts'
import { type Threads, threadsOf } from '../common/threads/mod.ts'
import { claimsSignature, parseRequest, type WireRequest } from '../http/request.ts'
import { endpointOf, type S3Response } from '../http/response.ts'
import { RgwCounters } from '../http/server/counters.ts'
import type { Handler } from '../http/server/handler.ts'
import { defaultHttpLimits, type HttpLimits } from '../http/server/limits.ts'
import { HttpServer } from '../http/server/server.ts'
import type { Store } from '../service/store.ts'
import { defaultLimits, type StoreLimits } from '../storage/buckets/context.ts'
import { withConsoleReports } from './console-reports.ts'
import { behindProxies, type ProxySettings } from './forwarding.ts'
import { type AvailabilityCheck, HealthRoutes } from './health.ts'
import type { InitialUser } from './initial-records.ts'
import { OfflineInfo } from './offline-info.ts'
import { RequestGate } from './request-gate.ts'
import { RequestLog, type RequestLogSettings } from './request-log.ts'

/** Returns the dashboard's URL for a browser that has opened this URL, or undefined if that browser cannot reach the dashboard. */
type ConsoleLocator = (opened: URL) => string | undefined

const CONSOLE_UNREACHABLE =
  'This is the S3 endpoint of Sepiola. Its dashboard has no address that this browser can reach.\n' +
  'To open the dashboard from here, start the server with --console-address :9001. Behind a proxy, set MINIO_BROWSER_REDIRECT_URL to a separate URL for the dashboard.\n'

function redirection(wire: WireRequest, domains: readonly string[], locate: ConsoleLocator): S3Response | undefined {
  const request = parseRequest(wire, domains)
  const { bucket, headers } = request
  const isBrowser = headers.get('user-agent')?.startsWith('Mozilla/') && headers.get('accept')?.includes('text/html')
  const opened = URL.parse(`${endpointOf(headers, wire.peer)}/`)
  if (!isBrowser || bucket !== '' || claimsSignature(request) || !opened) return undefined
  wire.notes.operation = 'Console'
  const location = locate(opened)
  if (location !== undefined) return { status: 307, headers: { location, 'cache-control': 'no-store' } }
  return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' }, body: CONSOLE_UNREACHABLE }
}

/** Sends a browser that opens the S3 endpoint to the dashboard, as MinIO does. It needs no cluster, so it works while S3 does not. */
function withConsoleRedirect(next: Handler, domains: readonly string[], locate: ConsoleLocator | undefined): Handler {
  if (!locate) return next
  return {
    handle(wire) {
      const response = wire.url === '/' && wire.method === 'GET' ? redirection(wire, domains, locate) : undefined
      return response ? Promise.resolve({ response: Promise.resolve(response), slow: false }) : next.handle(wire)
    },
  }
}

export interface FrontOptions extends ProxySettings, RequestLogSettings {
  readonly name?: string | undefined
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'isBackground'>
  readonly host: string
  readonly port: number | 'none'
  readonly tls?: { readonly cert: string; readonly key: string } | undefined
  readonly renewedTls?: (() => NonNullable<FrontOptions['tls']>) | undefined
  readonly consoleUrl?: ConsoleLocator | undefined
  readonly region?: string | undefined
  readonly domains?: readonly string[] | undefined
  readonly log?: Logger | undefined
  readonly initialUser?: InitialUser | undefined
  readonly beforeRequest?: (() => Promise<void> | undefined) | undefined
  /** Returns a promise while the gateway is paused. Every request waits for it, even if it needs no cluster. */
  readonly whilePaused?: (() => Promise<void> | undefined) | undefined
  readonly limits?: Partial<StoreLimits & HttpLimits> | undefined
  /** Default: a single thread. */
  readonly threads?: Threads | undefined
}

/** The parts of a gateway that belong to its connection to the cluster. */
export interface Backend {
  readonly rados: RgwRados
  readonly tracer: Tracer | undefined
  readonly check: AvailabilityCheck | undefined
  /** Returns undefined until the initial users and buckets exist. */
  readyStore(): Store | undefined
}

const pausable = (next: Handler, { whilePaused }: FrontOptions): Handler =>
  whilePaused ? { handle: (wire) => whilePaused()?.then(() => next.handle(wire)) ?? next.handle(wire) } : next

export class Front {
  readonly limits: StoreLimits & HttpLimits
  readonly threads: Threads
  readonly counters: RgwCounters
  readonly requests: RequestLog
  readonly memory: MemoryBudget
  readonly guard: StallGuard
  readonly gate: RequestGate
  readonly handler: Handler
  readonly server: HttpServer
  port = 0
  backend: Backend | undefined
  /** Why the gateway is not ready, if its owner knows. The health routes report it. */
  cause: string | undefined
  /** @internal The values that `cause` describes. */
  causes: readonly Cause[] = []
  /** While this is true, `stop` leaves the port open for the next backend. */
  isKept = false

  private constructor(given: FrontOptions) {
    const { env, host, tls, renewedTls, region = 'us-east-1', log = silentLogger, initialUser: root } = given
    const front = this
    const domains = [...(given.domains ?? []), 'localhost']
    const threads = threadsOf(given)
    this.threads = threads
    this.counters = new RgwCounters(threads)
    const stored = () => this.backend?.readyStore()
    const fsid = () => this.backend?.rados.fsid
    this.requests = new RequestLog({ env, log, name: given.name || 'rgw', stored, fsid, onDropped: this.counters.dropped }, given)
    this.limits = { ...defaultLimits, ...defaultHttpLimits, ...given.limits }
    this.memory = new MemoryBudget(
      env,
      this.limits.memoryBytesMax,
      threads.shared && { buffer: threads.shared.budget, thread: threads.index },
    )
    this.guard = new StallGuard(env.timers, { oldestWait: () => this.backend?.rados.oldestWait?.() })
    const cause = () => this.cause ?? this.backend?.rados.oldestWait?.()?.cause
    this.gate = new RequestGate({ before: given.beforeRequest, guard: this.guard, timers: env.timers, cause })
    const monitors = () => this.backend?.rados
    const causes = () => this.causes
    const info = new OfflineInfo(this.gate, { clock: env.clock, threads, guard: this.guard, domains, region, root, monitors, causes })
    const health = new HealthRoutes(info, {
      log,
      timers: env.timers,
      domains,
      readyStore: () => this.backend?.readyStore(),
      cause,
      get check() {
        return front.backend?.check
      },
    })
    const routes = behindProxies(withConsoleRedirect(health, domains, given.consoleUrl), given, domains)
    this.handler = pausable(withConsoleReports(routes, this.requests, root?.secretKey), given)
    const { limits, counters, requests, memory, handler: gateway } = this
    this.server = new HttpServer({
      env,
      gateway,
      host,
      port: given.port === 'none' ? 0 : given.port,
      tls,
      renewedTls,
      log,
      limits,
      counters,
      requests,
      memory,
      threads,
      get tracer() {
        return front.backend?.tracer
      },
    })
  }

  /** @throws SepiolaError EBUSY if the port is in use. */
  static async open(given: FrontOptions): Promise<Front> {
    const front = new Front(given)
    if (given.port !== 'none') front.port = await front.server.listen()
    return front
  }

  /** Closes the port, and waits up to `graceMs` for the requests in progress. */
  async stop(graceMs: number): Promise<void> {
    if (this.isKept) return
    this.gate.refuse('the gateway is stopping')
    await this.server.stop(graceMs)
    await this.requests.stop(graceMs / 2)
  }
}
