// Buckets: their records, their index shards, and which user has which.
//
// A bucket is there from the moment its record is; its index comes before and goes before. A PUT asserts that the object of pending
// entries exists, so one that races with the bucket's deletion either keeps the bucket or fails, and never ends in the void.
import { pb } from '../../../proto/mod.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL, objectExists, optionsToReplace, type WriteOp } from '../common/rados.ts'
import { TtlCache } from './cache.ts'
import { newTag, type StoreContext, sleep } from './context.ts'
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

/** What a bucket has from the beginning. */
export type BucketSettings = Pick<pb.RgwBucket.$Properties, 'acl' | 'settings' | 'swiftMetadata' | 'versioning' | 'versionedMs'>

export class Buckets {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  readonly #cache: TtlCache<Bucket | undefined>
  readonly #owned: OwnedBuckets

  constructor(context: StoreContext, index: BucketIndex) {
    this.#context = context
    this.#index = index
    this.#cache = new TtlCache(context.env.clock)
    this.#owned = new OwnedBuckets(context)
  }

  /** Remembered for a few seconds. */
  find(name: string): Promise<Bucket | undefined> {
    return this.#cache.get(name, () => this.#read(name))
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
  /** Brings a bucket of earlier versions up to date. @returns false when its record has changed meanwhile. */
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

  /** Lets no operation begin any more that knows nothing of versions: gateways remember buckets for a while. */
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

  /** Whether new objects are versions of their own. Once a bucket has kept versions, it can only be told to stop. @throws S3Error NoSuchBucket, and what `check` throws. */
  async setVersioning(name: string, versioning: 'Enabled' | 'Suspended', check?: (current: Bucket) => void): Promise<Bucket> {
    const nowMs = this.#context.env.clock.now()
    await this.update(name, (bucket) => {
      check?.(bucket)
      return { ...bucket, versioning, versionedMs: bucket.versionedMs || nowMs }
    })
    return this.get(name)
  }

  /** Forgets what it knew of a bucket, after an error that says that it has changed. */
  forget(name: string): void {
    this.#cache.delete(name)
  }

  /** @throws S3Error BucketAlreadyOwnedByYou, BucketAlreadyExists, TooManyBuckets. */
  async create(name: string, owner: string, maxBuckets: number, region = '', given: BucketSettings = {}): Promise<Bucket> {
    const existing = await this.#read(name)
    if (existing) return this.#refuse(existing, owner)
    if (maxBuckets > 0 && (await this.#owned.has(owner, maxBuckets))) throw new S3Error('TooManyBuckets')
    const bucket = {
      ...given,
      name,
      id: `default.${newTag(this.#context)}`,
      owner,
      createdMs: this.#context.env.clock.now(),
      shards: INDEX_SHARDS,
      pendingBeside: true,
      region,
    }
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

  /** The owner's second attempt also mends what a crash has left half done. */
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

  /** A bucket as it is now, and its record's version. @throws S3Error NoSuchBucket. */
  async #current(name: string): Promise<{ bucket: Bucket; version: number }> {
    this.#cache.delete(name)
    // Brings one of earlier versions up to date.
    await this.get(name)
    try {
      const [{ version }, bytes] = await this.#context.pools.buckets.operateRead(name, (op) => op.stat().read())
      return { bucket: decodeRecord(pb.RgwBucket, bytes, 'a bucket record'), version }
    } catch (error) {
      if (isCode(error, 'ENOENT')) throw new S3Error('NoSuchBucket', undefined, { BucketName: name })
      throw error
    }
  }

  /** Makes a bucket another user's; of no effect on the owners of its objects. Gateways know of it within seconds. @throws S3Error NoSuchBucket. */
  async give(name: string, owner: string): Promise<Bucket> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const { bucket, version } = await this.#current(name)
      const given = { ...bucket, owner, acl: ownedBy(bucket.acl, bucket.owner, owner) }
      // In this order: whoever owns it finds it in the list, whenever a crash comes.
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

  /** Changes a bucket's record, whoever else changes it meanwhile. Other gateways know of it within seconds. @throws S3Error NoSuchBucket, and what `change` throws. */
  async update(name: string, change: (bucket: Bucket) => Bucket | Promise<Bucket>): Promise<Bucket> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const { bucket, version } = await this.#current(name)
      const changed = await change(bucket)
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

  /** Gives a bucket another name. Gateways know of it within seconds. @throws S3Error NoSuchBucket, BucketAlreadyExists. */
  async rename(name: string, newName: string): Promise<Bucket> {
    const { bucket, version } = await this.#current(name)
    const taken = new S3Error('BucketAlreadyExists', undefined, { BucketName: newName })
    if (await this.#read(newName)) throw taken
    // From here on whoever reads it goes on with it: the bucket has never two names.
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

  /** @returns false when its new name has been taken meanwhile: it keeps the old one. @throws SepiolaError ERANGE when others have changed it. */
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
      // Others have finished it before. Where the bucket has been removed since, its record must not come back.
      if (!(await objectExists(this.#context.pools.index, pendingName(bucket.id)))) await this.#removeRecord(renamed)
    } finally {
      this.#cache.delete(bucket.name)
      this.#cache.delete(renamed.name)
    }
    return true
  }

  /** Takes a bucket out of a user's list, or puts it there; whose it is stays as it is. */
  unlist(name: string, uid: string): Promise<void> {
    return this.#owned.remove({ name, owner: uid })
  }
  relist(bucket: Bucket): Promise<void> {
    return this.#owned.add(bucket)
  }

  /** A user's buckets by name; up to `max`. */
  list(owner: string, range?: BucketRange, max?: number): Promise<UserBucket[]> {
    return this.#owned.list(owner, range, max)
  }

  /** Every bucket's name, sorted. */
  async names(): Promise<string[]> {
    const names: string[] = []
    for await (const { oid } of this.#context.pools.buckets.list()) names.push(oid)
    return names.sort()
  }

  /**
   * Removes an empty bucket. `abortUpload` is called for each multipart upload that is still going on.
   * @throws S3Error BucketNotEmpty.
   */
  async remove(bucket: Bucket, abortUpload: (key: string, uploadId: string) => Promise<void>): Promise<void> {
    await this.#index.flush(bucket)
    const shards = Array.from({ length: bucket.shards }, (_, n) => shardName(bucket.id, n))
    // First what every PUT begins with: no key comes afterwards, and all that came before is in the shards, which were empty.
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

  /** @returns whether this call removed it. @throws S3Error BucketNotEmpty, and what `check` throws while nothing is pending. */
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
          // Of another gateway that has yet to say that a key is gone, or of this one.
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

  /** @returns the version at which the shard was empty; undefined when it is not there. @throws S3Error BucketNotEmpty. */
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

  /** @returns whether this call removed it. */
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
