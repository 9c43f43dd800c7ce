// Repairs what a killed gateway of format 3 has left, which did not log its bucket changes: names in the wrong list, buckets in no list,
// and buckets whose deletion had only begun. Once the cluster has been finalized and audited, an audit costs one read.
import { forEachLimit, fromUtf8 } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { allEntries, EVEN_IF_FULL, objectExists } from '../../common/rados.ts'
import { readChanges } from './bucket-changes.ts'
import type { Buckets } from './buckets.ts'
import type { StoreContext } from './context.ts'
import { createIndex } from './index/shards/lifetime.ts'
import { BUCKET_CHANGES, pendingName, userBuckets } from './layout.ts'

/** The cluster's format at the start of the latest complete audit. */
const AUDITED_XATTR = 'user.rgw.audited'
const LOGGING_FORMAT = 4
const AT_A_TIME = 8

export class ListAudit {
  readonly #context: StoreContext
  readonly #buckets: Buckets
  readonly #signal: AbortSignal

  constructor(context: StoreContext, buckets: Buckets, signal: AbortSignal) {
    this.#context = context
    this.#buckets = buckets
    this.#signal = signal
  }

  /** @param onListsExact called before the slow part, which reads every bucket. */
  async run(onListsExact: () => void): Promise<void> {
    const { users, format } = this.#context.pools
    const [audited, current] = [await this.#auditedFormat(), format.current]
    if (audited >= LOGGING_FORMAT) return
    const names = await this.#buckets.names()
    await this.#compareLists(new Set(names))
    onListsExact()
    if (audited === 0) await this.#each(names, (name) => this.#restoreIndex(name))
    if (audited !== current) await users.operate(BUCKET_CHANGES, (op) => op.setXattr(AUDITED_XATTR, String(current)), EVEN_IF_FULL)
  }

  async #auditedFormat(): Promise<number> {
    try {
      return Number(fromUtf8(await this.#context.pools.users.getXattr(BUCKET_CHANGES, AUDITED_XATTR)))
    } catch (error) {
      if (isCode(error, 'ENOENT', 'ENODATA')) return 0
      throw error
    }
  }

  #each<T>(items: Iterable<T> | AsyncIterable<T>, act: (item: T) => Promise<void>): Promise<void> {
    return forEachLimit(items, AT_A_TIME, async (item) => {
      this.#signal.throwIfAborted()
      await act(item)
    })
  }

  /** Reads only the records of the names that are not in exactly one list. */
  async #compareLists(existing: ReadonlySet<string>): Promise<void> {
    const { users } = this.#context.pools
    const listedBy = new Map<string, string[]>([...existing].map((name) => [name, []]))
    const suffix = userBuckets('')
    await this.#each(users.list(), async ({ oid }) => {
      if (!oid.endsWith(suffix) || oid === BUCKET_CHANGES) return
      for (const [name] of await allEntries(users, oid)) listedBy.set(name, [...(listedBy.get(name) ?? []), oid.slice(0, -suffix.length)])
    })
    const suspects = [...listedBy].filter(([name, owners]) => owners.length !== 1 || !existing.has(name))
    await this.#each(suspects, async ([name, owners]) => {
      const bucket = await this.#buckets.find(name)
      if (bucket?.unlinked && owners.length === 0) return
      await this.#buckets.settle([...owners.map((owner) => ({ owner, name })), ...(bucket ? [bucket] : [])])
    })
  }

  /** A bucket without its index is listed, but refuses every write. It is restored, because damage could have had the same effect. */
  async #restoreIndex(name: string): Promise<void> {
    const { index, users } = this.#context.pools
    const bucket = await this.#buckets.find(name)
    if (!bucket || (await objectExists(index, pendingName(bucket.id)))) return
    if ((await readChanges(users, bucket.owner)).some((change) => change.name === name)) return
    this.#buckets.forget(name)
    if ((await this.#buckets.find(name))?.id === bucket.id) await createIndex(this.#context, bucket, EVEN_IF_FULL)
  }
}
