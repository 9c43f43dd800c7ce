// The object beside a bucket's index shards that names, in its omap, every operation whose entry may not be in the index yet.
// All shards share it, so that the PUTs of one moment share one write: while one is under way, the next gathers.

import { pb } from '../../../proto/mod.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { CLOSED_XATTR, encodeRecord, pendingKey, pendingName } from './layout.ts'
import { isRefusedForSpace } from './space-pressure.ts'

/** A durable pending entry: its holder must complete it. */
export interface PendingEntry {
  readonly key: string
  readonly tag: string
  readonly startedMs: number
}
interface QueuedPrepare {
  readonly pending: PendingEntry
  readonly kind: string
  readonly isDeletion: boolean
  readonly resolve: (pending: PendingEntry) => void
  readonly reject: (error: unknown) => void
}

/** The `op` of operations that know of versions. */
export const VERSION_KIND = 'version'
/** The bucket keeps versions now, and whoever does not know it must read its record again. */
export class VersioningStartedError extends Error {}

export const BATCH_MAX = 200
export const WAITING_MAX = 10_000

/** Waits until as many things have been dealt with as had been queued when the wait began. */
export class Progress {
  #queued = 0
  #done = 0
  #waiting: { until: number; resolve: () => void }[] = []
  get awaited(): boolean {
    return this.#waiting.length > 0
  }
  get left(): number {
    return this.#queued - this.#done
  }
  add(): void {
    this.#queued++
  }
  finish(count: number): void {
    this.#done += count
    while ((this.#waiting[0]?.until ?? Number.POSITIVE_INFINITY) <= this.#done) this.#waiting.shift()?.resolve()
  }
  all(): Promise<void> {
    if (this.left === 0) return Promise.resolve()
    return new Promise((resolve) => this.#waiting.push({ until: this.#queued, resolve }))
  }
}

export class PendingWriter {
  readonly #context: StoreContext
  readonly #bucketId: string
  readonly #onRefused: (error: unknown) => void
  #prepares: QueuedPrepare[] = []
  #ended: string[] = []
  readonly #ends = new Progress()
  #flying = false
  /** How many operations have begun: while it grows, the bucket is being written. */
  begun = 0
  #timer: { cancel(): void } | undefined

  constructor(context: StoreContext, bucketId: string, onRefused: (error: unknown) => void) {
    this.#onRefused = onRefused
    this.#context = context
    this.#bucketId = bucketId
  }

  get busy(): boolean {
    return this.#flying || this.#prepares.length > 0 || this.#ends.left > 0
  }

  /** Durable once resolved. @throws S3Error NoSuchBucket, SlowDown; VersionsBegun. */
  prepare(key: string, tag: string, kind: string, isDeletion: boolean): Promise<PendingEntry> {
    if (this.#prepares.length >= WAITING_MAX) return Promise.reject(new S3Error('SlowDown'))
    const pending = { key, tag, startedMs: this.#context.env.clock.now() }
    return new Promise((resolve, reject) => {
      this.begun++
      this.#prepares.push({ pending, kind, isDeletion, resolve, reject })
      this.#pump()
    })
  }

  /** The index says of the key what its head says, as far as this operation goes. */
  end(key: string, tag: string): void {
    this.#ended.push(pendingKey(key, tag))
    this.#ends.add()
    this.#pump()
  }

  /** Resolves once all that has ended before is gone. */
  flush(): Promise<void> {
    const flushed = this.#ends.all()
    this.#pump()
    return flushed
  }

  #pump(): void {
    if (this.#flying) return
    if (this.#prepares.length > 0 || (this.#ended.length > 0 && (this.#ends.awaited || this.#ended.length >= BATCH_MAX))) {
      // With what else this turn brings: requests come in bursts, as their answers left.
      this.#flying = true
      this.#context.env.timers.soon(() => void this.#send())
    } else if (this.#ended.length > 0) {
      this.#timer ??= this.#context.env.timers.after(this.#context.limits.completeLingerMs, () => {
        this.#timer = undefined
        if (!this.#flying && this.#ended.length > 0) void this.#send()
      })
    }
  }

  async #send(): Promise<void> {
    this.#flying = true
    this.#timer?.cancel()
    this.#timer = undefined
    const knows = this.#prepares[0]?.kind === VERSION_KIND
    const others = this.#prepares.findIndex(({ kind }) => (kind === VERSION_KIND) !== knows)
    let prepares = this.#prepares.splice(0, others < 0 ? BATCH_MAX : Math.min(others, BATCH_MAX))
    const ended = this.#ended.splice(0, BATCH_MAX)
    try {
      try {
        await this.#write(prepares, ended, !knows && prepares.length > 0)
      } catch (error) {
        if (!isRefusedForSpace(error)) throw error
        // A full cluster takes no new objects, but deletions go on.
        this.#onRefused(error)
        for (const { isDeletion, reject } of prepares) if (!isDeletion) reject(error)
        prepares = prepares.filter(({ isDeletion }) => isDeletion)
        if (prepares.length + ended.length > 0) await this.#write(prepares, ended, !knows && prepares.length > 0, EVEN_IF_FULL)
      }
      for (const { resolve, pending } of prepares) resolve(pending)
    } catch (error) {
      if (isCode(error, 'ECANCELED')) {
        for (const { reject } of prepares) reject(new VersioningStartedError())
        this.#ended.unshift(...ended.splice(0))
        return
      }
      for (const { reject } of prepares)
        reject(isCode(error, 'ENOENT') ? new S3Error('NoSuchBucket', undefined, {}, { cause: error }) : error)
      // They may be there all the same, and nothing will come of them.
      if (!isCode(error, 'ENOENT')) for (const { pending } of prepares) this.end(pending.key, pending.tag)
      // They stay: listing looks at their heads, and ends them once they are stale.
      if (ended.length > 0 && !isCode(error, 'ENOENT'))
        this.#context.log.warn({ bucket: this.#bucketId, entries: ended.length, err: String(error) }, 'index entries stay pending')
    } finally {
      this.#flying = false
      this.#ends.finish(ended.length)
      this.#pump()
    }
  }

  #write(
    prepares: readonly QueuedPrepare[],
    ended: readonly string[],
    mustBeOpen: boolean,
    options?: typeof EVEN_IF_FULL,
  ): Promise<unknown> {
    return this.#context.pools.index.operate(
      pendingName(this.#bucketId),
      (op) => {
        op.assertExists()
        if (mustBeOpen) op.cmpXattr(CLOSED_XATTR, 'eq', '')
        if (ended.length > 0) op.omapRmKeys(ended)
        if (prepares.length > 0) {
          op.omapSet(
            prepares.map(({ pending: { key, tag, startedMs }, kind }) => [
              pendingKey(key, tag),
              encodeRecord(pb.RgwPending, { op: kind, startedMs }),
            ]),
          )
        }
      },
      options,
    )
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
