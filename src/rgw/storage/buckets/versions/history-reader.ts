// Reads the history that a change of a key starts from. A key without a history starts from its object from before versioning, if it has
// one. That object is read only after all unversioned writes to the key have finished.
//
// A change that only adds a version can instead start from what this gateway has last written, because its guard detects any later change.
import { allEnded, unless } from '../../../../base/mod.ts'
import { sleep } from '../../../../env/mod.ts'
import type { StoreContext } from '../context.ts'
import { firstHistory, type History, type HistoryQuery, readHistory } from '../history.ts'
import { type BucketIndex, pendingEntries } from '../index/index.ts'
import { VERSION_KIND } from '../index/pending.ts'
import { isAbandoned, readSessions } from '../index/sessions.ts'
import { type Bucket, historyName } from '../layout.ts'

const BUCKETS_MAX = 4096
const REMEMBERED_MAX = 1000

export class HistoryReader {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  /** The IDs of newly versioned buckets in which all unversioned writes are known to have finished. */
  readonly #settled = new Set<string>()
  readonly #remembered = new Map<string, History>()
  /** Whether the latest key had no history. New keys usually come in a series, so both reads of the next key are sent together. */
  #expectsNewKey = true

  constructor(context: StoreContext, index: BucketIndex) {
    this.#context = context
    this.#index = index
  }

  /** Returns the history as this gateway has last written it. It may be outdated, and shows only the newest versions and the sums. */
  recall({ id }: Bucket, key: string): History | undefined {
    return this.#remembered.get(historyName(id, key))
  }

  /** @param written undefined if the history's state is not known. */
  remember({ id }: Bucket, key: string, written: Pick<History, 'version' | 'newest' | 'sums'> | undefined): void {
    const name = historyName(id, key)
    if (this.#remembered.size >= REMEMBERED_MAX) this.#remembered.clear()
    if (!written?.sums) return void this.#remembered.delete(name)
    const { version, newest, sums } = written
    this.#remembered.set(name, { version, newest: newest.slice(0, 3), sums, nullVersion: undefined, named: undefined, uploaded: undefined })
  }

  async read(bucket: Bucket, key: string, query: HistoryQuery): Promise<History> {
    const reading = readHistory(this.#context, bucket.id, key, query)
    const early = this.#expectsNewKey && this.#isSettled(bucket) ? firstHistory(this.#context, bucket.id, key) : undefined
    if (early) await allEnded([reading, early])
    const history = await reading
    this.#expectsNewKey = !history
    if (history) return history
    // If the bucket has been deleted, the change's pending entry is refused.
    while (!early && (await unless(this.#isUnversionedWritePending(bucket, key), 'ENOENT'))) {
      await this.#index.flush(bucket)
      await sleep(this.#context.env.timers, this.#context.limits.completeLingerMs)
    }
    const now = await (early ?? firstHistory(this.#context, bucket.id, key))
    const named = now.newest.find((version) => version.id === query.id)
    return { ...now, named, newer: query.olderThan === 'null' ? now.nullVersion : undefined }
  }

  #isSettled({ id, versionedMs }: Bucket): boolean {
    const { env, limits } = this.#context
    return env.clock.now() - versionedMs > 2 * limits.pendingStaleMs || this.#settled.has(id)
  }

  async #isUnversionedWritePending(bucket: Bucket, key: string): Promise<boolean> {
    if (this.#isSettled(bucket)) return false
    const { env, limits } = this.#context
    // A session is read first, because it is closed only after its pending entries have been written.
    if ((await readSessions(this.#context, bucket.id)).some((session) => !isAbandoned(this.#context, session))) return true
    // A closed bucket admits no further unversioned write, so a look at all its keys holds for good.
    let isSettled = bucket.closed
    const range = { prefix: isSettled ? '' : `${key}\u0000`, after: '' }
    for await (const pending of pendingEntries(this.#context, bucket.id, range)) {
      if (pending.op === VERSION_KIND || env.clock.now() - pending.startedMs >= limits.pendingStaleMs) continue
      if (pending.key === key) return true
      isSettled = false
    }
    if (this.#settled.size >= BUCKETS_MAX) this.#settled.clear()
    if (isSettled) this.#settled.add(bucket.id)
    return false
  }
}
