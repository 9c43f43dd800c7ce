// The lossless sessions of one daemon, and their limits. A client instance has at most one session. When a limit is exceeded, the client
// that uses the most pays for it, so that it cannot end the sessions of others.
import { assert, type Logger, SepiolaError } from '../../base/mod.ts'
import type { TimerHandle, Timers } from '../../env/mod.ts'
import type { CephSessionHandler, ServeLosslessCeph } from '../types.ts'
import { type LosslessHost, LosslessSession } from './lossless-session.ts'
import type { Reconnection, SessionDirectory, SessionOwner, SessionStart } from './resumption.ts'
import type { OpenSession } from './session.ts'

/** How long a session waits for its client to return, unless its owner closes it earlier. */
export const DETACHED_MS_MAX = 3_600_000
export const DETACHED_SESSIONS_MAX = 10_000

export interface LosslessOptions {
  readonly timers: Timers
  readonly log: Logger
  /** The limit for the unacknowledged messages of all sessions together. */
  readonly retainedBytesMax: number
  readonly serve: ServeLosslessCeph
}

const keyOf = ({ name, globalId, nonce }: SessionOwner): string => `${name} ${globalId} ${nonce}`
const largest = <T>(all: Iterable<T>, size: (one: T) => number): T => [...all].reduce((a, b) => (size(b) > size(a) ? b : a))

export class LosslessSessions implements SessionDirectory {
  readonly #options: LosslessOptions
  readonly #host: LosslessHost
  readonly #sessions = new Map<string, LosslessSession>()
  /** The sessions without a connection, by entity name and oldest first, each with the timer that ends it. */
  readonly #detached = new Map<string, Map<LosslessSession, TimerHandle>>()
  #detachedCount = 0
  #retainedBytes = 0
  #isTrimDue = false

  constructor(options: LosslessOptions) {
    this.#options = options
    this.#host = {
      serve: options.serve,
      retained: (deltaBytes) => this.#retained(deltaBytes),
      attached: (session) => this.#stopWaiting(session),
      detached: (session) => this.#wait(session),
      ended: (session, reason, error) => {
        this.#stopWaiting(session)
        this.#sessions.delete(keyOf(session.peer))
        if (!error) return
        const why = error instanceof SepiolaError ? error.message : error.stack
        options.log.warn({ client: session.peer.name, from: session.peer.remote, reason }, `ended the session of a Ceph client: ${why}`)
      },
    }
  }

  find(owner: SessionOwner): LosslessSession | undefined {
    return this.#sessions.get(keyOf(owner))
  }

  /** Begins or continues a session on a connection whose handshake has just finished. */
  attach(wire: OpenSession, agreed: SessionStart | Reconnection | undefined): CephSessionHandler {
    const known = this.find(wire.peer)
    assert(agreed, 'the handshake of a lossless daemon agrees on a session')
    if ('received' in agreed) {
      assert(known, 'the handshake continues only a session that exists')
      return known.attach(wire, agreed)
    }
    known?.end('replaced')
    const session = new LosslessSession(this.#host, wire.peer, agreed)
    this.#sessions.set(keyOf(wire.peer), session)
    return session.attach(wire, { attempt: 0, received: 0 })
  }

  close(): void {
    for (const session of this.#sessions.values()) session.close()
  }

  #wait(session: LosslessSession): void {
    const { name } = session.peer
    const ofEntity = this.#detached.get(name) ?? new Map<LosslessSession, TimerHandle>()
    this.#detached.set(name, ofEntity)
    ofEntity.set(
      session,
      this.#options.timers.after(DETACHED_MS_MAX, () => session.end('abandoned')),
    )
    if (++this.#detachedCount <= DETACHED_SESSIONS_MAX) return
    const [oldest] = largest(this.#detached.values(), ({ size }) => size).keys()
    oldest?.end('abandoned', new SepiolaError('ENOMEM', `more than ${DETACHED_SESSIONS_MAX} sessions are waiting for their clients`))
  }
  #stopWaiting(session: LosslessSession): void {
    const ofEntity = this.#detached.get(session.peer.name)
    ofEntity?.get(session)?.cancel()
    if (ofEntity?.delete(session)) this.#detachedCount--
    if (ofEntity?.size === 0) this.#detached.delete(session.peer.name)
  }

  #retained(deltaBytes: number): void {
    this.#retainedBytes += deltaBytes
    if (this.#retainedBytes <= this.#options.retainedBytesMax || this.#isTrimDue) return
    // The sender does not expect a handler to run during its call.
    this.#isTrimDue = true
    this.#options.timers.soon(() => this.#trim())
  }
  #trim(): void {
    this.#isTrimDue = false
    while (this.#retainedBytes > this.#options.retainedBytesMax) {
      const session = largest(this.#sessions.values(), ({ pendingBytes }) => pendingBytes)
      const why = `it has not acknowledged ${session.pendingBytes} bytes, and all sessions together exceed ms_max_send_queue_bytes`
      session.end('queue-full', new SepiolaError('ENOMEM', why))
    }
  }
}
