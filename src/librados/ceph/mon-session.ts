// The session with one of Ceph's monitors. It dials several monitors and keeps the first that authenticates the client. When that session
// breaks or falls silent, it searches again. It also renews the client's tickets.
import { cephKeySecret, EMPTY_BYTES, hostPort, SepiolaError } from '../../base/mod.ts'
import { AuthMethod, type ClientAddress, Credentials, type DialledSession, dial, Mode, Refusal } from '../../ceph/client.ts'
import { decode, EntityKind, encode } from '../../ceph/encoding/mod.ts'
import { AUTH, AUTH_REPLY, type CephMessage, type CephSessionHandler } from '../../ceph/mod.ts'
import type { Endpoint, TimerHandle } from '../../env/mod.ts'
import { cephKeyOf } from '../../msg/mod.ts'
import type { ClientInstance } from '../ports/ports.ts'
import type { CephAccess } from './access.ts'

/** The number of monitors that are dialled in one round, and the bounds of the time between rounds. */
const PARALLEL = 3
const ROUND_FIRST_MS = 100
const ROUND_MAX_MS = 2000
/** The interval of keepalives and of the check for due tickets. */
const TICK_MS = 1000
const SILENT_TICKS_MAX = 8

export interface MonSessionEvents {
  /** A new session has begun. The monitor knows nothing of earlier requests and subscriptions. */
  onOpen(session: DialledSession): void
  /** An exception ends the session. */
  onMessage(message: CephMessage): void
  /** Every monitor has refused the client. The search continues. */
  onRefused(error: SepiolaError): void
}

const secretOf = (key: Uint8Array | undefined): Uint8Array => (key ? cephKeySecret(cephKeyOf(key)) : EMPTY_BYTES)

export class MonSession {
  readonly address: ClientAddress
  credentials: Credentials
  /** The addresses in the newest monitor map. */
  known: readonly Endpoint[] = []
  /** The most informative failure of the current search. */
  lastError: Error | undefined
  /** Set once every monitor that answers has refused the client, until one accepts it. */
  refusal: SepiolaError | undefined
  readonly #instance: ClientInstance
  readonly #access: CephAccess
  readonly #events: MonSessionEvents
  #secret: Uint8Array
  #session: DialledSession | undefined
  /** The attempts in progress by address, each with the function that cancels it. */
  readonly #attempts = new Map<string, () => void>()
  readonly #refusals = new Set<string>()
  #untried: Endpoint[] = []
  #roundMs = ROUND_FIRST_MS
  #timer: TimerHandle | undefined
  #isRenewing = false

  constructor(instance: ClientInstance, access: CephAccess, events: MonSessionEvents) {
    this.#instance = instance
    this.#access = access
    this.#events = events
    this.address = { nonce: instance.nonce, host: undefined }
    this.#secret = secretOf(access.key)
    this.credentials = this.#newCredentials()
  }

  get current(): DialledSession | undefined {
    return this.#session
  }

