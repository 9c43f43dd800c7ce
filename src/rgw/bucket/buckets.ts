// Buckets: their records, their index shards and their owners' bucket lists.
//
// A bucket exists while its record exists. The index is created before the record and deleted before the record. A PUT asserts that the
// pending-entries object exists. A PUT that races with the deletion of its bucket therefore either prevents the deletion or fails, and is
// never lost.

import { pb } from '../../../proto/mod.ts'
import { addressedBucket, storedBucketName } from '../access/accounts.ts'
import { isContainerName } from '../common/bucket-names.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL, objectExists, optionsToReplace, type WriteOp } from '../common/rados.ts'
import { TtlCache } from './cache.ts'
import { newTag, type StoreContext, sleep } from './context.ts'
import { bucketFeatures } from './format-3.ts'
import { type BucketIndex, pendingEntries, readEntry } from './index.ts'
import {
  type Bucket,
  CLOSED_XATTR,
  decodeRecord,
  encodeBucket,
  INDEX_SHARDS,
  ownedBy,
  pendingName,
  shardName,
  splitTagged,
} from './layout.ts'
import { type BucketRange, OwnedBuckets, type UserBucket } from './user-buckets.ts'

/** The initial settings of a new bucket. */
export type BucketSettings = Pick<
  pb.RgwBucket.$Properties,
  'acl' | 'settings' | 'swiftMetadata' | 'swiftArchive' | 'swiftHistory' | 'versioning' | 'versionedMs'
>

/** How long a gateway may use a bucket's record without reading it again. */
export const BUCKET_TTL_MS = 5000

export class Buckets {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  readonly #cache: TtlCache<Bucket | undefined>
  readonly #owned: OwnedBuckets
  readonly #isAccount: (owner: string) => Promise<boolean>

  constructor(context: StoreContext, index: BucketIndex, isAccount: (owner: string) => Promise<boolean>) {
    this.#isAccount = isAccount
    this.#context = context
    this.#index = index
    this.#cache = new TtlCache(context.env.clock, BUCKET_TTL_MS)
    this.#owned = new OwnedBuckets(context)
  }

