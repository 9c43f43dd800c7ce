// Attempts: limits the failed sign-in attempts of each client address.
import { addressOf, type Call, HttpError } from './route.ts'

export const WRONG_MAX = 10
export const WRONG_WITHIN_MS = 60_000
const ADDRESSES_MAX = 4096

export class Attempts {
  /** The times of failed and undecided attempts, by client address. */
  readonly #times = new Map<string, number[]>()

  /**
   * Runs `verify`, which fails an attempt by throwing HttpError 401. An attempt counts until it is decided, so that concurrent guesses
   * cannot exceed the limit.
   * @throws HttpError 429, and any error of `verify`.
   */
  async limit<T>(call: Call, verify: () => Promise<T>): Promise<T> {
    const address = addressOf(call)
    const now = Date.now()
    const times = (this.#times.get(address) ?? []).filter((at) => now - at < WRONG_WITHIN_MS)
    if (times.length >= WRONG_MAX) {
      const seconds = Math.ceil((Math.min(...times) + WRONG_WITHIN_MS - now) / 1000)
      call.response.setHeader('retry-after', seconds)
      throw new HttpError(429, `too many failed sign-in attempts; try again in ${seconds} s`)
    }
    const [oldest = ''] = this.#times.keys()
    if (this.#times.size >= ADDRESSES_MAX) this.#times.delete(oldest)
    this.#times.set(address, [...times, now])
    try {
      const verified = await verify()
      this.#forget(address, now)
      return verified
    } catch (error) {
      if (!(error instanceof HttpError && error.status === 401)) this.#forget(address, now)
      throw error
    }
  }

  #forget(address: string, at: number): void {
    const times = this.#times.get(address) ?? []
    if (times.includes(at)) times.splice(times.indexOf(at), 1)
    if (times.length === 0) this.#times.delete(address)
  }
}