  /** Closes the current session, if any, and looks for a monitor. */
  search(): void {
    this.stop()
    this.#refusals.clear()
    this.refusal = undefined
    this.#untried = []
    this.#round()
  }
  stop(): void {
    this.#timer?.cancel()
    for (const cancel of this.#attempts.values()) cancel()
    this.#attempts.clear()
    this.#session?.close()
    this.#session = undefined
  }
  /** Starts again with another key, and therefore with a new global id. */
  useKey(key: Uint8Array): void {
    this.#secret = secretOf(key)
    this.credentials = this.#newCredentials()
    this.search()
  }

  /** Opens a further session with one monitor. It has a global id of its own. @returns a function that cancels the attempt. */
  dialAside(at: Endpoint, handlers: Parameters<typeof dial>[3]): () => void {
    return this.#dial(at, this.#newCredentials(), handlers)
  }

  #newCredentials(): Credentials {
    const { env, name } = this.#instance
    return new Credentials(env, name.slice(name.indexOf('.') + 1), this.#secret)
  }
  #dial(at: Endpoint, credentials: Credentials, handlers: Parameters<typeof dial>[3]): () => void {
    const terms = {
      self: this.address,
      peerKind: EntityKind.mon,
      methods: this.#access.authMethods.map((name) => AuthMethod[name]),
      modes: this.#access.monModes.map((name) => Mode[name]),
      authenticate: (method: number) => credentials.withMonitor(method),
    }
    return dial(this.#instance.env, { ...at, nonce: 0 }, terms, handlers)
  }

  /** The initial addresses stay in use, because a monitor can be reachable under another address than its map has. */
  #candidates(): Endpoint[] {
    return [...new Map([...this.known, ...this.#access.monitors].map((at) => [hostPort(at), at])).values()]
  }
  #round(): void {
    if (this.#untried.length === 0) this.#untried = this.#candidates().filter((at) => !this.#attempts.has(hostPort(at)))
    for (let n = 0; n < PARALLEL; n++) this.#tryNext()
    this.#timer = this.#instance.env.timers.after(this.#roundMs, () => this.#round())
    this.#roundMs = Math.min(2 * this.#roundMs, ROUND_MAX_MS)
  }
  #tryNext(): void {
    if (this.#untried.length === 0) return
    const [at] = this.#untried.splice(this.#instance.env.random.below(this.#untried.length), 1) as [Endpoint]
    const name = hostPort(at)
    const credentials = this.credentials.copy()
    const cancel = this.#dial(at, credentials, {
      onOpen: (session) => this.#adopt(session, credentials),
      onFailure: (error) => {
        this.#attempts.delete(name)
        this.#tryNext()
        this.#failed(name, error)
      },
    })
    this.#attempts.set(name, cancel)
  }
  #failed(name: string, error: SepiolaError): void {
    this.#instance.log.debug({ monitor: name, error: error.message }, 'cannot connect to a monitor')
    if (error instanceof Refusal) {
      const { missingKey } = this.#access
      this.#refusals.add(name)
      this.lastError = missingKey && error.code === 'EACCES' ? new Refusal('EACCES', `${error.message} (${missingKey})`) : error
    } else if (this.#refusals.size === 0) this.lastError = error
    // An address that does not answer must not turn a refusal into a timeout.
    if (this.#refusals.size === 0 || this.#attempts.size > 0 || this.#untried.length > 0) return
    this.refusal = this.lastError as Refusal
    this.#events.onRefused(this.refusal)
  }

  #adopt(session: DialledSession, credentials: Credentials): CephSessionHandler {
    this.stop()
    this.#instance.log.debug({ monitor: session.peer.name, globalId: credentials.globalId }, 'connected to a monitor')
    this.#session = session
    this.refusal = undefined
    this.credentials = credentials
    this.#isRenewing = false
    let [arrivals, silentTicks] = [session.arrivals, 0]
    this.#timer = this.#instance.env.timers.every(TICK_MS, () => {
      this.#roundMs = ROUND_FIRST_MS
      this.lastError = undefined
      silentTicks = session.arrivals === arrivals ? silentTicks + 1 : 0
      arrivals = session.arrivals
      if (silentTicks >= SILENT_TICKS_MAX) return this.#lose(new SepiolaError('ETIMEDOUT', `${session.peer.name} is not responding`))
      session.keepAlive()
      this.#isRenewing = false
      this.renewTickets()
    })
    this.#events.onOpen(session)
    this.renewTickets()
    return {
      onMessage: (message) => (message.type === AUTH_REPLY.type ? this.#takeTickets(message) : this.#events.onMessage(message)),
      onEnd: (_, error) => this.#lose(error),
    }
  }
  /** A session that ends before its first tick is replaced after a growing delay, so that a monitor that drops the client is not flooded. */
  #lose(error: Error | undefined): void {
    this.#instance.log.debug({ error: error?.message }, 'lost the session with a monitor')
    this.stop()
    this.lastError = error
    this.#timer = this.#instance.env.timers.after(this.#roundMs - ROUND_FIRST_MS, () => this.search())
  }

  /** Requests the tickets that are due, at most once in a tick. */
  renewTickets(): void {
    const payload = this.#session && !this.#isRenewing ? this.credentials.renewal() : undefined
    if (!payload) return
    this.#isRenewing = true
    this.#session?.send(AUTH, 0, encode(AUTH.front, { method: AuthMethod.cephx, payload }))
  }
  /** @throws SepiolaError, which ends the session. The next session then authenticates with the key. */
  #takeTickets({ front }: CephMessage): void {
    const { result, payload } = decode(AUTH_REPLY.front, front)
    if (result < 0) throw new SepiolaError('EACCES', 'the monitor has refused to renew the tickets')
    this.credentials.takeTickets(payload)
  }
}
