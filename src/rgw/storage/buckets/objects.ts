// S3 objects in RADOS. An object is a head with the metadata and the first bytes, plus stripes that are named by the unique tag of its PUT.
// A PUT commits by replacing the head in one atomic operation. Stripes are immutable, so a reader that has the head can read the whole
// object until garbage collection removes the stripes.

import { pb } from '../../../../proto/mod.ts'
import { isCode, S3Error } from '../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../common/rados.ts'
import type { Upload } from '../../common/upload.ts'
import { newTag, type StoreContext, sleep } from './context.ts'
import type { GarbageCollector, Intent } from './gc.ts'
import { type ExpectedHead, HeadWriter } from './head-writer.ts'
import { type OpenedObject, openHead, type ReadRange, readObject, removablePieces, tagValue } from './heads.ts'
import { isVersionId } from './history.ts'
import type { BucketIndex, PendingEntry } from './index.ts'
import { VersioningStartedError } from './index-pending.ts'
import { decrypted, keyStream, type ObjectCrypt } from './key-stream.ts'
import {
  type Bucket,
  encodeRecord,
  entryOf,
  HEAD_XATTR,
  type Head,
  headName,
  type Metadata,
  type Piece,
  TAG_XATTR,
  withFields,
} from './layout.ts'
import type { Lock } from './locks.ts'
import type { GaugeOf } from './metering.ts'
import type { SlowUploads } from './slow-uploads.ts'
import { isRefusedForSpace } from './space-pressure.ts'
import { type Placement, standardPlacement } from './storage-classes.ts'
import { type ByteBudget, type Pacing, StripeWriter } from './stripes.ts'
import type { Insertion, RemoveOptions, RemoveResult, StoredHead, Versions } from './versions.ts'

export type { OpenedObject }

export interface PutOptions {
  readonly metadata: Metadata
  readonly owner: string
  readonly acl?: pb.RgwAcl.$Properties | undefined
  /** The Object Lock of the new version. */
  readonly lock?: Lock | undefined
  readonly crypt?: ObjectCrypt | undefined
  /** Default: STANDARD. */
  readonly placement?: Placement | undefined
  /** Called with the head that the PUT would replace. Throws S3Error to reject the PUT. */
  readonly condition?: ((current: Head | undefined) => void) | undefined
  /** Called when the data is complete. The PUT fails if it rejects. */
  readonly beforeCommit?: ((head: pb.RgwHead.$Properties) => Promise<void>) | undefined
  readonly signal?: AbortSignal | undefined
}

const ATTEMPTS = 20

