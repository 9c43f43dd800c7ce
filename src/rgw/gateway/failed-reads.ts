// Records the loss behind a read that has missed a head, a stripe or a master key, which raises the health error (losses.ts).
// The OSDs report only the data that they have and cannot read.

import { Lock } from '../../env/mod.ts'
import type { Store } from '../service/store.ts'

/** A key is examined once in this time, however often clients retry. */
const PERIOD_MS = 60_000
/** The number of keys that are examined in that time. A bucket check finds the others. */
const KEYS_MAX = 1000

export class FailedReads {
  readonly #store: Store
  readonly #seen = new Set<string>()
  #sinceMs = Number.NEGATIVE_INFINITY
  readonly #examinations = new Lock()
  #waiting = 0

  constructor(store: Store) {
    this.#store = store
  }

  note(bucket: string, key: string): void {
    const { env, log, pools } = this.#store.context
    // Ceph's OSDs do not report loss records.
    if (pools.kind === 'ceph') return
    if (env.clock.monotonic() - this.#sinceMs >= PERIOD_MS) {
      this.#sinceMs = env.clock.monotonic()
      this.#seen.clear()
    }
    const id = `${bucket}/${key}`
    if (this.#seen.has(id) || Math.max(this.#seen.size, this.#waiting) >= KEYS_MAX) return
    this.#seen.add(id)
    this.#waiting++
    void this.#examinations
      .run(async () => (await import('../service/admin/data-check.ts')).recordLosses(this.#store, bucket, key))
      .catch((error: unknown) => log.warn({ bucket, key, err: String(error) }, 'cannot record the loss of an object'))
      .then(() => void this.#waiting--)
  }
}
