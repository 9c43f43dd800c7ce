// The replies that recovery is waiting for, keyed by kind, OSD and object. A new interval drops them all.

import type { PgInterval } from '../common/interval.ts'
import type { RecoveryHost } from './host.ts'

export class PendingReplies {
  readonly #pg: RecoveryHost
  readonly #replies = new Map<string, (reply: never) => void>()

  constructor(pg: RecoveryHost) {
    this.#pg = pg
  }
  reset(): void {
    this.#replies.clear()
  }
  /** Returns a promise for a reply. It never resolves if `interval` ends first. */
  expect<T>(key: string, interval: PgInterval): Promise<T> {
    return new Promise((resolve) => {
      if (interval === this.#pg.interval) this.#replies.set(key, resolve as (reply: never) => void)
    })
  }
  deliver(key: string, reply: unknown): void {
    const resolve = this.#replies.get(key)
    if (!resolve) return
    this.#replies.delete(key)
    resolve(reply as never)
  }
}