  /** Returns a bucket's record. The result is cached for 5 seconds. */
  find(name: string): Promise<Bucket | undefined> {
    return this.#cache.get(name, () => this.#read(name))
  }
  /** Returns the stored name for a name in an S3 request (`addressedBucket`). A Swift container can have a colon in its own name. */
  async resolve(given: string, ownTenant: string): Promise<string> {
    const [addressed, literal] = [addressedBucket(given, ownTenant), storedBucketName(ownTenant, given)]
    if (!given.includes(':') || !isContainerName(given)) return addressed
    return !(await this.find(addressed)) && (await this.find(literal)) ? literal : addressed
  }
  /** @throws S3Error NoSuchBucket. */
  async get(name: string): Promise<Bucket> {
    const bucket = await this.find(name)
    if (!bucket) throw new S3Error('NoSuchBucket', undefined, { BucketName: name })
    return bucket
  }
  async #read(name: string): Promise<Bucket | undefined> {
    const { buckets } = this.#context.pools
    try {
      for (;;) {
        const [{ version }, bytes] = await buckets.operateRead(name, (op) => op.stat().read())
        const bucket = decodeRecord(pb.RgwBucket, bytes, 'a bucket record')
        if (bucket.renamedTo !== '') {
          await this.#finishRename(bucket, version).catch((error) => {
            if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
          })
          continue
        }
        if (bucket.versioning !== '' && !bucket.closed) await this.#close(bucket, version)
        else if (bucket.pendingBeside || (await this.#movePending(bucket, version))) return { ...bucket, pendingBeside: true }
      }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return undefined
      throw error
    }
  }
  /**
   * Upgrades a bucket of an earlier release by copying its pending entries out of the shards. @returns false if the record changed
   * concurrently.
   */
  async #movePending(bucket: Bucket, version: number): Promise<boolean> {
    const { buckets, index } = this.#context.pools
    const pendings: [string, Uint8Array][] = []
    for (let shard = 0; shard < bucket.shards; shard++) {
      for await (const entry of index.omapEntries(shardName(bucket.id, shard), { prefix: 'p' })) pendings.push(entry)
    }
    await index.operate(pendingName(bucket.id), (op) => (pendings.length > 0 ? op.create().omapSet(pendings) : op.create()), EVEN_IF_FULL)
    const record = encodeBucket({ ...bucket, pendingBeside: true })
    try {
      await buckets.operate(bucket.name, (op) => op.assertVersion(version).writeFull(record), EVEN_IF_FULL)
      return true
    } catch (error) {
      if (isCode(error, 'ENOENT')) await this.#removeQuietly(pendingName(bucket.id))
      else if (isCode(error, 'ERANGE', 'EOVERFLOW')) return false
      throw error
    }
  }

  /** Prevents new unversioned operations, which a gateway with a cached record of the bucket could still start. */
  async #close(bucket: Bucket, version: number): Promise<void> {
    const { buckets, index } = this.#context.pools
    await index.operate(pendingName(bucket.id), (op) => op.assertExists().setXattr(CLOSED_XATTR, '1'), EVEN_IF_FULL)
    const record = encodeBucket({ ...bucket, closed: true })
    await buckets
      .operate(bucket.name, (op) => op.assertVersion(version).writeFull(record), EVEN_IF_FULL)
      .catch((error) => {
        if (!isCode(error, 'ENOENT', 'ERANGE', 'EOVERFLOW')) throw error
      })
  }

  /**
   * Enables or suspends versioning. A bucket never returns to the unversioned state. @throws S3Error NoSuchBucket, and any error from
   * `check`.
   */
  async setVersioning(name: string, versioning: 'Enabled' | 'Suspended', check?: (current: Bucket) => void): Promise<Bucket> {
    const nowMs = this.#context.env.clock.now()
    await this.update(name, (bucket) => {
      check?.(bucket)
      return { ...bucket, versioning, versionedMs: bucket.versionedMs || nowMs }
    })
    return this.get(name)
  }

  /** Drops a bucket's cached record, for example after an error that shows that the record is stale. */
  forget(name: string): void {
    this.#cache.delete(name)
  }

  /** @throws S3Error BucketAlreadyOwnedByYou, BucketAlreadyExists, TooManyBuckets, AccessDenied. */
  async create(name: string, owner: string, maxBuckets: number, region = '', given: BucketSettings = {}): Promise<Bucket> {
    const existing = await this.#read(name)
    if (existing) return this.#refuse(existing, owner)
    if (maxBuckets < 0) throw new S3Error('AccessDenied', 'The bucket limit of the owner does not allow creating buckets.')
    if (maxBuckets > 0 && (await this.#owned.has(owner, maxBuckets))) throw new S3Error('TooManyBuckets')
    const bucket = {
      ...given,
      name,
      id: `default.${newTag(this.#context)}`,
      owner,
      ownedByAccount: await this.#isAccount(owner),
      createdMs: this.#context.env.clock.now(),
      shards: INDEX_SHARDS,
      pendingBeside: true,
      region,
    }
    await this.#context.pools.format.admit(bucketFeatures, bucket)
    await this.#createShards(bucket.id, bucket.shards)
    const record = encodeBucket(bucket)
    try {
      await this.#context.pools.buckets.operate(name, (op) => op.create({ exclusive: true }).writeFull(record))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      await this.#removeShards(bucket.id, bucket.shards)
      const other = await this.#read(name)
      if (!other) throw new S3Error('OperationAborted')
      return this.#refuse(other, owner)
    } finally {
      this.#cache.delete(name)
    }
    const created = decodeRecord(pb.RgwBucket, record, 'a bucket record')
    await this.#owned.add(created)
    return created
  }

  /** Rejects the creation of an existing bucket. If the caller is the owner, first repairs anything that a crash left incomplete. */
  async #refuse(bucket: Bucket, owner: string): Promise<never> {
    if (bucket.owner !== owner) throw new S3Error('BucketAlreadyExists', undefined, { BucketName: bucket.name })
    await this.#createShards(bucket.id, bucket.shards)
    await this.#owned.add(bucket)
    throw new S3Error('BucketAlreadyOwnedByYou', undefined, { BucketName: bucket.name })
  }

  async #createShards(id: string, shards: number): Promise<void> {
    await Promise.all(indexObjects(id, shards).map((oid) => this.#context.pools.index.operate(oid, (op) => op.create())))
  }
  async #removeShards(id: string, shards: number): Promise<void> {
    await Promise.all(indexObjects(id, shards).map((oid) => this.#removeQuietly(oid)))
  }
  async #removeQuietly(oid: string): Promise<void> {
    try {
      await this.#context.pools.index.remove(oid)
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
  }

  /** Reads a bucket's current record and its RADOS version, bypassing the cache. @throws S3Error NoSuchBucket. */
  async #current(name: string): Promise<{ bucket: Bucket; version: number }> {
    this.#cache.delete(name)
    // This read upgrades a record of an earlier release.
    await this.get(name)
    try {
      const [{ version }, bytes] = await this.#context.pools.buckets.operateRead(name, (op) => op.stat().read())
      return { bucket: decodeRecord(pb.RgwBucket, bytes, 'a bucket record'), version }
    } catch (error) {
      if (isCode(error, 'ENOENT')) throw new S3Error('NoSuchBucket', undefined, { BucketName: name })
      throw error
    }
  }

  /**
   * Changes the owner of a bucket, but not of its objects. Other gateways see the change within 5 seconds. @throws S3Error NoSuchBucket.
   */
  async give(name: string, owner: string): Promise<Bucket> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const { bucket, version } = await this.#current(name)
      const given = { ...bucket, owner, ownedByAccount: await this.#isAccount(owner), acl: ownedBy(bucket.acl, bucket.owner, owner) }
      // The list is updated first, so that the bucket is in its owner's list after a crash at any point.
      await this.#owned.add(given)
      if (bucket.owner === owner) return given
      try {
        await this.#context.pools.buckets.operate(name, (op) => op.assertVersion(version).writeFull(encodeBucket(given)))
        await this.#owned.remove(bucket)
        return given
      } catch (error) {
        if (!isCode(error, 'ENOENT', 'ERANGE', 'EOVERFLOW')) throw error
        await this.#owned.remove(given)
      } finally {
        this.#cache.delete(name)
      }
    }
    throw new S3Error('OperationAborted')
  }

  /**
   * Updates a bucket's record, retrying after concurrent changes. Other gateways see the change within 5 seconds. @throws S3Error
   * NoSuchBucket, and any error from `change`.
   */
  async update(name: string, change: (bucket: Bucket) => Bucket | Promise<Bucket>): Promise<Bucket> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const { bucket, version } = await this.#current(name)
      const changed = await change(bucket)
      await this.#context.pools.format.admit(bucketFeatures, changed, bucket)
      const record = encodeBucket(changed)
      const options = optionsToReplace(record, encodeBucket(bucket))
      try {
        await this.#context.pools.buckets.operate(name, (op) => op.assertVersion(version).writeFull(record), options)
        return changed
      } catch (error) {
        if (!isCode(error, 'ENOENT', 'ERANGE', 'EOVERFLOW')) throw error
      } finally {
        this.#cache.delete(name)
      }
    }
    throw new S3Error('OperationAborted')
  }

  /** Renames a bucket. Other gateways see the change within 5 seconds. @throws S3Error NoSuchBucket, BucketAlreadyExists. */
  async rename(name: string, newName: string): Promise<Bucket> {
    const { bucket, version } = await this.#current(name)
    const taken = new S3Error('BucketAlreadyExists', undefined, { BucketName: newName })
    if (await this.#read(newName)) throw taken
    // Any gateway that reads this record completes the rename, so the bucket never has two names.
    const renaming = { ...bucket, renamedTo: newName }
    try {
      const record = encodeBucket(renaming)
      const written = await this.#context.pools.buckets.operate(name, (op) => op.assertVersion(version).writeFull(record))
      if (!(await this.#finishRename(renaming, written.version))) throw taken
    } catch (error) {
      if (isCode(error, 'ERANGE', 'EOVERFLOW')) throw new S3Error('OperationAborted', undefined, {}, { cause: error })
      throw error
    }
    return { ...bucket, name: newName }
  }

  /**
   * @returns false if the new name is now taken, in which case the bucket keeps its name. @throws SepiolaError ERANGE after a concurrent
   * change.
   */
  async #finishRename(bucket: Bucket, version: number): Promise<boolean> {
    const { buckets } = this.#context.pools
    const renamed = { ...bucket, name: bucket.renamedTo, renamedTo: '' }
    try {
      await buckets.operate(renamed.name, (op) => op.create({ exclusive: true }).writeFull(encodeBucket(renamed)))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      const other = decodeRecord(pb.RgwBucket, await buckets.read(renamed.name), 'a bucket record')
      if (other.id !== bucket.id) {
        await buckets.operate(bucket.name, (op) => op.assertVersion(version).writeFull(encodeBucket({ ...bucket, renamedTo: '' })))
        return false
      }
    }
    await this.#owned.add(renamed)
    await this.#owned.remove(bucket)
    try {
      await buckets.operate(bucket.name, (op) => op.assertExists().assertVersion(version).remove())
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
      // Another gateway completed the rename first. If the bucket has been deleted since, its record must not reappear.
      if (!(await objectExists(this.#context.pools.index, pendingName(bucket.id)))) await this.#removeRecord(renamed)
    } finally {
      this.#cache.delete(bucket.name)
      this.#cache.delete(renamed.name)
    }
    return true
  }

  /** Removes a bucket from a user's bucket list (`relist` adds it again). The owner does not change. */
  unlist(name: string, uid: string): Promise<void> {
    return this.#owned.remove({ name, owner: uid })
  }
  relist(bucket: Bucket): Promise<void> {
    return this.#owned.add(bucket)
  }

  /** Lists up to `max` of a user's buckets, sorted by name. */
  list(owner: string, range?: BucketRange, max?: number): Promise<UserBucket[]> {
    return this.#owned.list(owner, range, max)
  }

  /** Lists the names of all buckets, sorted. */
  async names(): Promise<string[]> {
    const names: string[] = []
    for await (const { oid } of this.#context.pools.buckets.list()) names.push(oid)
    return names.sort()
  }

  /**
   * Removes an empty bucket. `abortUpload` is called for each incomplete multipart upload.
   * @throws S3Error BucketNotEmpty.
   */
  async remove(bucket: Bucket, abortUpload: (key: string, uploadId: string) => Promise<void>): Promise<void> {
    await this.#index.flush(bucket)
    const shards = Array.from({ length: bucket.shards }, (_, n) => shardName(bucket.id, n))
    // Every PUT starts at the pending-entries object, so it is removed first. No key can be added afterwards, and earlier keys are in the
    // shards.
    const removed = (await this.#removePending(bucket, () =>
      Promise.all(shards.map((shard) => this.#checkEmpty(bucket, shard, abortUpload))),
    ))
      ? [pendingName(bucket.id)]
      : []
    const results = await Promise.allSettled(
      shards.map(async (shard) => {
        if (await this.#removeEmpty(bucket, shard, abortUpload)) removed.push(shard)
      }),
    )
    const failed = results.find((result) => result.status === 'rejected')
    if (failed) {
      const isClosed = (oid: string): boolean => bucket.closed && oid === pendingName(bucket.id)
      const restore = (oid: string) => (op: WriteOp) => (isClosed(oid) ? op.create().setXattr(CLOSED_XATTR, '1') : op.create())
      await Promise.all(removed.map((oid) => this.#context.pools.index.operate(oid, restore(oid), EVEN_IF_FULL)))
      throw failed.reason
    }
    await this.#removeRecord(bucket)
  }
  async #removeRecord(bucket: Bucket): Promise<void> {
    const { buckets } = this.#context.pools
    try {
      const [{ version }, bytes] = await buckets.operateRead(bucket.name, (op) => op.stat().read())
      // Another request may have removed the bucket first, and the name may belong to a new bucket by now.
      const current = decodeRecord(pb.RgwBucket, bytes, 'a bucket record')
      if (current.id === bucket.id) await buckets.operate(bucket.name, (op) => op.assertVersion(version).remove(), EVEN_IF_FULL)
      else if (current.owner === bucket.owner) return
    } catch (error) {
      if (isCode(error, 'ERANGE', 'EOVERFLOW')) return await this.#removeRecord(bucket)
      if (!isCode(error, 'ENOENT')) throw error
    } finally {
      this.#cache.delete(bucket.name)
    }
    await this.#owned.remove(bucket)
  }

  /**
   * @returns whether this call removed the object. @throws S3Error BucketNotEmpty, and any error from `check`, which runs when no entry is
   * pending.
   */
  async #removePending(bucket: Bucket, check: () => Promise<unknown>): Promise<boolean> {
    const { index } = this.#context.pools
    const oid = pendingName(bucket.id)
    for (let attempt = 0; attempt < 20; attempt++) {
      try {
        const { version } = await index.stat(oid)
        let pending = 0
        for await (const { key, tag, startedMs } of pendingEntries(this.#context, bucket.id)) {
          pending++
          if (this.#context.env.clock.now() - startedMs >= this.#context.limits.pendingStaleMs) {
            await this.#index.reconcile(bucket, key, tag, { abandoned: true })
          } else if ((await readEntry(this.#context, bucket, key))?.entry) {
            throw new S3Error('BucketNotEmpty', undefined, { BucketName: bucket.name })
          }
        }
        if (pending > 0) {
          // This gateway or another one has not yet recorded a deletion in the index.
          await this.#index.flush(bucket)
          await sleep(this.#context.env.timers, this.#context.limits.completeLingerMs)
          continue
        }
        await check()
        await index.operate(oid, (op) => op.assertVersion(version).remove())
        return true
      } catch (error) {
        if (isCode(error, 'ENOENT')) return false
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
      }
    }
    throw new S3Error('BucketNotEmpty', undefined, { BucketName: bucket.name })
  }

  /** @returns the version at which the shard was empty, or undefined if it does not exist. @throws S3Error BucketNotEmpty. */
  async #checkEmpty(
    bucket: Bucket,
    shard: string,
    abortUpload: (key: string, uploadId: string) => Promise<void>,
  ): Promise<number | undefined> {
    for (let round = 0; round < 100; round++) {
      let page: [{ version: number }, ...{ entries: [string, Uint8Array][]; more: boolean }[]]
      try {
        page = await this.#context.pools.index.operateRead(shard, (op) =>
          op.stat().omapGet({ prefix: 'k', max: 1 }).omapGet({ prefix: 'm', max: 100 }).omapGet({ prefix: 'o', max: 1 }),
        )
      } catch (error) {
        if (isCode(error, 'ENOENT')) return undefined
        throw error
      }
      const [stat, entries, uploads, hidden] = page
      const open = uploads?.entries ?? []
      if ([entries, hidden].some((found) => (found?.entries.length ?? 0) > 0))
        throw new S3Error('BucketNotEmpty', undefined, { BucketName: bucket.name })
      if (open.length === 0) return stat.version
      for (const [name] of open) {
        const { key, tag } = splitTagged(name)
        await abortUpload(key, tag)
      }
    }
    throw new S3Error('OperationAborted')
  }

  /** @returns whether this call removed the shard. */
  async #removeEmpty(bucket: Bucket, shard: string, abortUpload: (key: string, uploadId: string) => Promise<void>): Promise<boolean> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const version = await this.#checkEmpty(bucket, shard, abortUpload)
      if (version === undefined) return false
      try {
        await this.#context.pools.index.operate(shard, (op) => op.assertVersion(version).remove())
        return true
      } catch (error) {
        if (isCode(error, 'ENOENT')) return false
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
      }
    }
    throw new S3Error('OperationAborted')
  }
}

const indexObjects = (id: string, shards: number): string[] => [
  pendingName(id),
  ...Array.from({ length: shards }, (_, n) => shardName(id, n)),
]
