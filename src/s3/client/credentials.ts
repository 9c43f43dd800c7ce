// Holds the credentials of a client, and renews them shortly before they expire or after the server has refused them.
import type { Env } from '../../env/mod.ts'
import type { S3Credentials, S3Endpoint } from './types.ts'

const RENEW_BEFORE_MS = 5 * 60_000
/** The least time between two renewals that no refusal has caused. */
const PAUSE_MS = 1000

export class Credentials {
  readonly #clock: Env['clock']
  readonly #source: S3Endpoint['renew']
  #current: S3Credentials
  #renewAtMs = 0
  #renewal: Promise<void> | undefined

  constructor(clock: Env['clock'], endpoint: S3Endpoint) {
    this.#clock = clock
    this.#source = endpoint.renew
    this.#current = endpoint
    this.#planRenewal()
  }

  /** @throws S3CredentialsError if they have expired and cannot be renewed. */
  async get(): Promise<S3Credentials> {
    if (this.#source && this.#clock.now() >= this.#renewAtMs) {
      await this.#renew().catch((error: unknown) => {
        if (this.#clock.now() >= (this.#current.expiresMs ?? 0)) throw error
      })
    }
    return this.#current
  }

  /** @returns whether the refused credentials have been replaced. @throws S3CredentialsError. */
  async replace(refused: S3Credentials): Promise<boolean> {
    if (this.#current === refused) await this.#renew()
    return (['accessKey', 'secretKey', 'sessionToken'] as const).some((name) => this.#current[name] !== refused[name])
  }

  /** Requests that run at the same time share one renewal. */
  #renew(): Promise<void> {
    this.#renewal ??= (async () => {
      this.#current = (await this.#source?.()) ?? this.#current
    })().finally(() => {
      this.#renewal = undefined
      this.#planRenewal()
    })
    return this.#renewal
  }

  /** A source may return the same credentials until they expire, so each further attempt waits for half of the remaining time. */
  #planRenewal(): void {
    const now = this.#clock.now()
    const leftMs = (this.#current.expiresMs ?? Number.POSITIVE_INFINITY) - now
    this.#renewAtMs = now + Math.max(leftMs - RENEW_BEFORE_MS, leftMs / 2, PAUSE_MS)
  }
}
