// The tickets a daemon or client holds, and (for daemons) the service secrets under which others' tickets are opened.
// Lifetimes count on the monotonic clock from when they came, so that a clock that is off does not expire them at once.
import { type MessageBody, pb } from '../../../proto/mod.ts'
import { type EntityName, type Logger, parseEntity, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { openSealed, openTicket, ticketSecretId } from '../auth/sealing.ts'
import type { AuthServer, Credential } from '../types.ts'

interface CachedTicket {
  readonly ticket: Uint8Array
  readonly sessionKey: Uint8Array
  readonly until: number // monotonic
  refused: boolean
}
/** Clocks of the cluster's machines may differ by this much. */
const SKEW_MS = 300_000
const LIFETIME_MIN_MS = 60_000
const RENEW_MIN_MS = 500
const RENEW_MAX_MS = 1_800_000

export class TicketCache {
  readonly #env: Env
  readonly #name: EntityName
  #secret: Uint8Array
  readonly #log: Logger
  /** Asks the monitors for new ones. */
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

  /** The entity's key has been replaced; what it has got under the last one stays good. */
  useSecret(secret: Uint8Array): void {
    this.#secret = secret
  }

  /** @returns after how long to ask again, ms. */
  take(reply: MessageBody<'AuthTickets'>): number {
    const monotonic = this.#env.clock.monotonic()
    let shortest = RENEW_MAX_MS * 2
    for (const t of reply.tickets) {
      const sessionKey = openSealed(this.#secret, t.sessionKeySealed ?? new Uint8Array(0))
      if (!sessionKey || !t.service || !t.blob) {
        this.#log.warn({ service: t.service }, 'a ticket came that is not for this key')
        continue
      }
      const lifetime = t.validForMs || this.#untilMs(t.expiresMs)
      shortest = Math.min(shortest, lifetime)
      // Copies: what came is a view into a receive buffer.
      const held: CachedTicket = { ticket: t.blob.slice(), sessionKey: sessionKey.slice(), until: monotonic + lifetime, refused: false }
      this.#held.set(t.service, held)
      for (const waiter of this.#waiting.get(t.service) ?? []) waiter.resolve(held)
      this.#waiting.delete(t.service)
    }
    this.#takeSecrets(reply.serviceSecretsSealed)
    return Math.min(RENEW_MAX_MS, Math.max(RENEW_MIN_MS, shortest / 2))
  }

  /** For monitors that tell no length of time. */
  #untilMs(expiresMs: number | null | undefined): number {
    return Math.max(LIFETIME_MIN_MS, (expiresMs ?? 0) - this.#env.clock.now())
  }
  #takeSecrets(sealed: Uint8Array): void {
    if (sealed.length === 0) return
    const text = openSealed(this.#secret, sealed)
    if (!text) {
      this.#log.warn({}, 'service secrets came that are not for this key')
      return
    }
    const own = parseEntity(this.#name)?.type
    this.#secrets.clear()
    for (const s of pb.ServiceSecrets.decode(text).secrets) {
      if (s.service !== own || !s.secretId || !s.secret || s.secret.length < 16) continue
      this.#secrets.set(s.secretId, {
        secret: s.secret.slice(),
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
      throw new SepiolaError('EAGAIN', 'the service secret of this ticket has not come yet')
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
      for (const w of waiters) w.reject(new SepiolaError('ESHUTDOWN', 'the link to the monitors is closed'))
    }
    this.#waiting.clear()
  }
}
