// Attempts: limits the failed sign-in attempts of each client address for each account. Many people can share an address, so
// the mistakes of one person must not lock out the others.
import { hash } from 'node:crypto'
import { addressOf, type Call, HttpError } from './route.ts'

export const WRONG_MAX = 10
export const WRONG_WITHIN_MS = 60_000
const COUNTERS_MAX = 65_536

export class Attempts {
  /** The times of failed and undecided attempts, by the hash of an address and an account. */
  readonly #times = new Map<string, number[]>()

  /**
   * Runs `verify`, which fails an attempt by throwing HttpError 401. An attempt counts until it is decided, so that concurrent guesses
   * cannot exceed the limit.
   * @throws HttpError 429, and any error of `verify`.
   */
  async limit<T>(call: Call, account: string, verify: () => Promise<T>): Promise<T> {
    const counter = hash('sha256', `${addressOf(call)} ${account}`, 'base64')
    const now = Date.now()
    const times = (this.#times.get(counter) ?? []).filter((at) => now - at < WRONG_WITHIN_MS)
    if (times.length >= WRONG_MAX) {
      const seconds = Math.ceil((Math.min(...times) + WRONG_WITHIN_MS - now) / 1000)
      call.response.setHeader('retry-after', seconds)
      throw new HttpError(429, `too many failed sign-in attempts; try again in ${seconds} s`)
    }
    const [oldest = ''] = this.#times.keys()
    if (this.#times.size >= COUNTERS_MAX) this.#times.delete(oldest)
    this.#times.set(counter, [...times, now])
    try {
      const verified = await verify()
      this.#forget(counter, now)
      return verified
    } catch (error) {
      if (!(error instanceof HttpError && error.status === 401)) this.#forget(counter, now)
      throw error
    }
  }

  #forget(counter: string, at: number): void {
    const times = this.#times.get(counter) ?? []
    if (times.includes(at)) times.splice(times.indexOf(at), 1)
    if (times.length === 0) this.#times.delete(counter)
  }
}
