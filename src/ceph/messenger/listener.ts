// A daemon's door for Ceph's clients: takes the connections that the port hands on through their handshakes, and keeps the sessions.
import { AssertionFailed, type Logger, type Options, optionWords, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Connection, Env, TimerHandle } from '../../env/mod.ts'
import { ByteQueue, type OtherProtocol } from '../../msg/mod.ts'
import { type Authenticator, AuthMethod } from '../auth/types.ts'
import type { ServeCeph } from '../types.ts'
import { HANDSHAKE_BYTES_MAX, Handshake, type HandshakeResult, type HandshakeTerms, Mode, REJECT_DELAY_MS } from './handshake.ts'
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
  readonly serve: ServeCeph
  readonly v1Redirect?: HandshakeTerms['v1Redirect']
  /** As the messenger's: large data is to be stored. */
  readonly dataStays?: boolean
  /** A second daemon on this port, with a nonce of its own. */
  readonly also?: Pick<CephListenerOptions, 'self' | 'auth' | 'serve'>
}

export class CephListener implements OtherProtocol {
  /** Of both versions. */
  readonly banner = utf8('ceph v')
  readonly #parts: CephListenerOptions
  readonly #host: SessionHost
  /** Oldest first. */
  readonly #handshakes = new Set<Connection>()
  /** With the check of the ticket that each has shown. */
  readonly #sessions = new Map<OpenSession, (() => boolean) | undefined>()
  #ticketCheck: TimerHandle | undefined
  #silentUntilMs = Number.NEGATIVE_INFINITY

  constructor(parts: CephListenerOptions) {
    this.#parts = parts
    this.#host = {
      timers: parts.env.timers,
      frameBytesMax: parts.options.get('ms_max_frame_bytes'),
      queueBytesMax: parts.options.get('ms_max_send_queue_bytes'),
      ended: (session, reason, error) => {
        this.#sessions.delete(session)
        if (reason === 'bad-frame' || reason === 'queue-full')
          this.#warn(session.peer, (error instanceof SepiolaError ? error.message : error?.stack) ?? reason)
      },
    }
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
    const goOn = (): void => {
      if (!this.#handshakes.has(connection)) return
      try {
        if (!options.get('ms_ceph_protocol')) throw new SepiolaError('EOPNOTSUPP', "Ceph's protocol is turned off (ms_ceph_protocol)")
        const { value } = steps.next()
        pause = typeof value === 'number' ? env.timers.after(value, goOn) : undefined
        if (typeof value !== 'object') return
        done()
        this.#open(connection, input, value)
      } catch (error) {
        if (error instanceof AssertionFailed) throw error
        this.#warn(connection, (error as Error).message)
        pause = env.timers.after(REJECT_DELAY_MS, () => this.#cut(connection))
      }
    }
    // The oldest has had its time; whoever holds connections open does not keep others out.
    const [oldest] = this.#handshakes
    if (oldest && this.#handshakes.size >= HANDSHAKES_MAX) this.#cut(oldest)
    this.#handshakes.add(connection)
    connection.onClose = done
    connection.onData = (chunk) => {
      input.push(chunk)
      received += chunk.length
      if (received > HANDSHAKE_BYTES_MAX) this.#cut(connection)
      else if (!pause) goOn()
    }
    connection.onData(first)
  }

  close(): void {
    this.#ticketCheck?.cancel()
    for (const connection of this.#handshakes) this.#cut(connection)
    for (const session of this.#sessions.keys()) session.close()
  }

  #cut(connection: Connection): void {
    this.#handshakes.delete(connection)
    connection.destroy()
  }

  #terms(connection: Connection): HandshakeTerms {
    const { env, options, self, auth, also, v1Redirect: signpost } = this.#parts
    const modes = optionWords(options.get('ms_service_mode')).map((word) => Mode[word as keyof typeof Mode])
    return {
      self,
      auth,
      also,
      v1Redirect: signpost,
      random: env.random,
      methods: optionWords(options.get('auth_service_required')).map((word) => AuthMethod[word as keyof typeof AuthMethod]),
      modes: connection.mustEncrypt ? [Mode.secure] : modes,
      onRefused: (why) => this.#warn(connection, why),
    }
  }

  #open(connection: Connection, input: ByteQueue, established: HandshakeResult): void {
    const { env, also } = this.#parts
    const { serve } = established.dialled === also?.self ? also : this.#parts
    const { isGood, wrapHandler: around } = established.authResult
    const session = new OpenSession(this.#host, connection, input, established)
    this.#sessions.set(session, isGood)
    if (isGood) this.#ticketCheck ??= env.timers.every(TICKET_CHECK_MS, () => this.#endExpired())
    session.start(around?.(serve) ?? serve)
  }

  /** A session lasts no longer than its ticket; the client comes again with the one that it has by now. */
  #endExpired(): void {
    for (const [session, isGood] of this.#sessions) {
      if (isGood?.() === false) session.end('expired', new SepiolaError('ESTALE', `the ticket of ${session.peer.name} has run out`))
    }
  }

  /** Ceph's clients print next to nothing of why they do not get in, so the log has it; clients that keep trying do not fill it. */
  #warn({ remote }: Pick<Connection, 'remote'>, why: string): void {
    const nowMs = this.#parts.env.clock.monotonic()
    if (nowMs < this.#silentUntilMs) return
    this.#silentUntilMs = nowMs + WARN_EVERY_MS
    this.#parts.log.warn({ from: remote }, `a Ceph client is turned away: ${why}`)
  }
}
