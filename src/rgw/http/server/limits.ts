// The limits that the HTTP server imposes on clients. Senders with few requests may exceed the limits on requests and connections a little (admission.ts).

export interface HttpLimits {
  readonly maxHeaderBytes: number
  /**
   * The maximum number of active requests. Further requests receive SlowDown. Requests that are waiting for their client are not counted.
   */
  readonly maxRequests: number
  /** The maximum number of request bodies being received. Further requests with a body receive SlowDown. */
  readonly maxBodies: number
  /** The maximum number of large downloads that are waiting for their clients. Further downloads receive SlowDown. */
  readonly maxSlowDownloads: number
  readonly maxConnections: number
  /** The timeout for receiving a request head. It also applies to the first request of a new connection. */
  readonly headMs: number
  /** The timeout for a client that neither sends nor reads any data. */
  readonly idleMs: number
  /** The maximum number of bytes of an unread body that are discarded so that the client can receive the response. */
  readonly drainBytes: number
  readonly drainMs: number
  /** The time after which a slow operation starts sending keep-alive bytes. */
  readonly patienceMs: number
}
export const defaultHttpLimits: HttpLimits = {
  maxHeaderBytes: 32 << 10,
  maxRequests: 1024,
  maxBodies: 4096,
  maxSlowDownloads: 4096,
  maxConnections: 8192,
  headMs: 30_000,
  idleMs: 60_000,
  drainBytes: 64 << 20,
  drainMs: 10_000,
  patienceMs: 10_000,
}
