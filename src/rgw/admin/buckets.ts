// Admin commands for buckets: remove, link, unlink, change the owner, and list. Also renames and checks users.
import { checkOptions, forEachLimit, SepiolaError } from '../../base/mod.ts'
import type { Version } from '../bucket/history.ts'
import { type Bucket, ownedBy } from '../bucket/layout.ts'
import type { ListedVersion } from '../bucket/list-versions.ts'
import { extentsOf } from '../bucket/stripes.ts'
import { S3Error } from '../common/errors.ts'
import type { User } from '../identity/users.ts'
import { isBucketName } from '../request/request.ts'
import type { Store } from '../store.ts'
import { inBucket } from './open-store.ts'
import { objectsOf } from './usage.ts'

export interface BulkOptions {
  /** The number of objects to process concurrently. Default: 32. */
  readonly atOnce?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((done: number) => void) | undefined
}
const CONCURRENCY = 32
/** The maximum number of attempts to empty a bucket. Clients may write to it in the meantime. */
const ROUNDS = 5

async function forEachObject(
  store: Store,
  bucket: Bucket,
  after: string,
  work: BulkOptions,
  act: (version: ListedVersion) => Promise<unknown>,
): Promise<number> {
  const { atOnce = CONCURRENCY, signal, onProgress } = work
  let done = 0
  await forEachLimit(objectsOf(store, bucket, after), atOnce, async (version) => {
    signal?.throwIfAborted()
    await act(version)
    done++
    onProgress?.(done)
  })
  return done
}

/**
 * Removes a bucket and aborts its incomplete multipart uploads. With `purge`, also deletes its objects. @returns the bucket ID. @throws
 * SepiolaError ENOENT, ENOTEMPTY.
 */
export async function removeBucket(store: Store, name: string, options: BulkOptions & { readonly purge: boolean }): Promise<string> {
  checkOptions(options, { atOnce: 'number', signal: 'signal', onProgress: 'function', purge: 'boolean' })
  const { purge, ...work } = options
  return inBucket(name, async () => {
    const bucket = await store.buckets.get(name)
    const abort = async (key: string, uploadId: string): Promise<void> => {
      try {
        await store.multipart.abort(bucket, key, uploadId)
      } catch (error) {
        if (!(error instanceof S3Error && error.code === 'NoSuchUpload')) throw error
      }
    }
    for (let round = 1; ; round++) {
      if (purge) {
        const versionOf = (id: string): string | undefined => (bucket.versioning === '' ? undefined : id)
        await forEachObject(store, bucket, '', work, ({ key, id }) =>
          store.objects.remove(bucket, key, undefined, { versionId: versionOf(id) }),
        )
      }
      try {
        await store.buckets.remove(bucket, abort)
        return bucket.id
      } catch (error) {
        if (!(error instanceof S3Error && error.code === 'BucketNotEmpty')) throw error
        if (!purge)
          throw new SepiolaError(
            'ENOTEMPTY',
            `cannot remove bucket '${name}': it is not empty; use --purge-objects to delete its objects too`,
          )
        if (round === ROUNDS)
          throw new SepiolaError(
            'ENOTEMPTY',
            `cannot remove bucket '${name}': clients are still writing to it; stop them, or suspend its owner with 'sepiola user suspend'`,
          )
      }
    }
  })
}

/** Makes a user the owner of a bucket, and optionally renames the bucket. @throws SepiolaError ENOENT (bucket or user), EEXIST, EINVAL. */
export function linkBucket(store: Store, name: string, uid: string, newName?: string): Promise<Bucket> {
  return inBucket(name, async () => {
    await store.users.info(uid)
    if (newName !== undefined && !isBucketName(newName))
      throw new SepiolaError(
        'EINVAL',
        `invalid bucket name '${newName}': expected 3 to 63 lower-case letters, digits, '.' or '-' that follow S3's naming rules`,
      )
    const bucket = await store.buckets.give(name, uid)
    return newName === undefined || newName === name ? bucket : store.buckets.rename(name, newName)
  })
}

/**
 * Removes a bucket from a user's bucket list. The owner does not change. @throws SepiolaError ENOENT, or EINVAL if another user owns it.
 */
export function unlinkBucket(store: Store, name: string, uid: string): Promise<void> {
  return inBucket(name, async () => {
    await store.users.info(uid)
    const isListed = (await store.users.bucketNames(uid)).includes(name)
    const { owner } = await store.buckets.get(name)
    if (owner !== uid && !isListed) throw new SepiolaError('EINVAL', `bucket '${name}' belongs to user '${owner}', not to '${uid}'`)
    await store.buckets.unlist(name, uid)
  })
}

/**
 * Makes a user the owner of a bucket and of its objects after the key `marker`. @returns the number of objects examined. @throws the errors
 * of `linkBucket`.
 */
