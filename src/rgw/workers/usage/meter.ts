// A gateway's running totals for one bucket that a quota applies to. Nothing is stored, so no crash can leave a wrong figure behind.
//
// The first check counts the bucket. The gateway then adds its own changes as they commit. Every change by any gateway writes the bucket's
// pending-entries object, so one read of that object shows whether another gateway has changed the bucket. Only then is it counted again.

import { reportedElsewhere } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { Counter, type Source } from './counter.ts'
import { currentRecord, objectSource, partSource, type Readers } from './sources.ts'
import { NOTHING, plus, type Totals } from './totals.ts'

/** The time for which a meter is used without looking for the changes of other gateways. */
export const TRUSTED_MS = 5000
/** Above this number of keys and uploads, requests do not wait for a new count. */
const LARGE_ITEMS = 5000
/** After a count of a large bucket, the next count waits for this multiple of its duration. */
const REST_FACTOR = 10

export interface MeterParts extends Readers {
  /** Aborts when the gateway stops. */
  readonly stopped: AbortSignal
}

export class Meter {
  readonly objects = new Counter()
  readonly parts = new Counter()
  /** The growth of the commits in progress. */
  reserved = NOTHING
  /** The most recent record of the bucket. */
  bucket: Bucket
  usedMs = 0
  readonly #given: MeterParts
  #isStale = true
  #isLarge = false
  #verifiedMs = Number.NEGATIVE_INFINITY
  #restsUntilMs = 0
  #verifying: Promise<void> | undefined

  constructor(given: MeterParts, bucket: Bucket) {
    this.#given = given
    this.bucket = bucket
  }

  /** What the bucket stores, and what is about to be added. */
  get charged(): Totals {
    return plus(plus(this.objects.total, this.parts.total), this.reserved)
  }

  /** Notes a change whose difference is unknown. */
  invalidate(): void {
    this.#isStale = true
    this.#verifiedMs = Number.NEGATIVE_INFINITY
  }

  /** Makes the next check wait for a count, however large the bucket is. */
  reset(): void {
    this.invalidate()
    this.#isLarge = false
  }

  /** Whether a check must call `refresh` first. */
  isDue(nowMs: number, maxAgeMs: number): boolean {
    return nowMs - this.#verifiedMs >= maxAgeMs || (this.#verifying !== undefined && !this.#isLarge)
  }

  /** Brings the totals up to date, unless they are younger than `maxAgeMs`. For a large bucket, this happens in the background. */
  async refresh(maxAgeMs: number): Promise<void> {
    const { clock } = this.#given.context.env
    const calledMs = clock.monotonic()
    if (this.#verifying && !this.#isLarge) await this.#verifying
    if (!this.#verifying && calledMs - this.#verifiedMs >= maxAgeMs) {
      this.#verifying = this.#verify().finally(() => {
        this.#verifying = undefined
      })
      this.#verifying.catch((error: unknown) => {
        if (!this.#given.stopped.aborted)
          this.#given.context.log.warn({ bucket: this.bucket.name, err: String(error) }, 'cannot count a bucket for its quota')
      })
    }
    if (!this.#isLarge) await this.#verifying
  }

  async #verify(): Promise<void> {
    const { context, index } = this.#given
    const { clock } = context.env
    const startedMs = clock.monotonic()
    this.#verifiedMs = startedMs
    try {
      const { isChanged, hasPending } = await index.probe(this.bucket)
      this.#isStale ||= isChanged
      if (!this.#isStale || (this.#isLarge && startedMs < this.#restsUntilMs)) return
      // A pending operation of another gateway may commit after the count, and its gateway may crash before it writes the index.
      this.#isStale = isChanged && hasPending
      await this.#count()
      this.#restsUntilMs = clock.monotonic() + REST_FACTOR * (clock.monotonic() - startedMs)
    } catch (error) {
      this.invalidate()
      throw error
    }
  }

  async #count(): Promise<void> {
    const { buckets, stopped } = this.#given
    const current = (): Promise<Bucket> => currentRecord(this.#given, this.bucket)
    // A listing with a record from before versioning was enabled would miss versions.
    buckets.forget(this.bucket.name)
    const stoppable = (sourceOf: typeof objectSource): Source => ({
      measure: async (name) => sourceOf(this.#given, await current()).measure(name),
      page: async (after) => {
        if (stopped.aborted) throw new S3Error('ServiceUnavailable')
        return sourceOf(this.#given, await current()).page(after)
      },
    })
    await this.parts.count(stoppable(partSource))
    await this.objects.count(stoppable(objectSource))
    this.#isLarge = this.objects.items + this.parts.items > LARGE_ITEMS
  }

  /** Resolves once no count is in progress. */
  async idle(): Promise<void> {
    await this.#verifying?.catch(reportedElsewhere)
  }
}
