// Restores one bucket. Its objects are written under a new bucket ID, which no client can reach, and its record is created last. A marker
// (BucketRestore) holds the ID and the progress meanwhile, so a killed restore continues, and the next restore removes an abandoned one.
import { pb } from '../../../proto/mod.ts'
import { compareBytes, forEachLimit, fromUtf8, requireLatestFormat, SepiolaError, utf8 } from '../../base/mod.ts'
import { absent, type IoCtx, isCode } from '../../librados/mod.ts'
import type { Store } from '../../rgw/store.ts'
import {
  type Bucket,
  bucketArn,
  createIndex,
  dataPoolOf,
  decodeRecord,
  encodeBucket,
  HEAD_XATTR,
  historyName,
  indexObjectName,
  newIndexFields,
  newTag,
  pendingName,
  plainBucketName,
} from '../../rgw/stored.ts'
import { inOrder } from '../pools/ahead.ts'
import { type Attributes, type Entry, readAttributes } from '../pools/attributes.ts'
import { createObject } from '../pools/create-object.ts'
import { contentOf, ObjectCopier } from '../pools/objects.ts'
import { decodeValue, RECORD_VERSION, splitKey } from '../pools/records.ts'
import type { BackupRecord, RestoreContext, SectionReader } from '../section.ts'
import { BUCKET_KEY, ONLY_VERSION } from './capture-bucket.ts'

export const RESTORES_NAMESPACE = 'restores'
const OBJECTS_AT_A_TIME = 32
/** The progress is saved after this many records or bytes. */
const BATCH = { records: 500, bytes: 256 << 20 }

export interface BucketTarget {
  readonly store: Store
  readonly name: string
  /** Returns the pool for stripes that were in the named pool, and creates it if necessary. */
  poolFor(name: string): Promise<IoCtx>
}

/** Drops the state of replication from a page of a history: the keys of the pending versions, and each version's destinations. */
export function withoutReplication(page: Attributes): Attributes {
  const omap = page.omap.flatMap(([name, value]): Entry[] => {
    if (name.startsWith('q')) return []
    const version = /^[vnf]/.test(name) ? pb.RgwVersion.decode(value) : undefined
    if (!version?.replication) return [[name, value]]
    // A replica or an expiry marker must stay one, or new rules would replicate it.
    const { replica, expiry } = version.replication
    const replication = replica || expiry ? { ...version.replication, destinations: [] } : undefined
    return [[name, pb.RgwVersion.encode({ ...version, replication })]]
  })
  return { ...page, omap }
}

/** Returns Swift's expiry time if the page has a head with one, and otherwise 0. */
export function expiryOf({ xattrs }: Attributes): number {
  const head = xattrs.find(([name]) => name === HEAD_XATTR)
  return (head && decodeRecord(pb.RgwHead, head[1], 'an object head').metadata?.deleteAtMs) ?? 0
}

/** Makes a bucket policy apply to the bucket's new name. */
function renamedPolicy(document: Uint8Array, from: string, to: string): Uint8Array {
  const arnsOf = (stored: string): string[] => [bucketArn(stored), bucketArn(plainBucketName(stored))]
  const renamed = (_name: string, value: unknown): unknown => {
    if (typeof value !== 'string') return value
    const at = arnsOf(from).findIndex((arn) => value === arn || value === `${arn}*` || value.startsWith(`${arn}/`))
    return at < 0 ? value : arnsOf(to)[at] + value.slice(arnsOf(from)[at]?.length)
  }
  return utf8(JSON.stringify(JSON.parse(fromUtf8(document)), renamed))
}

export class BucketRestore {
  readonly #context: RestoreContext
  readonly #section: SectionReader
  readonly #target: BucketTarget
  readonly #markers: IoCtx
  readonly #copier = new ObjectCopier()
  #markerVersion = 0

  constructor(context: RestoreContext, section: SectionReader, target: BucketTarget) {
    this.#context = context
    this.#section = section
    this.#target = target
    this.#markers = target.store.context.pools.buckets.withNamespace(RESTORES_NAMESPACE)
  }

