// Applies a bucket's quotas to one operation. Under the lock of its key or upload, an operation measures what it replaces, checks and
// reserves its growth in one synchronous step, and commits. Concurrent operations of one gateway therefore cannot exceed a quota together.

import { isInterruption, logUnless } from '../../../base/mod.ts'
import { isClientError, S3Error } from '../../common/errors.ts'
import { newTag } from '../../storage/buckets/context.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Commit, Gauge, PartName } from '../../storage/buckets/metering.ts'
import type { S3Objects } from '../../storage/buckets/objects/objects.ts'
import { isRefusedForSpace } from '../../storage/buckets/space-pressure.ts'
import type { Meter } from './meter.ts'
import { currentRecord, measureUpload, partsOf, type Readers, uploadItem } from './sources.ts'
import { growthOf, minus, NOTHING, ofObject, ofPart, plus, type Totals } from './totals.ts'

/** The quotas of a bucket and of its owner, with the meters that they are compared with. */
export interface Allowance {
  /** Brings the meters up to date. @param isLastResort whether the operation is about to be refused. */
  refresh(isLastResort: boolean): Promise<void>
  /** Returns the error for a growth that does not fit. */
  excess(growth: Totals): S3Error | undefined
  /** The number of bytes that still fit. */
  freeBytes(): number
}
export interface GaugeParts extends Readers {
  readonly objects: S3Objects
}

const ABSENT = new Set(['NoSuchKey', 'NoSuchVersion', 'MethodNotAllowed'])

export class BucketGauge implements Gauge {
  readonly isMetered = true
  readonly #given: GaugeParts
  #bucket: Bucket
  readonly #meter: Meter
  readonly #allowance: Allowance
  #isRefused = false

  constructor(given: GaugeParts, bucket: Bucket, meter: Meter, allowance: Allowance) {
    this.#given = given
    this.#bucket = bucket
    this.#meter = meter
    this.#allowance = allowance
  }

  expect(key: string, size: number, part?: PartName): Promise<number> {
    return this.#checked(async () => {
      const added = part ? ofPart(size) : ofObject(size)
      if (!this.#allowance.excess(added)) return this.#allowance.freeBytes()
      const replaced = await (part ? this.#part(key, part) : this.#replaced(key))
      this.#check(minus(added, replaced))
      return this.#allowance.freeBytes() + replaced.size
    })
  }

  put<T>(key: string, size: number, commit: Commit<T>): Promise<T> {
    return this.#checked(() => this.#meter.locked(key, async () => this.#apply(commit, minus(ofObject(size), await this.#replaced(key)))))
  }

  putPart<T>(key: string, size: number, part: PartName, commit: Commit<T>): Promise<T> {
    const item = uploadItem(key, part.uploadId)
    return this.#checked(() =>
      this.#meter.locked(item, async () => this.#apply(this.#announced(key, commit), minus(ofPart(size), await this.#part(key, part)))),
    )
  }

  complete<T>(key: string, size: number, uploadId: string, commit: Commit<T>): Promise<T> {
    const item = uploadItem(key, uploadId)
    const apply = async (): Promise<T> => {
      const isRepeated = (await this.#given.objects.completed(this.#bucket, key, uploadId)) !== undefined
      const added = isRepeated ? NOTHING : minus(ofObject(size), await this.#replaced(key))
      return this.#apply(this.#announced(key, commit), added, minus(NOTHING, await this.#parts(item)))
    }
    return this.#checked(() => this.#meter.locked(item, () => this.#meter.locked(key, apply)))
  }

  remove<T>(key: string, versionId: string | undefined, commit: Commit<T>): Promise<T> {
    return this.#meter.locked(key, async () => {
      const removed = versionId === undefined ? this.#replaced(key) : this.#version(key, versionId)
      return this.#apply(commit, minus(NOTHING, await this.#orUnknown(removed)))
    })
  }

  abort<T>(key: string, uploadId: string, commit: Commit<T>): Promise<T> {
    const item = uploadItem(key, uploadId)
    return this.#meter.locked(item, async () =>
      this.#apply(this.#announced(key, commit), minus(NOTHING, await this.#orUnknown(this.#parts(item)))),
    )
  }

  /** Runs an attempt that checks the quotas. Before it fails, the meters look for deletions by other gateways, which needs the locks. */
  async #checked<T>(attempt: () => Promise<T>): Promise<T> {
    await this.#allowance.refresh(false)
    this.#isRefused = false
    try {
      return await attempt()
    } catch (error) {
      if (!this.#isRefused) throw error
    }
    await this.#allowance.refresh(true)
    return attempt()
  }

  #check(difference: Totals): void {
    const excess = this.#allowance.excess(difference)
    this.#isRefused = excess !== undefined
    if (excess) throw excess
  }

  async #apply<T>(commit: Commit<T>, ...differences: readonly Totals[]): Promise<T> {
    const meter = this.#meter
    const growth = growthOf(differences.reduce(plus, NOTHING))
    this.#check(growth)
    meter.reserved = plus(meter.reserved, growth)
    const add = meter.begin()
    try {
      const result = await commit()
      for (const totals of differences) add(totals)
      return result
    } catch (error) {
      if (error instanceof S3Error || isRefusedForSpace(error)) throw error
      // The change may have happened. Its growth is charged until the next count.
      for (const totals of differences) add(growthOf(totals))
      meter.invalidate()
      throw error
    } finally {
      meter.reserved = minus(meter.reserved, growth)
    }
  }

  /** Parts are not in the index. A pending entry around their change lets other gateways notice it (meter.ts). */
  #announced<T>(key: string, commit: Commit<T>): Commit<T> {
    const { context, index } = this.#given
    return async () => {
      const pending = await index.announce(this.#bucket, key, newTag(context))
      try {
        return await commit()
      } finally {
        if (pending) index.complete(this.#bucket, pending, { kind: 'unchanged' })
      }
    }
  }

  /** A deletion must work even if its object is damaged. */
  #orUnknown(measured: Promise<Totals>): Promise<Totals> {
    return measured.catch((error: unknown) => {
      logUnless(error, this.#given.context.log, 'cannot measure a deleted object; counting its bucket again', isClientError, isInterruption)
      this.#meter.invalidate()
      return NOTHING
    })
  }

  /** Measures what a PUT or a DELETE without a version ID would replace. */
  async #replaced(key: string): Promise<Totals> {
    await this.#noticeVersioning()
    return this.#bucket.versioning === 'Enabled' ? NOTHING : this.#version(key, 'null')
  }
  async #version(key: string, versionId: string): Promise<Totals> {
    await this.#noticeVersioning()
    try {
      return ofObject((await this.#given.objects.describe(this.#bucket, key, versionId)).size)
    } catch (error) {
      if (error instanceof S3Error && ABSENT.has(error.code)) return NOTHING
      throw error
    }
  }
  /** A commit that began in an unversioned bucket also switches to the current record (S3Objects.prepare). */
  async #noticeVersioning(): Promise<void> {
    if (this.#bucket.versioning === '') this.#bucket = await currentRecord(this.#given, this.#bucket)
  }
  async #part(key: string, { uploadId, number }: PartName): Promise<Totals> {
    const [found] = await partsOf(this.#given, this.#bucket, uploadItem(key, uploadId), { after: number - 1, max: 1 })
    return found?.number === number ? ofPart(found.size) : NOTHING
  }
  #parts(item: string): Promise<Totals> {
    return measureUpload(this.#given, this.#bucket, item)
  }
}
