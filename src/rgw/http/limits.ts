// The bounds that the HTTP shell sets to clients.

export interface HttpLimits {
  readonly maxHeaderBytes: number
  /** Above this, requests are told to slow down. One whose client is still sending, or has yet to take what was sent, does not count. */
  readonly maxRequests: number
  /** So many may be sending their bodies; others that bring one are told to slow down. */
  readonly maxBodies: number
  /** So many large objects may wait for their clients to take them; others are told to slow down. */
  readonly maxSlowDownloads: number
  readonly maxConnections: number
  /** A request's head must be complete so long after it began, and a new connection must have brought one. */
  readonly headMs: number
  /** A client that neither sends nor takes anything for so long is gone. */
  readonly idleMs: number
  /** What is read and thrown away of a body that nobody wants, so that the client gets to see the answer. */
  readonly drainBytes: number
  readonly drainMs: number
  /** A slow operation's first sign of life. */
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
