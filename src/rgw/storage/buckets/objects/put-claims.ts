// The records in RADOS that keep an unfinished PUT from leaking after a crash: the pending entry of its key, and the intent to write stripes.
// Each is handed on to the commit, or withdrawn.

import { isInterruption, type Logger, logFailure, reportedElsewhere } from '../../../../base/mod.ts'
import { isClientError } from '../../../common/errors.ts'
import type { StoreContext } from '../context.ts'
import type { GarbageCollector, Intent } from '../gc/collector.ts'
import type { BucketIndex, PendingEntry } from '../index/index.ts'
import { VersioningStartedError } from '../index/pending.ts'
import type { Bucket, Piece } from '../layout.ts'
import { isRefusedForSpace } from '../space-pressure.ts'

const isStaleBucket = (error: unknown): boolean => error instanceof VersioningStartedError

interface ClaimParts {
  readonly context: Pick<StoreContext, 'log'>
  readonly index: BucketIndex
  readonly gc: GarbageCollector
}

export class PutClaims {
  /** While this is set, a head may refer to the stripes, and only the garbage collector can decide whether to remove them. */
  mayBeStored = false
  readonly #index: BucketIndex
  readonly #gc: GarbageCollector
  readonly #log: Logger
  readonly #bucket: Bucket
  readonly #key: string
  readonly #tag: string
  #entry: Promise<PendingEntry> | undefined
  #intent: Intent | undefined

  constructor({ context, index, gc }: ClaimParts, bucket: Bucket, key: string, tag: string) {
    this.#index = index
    this.#gc = gc
    this.#log = context.log
    this.#bucket = bucket
    this.#key = key
    this.#tag = tag
  }

  get hasEntry(): boolean {
    return this.#entry !== undefined
  }
  get hasStripes(): boolean {
    return this.#intent !== undefined
  }

  /** Starts to write the pending entry. A failure is reported to the caller of `takeEntry`. */
  beginEntry(kind: 'small' | 'put'): void {
    this.#entry = this.#index.prepare(this.#bucket, this.#key, this.#tag, kind)
    this.#entry.catch(reportedElsewhere)
  }
  /** Hands the pending entry, if there is one, to the caller, which must complete it. */
  takeEntry(): Promise<PendingEntry> | undefined {
    const entry = this.#entry
    this.#entry = undefined
    return entry
  }
  /** Never rejects. */
  async withdrawEntry(): Promise<void> {
    await this.takeEntry()
      ?.then((pending) => this.#index.complete(this.#bucket, pending, { kind: 'unchanged' }))
      .catch(
        logFailure(
          this.#log,
          'cannot withdraw the pending entry of a PUT',
          isClientError,
          isRefusedForSpace,
          isStaleBucket,
          isInterruption,
        ),
      )
  }

  /** Logs the stripes for garbage collection. This must resolve before the first of them is written. */
  async intend(stripes: Piece): Promise<void> {
    this.#intent = await this.#gc.intend({ bucketId: this.#bucket.id, key: this.#key, headTag: this.#tag }, stripes)
  }
  /** Extends the lease on the stripes. */
  async renewIntent(): Promise<void> {
    if (this.#intent) await this.#gc.renew(this.#intent)
  }
  /** Call this once a head refers to the stripes. */
  releaseIntent(): void {
    if (this.#intent) this.#gc.release(this.#intent)
  }

  /** Removes the stripes and the pending entry of a PUT that failed. Never rejects: what is left behind expires. */
  async withdraw(stripes: Piece): Promise<void> {
    if (this.#intent && !this.mayBeStored) await this.#gc.discard(this.#bucket.id, stripes, this.#intent)
    await this.withdrawEntry()
  }
}
