// Transitions between storage classes or pools, and restores of archived objects. The object keeps its version, ETag, time, lock and
// encryption key.
//
//   lease new stripes -> copy the stored bytes -> log the old stripes -> update the head -> update the index
//
// Both sets of stripes are in the garbage collection log before the head changes, and they stay there. After a crash or a concurrent write
// at any point, the collector removes the set that no head refers to.

import type { pb } from '../../../../../proto/mod.ts'
import type { ByteBudget } from '../../../common/byte-budget.ts'
import { S3Error } from '../../../common/errors.ts'
import { newTag, type StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import { type CommitDeadline, commitDeadline } from '../gc/commit-deadline.ts'
import { type OpenedObject, tagValue } from '../heads.ts'
import { tagOf } from '../history.ts'
import { type Bucket, entryOf, type Head } from '../layout.ts'
import { dataPoolOf, type Placement, STANDARD } from '../storage-classes.ts'
import type { SlowUploads } from '../stripes/slow-uploads.ts'
import { StripeWriter } from '../stripes/writer.ts'
import type { StoredHead, Versions } from '../versions/writes.ts'
import type { S3Objects } from './objects.ts'

interface TransitionServices {
  readonly objects: S3Objects
  readonly versions: Versions
  readonly gc: GarbageCollector
  readonly budget: ByteBudget
  readonly slow: SlowUploads
}

export class Transitions {
  readonly #context: StoreContext
  readonly #parts: TransitionServices

  constructor(context: StoreContext, parts: TransitionServices) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Moves an object to a storage class. Safe to repeat after a crash. @throws S3Error if the object was replaced, removed or moved
   * concurrently.
   */
  async move(bucket: Bucket, opened: OpenedObject, to: Placement): Promise<StoredHead> {
    const { storageClass, pool } = to.storageClass === STANDARD ? { storageClass: '', pool: dataPoolOf(bucket) } : to
    if (opened.head.storageClass === storageClass) return this.#change(bucket, opened, {})
    const { fields, deadline } = await this.#copy(bucket, opened, pool)
    return this.#change(bucket, opened, { ...fields, storageClass, restoredUntilMs: 0 }, deadline)
  }

  /** Moves an object's data to a pool, or to the default pool. Clients see no change. @throws S3Error as `move` does. */
  async relocate(bucket: Bucket, opened: OpenedObject, pool: string | undefined, signal?: AbortSignal): Promise<void> {
    const { fields, deadline } = await this.#copy(bucket, opened, pool, signal)
    await this.#updateHead(bucket, opened, fields, deadline)
  }

  /** Copies the stored bytes to new stripes. @returns the fields of a head that refers to them. */
  async #copy(
    bucket: Bucket,
    opened: OpenedObject,
    pool: string | undefined,
    signal?: AbortSignal,
  ): Promise<{ fields: pb.RgwHead.$Properties; deadline: CommitDeadline }> {
    const { objects, gc, budget, slow } = this.#parts
    const { key, head, pieces } = opened
    const stripeSize = this.#context.options.get('rgw_obj_stripe_size_bytes')
    const tail = { number: 1, size: head.size, tag: newTag(this.#context), stripeSize, pool }
    const owner = { bucketId: bucket.id, key, headTag: head.tag }
    const intent = await gc.intend(owner, tail)
    const renew = (): Promise<void> => gc.renew(intent)
    using writer = new StripeWriter(this.#context, {
      ...tail,
      bucketId: bucket.id,
      headSize: 0,
      budget,
      slow,
      signal,
      beforeStripes: renew,
    })
    try {
      for await (const chunk of objects.read(bucket, opened, 0, head.size, signal)) {
        await writer.write(chunk)
        await renew()
      }
      await writer.finish()
    } finally {
      await writer.settle()
    }
    const deadline = commitDeadline(this.#context)
    await gc.defer({ ...owner, uploadId: head.uploadId }, pieces)
    await renew()
    return { fields: { tail, headSize: 0 }, deadline }
  }

  /**
   * Marks an archived object as restored. No data is copied, because an archive pool is readable like any other. @throws S3Error as `move`
   * does.
   */
  restore(bucket: Bucket, opened: OpenedObject, restoredUntilMs: number): Promise<StoredHead> {
    return this.#change(bucket, opened, { restoredUntilMs })
  }

  #updateHead(
    bucket: Bucket,
    { key, head, versionId }: OpenedObject,
    fields: pb.RgwHead.$Properties,
    deadline?: CommitDeadline,
  ): Promise<StoredHead> {
    const change = (current: Head): pb.RgwHead.$Properties => {
      if (tagValue(current) !== tagValue(head)) throw new S3Error('OperationAborted')
      deadline?.()
      return { ...current, ...fields }
    }
    return this.#parts.objects.updateHead(bucket, key, change, versionId)
  }

  async #change(bucket: Bucket, opened: OpenedObject, fields: pb.RgwHead.$Properties, deadline?: CommitDeadline): Promise<StoredHead> {
    const { key, head, versionId } = opened
    const changed = await this.#updateHead(bucket, opened, fields, deadline)
    // Version listings read the storage class from the history.
    if (versionId !== undefined)
      await this.#parts.versions.amend(bucket, key, versionId, (version) =>
        tagOf(version) === head.tag ? { ...version, entry: entryOf(changed) } : version,
      )
    return changed
  }
}
