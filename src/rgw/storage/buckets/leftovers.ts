// Cleans up after other gateways. It completes their interrupted bucket changes, and releases everything that a gateway which is gone
// still holds (roster.ts): the stripes of its uploads, its pending index entries and its writer sessions.

import { forEachLimit } from '../../../base/mod.ts'
import { Worker, withDeadline } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import { endChange, readChanges } from './bucket-changes.ts'
import type { Buckets } from './buckets.ts'
import { findGone, hasLapsed, isGone, type StoreContext } from './context.ts'
import type { GarbageCollector } from './gc/collector.ts'
import { type BucketIndex, pendingEntries } from './index/index.ts'
import { readSessions } from './index/sessions.ts'
import type { Bucket } from './layout.ts'
import { ListAudit } from './list-audit.ts'
import type { Multipart } from './objects/multipart.ts'

interface LeftoverParts {
  readonly context: StoreContext
  readonly buckets: Buckets
  readonly index: BucketIndex
  readonly gc: GarbageCollector
  readonly multipart: Multipart
  readonly activity: { addExits(gateways: readonly string[]): Promise<void> }
}

const ROUND_MS = 10_000
/** The longest time for which bucket listings wait for the repairs at the start, and for which a stop waits for the cluster. */
const START_WAIT_MS = 5000
const STOP_WAIT_MS = 1000
/** After this many failed attempts, what a gateway still holds is left to its leases. */
const ATTEMPTS = 3
const AT_A_TIME = 8

export class Leftovers {
  readonly #parts: LeftoverParts
  readonly #worker: Worker
  #hasStarted = false
  #failures = 0
  #lastWarning = ''

  constructor(parts: LeftoverParts) {
    this.#parts = parts
    this.#worker = new Worker(parts.context.env, () => this.#round())
  }

  start(): void {
    if (!this.#hasStarted) this.#worker.wake()
  }

  /** @param holdsNothing is asked when the work has ended. If it returns true, the gateway leaves the roster. */
  stop(holdsNothing: () => Promise<boolean>): Promise<unknown> {
    const stopped = this.#worker.stop()
    const leave = async (): Promise<void> => {
      await stopped
      if (await holdsNothing()) await this.#parts.context.roster?.leave()
    }
    return withDeadline(this.#parts.context.env.timers, { ms: STOP_WAIT_MS }, this.#attempt(leave))
  }

  /** @returns the delay before the next round. */
  async #round(): Promise<number> {
    if (this.#hasStarted) {
      await this.#attempt(() => this.#completeChanges())
      await this.#attempt(() => this.#release())
    } else await this.#firstRound()
    return ROUND_MS
  }

  /** It also audits the lists of buckets, and listings wait for its repairs. */
  #firstRound(): Promise<unknown> {
    this.#hasStarted = true
    const { context, buckets } = this.#parts
    const listsExact = Promise.withResolvers<void>()
    const changes = this.#attempt(() => this.#completeChanges())
    const audit = this.#attempt(() => new ListAudit(context, buckets, this.#worker.signal).run(listsExact.resolve))
    const repaired = Promise.all([changes, Promise.race([listsExact.promise, audit])])
    buckets.repaired = withDeadline(context.env.timers, { ms: START_WAIT_MS }, repaired)
    return Promise.all([changes, audit, this.#attempt(() => this.#release())])
  }

  /** @returns whether the work succeeded. */
  async #attempt(work: () => Promise<unknown>): Promise<boolean> {
    try {
      await work()
      return true
    } catch (error) {
      const err = String(error)
      if (err !== this.#lastWarning && !this.#worker.isStopped)
        this.#parts.context.log.warn({ err }, 'cannot clean up after gateways that have exited')
      this.#lastWarning = err
      return false
    }
  }

  async #completeChanges(): Promise<void> {
    const { context, buckets, multipart } = this.#parts
    const changes = await readChanges(context.pools.users)
    if (changes.length > 0) await findGone(context)
    const interrupted = changes.filter(({ record }) => hasLapsed(context, record.gateway, record.startedMs))
    await this.#forEach(interrupted, async (change) => {
      await buckets.complete(change, (bucket) => (key, uploadId) => multipart.abortIfOpen(bucket, key, uploadId))
      await endChange(context, [change.key])
    })
  }

  async #release(): Promise<void> {
    const { context } = this.#parts
    await context.roster?.refresh()
    // New threads can no longer be taken for the predecessor's. They wait for the release, because they would repeat it.
    await this.#releaseGone().finally(() => threadsOf(context).allowGrowth())
  }

  async #releaseGone(): Promise<void> {
    const { context, gc } = this.#parts
    const gone = [...(context.roster?.gone ?? [])]
    if (gone.length === 0) return
    context.log.info({ gateways: gone }, 'releasing the leases of gateways that have exited')
    await this.#parts.activity.addExits(gone)
    const isFreed = await this.#forEach(gc.entries(), async (logged) => isGone(context, logged.entry.gateway) && gc.take(logged))
    await this.#completeChanges()
    const isIndexed = await this.#releaseIndexes()
    if (this.#worker.isStopped || (!(isFreed && isIndexed) && ++this.#failures < ATTEMPTS)) return
    this.#failures = 0
    await context.roster?.forget(gone)
  }

  /** @returns whether all buckets succeeded. */
  async #releaseIndexes(): Promise<boolean> {
    const { context, buckets, index } = this.#parts
    const withSessions: Bucket[] = []
    const isReconciled = await this.#forEach(await buckets.names(), async (name) => {
      const bucket = await buckets.find(name)
      if (!bucket) return
      await this.#reconcile(bucket)
      if ((await readSessions(context, bucket.id)).some(({ record }) => isGone(context, record.gateway))) withSessions.push(bucket)
      else await index.catchUp(bucket)
    })
    const recoveries = withSessions.map((bucket) => this.#attempt(() => index.recover(bucket).then(() => index.catchUp(bucket))))
    return (await Promise.all(recoveries)).every(Boolean) && isReconciled
  }

  async #reconcile(bucket: Bucket): Promise<void> {
    const { context, index } = this.#parts
    try {
      for await (const { key, tag, gateway } of pendingEntries(context, bucket.id))
        if (isGone(context, gateway)) await index.reconcile(bucket, key, tag)
    } catch (error) {
      // The bucket is being deleted.
      if (!isCode(error, 'ENOENT')) throw error
    }
  }

  /** A failure, such as a damaged object, does not hold up the other items. @returns whether all items succeeded. */
  async #forEach<T>(items: Iterable<T> | AsyncIterable<T>, act: (item: T) => Promise<unknown>): Promise<boolean> {
    let isComplete = true
    await forEachLimit(items, AT_A_TIME, async (item) => {
      this.#worker.signal.throwIfAborted()
      if (!(await this.#attempt(() => act(item)))) isComplete = false
    })
    return isComplete
  }
}