  /** @param source the bucket's name in the backup. @throws SepiolaError EEXIST if another bucket has taken the name. */
  async run(source: string, isResumed: boolean): Promise<void> {
    const { store, name } = this.#target
    const first = await this.#section.get(BUCKET_KEY)
    const [recordChunk] = first?.chunks ?? []
    if (!first || !recordChunk) throw new SepiolaError('EBADMSG', `the backup has no record of bucket '${source}'`)
    const saved = decodeValue(pb.BackupBucket, first.value)
    await requireLatestFormat(this.#context.rados, saved.format, `restoring bucket '${source}' from this backup`)
    const original = decodeRecord(pb.RgwBucket, await this.#context.get(recordChunk), 'a bucket record')
    let marker = await this.#continued(source)
    // The marker is removed last, so the earlier run had finished.
    if (!marker && isResumed && (await this.#stored(name))?.createdMs === original.createdMs) return
    marker ??= await this.#save({ backup: this.#context.backupId, source, bucketId: `default.${newTag(store.context)}` })
    const bucket = { ...this.#adapted(original, source, marker.bucketId), ...(await newIndexFields(store.context, marker.bucketId)) }
    const dataPool = dataPoolOf(bucket)
    if (dataPool) await this.#target.poolFor(dataPool)
    const holder = marker.complete ? await this.#holder(bucket.id) : undefined
    if (!marker.complete) marker = await this.#copy(bucket, marker)
    const published = holder ?? (await this.#publish(bucket))
    await store.buckets.relist(published)
    if (marker.expiring) await this.#scheduleExpiries(published)
    await this.#markers.remove(name)
    if ((await store.ownerName(bucket.owner)) === undefined)
      this.#context.note(
        `the owner '${bucket.owner}' of bucket '${name}' does not exist; create it, or run 'sepiola radosgw-admin bucket chown'`,
      )
  }

  #adapted(original: Bucket, source: string, id: string): Bucket {
    const { name } = this.#target
    const settings = original.settings.flatMap((setting) => {
      if (setting.name === 'policy' && setting.document && name !== source)
        return { ...setting, document: renamedPolicy(setting.document, source, name) }
      if (setting.name !== 'replication') return setting
      this.#context.note(`bucket '${name}' does not replicate until you set its replication configuration again`)
      return []
    })
    // The first reader closes a versioned bucket to unversioned operations.
    return { ...original, name, id, settings, renamedTo: '', closed: false, replicationEpoch: 0 }
  }

  async #stored(name: string): Promise<Bucket | undefined> {
    const { buckets } = this.#target.store
    buckets.forget(name)
    return buckets.find(name)
  }
  /** Returns the bucket that has this ID. After a restore that was killed late, it may have been renamed since. */
  async #holder(id: string): Promise<Bucket | undefined> {
    for (const name of [this.#target.name, ...(await this.#target.store.buckets.names())]) {
      const bucket = await this.#stored(name)
      if (bucket?.id === id) return bucket
    }
    return undefined
  }

  /** Returns the marker of an earlier run of this restore that can be continued. Removes what any other restore to this name has left. */
  async #continued(source: string): Promise<pb.BucketRestore | undefined> {
    const { store, name } = this.#target
    const found = await absent(this.#markers.operateRead(name, (op) => op.stat().read()))
    if (!found) return undefined
    this.#markerVersion = found[0].version
    const marker = decodeValue(pb.BucketRestore, found[1])
    // A bucket that was published and then deleted has no pending-entries object.
    const wasDeleted = marker.complete && !(await absent(store.context.pools.index.stat(pendingName(marker.bucketId))))
    if (marker.backup === this.#context.backupId && marker.source === source && !wasDeleted) return marker
    // A complete copy may be, or become, a bucket.
    if (!marker.complete) {
      // The other restore, if it is still running, fails when it next saves its progress.
      await this.#save({ ...marker, backup: '' })
      await this.#discard(marker.bucketId)
    }
    return undefined
  }

  /** Removes the RADOS objects of a bucket ID that no bucket has. */
  async #discard(id: string): Promise<void> {
    const { rados, signal } = this.#context
    const prefixes = [`${id}_`, historyName(id, ''), indexObjectName(id, '')]
    for (const { id: pool } of rados.listPools()) {
      const io = await rados.openPool(pool)
      await forEachLimit(io.list({ signal }), OBJECTS_AT_A_TIME, async ({ oid }) => {
        if (prefixes.some((prefix) => oid.startsWith(prefix))) await absent(io.remove(oid, { signal }))
      })
    }
  }

  async #save(fields: pb.BucketRestore.$Properties): Promise<pb.BucketRestore> {
    const { name } = this.#target
    const bytes = pb.BucketRestore.encode({ ...fields, v: RECORD_VERSION })
    const known = this.#markerVersion
    try {
      const guarded = this.#markers.operate(name, (op) =>
        (known ? op.assertVersion(known) : op.create({ exclusive: true })).writeFull(bytes),
      )
      this.#markerVersion = (await guarded).version
    } catch (error) {
      if (!isCode(error, 'EEXIST', 'ENOENT', 'ERANGE', 'EOVERFLOW')) throw error
      throw new SepiolaError('EBUSY', `another restore is writing bucket '${name}'; wait until it has finished`, { cause: error })
    }
    return pb.BucketRestore.decode(bytes)
  }

  async #copy(bucket: Bucket, begun: pb.BucketRestore): Promise<pb.BucketRestore> {
    const { index, context } = this.#target.store
    await createIndex(context, bucket)
    const records = this.#section.records()
    async function* remaining(): AsyncGenerator<BackupRecord> {
      const after = begun.after.length > 0 ? begun.after : BUCKET_KEY
      for await (const record of records) if (compareBytes(record.key, after) > 0) yield record
    }
    let batch = { keys: [] as string[], records: 0, bytes: 0 }
    let { expiring } = begun
    for await (const { after, listed, bytes, expires } of inOrder(remaining(), OBJECTS_AT_A_TIME, (record) =>
      this.#write(bucket, record),
    )) {
      if (listed !== undefined) batch.keys.push(listed)
      batch.bytes += bytes
      expiring ||= expires
      if (++batch.records < BATCH.records && batch.bytes < BATCH.bytes) continue
      await index.build(bucket, batch.keys)
      await this.#save({ ...begun, after, expiring })
      batch = { keys: [], records: 0, bytes: 0 }
    }
    await index.build(bucket, batch.keys)
    return this.#save({ ...begun, expiring, complete: true })
  }

