// Deletes objects whose Swift expiry time (X-Delete-At) has passed. The omap of the object `expiries` in the log pool's namespace `lc` has
// a key for each such write, ordered by time. An entry is only a hint: the head decides, so a changed or replaced object is left alone, and
// several gateways can work concurrently.
// A crash between a write and its hint leaves an unacknowledged object that Swift hides but never deletes.
import { forEachLimit } from '../../../base/mod.ts'
import { Worker } from '../../../env/mod.ts'
import { isCode, S3Error } from '../../common/errors.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import type { Buckets } from '../../storage/buckets/buckets.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import type { S3Objects } from '../../storage/buckets/objects/objects.ts'
import { metadataToRemove } from '../events/removals.ts'
import { EXPIRED, MARKED, type ReportServices, report } from './report.ts'

const HINTS_OBJECT = 'expiries'
const TIME_DIGITS = 15
const BATCH = 256
const CONCURRENCY = 16

export const hasExpired = (head: Head | undefined, nowMs: number): boolean =>
  (head?.metadata?.deleteAtMs || Number.POSITIVE_INFINITY) <= nowMs

type Hint = readonly [bucketId: string, bucketName: string, key: string]

export class Expirer {
  readonly #context: StoreContext
  readonly #parts: ReportServices & { readonly buckets: Buckets; readonly objects: S3Objects }
  readonly #worker: Worker

  constructor(context: StoreContext, parts: ReportServices & { readonly buckets: Buckets; readonly objects: S3Objects }) {
    this.#context = context
    this.#parts = parts
    this.#worker = new Worker(context.env, () => this.#round())
  }

  get #pool(): StoreContext['pools']['gc'] {
    return this.#context.pools.gc.withNamespace('lc')
  }

  /** Call it after the object has been written. Durable once resolved. */
  async schedule(bucket: Bucket, key: string, atMs: number): Promise<void> {
    const name = `${String(atMs).padStart(TIME_DIGITS, '0')}_${newTag(this.#context)}`
    const hint: Hint = [bucket.id, bucket.name, key]
    await this.#pool.operate(HINTS_OBJECT, (op) => op.create().omapSet([[name, JSON.stringify(hint)]]), EVEN_IF_FULL)
  }

  start(): void {
    this.#worker.wakeAfter(this.#intervalMs)
  }
  stop(): Promise<void> {
    return this.#worker.stop()
  }
  get #intervalMs(): number {
    return 1000 * this.#context.options.get('rgw_objexp_gc_interval')
  }
  async #round(): Promise<number> {
    await this.process().catch((error: unknown) => this.#context.log.warn({ err: String(error) }, 'cannot delete expired Swift objects'))
    return this.#intervalMs
  }

  /** Deletes the objects that are due. A hint that fails is kept for the next run. @throws any error from reading the hints. */
  async process(): Promise<void> {
    const nowMs = this.#context.env.clock.now()
    const buckets = new Map<string, Promise<Bucket | undefined>>()
    for (let due = await this.#due(nowMs); due.length > 0 && !this.#worker.isStopped; due = await this.#due(nowMs, due.at(-1)?.[0])) {
      const done: string[] = []
      await forEachLimit(due, CONCURRENCY, async ([name, text]) => {
        try {
          const [id, bucketName, key] = JSON.parse(text) as Hint
          if (!buckets.has(id)) buckets.set(id, this.#bucketOf(id, bucketName))
          const bucket = await buckets.get(id)
          if (bucket) await this.#expire(bucket, key, nowMs)
          done.push(name)
        } catch (error) {
          this.#context.log.warn({ hint: text, err: String(error) }, 'cannot delete an expired Swift object')
        }
      })
      if (done.length > 0) await this.#pool.operate(HINTS_OBJECT, (op) => op.omapRmKeys(done), EVEN_IF_FULL)
    }
  }

  async #due(nowMs: number, after?: string): Promise<[name: string, text: string][]> {
    const due: [string, string][] = []
    try {
      for await (const [name, bytes] of this.#pool.omapEntries(HINTS_OBJECT, after === undefined ? {} : { after })) {
        if (Number(name.slice(0, TIME_DIGITS)) > nowMs || due.push([name, Buffer.from(bytes).toString()]) === BATCH) break
      }
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    return due
  }

  /** The bucket may have been renamed. */
  async #bucketOf(id: string, name: string): Promise<Bucket | undefined> {
    const { buckets } = this.#parts
    buckets.forget(name)
    const named = await buckets.find(name)
    if (named?.id === id) return named
    for (const other of await buckets.names()) {
      const bucket = await buckets.find(other)
      if (bucket?.id === id) return bucket
    }
    return undefined
  }

  async #expire(bucket: Bucket, key: string, nowMs: number): Promise<void> {
    const check = (head: Head | undefined): void => {
      if (!hasExpired(head, nowMs)) throw new S3Error('PreconditionFailed')
    }
    try {
      const removedMetadata = await metadataToRemove(this.#parts.objects, bucket, key)
      const startedMs = this.#context.env.clock.now()
      const { marker, versionId } = await this.#parts.objects.remove(bucket, key, check, { isExpiry: true })
      await report(this.#context, this.#parts, bucket, marker ? MARKED : EXPIRED, {
        key,
        versionId,
        removedMetadata,
        startedMs,
        effect: 'deleted',
      })
    } catch (error) {
      if (!(error instanceof S3Error && ['PreconditionFailed', 'NoSuchKey', 'NoSuchBucket'].includes(error.code))) throw error
    }
  }
}
