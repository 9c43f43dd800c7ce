// The cache of a client's or daemon's tickets and, for daemons, of the service secrets that open other entities' tickets.
// Lifetimes are measured on the monotonic clock from the time of receipt, so a wrong wall clock does not expire them early.
import { type MessageBody, pb } from '../../../proto/mod.ts'
import { type EntityName, type Logger, ownCopy, parseEntity, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { openSealed, openTicket, ticketSecretId } from '../auth/sealing.ts'
import type { AuthServer, Credential } from '../types.ts'

interface CachedTicket {
  readonly ticket: Uint8Array
  readonly sessionKey: Uint8Array
  readonly until: number // monotonic
  refused: boolean
}
/** The tolerated clock skew between the cluster's machines. */
const SKEW_MS = 300_000
const LIFETIME_MIN_MS = 60_000
const RENEW_MIN_MS = 500
const RENEW_MAX_MS = 1_800_000

/** The entity's key has no capabilities for a service, so a retry cannot help. */
export class NoCapabilities extends SepiolaError {}

export class TicketCache {
  readonly #env: Env
  readonly #name: EntityName
  #secret: Uint8Array
  readonly #log: Logger
  /** Requests new tickets from the monitors. */
  readonly #fetch: () => void
  readonly #held = new Map<string, CachedTicket>()
  readonly #secrets = new Map<number, { readonly secret: Uint8Array; readonly until: number }>()
  readonly #waiting = new Map<string, { resolve(held: CachedTicket): void; reject(error: Error): void }[]>()

  constructor(env: Env, name: EntityName, secret: Uint8Array, log: Logger, fetch: () => void) {
    this.#env = env
    this.#name = name
    this.#secret = secret
    this.#log = log
    this.#fetch = fetch
  }

  /** Switches to the entity's new key. Tickets obtained with the old key remain valid. */
  useSecret(secret: Uint8Array): void {
    this.#secret = secret
  }

  /** Stores the tickets and secrets in a reply. @returns the delay in milliseconds until they should be renewed. */
  take(reply: MessageBody<'AuthTickets'>, requested: readonly string[] = []): number {
    const monotonic = this.#env.clock.monotonic()
    let shortest = RENEW_MAX_MS * 2
    for (const t of reply.tickets) {
      const sessionKey = openSealed(this.#secret, t.sessionKeySealed ?? new Uint8Array(0))
      if (!sessionKey || !t.service || !t.blob) {
        this.#log.warn({ service: t.service }, 'ignoring a ticket that cannot be opened with this key')
        continue
      }
      const lifetime = t.validForMs || this.#untilMs(t.expiresMs)
      shortest = Math.min(shortest, lifetime)
      const held: CachedTicket = { ticket: ownCopy(t.blob), sessionKey: ownCopy(sessionKey), until: monotonic + lifetime, refused: false }
      this.#held.set(t.service, held)
      for (const waiter of this.#waiting.get(t.service) ?? []) waiter.resolve(held)
      this.#waiting.delete(t.service)
    }
    // The monitors issue no ticket for a service for which the key has no capabilities.
    for (const [service, waiters] of this.#waiting) {
      if (!requested.includes(service) || reply.tickets.some((t) => t.service === service)) continue
      this.#waiting.delete(service)
      for (const waiter of waiters) waiter.reject(new NoCapabilities('EPERM', `${this.#name} has no ${service} capabilities`))
    }
    this.#takeSecrets(reply.serviceSecretsSealed)
    return Math.min(RENEW_MAX_MS, Math.max(RENEW_MIN_MS, shortest / 2))
  }

  /** A fallback for monitors that do not send a validity period. */
  #untilMs(expiresMs: number | null | undefined): number {
    return Math.max(LIFETIME_MIN_MS, (expiresMs ?? 0) - this.#env.clock.now())
  }
  #takeSecrets(sealed: Uint8Array): void {
    if (sealed.length === 0) return
    const text = openSealed(this.#secret, sealed)
    if (!text) {
      this.#log.warn({}, 'ignoring service secrets that cannot be opened with this key')
      return
    }
    const own = parseEntity(this.#name)?.type
    this.#secrets.clear()
    for (const s of pb.ServiceSecrets.decode(text).secrets) {
      if (s.service !== own || !s.secretId || !s.secret || s.secret.length < 16) continue
      this.#secrets.set(s.secretId, {
        secret: ownCopy(s.secret),
        until: this.#env.clock.monotonic() + (s.validForMs || 2 * this.#untilMs(s.expiresMs)),
      })
    }
  }

  async credentialFor(service: string): Promise<Credential> {
    const held = this.#held.get(service)
    const usable = held && !held.refused && held.until > this.#env.clock.monotonic()
    const { ticket, sessionKey } = usable ? held : await this.#wait(service)
    return { kind: 'ticket', name: this.#name, ticket, sessionKey }
  }
  #wait(service: string): Promise<CachedTicket> {
    this.#fetch()
    return new Promise((resolve, reject) => {
      const waiting = this.#waiting.get(service) ?? []
      waiting.push({ resolve, reject })
      this.#waiting.set(service, waiting)
    })
  }
  refused(service: string, credential: Credential): void {
    const held = this.#held.get(service)
    if (!held || credential.kind !== 'ticket' || held.ticket !== credential.ticket) return
    held.refused = true
    this.#fetch()
  }

  openTicket(blob: Uint8Array): ReturnType<AuthServer['openTicket']> {
    const id = ticketSecretId(blob)
    const newest = Math.max(0, ...this.#secrets.keys())
    if (id !== undefined && id > newest) {
      this.#fetch()
      throw new SepiolaError('EAGAIN', 'the service secret for this ticket has not been received yet')
    }
    const { clock } = this.#env
    const nowMs = clock.now() - SKEW_MS
    const isKnown = (): boolean => id !== undefined && (this.#secrets.get(id)?.until ?? 0) > clock.monotonic()
    const ticket = isKnown() ? openTicket((secretId) => this.#secrets.get(secretId)?.secret, blob, nowMs) : undefined
    if (!ticket) return undefined
    const until = clock.monotonic() + ticket.expiresMs - nowMs
    return { ...ticket, isGood: () => isKnown() && clock.monotonic() < until }
  }

  close(): void {
    for (const waiters of this.#waiting.values()) {
      for (const w of waiters) w.reject(new SepiolaError('ESHUTDOWN', 'the connection to the monitors has been closed'))
    }
    this.#waiting.clear()
  }
}