  /** @returns `listed`, the S3 key, if this object determines the key's index entry. */
  async #write(
    bucket: Bucket,
    record: BackupRecord,
  ): Promise<{ after: Uint8Array; listed: string | undefined; bytes: number; expires: boolean }> {
    const { store, poolFor } = this.#target
    const { pools } = store.context
    const object = decodeValue(pb.BackupRadosObject, record.value)
    const [key = '', version, piece] = splitKey(record.key)
    const isHistory = version === ''
    const content = contentOf(this.#context, object, record.chunks)
    let expires = false
    async function* attributes(): AsyncGenerator<Attributes> {
      for await (const page of content.attributes) {
        expires ||= expiryOf(page) > 0
        yield isHistory ? withoutReplication(page) : page
      }
    }
    const io = isHistory ? pools.index : object.pool === '' ? pools.data : await poolFor(object.pool)
    const oid = isHistory ? historyName(bucket.id, key) : bucket.id + object.name
    await this.#copier.admit(object.size, () => createObject(this.#context, io, oid, { ...content, attributes: attributes() }))
    const isListed = piece === undefined && (isHistory || version === ONLY_VERSION)
    return { after: record.key, listed: isListed ? key : undefined, bytes: object.size, expires }
  }

  /** The gateways drop the expiry times of a bucket that does not exist, so this follows the bucket's record. */
  async #scheduleExpiries(bucket: Bucket): Promise<void> {
    await forEachLimit(this.#section.records(), OBJECTS_AT_A_TIME, async ({ key, value, chunks }) => {
      const [name = '', version] = splitKey(key)
      if (!version) return
      for await (const page of readAttributes(this.#context, decodeValue(pb.BackupRadosObject, value), chunks))
        if (expiryOf(page) > 0) await this.#target.store.expirer.schedule(bucket, name, expiryOf(page))
    })
  }

  async #publish(bucket: Bucket): Promise<Bucket> {
    const { store, name } = this.#target
    try {
      await store.context.pools.buckets.operate(name, (op) => op.create({ exclusive: true }).writeFull(encodeBucket(bucket)))
      return bucket
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      throw new SepiolaError('EEXIST', `bucket '${name}' was created during the restore; rename or remove it, and repeat the restore`)
    }
  }
}
