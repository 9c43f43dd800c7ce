// S3 objects in RADOS. An object is a head with the metadata and the first bytes, plus stripes that are named by the unique tag of its PUT.
// A PUT commits by replacing the head in one atomic operation. Stripes are immutable, so a reader that has the head can read the whole
// object until garbage collection removes the stripes. This file reads objects, and passes changes to put.ts and head-changes.ts.

import type { pb } from '../../../../../proto/mod.ts'
import type { ByteBudget } from '../../../common/byte-budget.ts'
import { S3Error } from '../../../common/errors.ts'
import type { Upload } from '../../../common/upload.ts'
import type { StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import { type OpenedObject, openHead, type ReadRange, readObject } from '../heads.ts'
import { isVersionId } from '../history.ts'
import type { BucketIndex } from '../index/index.ts'
import { type Bucket, type Head, headName } from '../layout.ts'
import type { GaugeOf } from '../metering.ts'
import type { Pacing } from '../stripes/extents.ts'
import type { SlowUploads } from '../stripes/slow-uploads.ts'
import type { RemoveOptions, RemoveResult, StoredHead, Versions } from '../versions/writes.ts'
import { HeadChanges, type HeadCondition } from './head-changes.ts'
import { decrypted } from './key-stream.ts'
import { type PutOptions, type PutParts, putObject } from './put.ts'
import { putSharedCopy } from './shared-copy.ts'
import type { SharedSource } from './shared-pieces.ts'

export type { OpenedObject, PutOptions }

export class S3Objects {
  /** Returns the quotas for an operation on a bucket. */
  readonly gaugeOf: GaugeOf
  /** Returns the cached record of a bucket that a request has found earlier, or the given record if that bucket no longer has its name. */
  readonly latest: (bucket: Bucket) => Promise<Bucket>
  /** Commits objects whose data is stored already. */
  readonly heads: HeadChanges
  readonly #context: StoreContext
  readonly #parts: PutParts
  readonly #index: BucketIndex
  readonly #versions: Versions
  readonly #reread: (bucket: Bucket) => Promise<Bucket>

  /** @param given.reread reads a bucket's current record, bypassing the cache. */
  constructor(
    context: StoreContext,
    given: {
      readonly index: BucketIndex
      readonly gc: GarbageCollector
      readonly budget: ByteBudget
      readonly slow: SlowUploads
      readonly versions: Versions
      readonly reread: (bucket: Bucket) => Promise<Bucket>
      readonly latest: (bucket: Bucket) => Promise<Bucket>
      readonly gaugeOf: GaugeOf
    },
  ) {
    this.#context = context
    this.#index = given.index
    this.#versions = given.versions
    this.#reread = given.reread
    this.gaugeOf = given.gaugeOf
    this.latest = given.latest
    this.heads = new HeadChanges(context, {
      ...given,
      find: (bucket, key, want) => this.#openMaybe(bucket, key, want),
      open: (bucket, key, versionId) => this.open(bucket, key, undefined, undefined, versionId),
    })
    this.#parts = { ...given, context, heads: this.heads }
  }

  /** Durable and visible once resolved. @throws S3Error. */
  put(bucket: Bucket, key: string, upload: Upload, options: PutOptions): Promise<StoredHead> {
    return putObject(this.#parts, bucket, key, upload, options)
  }

  /** @internal See `putSharedCopy`. */
  putShared(
    bucket: Bucket,
    key: string,
    source: SharedSource,
    firstBytes: Uint8Array,
    options: PutOptions,
  ): Promise<StoredHead | undefined> {
    return putSharedCopy(this.#parts, bucket, key, source, firstBytes, options)
  }

  /**
   * Reads the head of the newest or the given version, and optionally a range of its data. @throws S3Error NoSuchKey, NoSuchVersion,
   * MethodNotAllowed.
   */
  async open(bucket: Bucket, key: string, want: ReadRange | undefined, signal?: AbortSignal, versionId?: string): Promise<OpenedObject> {
    const opened = await this.#openMaybe(bucket, key, want, signal, versionId)
    if (opened) return opened
    if (versionId === undefined || versionId === 'null') throw new S3Error('NoSuchKey', undefined, { Key: key })
    await this.checkVersionId(bucket, versionId)
    throw new S3Error('NoSuchVersion', undefined, { Key: key, VersionId: versionId })
  }

  /** Like `open`, but does not read the manifest, which can take megabytes. */
  async describe(bucket: Bucket, key: string, versionId: string | undefined): Promise<Head> {
    return (await this.open(bucket, key, { offset: 0, length: 0, isHeadOnly: true }, undefined, versionId)).head
  }

  /** The version IDs of other stores are valid only in buckets that have imported some. @throws S3Error InvalidArgument. */
  async checkVersionId(bucket: Bucket, id: string | undefined): Promise<void> {
    if (id === undefined || id === 'null' || isVersionId(id) || bucket.foreignIds || (await this.#reread(bucket)).foreignIds) return
    throw new S3Error('InvalidArgument', 'Invalid version id specified', { ArgumentName: 'versionId', ArgumentValue: id })
  }

  /** Returns the record for a request about versions. A cached record may be from before another process enabled versioning. */
  async forVersions(bucket: Bucket): Promise<Bucket> {
    const now = bucket.versioning === '' ? await this.#reread(bucket) : bucket
    return now.id === bucket.id ? now : bucket
  }

  /** Returns the current head, or undefined if the key does not exist. */
  async peek(bucket: Bucket, key: string, signal?: AbortSignal): Promise<Head | undefined> {
    try {
      return (await this.#openMaybe(bucket, key, undefined, signal))?.head
    } catch (error) {
      if (error instanceof S3Error && error.code === 'NoSuchKey') return undefined
      throw error
    }
  }

  /** Returns the head of the object that a multipart upload created, if it still exists. */
  async completed(bucket: Bucket, key: string, uploadId: string): Promise<StoredHead | undefined> {
    if (bucket.versioning !== '') return this.#versions.completed(bucket, key, uploadId)
    const head = await this.peek(bucket, key)
    return head?.uploadId === uploadId ? head : undefined
  }

  async #openMaybe(
    given: Bucket,
    key: string,
    want?: ReadRange,
    signal?: AbortSignal,
    versionId?: string,
  ): Promise<OpenedObject | undefined> {
    const isById = versionId !== undefined && versionId !== 'null'
    const bucket = isById ? await this.forVersions(given) : given
    if (isById && bucket.versioning === '') return undefined
    const opened = await (bucket.versioning === ''
      ? openHead(this.#context, headName(bucket.id, key), key, want, signal)
      : this.#versions.open(bucket, key, want, signal, versionId))
    const confirming = opened && this.#index.confirm(bucket, key, opened.head)
    if (confirming) await confirming
    return opened
  }

  /** Reads bytes [from, to) of an opened object, in order, in chunks of up to a stripe. @param key the key of an encrypted object. */
  read(
    bucket: Bucket,
    opened: OpenedObject,
    from: number,
    to: number,
    signal?: AbortSignal,
    key?: Uint8Array,
    pacing?: Pacing,
  ): AsyncGenerator<Uint8Array> {
    const chunks = readObject(this.#context, bucket, opened, from, to, signal, pacing)
    return key ? decrypted(chunks, opened, from, key) : chunks
  }

  /**
   * Deletes an object, and also succeeds if it does not exist. `condition` may throw. In a versioned bucket, adds a delete marker unless
   * `versionId` names a version to remove.
   */
  async remove(bucket: Bucket, key: string, condition?: HeadCondition, options: RemoveOptions = {}): Promise<RemoveResult> {
    if (options.versionId !== undefined) await this.checkVersionId(bucket, options.versionId)
    return (await this.gaugeOf(bucket)).remove(key, options.versionId, () => this.heads.remove(bucket, key, condition, options))
  }

  /**
   * Updates a head in place, and drops its data if `headSize` becomes 0. @throws S3Error NoSuchKey, NoSuchVersion, and any error from
   * `change`.
   */
  updateHead(bucket: Bucket, key: string, change: (head: Head) => pb.RgwHead.$Properties, versionId?: string): Promise<StoredHead> {
    return this.heads.update(bucket, key, change, versionId)
  }
}
