// MinIO's health routes (/minio/health/live, ready, cluster and cluster/read), and Sepiola's /minio/health/machine. They need no
// signature, and respond even while the cluster does not.
// Signed and virtual-hosted requests for these paths go to S3, so the owner of a bucket named minio can reach all its objects.

import { isInterruption, type Logger, logUnless } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'
import { isCode } from '../common/errors.ts'
import type { Pools } from '../common/rados.ts'
import { claimsSignature, parseRequest, type WireRequest } from '../http/request.ts'
import type { Handler, PendingResponse } from '../http/server/handler.ts'
import type { Store } from '../service/store.ts'

/** The operations that the gateway's pools can serve now. */
export interface Availability {
  readonly reads: boolean
  readonly writes: boolean
  /** Whether they would also be served without the daemons of the gateway's machine. */
  readonly withoutThisMachine: boolean
  /** Whether the machine's monitors are in quorum and its OSDs serve their PGs, so that another machine may stop. */
  readonly hasRejoined?: boolean
  /** Whether some objects cannot be read. The others are still served. */
  readonly isDamaged?: boolean
}
/** It must settle soon after the signal aborts. A rejection counts as unavailable. */
export type AvailabilityCheck = (
  signal: AbortSignal,
  wanted?: { readonly hasRejoined: boolean; readonly health?: boolean },
) => Promise<Availability>

export interface HealthOptions {
  readonly timers: Timers
  readonly log: Logger
  readonly domains: readonly string[]
  /** Returns undefined until the initial users and buckets exist. */
  readyStore(): Store | undefined
  readonly check: AvailabilityCheck | undefined
  /** Returns why the gateway is not ready, if that is known. */
  cause(): string | undefined
}

/** What a route asks the monitors: nothing, whether the machine has rejoined, or the cluster's health. */
type Question = 'none' | 'hasRejoined' | 'health'

const PREFIX = '/minio/health/'
const ROUTES = ['health/live', 'health/ready', 'health/cluster', 'health/cluster/read', 'health/machine']
const CHECK_TIMEOUT_MS = 2000
const UNAVAILABLE: Availability = { reads: false, writes: false, withoutThisMachine: false }

/** The check for a gateway whose embedder supplies none: one read from each pool that every request needs. */
async function readEachPool({ buckets, index, data }: Pools, signal: AbortSignal): Promise<Availability> {
  const read = (pool: Pools['data']) =>
    pool.stat('health', { signal }).catch((error) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
  await Promise.all([buckets, index, data].map(read))
  return { reads: true, writes: true, withoutThisMachine: false }
}

/** Answers the health routes, and passes all other requests to the next handler. */
export class HealthRoutes implements Handler {
  readonly #next: Handler
  readonly #options: HealthOptions
  /** Concurrent requests share one check, so that probes cannot queue up work in a stalled cluster. */
  readonly #checking = new Map<Question, Promise<Availability>>()

  constructor(next: Handler, options: HealthOptions) {
    this.#next = next
    this.#options = options
  }

  handle(wire: WireRequest): Promise<PendingResponse> {
    return wire.url.startsWith(PREFIX) && (wire.method === 'GET' || wire.method === 'HEAD') ? this.#route(wire) : this.#next.handle(wire)
  }

  async #route(wire: WireRequest): Promise<PendingResponse> {
    const request = parseRequest(wire, this.#options.domains)
    if (request.bucket !== 'minio' || !ROUTES.includes(request.key) || claimsSignature(request)) return this.#next.handle(wire)
    Object.assign(wire.notes, { operation: 'Health', bucket: '', key: '' })
    const isMaintenance = request.query.some(([name, value]) => name === 'maintenance' && value === 'true')
    const status = await this.#statusOf(request.key, isMaintenance)
    const cause = status === 503 ? this.#options.cause() : undefined
    const body = Buffer.from(cause === undefined ? '' : `${cause}\n`)
    const headers = { 'cache-control': 'no-store', ...(cause && { 'content-type': 'text/plain; charset=utf-8' }) }
    return { response: Promise.resolve({ status, length: body.length, body, headers }), slow: false }
  }

  async #statusOf(route: string, isMaintenance: boolean): Promise<number> {
    if (route === 'health/live') return 200
    const question = route === 'health/machine' ? 'hasRejoined' : route === 'health/ready' || isMaintenance ? 'none' : 'health'
    const { reads, writes, withoutThisMachine, hasRejoined, isDamaged } = await this.#availability(question)
    if (route === 'health/machine') return reads && hasRejoined ? 200 : 503
    const isServed = route === 'health/cluster' ? writes : reads
    if (isMaintenance && route !== 'health/ready') return isServed && withoutThisMachine ? 200 : 412
    return isServed && !(isDamaged && question === 'health') ? 200 : 503
  }

  async #availability(question: Question): Promise<Availability> {
    const { timers, check, readyStore } = this.#options
    const store = readyStore()
    if (!store) return UNAVAILABLE
    const shared = this.#checking.get(question)
    if (shared) return shared
    const timeout = new AbortController()
    const timer = timers.after(CHECK_TIMEOUT_MS, () => timeout.abort())
    const wanted = { hasRejoined: question === 'hasRejoined', health: question === 'health' }
    const checking = (check ? check(timeout.signal, wanted) : readEachPool(store.context.pools, timeout.signal))
      .catch((error: unknown) => logUnless(error, this.#options.log, 'cannot check the availability', isInterruption) ?? UNAVAILABLE)
      .finally(() => {
        timer.cancel()
        timeout.abort()
        this.#checking.delete(question)
      })
    this.#checking.set(question, checking)
    return checking
  }
}
