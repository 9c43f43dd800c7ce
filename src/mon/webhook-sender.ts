// Delivers the events of the health webhook while this monitor is the leader, one at a time (core/health/webhook.ts).
import type { Env } from '../env/mod.ts'
import type { WebhookService } from './core/health/webhook.ts'

/**
 * Posts a JSON body, and gives up when the signal aborts.
 * @param token a bearer token, or ''.
 * @returns the HTTP status.
 */
export type PostJson = (url: string, token: string, body: string, signal: AbortSignal) => Promise<number>

const TIMEOUT_MS = 10_000

export class WebhookSender {
  readonly #env: Env
  readonly #service: WebhookService
  readonly #post: PostJson
  #attempt: AbortController | undefined

  constructor(env: Env, service: WebhookService, post: PostJson) {
    this.#env = env
    this.#service = service
    this.#post = post
  }

  /** Sends the next event if one is due. It never rejects. */
  async poll(): Promise<void> {
    const { clock, timers } = this.#env
    const delivery = this.#attempt ? undefined : this.#service.due(clock.monotonic())
    if (!delivery) return
    const attempt = new AbortController()
    this.#attempt = attempt
    const timer = timers.after(TIMEOUT_MS, () => attempt.abort())
    const why = await this.#post(delivery.url, delivery.token, delivery.body, attempt.signal).then(
      (status) => (status >= 200 && status < 300 ? undefined : `the reply had HTTP status ${status}`),
      // An error's message may quote the URL, so only its code is kept.
      ({ code }: { code?: unknown }) =>
        attempt.signal.aborted ? `no reply within ${TIMEOUT_MS / 1000} s` : `the request failed (${String(code ?? 'EIO')})`,
    )
    timer.cancel()
    this.#attempt = undefined
    this.#service.attempted(delivery, why, clock.monotonic())
  }

  abort(): void {
    this.#attempt?.abort()
  }
}