export async function chownBucket(store: Store, name: string, uid: string, marker: string, work: BulkOptions): Promise<number> {
  checkOptions(work, { atOnce: 'number', signal: 'signal', onProgress: 'function' })
  return inBucket(name, async () => {
    const bucket = await linkBucket(store, name, uid)
    return forEachObject(store, bucket, marker, work, async ({ key, id, marker, entry }) => {
      if (entry.owner === uid) return
      try {
        if (bucket.versioning !== '') await store.versions.amend(bucket, key, id, (version) => givenTo(version, uid))
        if (!marker)
          await store.objects.updateHead(bucket, key, (head) => ({ ...head, owner: uid, acl: ownedBy(head.acl, head.owner, uid) }), id)
      } catch (error) {
        if (!isGone(error)) throw error
      }
    })
  })
}
const givenTo = (version: Version, owner: string): Version => ({ ...version, entry: { ...version.entry, owner } }) as Version
const isGone = (error: unknown): boolean => error instanceof S3Error && (error.code === 'NoSuchKey' || error.code === 'NoSuchVersion')

/**
 * Changes a user's ID, keeping its keys, buckets and objects. Requests may be denied during the rename. @throws SepiolaError ENOENT,
 * EEXIST, EINVAL.
 */
export async function renameUser(store: Store, uid: string, newUid: string, work: BulkOptions): Promise<User> {
  checkOptions(work, { atOnce: 'number', signal: 'signal', onProgress: 'function' })
  return store.users.rename(uid, newUid, async () => {
    await store.events.topics.rename(await store.users.info(uid), newUid)
    // Include the buckets of the new ID: an interrupted attempt may have transferred a bucket but not its objects.
    const owned = [...(await store.buckets.list(uid)), ...(await store.buckets.list(newUid))]
    for (const name of new Set(owned.map((bucket) => bucket.name))) await chownBucket(store, name, newUid, '', work)
  })
}

// The flags of Ceph's bucket index entries.
const VERSION_FLAG = 1
const CURRENT_FLAG = 2
const MARKER_FLAG = 4

/** Lists up to about `max` objects after a key, as `radosgw-admin bucket list --bucket` prints them. @throws SepiolaError ENOENT. */
export function listBucket(
  store: Store,
  name: string,
  after: string,
  max: number,
): Promise<{ objects: object[]; next: string | undefined }> {
  return inBucket(name, async () => {
    const bucket = await store.buckets.get(name)
    const names = new Map<string, Promise<string>>()
    const nameOf = (uid: string): Promise<string> => {
      const known = names.get(uid) ?? displayName(store, uid)
      names.set(uid, known)
      return known
    }
    const objects: object[] = []
    let last = ''
    for await (const { key, id, marker, latest, entry } of objectsOf(store, bucket, after)) {
      // The next page starts after a key, so all versions of a key must be on the same page.
      if (objects.length >= max && key !== last) return { objects, next: last }
      last = key
      const { size, mtimeMs, etag, owner } = entry
      objects.push({
        name: key,
        instance: id === 'null' ? '' : id,
        locator: '',
        exists: String(!marker),
        meta: {
          category: 1,
          size,
          mtime: new Date(mtimeMs).toISOString(),
          etag,
          storage_class: '',
          owner,
          owner_display_name: await nameOf(owner),
          accounted_size: size,
          user_data: '',
          appendable: 'false',
        },
        flags: bucket.versioning === '' ? 0 : VERSION_FLAG | (latest ? CURRENT_FLAG : 0) | (marker ? MARKER_FLAG : 0),
        pending_map: [],
        versioned_epoch: 0,
      })
    }
    return { objects, next: undefined }
  })
}

/** Returns the display name of an account or a user, or its ID if it no longer exists. */
export const displayName = async (store: Store, id: string): Promise<string> => (await store.ownerName(id)) ?? id

/** Lists the RADOS objects that store a bucket's objects. @throws SepiolaError ENOENT. */
export async function* radosObjectsOf(store: Store, name: string): AsyncGenerator<string> {
  const bucket = await inBucket(name, () => store.buckets.get(name))
  for await (const { key, id, marker } of objectsOf(store, bucket)) {
    if (marker) continue
    try {
      const { oid: headOid, head, pieces } = await store.objects.open(bucket, key, undefined, undefined, id)
      yield headOid
      for (const { oid } of extentsOf(bucket.id, pieces, head.headSize, head.headSize, head.size)) yield oid
    } catch (error) {
      if (!isGone(error)) throw error
    }
  }
}

export interface BucketListMismatch {
  readonly bucket: string
  readonly what: 'is not there' | 'belongs to another' | 'is not listed'
}
/**
 * Compares a user's bucket list with the bucket records, and returns the differences. With `fix`, repairs the list. @throws SepiolaError
 * ENOENT.
 */
export async function checkUser(store: Store, uid: string, fix: boolean): Promise<BucketListMismatch[]> {
  await store.users.info(uid)
  const wrong: BucketListMismatch[] = []
  const listed = new Set(await store.users.bucketNames(uid))
  for (const name of listed) {
    const bucket = await store.buckets.find(name)
    if (bucket?.owner === uid) continue
    wrong.push({ bucket: name, what: bucket ? 'belongs to another' : 'is not there' })
    if (fix) await store.buckets.unlist(name, uid)
  }
  for (const name of await store.buckets.names()) {
    const bucket = listed.has(name) ? undefined : await store.buckets.find(name)
    if (bucket?.owner !== uid) continue
    wrong.push({ bucket: name, what: 'is not listed' })
    if (fix) await store.buckets.relist(bucket)
  }
  return wrong
}
