// The writer of a bucket's pending-entries object, whose omap lists every operation that may not be in the index yet. All shards share this
// object, so concurrent PUTs share one write. While one write is in flight, new entries are queued for the next.

import { pb } from '../../../proto/mod.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { CLOSED_XATTR, EPOCH_XATTR, encodeRecord, epochValue, pendingKey, pendingName } from './layout.ts'
import { isRefusedForSpace } from './space-pressure.ts'

/** A durable pending entry. The caller that prepared it must complete it. */
export interface PendingEntry {
  readonly key: string
  readonly tag: string
  readonly startedMs: number
}
interface QueuedPrepare {
  readonly pending: PendingEntry
  readonly kind: string
  readonly isDeletion: boolean
  /** The epoch of the replication rules that the operation applies, if it depends on them. */
  readonly epoch: number | undefined
  readonly resolve: (pending: PendingEntry) => void
  readonly reject: (error: unknown) => void
}

/** The state of a bucket's pending-entries object. */
export interface Probe {
  /** Whether another process may have changed the bucket since the previous probe. */
  readonly isChanged: boolean
  readonly hasPending: boolean
}

/** The `op` value of versioned operations. */
export const VERSION_KIND = 'version'
/** Versioning has been enabled on the bucket, or its replication rules have changed. The caller must read the bucket's record again. */
export class VersioningStartedError extends Error {}

export const BATCH_MAX = 200
export const WAITING_MAX = 10_000

/** Counts queued and finished items, so that a caller can wait for all items that are queued now. */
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
  #probes: ((probe: Promise<Probe>) => void)[] = []
  /** The object's version, from a probe until another process writes the object. While it is set, writes assert it. */
  #version: number | undefined
  /** The number of operations started. It grows while the bucket is being written. */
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

  /** Durable once resolved. @throws S3Error NoSuchBucket, SlowDown; VersioningStartedError. */
  prepare(key: string, tag: string, kind: string, isDeletion: boolean, epoch?: number): Promise<PendingEntry> {
    if (this.#prepares.length >= WAITING_MAX) return Promise.reject(new S3Error('SlowDown'))
    const pending = { key, tag, startedMs: this.#context.env.clock.now() }
    return new Promise((resolve, reject) => {
      this.begun++
      this.#prepares.push({ pending, kind, isDeletion, epoch, resolve, reject })
      this.#pump()
    })
  }

  /** Removes a pending entry. The index must already reflect the result of its operation. */
  end(key: string, tag: string): void {
    this.#ended.push(pendingKey(key, tag))
    this.#ends.add()
    this.#pump()
  }

  /** Resolves once all entries that were passed to `end` have been removed. */
  flush(): Promise<void> {
    const flushed = this.#ends.all()
    this.#pump()
    return flushed
  }

  /** Reads the object between two writes, so that this gateway's writes are not mistaken for those of other processes. */
  probe(): Promise<Probe> {
    return new Promise((resolve) => {
      this.#probes.push(resolve)
      this.#pump()
    })
  }

  /** Makes the next probe report a change. */
  noteChange(): void {
    this.#version = undefined
  }

  async #probe(): Promise<Probe> {
    this.#flying = true
    try {
      const oid = pendingName(this.#bucketId)
      const [{ version }, { keys }] = await this.#context.pools.index.operateRead(oid, (op) => op.stat().omapGetKeys({ max: 1 }))
      const isChanged = version !== this.#version
      this.#version = version
      return { isChanged, hasPending: keys.length > 0 }
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
      return { isChanged: true, hasPending: false }
    } finally {
      this.#flying = false
      this.#pump()
    }
  }

  #pump(): void {
    if (this.#flying) return
    if (this.#probes.length > 0) {
      const waiting = this.#probes.splice(0)
      const probe = this.#probe()
      for (const resolve of waiting) resolve(probe)
    } else if (this.#prepares.length > 0 || (this.#ended.length > 0 && (this.#ends.awaited || this.#ended.length >= BATCH_MAX))) {
      // Wait for the rest of this event loop turn. Requests arrive in bursts, because the previous responses left in a burst.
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
    const first = this.#prepares[0]?.epoch
    const others = this.#prepares.findIndex(({ kind, epoch }) => (kind === VERSION_KIND) !== knows || epoch !== first)
    let prepares = this.#prepares.splice(0, others < 0 ? BATCH_MAX : Math.min(others, BATCH_MAX))
    const ended = this.#ended.splice(0, BATCH_MAX)
    try {
      try {
        await this.#write(prepares, ended, !knows && prepares.length > 0)
      } catch (error) {
        if (!isRefusedForSpace(error)) throw error
        // A full cluster rejects new objects but still accepts deletions.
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
      // The entries may have been written despite the error, and their operations will not run.
      if (!isCode(error, 'ENOENT')) for (const { pending } of prepares) this.end(pending.key, pending.tag)
      // The entries remain. Listings read their heads, and remove the entries once they are stale.
      if (ended.length > 0 && !isCode(error, 'ENOENT'))
        this.#context.log.warn(
          { bucket: this.#bucketId, entries: ended.length, err: String(error) },
          'bucket index update failed; the entries remain pending',
        )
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
    const expected = this.#version
    const written = this.#context.pools.index.operate(
      pendingName(this.#bucketId),
      (op) => {
        op.assertExists()
        if (expected !== undefined) op.assertVersion(expected)
        if (mustBeOpen) op.cmpXattr(CLOSED_XATTR, 'eq', '')
        if (prepares[0]?.epoch !== undefined) op.cmpXattr(EPOCH_XATTR, 'lt', epochValue(prepares[0].epoch + 1))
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
    if (expected === undefined) return written
    return written.then(
      ({ version }) => {
        if (this.#version !== undefined) this.#version = version
      },
      (error: unknown) => {
        if (!isRefusedForSpace(error)) this.#version = undefined
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
        return this.#write(prepares, ended, mustBeOpen, options)
      },
    )
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
