// Buckets as a whole: removed with all that is in them, given to other users, renamed, listed.
import { checkOptions, forEachLimit, SepiolaError } from '../../base/mod.ts'
import type { Version } from '../bucket/history.ts'
import { type Bucket, ownedBy } from '../bucket/layout.ts'
import type { ListedVersion } from '../bucket/list-versions.ts'
import { extentsOf } from '../bucket/stripes.ts'
import { isCode, S3Error } from '../common/errors.ts'
import type { User } from '../identity/users.ts'
import { isBucketName } from '../request/request.ts'
import type { Store } from '../store.ts'
import { inBucket } from './open-store.ts'
import { objectsOf } from './usage.ts'

export interface BulkOptions {
  /** How many objects at once. */
  readonly atOnce?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((done: number) => void) | undefined
}
const CONCURRENCY = 32
/** Clients may write while a bucket is being emptied. */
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

/** Its unfinished uploads go with it. @returns its id. @throws SepiolaError ENOENT, ENOTEMPTY. */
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
        if (!purge) throw new SepiolaError('ENOTEMPTY', `bucket '${name}' has objects: --purge-objects removes them, too`)
        if (round === ROUNDS)
          throw new SepiolaError(
            'ENOTEMPTY',
            `bucket '${name}' is being written to: new objects come as others go; 'sepiola user suspend' stops its owner`,
          )
      }
    }
  })
}

/** @throws SepiolaError ENOENT (bucket or user), EEXIST, EINVAL. */
export function linkBucket(store: Store, name: string, uid: string, newName?: string): Promise<Bucket> {
  return inBucket(name, async () => {
    await store.users.info(uid)
    if (newName !== undefined && !isBucketName(newName)) throw new SepiolaError('EINVAL', `'${newName}' is no name for a bucket`)
    const bucket = await store.buckets.give(name, uid)
    return newName === undefined || newName === name ? bucket : store.buckets.rename(name, newName)
  })
}

/** Takes a bucket out of the user's list; it stays theirs. @throws SepiolaError ENOENT, EINVAL when it is another's. */
export function unlinkBucket(store: Store, name: string, uid: string): Promise<void> {
  return inBucket(name, async () => {
    await store.users.info(uid)
    const isListed = (await store.users.bucketNames(uid)).includes(name)
    const { owner } = await store.buckets.get(name)
    if (owner !== uid && !isListed) throw new SepiolaError('EINVAL', `bucket '${name}' belongs to user '${owner}', not to '${uid}'`)
    await store.buckets.unlist(name, uid)
  })
}

/** Links a bucket and makes its objects the user's; those after `marker`. @returns how many objects it has looked at. @throws as linkBucket. */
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

/** Gives a user another id, with its keys, buckets and objects; requests may be refused meanwhile. @throws SepiolaError ENOENT, EEXIST, EINVAL. */
export async function renameUser(store: Store, uid: string, newUid: string, work: BulkOptions): Promise<User> {
  checkOptions(work, { atOnce: 'number', signal: 'signal', onProgress: 'function' })
  return store.users.rename(uid, newUid, async () => {
    await store.events.topics.rename(await store.users.info(uid), newUid)
    // Also what the new id has: an earlier attempt may have come no further than the bucket itself.
    const owned = [...(await store.buckets.list(uid)), ...(await store.buckets.list(newUid))]
    for (const name of new Set(owned.map((bucket) => bucket.name))) await chownBucket(store, name, newUid, '', work)
  })
}

// As Ceph's index has them.
const VERSION_FLAG = 1
const CURRENT_FLAG = 2
const MARKER_FLAG = 4

/** As radosgw-admin bucket list --bucket prints it. @throws SepiolaError ENOENT. */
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
      // The next page begins behind a key: all versions of one are on the same.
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

/** A user's name for people; the uid when the user is gone. */
export async function displayName(store: Store, uid: string): Promise<string> {
  try {
    return (await store.users.info(uid)).displayName
  } catch (error) {
    if (isCode(error, 'ENOENT', 'EINVAL')) return uid
    throw error
  }
}

/** The RADOS objects that a bucket's objects are in. @throws SepiolaError ENOENT. */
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
/** Compares a user's list with the buckets' own records. @throws SepiolaError ENOENT. */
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