export class S3Objects {
  /** Returns the quotas for an operation on a bucket. */
  readonly gaugeOf: GaugeOf
  readonly #context: StoreContext
  readonly #heads: HeadWriter
  readonly #index: BucketIndex
  readonly #gc: GarbageCollector
  readonly #budget: ByteBudget
  readonly #slow: SlowUploads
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
      readonly gaugeOf: GaugeOf
    },
  ) {
    this.#context = context
    this.#heads = new HeadWriter(context)
    this.#index = given.index
    this.#gc = given.gc
    this.#budget = given.budget
    this.#slow = given.slow
    this.#versions = given.versions
    this.#reread = given.reread
    this.gaugeOf = given.gaugeOf
  }

  /** Writes a pending entry for a key. Also returns the bucket, which is read again if its versioning or replication has changed. */
  async prepare(
    bucket: Bucket,
    key: string,
    tag: string,
    kind: 'put' | 'delete',
    early = this.#index.prepare(bucket, key, tag, kind),
  ): Promise<{ bucket: Bucket; pending: PendingEntry }> {
    try {
      return { bucket, pending: await early }
    } catch (error) {
      if (!(error instanceof VersioningStartedError)) throw error
      const now = await this.#reread(bucket)
      const isSame = now.versioning === bucket.versioning && now.replicationEpoch === bucket.replicationEpoch
      if (isSame) throw new S3Error('OperationAborted')
      return this.prepare(now, key, tag, kind)
    }
  }

  /** Durable and visible once resolved. @throws S3Error. */
  async put(bucket: Bucket, key: string, upload: Upload, options: PutOptions): Promise<StoredHead> {
    const stripeSize = this.#context.options.get('rgw_obj_stripe_size_bytes')
    const tag = newTag(this.#context)
    const { placement = standardPlacement(bucket) } = options
    const pool = placement?.pool
    const small = upload.size <= stripeSize
    const gauge = await this.gaugeOf(bucket)
    let fits = gauge.isMetered ? await gauge.expect(key, upload.mayBeShorter ? 0 : upload.size) : Number.POSITIVE_INFINITY
    // A small body arrives quickly, so the pending entry is written concurrently.
    const mayRunAhead = !placement && !options.condition
    let early = small && !gauge.isMetered ? this.#index.prepare(bucket, key, tag, mayRunAhead ? 'small' : 'put') : undefined
    early?.catch(() => {})
    const begunMs = this.#context.env.clock.now()
    const leaveIndex = async (): Promise<void> => {
      await early?.then((pending) => this.#index.complete(bucket, pending, { kind: 'unchanged' })).catch(() => {})
      early = undefined
    }
    let intent: Intent | undefined
    using writer = new StripeWriter(this.#context, {
      bucketId: bucket.id,
      tag,
      stripeSize,
      pool,
      headSize: placement ? 0 : stripeSize,
      expectedBytes: upload.mayBeShorter ? undefined : upload.size,
      budget: this.#budget,
      slow: this.#slow,
      signal: options.signal,
      beforeStripes: async () => {
        intent = await this.#gc.intend({ bucketId: bucket.id, key, headTag: tag }, tail())
      },
    })
    const tail = (): Piece => ({ number: 1, size: Math.max(0, upload.size - writer.headSize), tag, stripeSize, pool })
    const encrypt = options.crypt && keyStream(options.crypt.key, tag)
    let head: pb.RgwHead.$Properties
    try {
      for (let chunk = await upload.next(); chunk; chunk = await upload.next()) {
        if (writer.size + chunk.length > fits) fits = await gauge.expect(key, writer.size + chunk.length)
        await writer.write(encrypt ? encrypt(chunk) : chunk)
        if (intent) await this.#gc.renew(intent)
        // A slow upload must not appear abandoned. Its pending entry is removed now and written again at the end.
        if (early && this.#context.env.clock.now() - begunMs > this.#context.limits.pendingStaleMs / 4) await leaveIndex()
      }
      if (writer.size !== upload.size && !upload.mayBeShorter) throw new S3Error('IncompleteBody')
      await writer.finish()
      const { md5, checksum } = upload.digest()
      head = {
        tag,
        size: writer.size,
        etag: md5,
        owner: options.owner,
        acl: options.acl,
        metadata: options.metadata,
        checksum,
        headSize: Math.min(writer.size, writer.headSize),
        stripeSize,
        crypt: options.crypt?.record,
        storageClass: placement?.storageClass,
        tail: placement && { ...tail(), size: writer.size },
      }
      if (options.beforeCommit) await options.beforeCommit(head)
      if (intent) await this.#gc.renew(intent)
      options.signal?.throwIfAborted()
    } catch (error) {
      this.#gc.pressure.noteError(error)
      await writer.settle()
      if (intent) await this.#gc.discard(bucket.id, { ...tail(), size: writer.size }, intent).catch(() => {})
      await leaveIndex()
      throw error
    }
    let mayBeStored = false
    const commit = async (): Promise<StoredHead> => {
      const ahead = early && !intent ? this.#index.runAhead(bucket, tag) : undefined
      const written = early && ahead && (await this.#putAhead(bucket, key, early, withFields(head, ahead), writer.head))
      if (written) return written
      const { bucket: now, pending } = await this.prepare(bucket, key, tag, 'put', early)
      const { condition, lock } = options
      mayBeStored = true
      const { head: stored, refused } = await this.replaceHead(now, key, pending, head, writer.head, {
        condition,
        lock,
        blind: small && !condition && !ahead,
      })
      if (refused === undefined) return stored
      mayBeStored = false
      throw refused
    }
    try {
      // The quotas may have changed during a long upload.
      const stored = await (early ? gauge : await this.gaugeOf(bucket)).put(key, writer.size, commit)
      if (intent) this.#gc.release(intent)
      writer.releaseHead()
      return stored
    } catch (error) {
      if (intent && !mayBeStored) await this.#gc.discard(bucket.id, tail(), intent).catch(() => {})
      throw error
    }
  }

  /** Writes a head without stripes while its pending entry is in flight. @returns undefined if the current head has stripes. */
  async #putAhead(
    bucket: Bucket,
    key: string,
    entry: Promise<PendingEntry>,
    record: pb.RgwHead.$Properties,
    data: readonly Uint8Array[],
  ): Promise<StoredHead | undefined> {
    const head = Object.assign(record, { mtimeMs: this.#context.env.clock.now() }) as Head
    const writing = this.#heads.write(headName(bucket.id, key), head, data, { kind: 'no tails' })
    writing.catch(() => {})
    // If the entry fails, the session writes it later, and a listing repairs it.
    const pending = await entry
    try {
      const version = await writing
      if (version === undefined) return undefined
      await this.#index.commit(bucket, pending, { kind: 'put', version, entry: entryOf(head) })
      return head
    } catch (error) {
      if (isRefusedForSpace(error)) {
        this.#gc.pressure.noteError(error)
        this.#index.complete(bucket, pending, { kind: 'unchanged' })
      } else this.#settle(bucket, pending)
      throw error
    }
  }

  /**
   * Replaces a key's head, logs the stripes that become unreferenced, and completes the index entry.
   * After a thrown error the outcome is unknown. If `refused` is set, the head was not replaced.
   */
  async replaceHead(
    bucket: Bucket,
    key: string,
    first: PendingEntry,
    record: pb.RgwHead.$Properties,
    data: readonly Uint8Array[],
    options: { condition?: PutOptions['condition']; blind: boolean; uploadId?: string; lock?: Lock | undefined; imported?: Insertion },
  ): Promise<{ head: StoredHead; refused?: unknown }> {
    let pending = first
    const head = withFields(record, { mtimeMs: record.mtimeMs ?? this.#context.env.clock.now() }) as Head
    if (bucket.versioning !== '') {
      const { refused, versionId } = await this.#versions.put(bucket, key, pending, head, data, options)
      return { head: { ...head, versionId }, refused }
    }
    let expected: ExpectedHead | undefined = options.blind ? { kind: 'no tails' } : options.imported && { kind: 'absent' }
    try {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        if (!expected) {
          const current = await this.#openMaybe(bucket, key)
          try {
            options.condition?.(current?.head)
          } catch (refused) {
            this.#index.complete(bucket, pending, { kind: 'unchanged' })
            return { head, refused }
          }
          if (current) await this.#deferTails(bucket, key, current)
          expected = current ? { kind: 'tag', tag: tagValue(current.head) } : { kind: 'absent' }
        }
        if (this.#index.isAging(pending)) pending = await this.#renew(bucket, pending, 'put')
        const version = await this.#heads.write(headName(bucket.id, key), head, data, expected)
        if (version !== undefined) {
          await this.#index.commit(bucket, pending, { kind: 'put', version, entry: entryOf(head) })
          return { head }
        }
        // The head changed concurrently, so it must be read again.
        expected = undefined
        if (attempt > 2) await sleep(this.#context.env.timers, this.#context.env.random.below(5 * attempt))
      }
    } catch (error) {
      if (isRefusedForSpace(error)) {
        this.#gc.pressure.noteError(error)
        this.#index.complete(bucket, pending, { kind: 'unchanged' })
        return { head, refused: error }
      }
      this.#settle(bucket, pending)
      throw error
    }
    this.#index.complete(bucket, pending, { kind: 'unchanged' })
    return { head, refused: new S3Error('OperationAborted') }
  }

  /** Replaces a pending entry by a new one. */
  async #renew(bucket: Bucket, old: PendingEntry, kind: 'put' | 'delete'): Promise<PendingEntry> {
    const fresh = await this.#index.prepare(bucket, old.key, newTag(this.#context), kind)
    this.#index.complete(bucket, old, { kind: 'unchanged' })
    return fresh
  }

  /** After a lost reply, rebuilds the index entry from the head. */
  #settle(bucket: Bucket, pending: PendingEntry): void {
    this.#index.reconcile(bucket, pending.key, pending.tag).catch(() => {})
  }

  async #deferTails(bucket: Bucket, key: string, current: OpenedObject): Promise<void> {
    const [{ head }, pieces] = [current, removablePieces(current)]
    if (pieces.length === 0) return
    await this.#gc.defer({ bucketId: bucket.id, key, headTag: head.tag, uploadId: head.uploadId || undefined }, pieces)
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
  async remove(bucket: Bucket, key: string, condition?: PutOptions['condition'], options: RemoveOptions = {}): Promise<RemoveResult> {
    if (options.versionId !== undefined) await this.checkVersionId(bucket, options.versionId)
    return (await this.gaugeOf(bucket)).remove(key, options.versionId, () => this.#remove(bucket, key, condition, options))
  }

  async #remove(given: Bucket, key: string, condition: PutOptions['condition'], options: RemoveOptions): Promise<RemoveResult> {
    const { bucket, pending } = await this.prepare(given, key, newTag(this.#context), 'delete')
    if (bucket.versioning !== '') return this.#versions.remove(bucket, key, pending, { ...options, condition })
    // In an unversioned bucket, the only version of a key has the ID `null`.
    if ((options.versionId ?? 'null') === 'null') await this.#removeOnly(bucket, key, pending, condition)
    else this.#index.complete(bucket, pending, { kind: 'unchanged' })
    return {}
  }

  async #removeOnly(bucket: Bucket, key: string, first: PendingEntry, condition: PutOptions['condition']): Promise<void> {
    let pending = first
    const name = headName(bucket.id, key)
    let expected: string | undefined
    try {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        if (attempt > 0 || condition) {
          const current = await this.#openMaybe(bucket, key)
          try {
            condition?.(current?.head)
          } catch (refused) {
            this.#index.complete(bucket, pending, { kind: 'unchanged' })
            throw Object.assign(new ConditionRefusal(), { refused })
          }
          if (!current) return this.#index.complete(bucket, pending, { kind: 'unchanged' })
          await this.#deferTails(bucket, key, current)
          expected = tagValue(current.head)
        }
        if (this.#index.isAging(pending)) pending = await this.#renew(bucket, pending, 'delete')
        const outcome = await this.#heads.remove(name, expected)
        if (outcome) return await this.#index.commit(bucket, pending, outcome)
        if (attempt > 2) await sleep(this.#context.env.timers, this.#context.env.random.below(5 * attempt))
      }
    } catch (error) {
      if (error instanceof ConditionRefusal) throw error.refused
      this.#settle(bucket, pending)
      throw error
    }
    this.#index.complete(bucket, pending, { kind: 'unchanged' })
    throw new S3Error('OperationAborted')
  }

  /**
   * Updates a head in place, and drops its data if `headSize` becomes 0. @throws S3Error NoSuchKey, NoSuchVersion, and any error from
   * `change`.
   */
  async updateHead(given: Bucket, key: string, change: (head: Head) => pb.RgwHead.$Properties, versionId?: string): Promise<StoredHead> {
    // A full cluster admits this as it does a deletion: it adds no data, and an ACL or a tag may have to change to revoke access.
    const { bucket, pending } = await this.prepare(given, key, newTag(this.#context), 'delete')
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      let head: Head
      let current: OpenedObject
      try {
        current = await this.open(bucket, key, undefined, undefined, versionId)
        head = change(current.head) as Head
      } catch (error) {
        this.#index.complete(bucket, pending, { kind: 'unchanged' })
        throw error
      }
      try {
        const rewrite = (op: WriteOp): void => {
          op.assertExists().assertVersion(current.version)
          // Ceph's erasure-coded pools may not allow truncation.
          if (head.headSize === 0 && current.head.headSize > 0) op.writeFull([])
          op.setXattr(HEAD_XATTR, encodeRecord(pb.RgwHead, head)).setXattr(TAG_XATTR, tagValue(head))
        }
        const written = await this.#context.pools.data.operate(current.oid, rewrite, EVEN_IF_FULL)
        // A history does not include metadata, so the index of a versioned bucket does not change.
        const isIndexed = bucket.versioning === ''
        await this.#index.commit(
          bucket,
          pending,
          isIndexed ? { kind: 'put', version: written.version, entry: entryOf(head) } : { kind: 'unchanged' },
        )
        return { ...head, versionId: current.versionId, replication: current.replication }
      } catch (error) {
        if (isCode(error, 'ERANGE', 'EOVERFLOW', 'ENOENT')) continue
        this.#settle(bucket, pending)
        throw error
      }
    }
    this.#index.complete(bucket, pending, { kind: 'unchanged' })
    throw new S3Error('OperationAborted')
  }
}

class ConditionRefusal extends Error {
  refused: unknown
}
