// Ceph's logs of the type Journal. A record is durable before its change is made. It waits in the log pool's namespace `journal`, under the
// omap key BUCKET_ID/TIME_TAG, until a gateway has written it to the target bucket. Delivery is at least once.

import { isCode, S3Error } from '../../common/errors.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { BATCH_BYTES, type Deliver, rollMsOf } from './batch.ts'

const RECORDS_PER_BATCH = 1000
/** The buckets share 16 objects, so that a deleted bucket leaves none behind. */
const objectOf = ({ id }: Bucket): string => `records.${id.slice(-1)}`

export class Journal {
  readonly #context: StoreContext
  readonly #deliver: Deliver
  /** For each bucket, the last record that this gateway wrote. Later records may belong to a newer configuration, with another target. */
  readonly #waiting = new Map<string, { readonly source: Bucket; readonly last: string; readonly timer: { cancel(): void } }>()
  readonly #flushes = new Map<string, Promise<unknown>>()
  /** The buckets whose last delivery failed. They accept no records, which bounds their backlog. */
  readonly #failing = new Set<string>()
  #lastMicros = 0
  #isStopped = false

  constructor(context: StoreContext, deliver: Deliver) {
    this.#context = context
    this.#deliver = deliver
  }

  get #pool(): StoreContext['pools']['gc'] {
    return this.#context.pools.gc.withNamespace('journal')
  }

  /** Durable once resolved. @throws S3Error ServiceUnavailable, and any error from the cluster. */
  async append(source: Bucket, line: string): Promise<void> {
    this.#lastMicros = Math.max(this.#lastMicros + 1, 1000 * Math.floor(this.#context.env.clock.now()))
    const name = `${source.id}/${String(this.#lastMicros).padStart(17, '0')}_${newTag(this.#context)}`
    if (this.#failing.has(source.id)) {
      this.#schedule(source, name)
      throw new S3Error(
        'ServiceUnavailable',
        "The bucket's journal cannot be delivered. Check the policy and the quota of its target bucket.",
      )
    }
    await this.#pool.operate(objectOf(source), (op) => op.create().omapSet([[name, line]]), EVEN_IF_FULL)
    this.#schedule(source, name)
  }

  #schedule(source: Bucket, name: string): void {
    const { env, options } = this.#context
    const before = this.#waiting.get(source.id)
    if (this.#isStopped || (before && before.last > name)) return
    const timer = before?.timer ?? env.timers.after(rollMsOf(source, options), () => this.#rollWaiting(source.id))
    this.#waiting.set(source.id, { source, last: name, timer })
  }

  async #rollWaiting(bucketId: string): Promise<void> {
    const waiting = this.#waiting.get(bucketId)
    if (waiting) await this.roll(waiting.source, waiting.last)
  }

  /** Delivers the bucket's records from all gateways, up to `last`. @returns the key of the last log object, if any. @throws any error from the write. */
  flush(source: Bucket, last?: string): Promise<string | undefined> {
    this.#waiting.get(source.id)?.timer.cancel()
    this.#waiting.delete(source.id)
    const flushed = Promise.resolve(this.#flushes.get(source.id)).then(() => this.#drain(source, last))
    const settled: Promise<unknown> = Promise.allSettled([flushed]).then(([{ status }]) => {
      if (status === 'rejected') this.#failing.add(source.id)
      else this.#failing.delete(source.id)
      if (this.#flushes.get(source.id) === settled) this.#flushes.delete(source.id)
    })
    this.#flushes.set(source.id, settled)
    return flushed
  }

  /** Like `flush`, but logs a failure instead of throwing it. */
  async roll(source: Bucket, last?: string): Promise<void> {
    await this.flush(source, last).catch((error: unknown) =>
      this.#context.log.warn({ bucket: source.name, err: String(error) }, 'cannot write a journal'),
    )
  }

  async #drain(source: Bucket, last: string | undefined): Promise<string | undefined> {
    const prefix = `${source.id}/`
    for (let key: string | undefined; ; ) {
      const [names, lines]: [string[], string[]] = [[], []]
      let bytes = 0
      try {
        for await (const [name, line] of this.#pool.omapEntries(objectOf(source), { prefix })) {
          if (last !== undefined && name > last) break
          names.push(name)
          lines.push(Buffer.from(line).toString())
          bytes += line.byteLength
          if (bytes >= BATCH_BYTES || names.length === RECORDS_PER_BATCH) break
        }
      } catch (error) {
        if (!isCode(error, 'ENOENT')) throw error
      }
      const [first] = names
      if (first === undefined) return key
      key = await this.#deliver({ source, firstMs: Number.parseInt(first.slice(prefix.length), 10) / 1000, lines })
      await this.#pool.operate(objectOf(source), (op) => op.omapRmKeys(names), EVEN_IF_FULL)
      if (bytes < BATCH_BYTES && names.length < RECORDS_PER_BATCH) return key
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all([...[...this.#waiting.keys()].map((id) => this.#rollWaiting(id)), ...this.#flushes.values()])
  }
}
