// A gateway's running totals for one bucket that a quota applies to.
//
// The first check reads the bucket's totals. The gateway then adds its own changes as they commit. Every change by any gateway writes the
// pending-entries object, so one read of that object shows whether another gateway has changed the bucket. Only then is it counted again.
//
// A count may or may not include a commit that overlaps it, so only the growth of such a commit is added. The total may then be too high,
// and the bucket is counted again before a request is refused.

import { reportedElsewhere } from '../../../base/mod.ts'
import { NamedLocks } from '../../../env/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { measureBucket, type Readers } from './sources.ts'
import { growthOf, NOTHING, plus, type Totals } from './totals.ts'

/** The time for which a meter is used without looking for the changes of other gateways. */
export const TRUSTED_MS = 5000
/** If a count has read more rows, heads and uploads than this, requests do not wait for the next count. */
const LARGE_ITEMS = 1000
/** After such a count, the next count waits for this multiple of its duration. */
const REST_FACTOR = 10

export interface MeterParts extends Readers {
  /** Aborts when the gateway stops. */
  readonly stopped: AbortSignal
}

export class Meter {
  /** The growth of the commits in progress. */
  reserved = NOTHING
  /** The most recent record of the bucket. */
  bucket: Bucket
  usedMs = 0
  readonly #given: MeterParts
  readonly #locks = new NamedLocks()
  #total = NOTHING
  /** During a count, the growth of the commits that have ended since it began. */
  #grown: Totals | undefined
  #countsEnded = 0
  #mayBeHigh = false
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
    return plus(this.#total, this.reserved)
  }

  /** Runs `act` after all earlier calls for the same key or upload have finished. */
  locked<T>(name: string, act: () => Promise<T>): Promise<T> {
    return this.#locks.run(name, act)
  }

  /** Call it before a commit. @returns the function that reports each difference that the commit has made. */
  begin(): (difference: Totals) => void {
    const counts = this.#countsEnded
    return (difference) => {
      const mayBeCounted = counts !== this.#countsEnded
      this.#total = plus(this.#total, mayBeCounted ? growthOf(difference) : difference)
      this.#grown &&= plus(this.#grown, growthOf(difference))
    }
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

  /** Brings the totals up to date, unless they are younger than `maxAgeMs`. A large count runs in the background. */
  async refresh(maxAgeMs: number): Promise<void> {
    const { clock } = this.#given.context.env
    const calledMs = clock.monotonic()
    if (this.#verifying && !this.#isLarge) await this.#verifying
    if (!this.#verifying && calledMs - this.#verifiedMs >= maxAgeMs) {
      this.#verifying = this.#verify(maxAgeMs < TRUSTED_MS).finally(() => {
        this.#verifying = undefined
      })
      this.#verifying.catch((error: unknown) => {
        if (!this.#given.stopped.aborted)
          this.#given.context.log.warn({ bucket: this.bucket.name, err: String(error) }, 'cannot count a bucket for its quota')
      })
    }
    if (!this.#isLarge) await this.#verifying
  }

  async #verify(isLastResort: boolean): Promise<void> {
    const { context, index } = this.#given
    const { clock } = context.env
    const startedMs = clock.monotonic()
    this.#verifiedMs = startedMs
    try {
      const { isChanged, hasPending } = await index.probe(this.bucket)
      this.#isStale ||= isChanged || (isLastResort && this.#mayBeHigh)
      if (!this.#isStale || (this.#isLarge && startedMs < this.#restsUntilMs)) return
      // A pending operation of another gateway may commit after the count, and its gateway may crash before it writes the index.
      this.#isStale = isChanged && hasPending
      // New checks wait meanwhile, so that only deletions can overlap this count.
      if (isLastResort) await this.#locks.idle
      await this.#count()
      this.#restsUntilMs = clock.monotonic() + REST_FACTOR * (clock.monotonic() - startedMs)
    } catch (error) {
      this.invalidate()
      throw error
    }
  }

  async #count(): Promise<void> {
    this.#grown = NOTHING
    try {
      const { total, indexed } = await measureBucket(this.#given, this.bucket, { signal: this.#given.stopped })
      const { read, uploads } = indexed
      this.#total = plus(total, this.#grown)
      this.#countsEnded++
      this.#mayBeHigh = this.#grown !== NOTHING || this.#locks.size > 0
      // Rows are read in several steps, which can miss a key that loses its delete marker meanwhile.
      this.#isStale ||= this.#mayBeHigh && read.rows > 0
      this.#isLarge = read.rows + read.heads + uploads > LARGE_ITEMS
    } finally {
      this.#grown = undefined
    }
  }

  /** Resolves once no count is in progress. */
  async idle(): Promise<void> {
    await this.#verifying?.catch(reportedElsewhere)
  }
}
