// A daemon's listener for Ceph clients. It runs the handshake on the connections that the port passes to it, and tracks the sessions.
import { AssertionFailed, type Logger, type Options, optionWords, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Connection, Env, TimerHandle } from '../../env/mod.ts'
import { ByteQueue, type OtherProtocol } from '../../msg/mod.ts'
import { type Authenticator, AuthMethod } from '../auth/types.ts'
import type { ServeCeph, ServeLosslessCeph } from '../types.ts'
import { Mode } from './control.ts'
import { Handshake, type HandshakeResult, type HandshakeTerms, REJECT_DELAY_MS } from './handshake.ts'
import { HANDSHAKE_BYTES_MAX } from './handshake-wire.ts'
import { LosslessSessions } from './lossless-sessions.ts'
import { OpenSession, type SessionHost } from './session.ts'

const HANDSHAKE_TIMEOUT_MS = 10_000
const HANDSHAKES_MAX = 512
const TICKET_CHECK_MS = 1000
const WARN_EVERY_MS = 1000

export interface CephListenerOptions {
  readonly env: Env
  readonly options: Options
  readonly log: Logger
  readonly self: HandshakeTerms['self']
  readonly auth: Authenticator
  readonly serve: ServeCeph | { readonly lossless: ServeLosslessCeph }
  readonly v1Redirect?: HandshakeTerms['v1Redirect']
  /** Whether large data segments will be stored, as in the messenger option of the same name. */
  readonly dataStays?: boolean
  /** A second daemon on the same port, with its own nonce. */
  readonly also?: Pick<CephListenerOptions, 'self' | 'auth'> & { readonly serve: ServeCeph }
}

export class CephListener implements OtherProtocol {
  /** The prefix common to the v1 and v2 banners. */
  readonly banner = utf8('ceph v')
  readonly #parts: CephListenerOptions
  readonly #host: SessionHost
  readonly #serve: ServeCeph | LosslessSessions
  /** Oldest first. */
  readonly #handshakes = new Set<Connection>()
  /** Each session, with the function that checks its ticket. */
  readonly #sessions = new Map<OpenSession, (() => boolean) | undefined>()
  #ticketCheck: TimerHandle | undefined
  #silentUntilMs = Number.NEGATIVE_INFINITY

  constructor(parts: CephListenerOptions) {
    this.#parts = parts
    this.#host = {
      timers: parts.env.timers,
      frameBytesMax: parts.options.get('ms_max_frame_bytes'),
      queueBytesMax: parts.options.get('ms_max_send_queue_bytes'),
      withSums: true,
      ended: (session, reason, error) => {
        this.#sessions.delete(session)
        if (reason === 'bad-frame' || reason === 'queue-full')
          this.#warn(session.peer, (error instanceof SepiolaError ? error.message : error?.stack) ?? reason)
      },
    }
    const { serve } = parts
    this.#serve =
      typeof serve === 'function'
        ? serve
        : new LosslessSessions({
            timers: parts.env.timers,
            log: parts.log,
            retainedBytesMax: this.#host.queueBytesMax,
            serve: serve.lossless,
          })
  }

  accept(connection: Connection, first: Uint8Array): void {
    const { env, options } = this.#parts
    const input = new ByteQueue()
    input.isForDisk = this.#parts.dataStays ?? false
    const steps = new Handshake(connection, input, this.#terms(connection)).run()
    const timeout = env.timers.after(HANDSHAKE_TIMEOUT_MS, () => this.#cut(connection))
    let pause: TimerHandle | undefined
    let received = 0
    const done = (): void => {
      timeout.cancel()
      pause?.cancel()
      this.#handshakes.delete(connection)
    }
    const advance = (): void => {
      if (!this.#handshakes.has(connection)) return
      try {
        if (!options.get('ms_ceph_protocol'))
          throw new SepiolaError('EOPNOTSUPP', 'connections from Ceph clients are disabled; set ms_ceph_protocol to true to accept them')
        const { value } = steps.next()
        pause = typeof value === 'number' ? env.timers.after(value, advance) : undefined
        if (typeof value !== 'object') return
        done()
        this.#open(connection, input, value)
      } catch (error) {
        if (error instanceof AssertionFailed) throw error
        this.#warn(connection, (error as Error).message)
        pause = env.timers.after(REJECT_DELAY_MS, () => this.#cut(connection))
      }
    }
    // Drop the oldest handshake, so that idle connections cannot lock out new clients.
    const [oldest] = this.#handshakes
    if (oldest && this.#handshakes.size >= HANDSHAKES_MAX) this.#cut(oldest)
    this.#handshakes.add(connection)
    connection.onClose = done
    connection.onData = (chunk) => {
      input.push(chunk)
      received += chunk.length
      if (received > HANDSHAKE_BYTES_MAX) this.#cut(connection)
      else if (!pause) advance()
    }
    connection.onData(first)
  }

  close(): void {
    this.#ticketCheck?.cancel()
    for (const connection of this.#handshakes) this.#cut(connection)
    for (const session of this.#sessions.keys()) session.close()
    if (this.#serve instanceof LosslessSessions) this.#serve.close()
  }

  #cut(connection: Connection): void {
    this.#handshakes.delete(connection)
    connection.destroy()
  }

  #terms(connection: Connection): HandshakeTerms {
    const { env, options, self, auth, also, v1Redirect } = this.#parts
    const modes = optionWords(options.get('ms_service_mode')).map((word) => Mode[word as keyof typeof Mode])
    return {
      self,
      auth,
      also,
      v1Redirect,
      lossless: this.#serve instanceof LosslessSessions ? this.#serve : undefined,
      random: env.random,
      methods: optionWords(options.get('auth_service_required')).map((word) => AuthMethod[word as keyof typeof AuthMethod]),
      modes: connection.mustEncrypt ? [Mode.secure] : modes,
      onRefused: (why) => this.#warn(connection, why),
    }
  }

  #open(connection: Connection, input: ByteQueue, established: HandshakeResult): void {
    const { env, also } = this.#parts
    const serve = established.dialled === also?.self ? also.serve : this.#serve
    const { isGood, wrapHandler: around } = established.authResult
    const session = new OpenSession(this.#host, connection, input, established)
    this.#sessions.set(session, isGood)
    if (isGood) this.#ticketCheck ??= env.timers.every(TICKET_CHECK_MS, () => this.#endExpired())
    if (typeof serve === 'function') session.start(around?.(serve) ?? serve)
    else session.start(() => serve.attach(session, established.lossless))
  }

  /** Closes connections whose ticket has expired. The client reconnects with its current ticket. */
  #endExpired(): void {
    for (const [session, isGood] of this.#sessions) {
      if (isGood?.() === false) session.end('expired', new SepiolaError('ESTALE', `the ticket of ${session.peer.name} has expired`))
    }
  }

  /**
   * Logs why a client was rejected, because Ceph clients print almost nothing about it. The rate is limited so that retries do not flood
   * the log.
   */
  #warn({ remote }: Pick<Connection, 'remote'>, why: string): void {
    const nowMs = this.#parts.env.clock.monotonic()
    if (nowMs < this.#silentUntilMs) return
    this.#silentUntilMs = nowMs + WARN_EVERY_MS
    this.#parts.log.warn({ from: remote }, `rejected a Ceph client: ${why}`)
  }
}
