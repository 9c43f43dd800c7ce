// Resolves RADOS objects back to the S3 objects that they belong to. The name of a head contains its key. The name of a stripe does not,
// so the uploads and objects of its bucket are searched for it, until all stripes have been found. Shared stripes have a record that
// names all their owners.
import { forEachLimit, SepiolaError } from '../../../base/mod.ts'
import type { Rados } from '../../../librados/mod.ts'
import { knownUnreadable, stillUnreadable, type UnreadableObject } from '../../../librados/unreadable.ts'
import { S3Error } from '../../common/errors.ts'
import { garbageAmong, namesIn } from '../../storage/buckets/gc/early.ts'
import type { OpenedObject } from '../../storage/buckets/heads.ts'
import { clientVersionId, namedIn, readHistory } from '../../storage/buckets/history.ts'
import {
  type Bucket,
  keyOfHead,
  type Piece,
  REFERENCES_PREFIX,
  splitHeadName,
  stripePrefix,
  stripePrefixOf,
} from '../../storage/buckets/layout.ts'
import { type Loss, lossOf, versionOfLoss } from '../../storage/buckets/losses.ts'
import { pieceOf } from '../../storage/buckets/objects/multipart.ts'
import { extentsOf } from '../../storage/buckets/stripes/extents.ts'
import { allVersions, type ListedVersion } from '../../storage/buckets/versions/list.ts'
import type { Store } from '../store.ts'
import { type DamagedVersion, UNREADABLE } from './findings.ts'
import { type Sharer, sharersOf } from './shared-data.ts'
import { uploadsOf } from './usage.ts'

export interface RadosObject extends Pick<UnreadableObject, 'namespace' | 'oid' | 'offset' | 'length' | 'state'> {
  readonly pool: string
}
export interface S3Owner {
  /** The stored name: BUCKET or TENANT/BUCKET. */
  readonly bucket: string
  readonly key?: string
  readonly versionId?: string
  readonly uploadId?: string
  /** What is damaged, unless it is the data of an object. */
  readonly part?: string
  /** The damaged bytes of the S3 object. Undefined if all of it is affected. */
  readonly range?: { readonly offset: number; readonly length: number }
}
export interface OwnerSearch<T> {
  readonly signal: AbortSignal
  /** Called after every step of the search. */
  progress(): void
  /** `deleted` stands for data that only waits for garbage collection. */
  found(object: T, owner: S3Owner | 'deleted'): void
  /** Adds an owner to the owner that `found` has named. */
  alsoFound(object: T, owner: S3Owner): void
}

type Range = NonNullable<S3Owner['range']>

const AT_A_TIME = 32
const PARTS_MAX = 10_000
/** Most objects with stripes are larger than this, so they are searched first. */
const LARGE_BYTES = 1 << 20
const UPLOAD_ID_CHARS = 24

/** Runs one step of the search. A step that fails for damage, or because its object is gone, finds nothing. */
async function attempt(search: OwnerSearch<never>, step: () => Promise<unknown>): Promise<void> {
  search.signal.throwIfAborted()
  await step().catch((error: unknown) => {
    if (!(error instanceof SepiolaError || error instanceof S3Error)) throw error
  })
  search.progress()
}

/** Returns the ID of the bucket that a name of the gateway's data or index begins with. */
function bucketIdOf(oid: string): string {
  if (oid.startsWith(REFERENCES_PREFIX)) return bucketIdOf(oid.slice(REFERENCES_PREFIX.length))
  if (oid.startsWith('.dir.')) return oid.slice(5, oid.indexOf('.', oid.indexOf('.', 5) + 1))
  return oid.slice(oid.startsWith('.ver.') ? 5 : 0, oid.indexOf('_'))
}

/** Reports the owner of each object that has one. @param only limits the search to this bucket. */
export async function findS3Owners<T extends RadosObject>(
  store: Store,
  objects: readonly T[],
  search: OwnerSearch<T>,
  only?: Bucket,
): Promise<void> {
  const records = store.context.pools.buckets
  const buckets = only ? [only] : await bucketsOf(store, search)
  const shared = await reportShared(store, objects, buckets, search)
  const byBucket = new Map<string, T[]>()
  for (const object of objects) {
    if (shared.has(object)) continue
    const { pool, namespace, oid } = object
    if (pool === records.poolName && namespace === records.namespace) search.found(object, { bucket: oid, part: 'bucket record' })
    if (namespace !== '' && !lossOf(object)) continue
    const own = byBucket.get(bucketIdOf(oid)) ?? []
    byBucket.set(bucketIdOf(oid), own)
    own.push(object)
  }
  const searches = buckets.flatMap((bucket) => {
    const own = byBucket.get(bucket.id)
    byBucket.delete(bucket.id)
    return own ? [new BucketSearch(store, bucket, own, search)] : []
  })
  // The names come first, so that a long or stalled search for stripes does not hold them up.
  for (const one of searches) await one.byNames()
  // The data of a deleted bucket waits for garbage collection too.
  const garbage = await reportGarbage(store, [...searches.flatMap((one) => one.unowned), ...[...byBucket.values()].flat()], search)
  const missed: T[][] = []
  for (const one of searches) missed.push(await one.forStripes(garbage))
  // The objects of these stripes may have been deleted or overwritten during the search.
  await reportGarbage(store, missed.flat(), search)
}

/** Reports and returns the stripes that live pieces share. Stripes that only other buckets use count as deleted. */
async function reportShared<T extends RadosObject>(
  store: Store,
  objects: readonly T[],
  buckets: readonly Bucket[],
  search: OwnerSearch<T>,
): Promise<Set<T>> {
  const byId = new Map(buckets.map((bucket) => [bucket.id, bucket]))
  const shared = new Set<T>()
  const stripes = objects.filter(({ namespace, oid }) => namespace === '' && stripePrefixOf(oid) !== undefined)
  await forEachLimit(
    Map.groupBy(stripes, ({ oid }) => stripePrefixOf(oid) ?? ''),
    AT_A_TIME,
    ([prefix, group]) =>
      attempt(search, async () => {
        const sharers = await sharersOf(store, prefix)
        for (const object of sharers.length > 0 ? group : []) {
          const [first, ...others] = sharers.flatMap((sharer) => ownerOfShared(byId.get(sharer.bucketId), sharer, object) ?? [])
          search.found(object, first ?? 'deleted')
          for (const owner of others) search.alsoFound(object, owner)
          shared.add(object)
        }
      }),
  )
  return shared
}

function ownerOfShared(bucket: Bucket | undefined, sharer: Sharer, object: RadosObject): S3Owner | undefined {
  if (!bucket) return undefined
  const { key, piece } = sharer
  if ('uploadId' in sharer) return { bucket: bucket.name, key, uploadId: sharer.uploadId, part: unfinishedPart(piece.number) }
  const range = rangesIn(bucket, sharer.opened, [object], piece).get(object)
  return { bucket: bucket.name, key, ...(bucket.versioning === '' ? {} : { versionId: sharer.versionId }), ...(range && { range }) }
}

const unfinishedPart = (number: Piece['number']): string => `part ${number} of an unfinished upload`

/** Returns the bytes of an S3 object that each damaged stripe affects. @param only limits the result to one piece. */
function rangesIn<T extends RadosObject>(
  bucket: Bucket,
  { head, pieces }: OpenedObject,
  objects: readonly T[],
  only?: Piece,
): Map<T, Range> {
  const byName = new Map(objects.map((object) => [object.oid, object]))
  const ranges = new Map<T, Range>()
  let at = head.headSize
  for (const piece of pieces) {
    const end = at + (piece.size ?? 0)
    for (const { oid, length } of only && piece !== only ? [] : extentsOf(bucket.id, [piece], at, at, end)) {
      const object = byName.get(oid)
      if (object) ranges.set(object, { offset: at + object.offset, length: object.length || length })
      at += length
    }
    at = end
  }
  return ranges
}

/**
 * Reports and returns the objects that wait for garbage collection. A deletion logs its garbage before it takes effect, so the log is read
 * after the owners.
 */
async function reportGarbage<T extends RadosObject>(store: Store, objects: readonly T[], search: OwnerSearch<T>): Promise<Set<T>> {
  if (objects.length === 0) return new Set()
  const names = new Set<string>()
  await attempt(search, async () => {
    const oids = objects.map(({ oid }) => oid)
    for await (const { entry } of garbageAmong(store.context, store.gc, oids, false)) for (const name of namesIn(entry)) names.add(name)
  })
  const garbage = objects.filter(({ oid }) => names.has(stripePrefixOf(oid) ?? oid))
  for (const object of garbage) search.found(object, 'deleted')
  return new Set(garbage)
}

/** Lists the objects of a bucket that reads and scrubs have found unreadable, in the form that `bucket check` prints. */
export async function damageInBucket(
  store: Store,
  bucket: Bucket,
  signal: AbortSignal = new AbortController().signal,
): Promise<DamagedVersion[]> {
  const { monitors, index, data, nonEc } = store.context.pools
  if (!monitors.monCommand || !monitors.tellPg) return []
  const poolOf = (pgid: string): string => [index, data, nonEc].find(({ poolId }) => poolId === Number.parseInt(pgid, 10))?.poolName ?? ''
  const isOwn = (oid: string): boolean => bucketIdOf(oid) === bucket.id
  const known = await knownUnreadable(monitors as Rados, signal)
  const objects = known
    .filter(({ namespace, oid, snap }) => namespace === '' && snap === 0 && (isOwn(oid) || stripePrefixOf(oid) !== undefined))
    .map((one) => ({ ...one, pool: poolOf(one.pgid) }))
  const owners = new Map<RadosObject, S3Owner[]>()
  const search: OwnerSearch<RadosObject> = {
    signal,
    progress() {},
    found: (object, owner) => owners.set(object, owner === 'deleted' ? [] : [owner]),
    alsoFound: (object, owner) => owners.get(object)?.push(owner),
  }
  if (objects.length > 0) await findS3Owners(store, objects, search, bucket)
  return (await stillUnreadable(monitors as Rados, objects, signal)).kept.flatMap((object) =>
    (owners.get(object) ?? (isOwn(object.oid) ? [undefined] : [])).map((owner) => ({
      name: owner?.key ?? '',
      instance: owner?.versionId ?? '',
      upload_id: owner?.uploadId ?? '',
      rados_object: object.oid,
      reason: UNREADABLE,
    })),
  )
}

async function bucketsOf(store: Store, search: OwnerSearch<never>): Promise<Bucket[]> {
  const buckets: Bucket[] = []
  await forEachLimit(await store.buckets.names(), AT_A_TIME, (name) =>
    attempt(search, async () => buckets.push(await store.buckets.get(name))),
  )
  return buckets
}

class BucketSearch<T extends RadosObject> {
  readonly #store: Store
  readonly #bucket: Bucket
  readonly #search: OwnerSearch<T>
  readonly #named: T[] = []
  /** The stripes, and the heads that `byNames` has found in no version. */
  readonly unowned: T[] = []
  /** The stripes that have not been found yet, by their prefix. */
  readonly #stripes = new Map<string, T[]>()
  /** The keys whose records are unfound. A read of them would wait. */
  readonly #unfoundKeys = new Set<string>()

  constructor(store: Store, bucket: Bucket, objects: readonly T[], search: OwnerSearch<T>) {
    this.#store = store
    this.#bucket = bucket
    this.#search = search
    for (const object of objects) (stripePrefixOf(object.oid) === undefined ? this.#named : this.unowned).push(object)
  }
  #found(object: T, owner: Omit<S3Owner, 'bucket'>): void {
    if (object.state === 'unfound' && owner.key !== undefined && !owner.range) this.#unfoundKeys.add(owner.key)
    this.#search.found(object, { bucket: this.#bucket.name, ...owner })
  }

  byNames(): Promise<void> {
    return forEachLimit(this.#named, AT_A_TIME, (object) => attempt(this.#search, () => this.#byName(object)))
  }
  async #byName(object: T): Promise<void> {
    const { pools } = this.#store.context
    const { id } = this.#bucket
    const { oid, pool } = object
    const loss = lossOf(object)
    if (loss) return this.#byLoss(object, loss)
    if (pool === pools.index.poolName) {
      const isHistory = oid.startsWith('.ver.')
      return this.#found(object, isHistory ? { key: oid.slice(`.ver.${id}_`.length), part: 'list of versions' } : { part: 'bucket index' })
    }
    if (pool === pools.nonEc.poolName) {
      const key = keyOfHead(id, oid.slice(0, -UPLOAD_ID_CHARS - 1))
      return key === undefined ? undefined : this.#found(object, { key, uploadId: oid.slice(-UPLOAD_ID_CHARS), part: 'unfinished upload' })
    }
    if (pool !== pools.data.poolName) return
    const { key, tag } = splitHeadName(id, oid) ?? {}
    if (key === undefined) return
    // The key is reported even if its history cannot be read.
    this.#found(object, { key })
    if (tag === undefined && this.#bucket.versioning === '') return
    const versionId = await this.#versionOfHead(key, tag)
    if (versionId !== undefined) this.#found(object, { key, versionId })
    else this.unowned.push(object)
  }
  async #byLoss(object: T, loss: Loss): Promise<void> {
    const owner = { key: loss.key, part: loss.kind === 'key' ? 'missing master key' : 'missing data' }
    this.#found(object, owner)
    const versionId = await versionOfLoss(this.#store.context, loss)
    if (versionId === undefined) this.#search.found(object, 'deleted')
    else if (this.#bucket.versioning !== '') this.#found(object, { ...owner, versionId })
  }
  /** Returns undefined if no version has this head. @param tag undefined for the head from before versioning. */
  async #versionOfHead(key: string, tag: string | undefined): Promise<string | undefined> {
    const { context } = this.#store
    const id = tag && (await namedIn(context, this.#bucket.id, key, [tag]))?.get(tag)
    const history = await readHistory(context, this.#bucket.id, key, { id }, 1)
    if (tag === undefined) return !history || history.nullVersion?.first ? 'null' : undefined
    return history?.named && clientVersionId(history.named)
  }

  /** Searches for the stripes that are not garbage. @returns the stripes that it has not found. */
  async forStripes(garbage: ReadonlySet<T>): Promise<T[]> {
    for (const object of this.unowned) {
      const prefix = stripePrefixOf(object.oid)
      if (prefix !== undefined && !garbage.has(object)) this.#stripes.set(prefix, [...(this.#stripes.get(prefix) ?? []), object])
    }
    const [store, bucket] = [this.#store, this.#bucket]
    await this.#each(uploadsOf(store, bucket), (upload) => this.#inUpload(upload))
    for (const isLarge of [true, false]) {
      await this.#each(allVersions(store.context, store.index, bucket, { acceptsGaps: true }), async (version) => {
        const isWanted = version.entry.size > 0 && version.entry.size > LARGE_BYTES === isLarge
        if (isWanted && !version.marker && !this.#unfoundKeys.has(version.key)) await this.#inObject(version)
      })
    }
    const missed = [...this.#stripes.values()].flat()
    for (const object of missed) this.#found(object, { part: `stripe of no known key (${object.pool}/${object.oid})` })
    return missed
  }
  /** Visits items until all stripes have been found. */
  #each<Item>(items: AsyncIterable<Item>, visit: (item: Item) => Promise<void>): Promise<void> {
    const stripes = this.#stripes
    async function* needed(): AsyncGenerator<Item> {
      if (stripes.size === 0) return
      for await (const item of items) {
        yield item
        if (stripes.size === 0) return
      }
    }
    return attempt(this.#search, () => forEachLimit(needed(), AT_A_TIME, (item) => attempt(this.#search, () => visit(item))))
  }
  #take(piece: Piece): T[] {
    const prefix = stripePrefix(this.#bucket.id, piece)
    const objects = this.#stripes.get(prefix) ?? []
    this.#stripes.delete(prefix)
    return objects
  }
  async #inUpload({ key, uploadId }: { key: string; uploadId: string }): Promise<void> {
    const { parts } = await this.#store.multipart.listParts(this.#bucket, key, uploadId, 0, PARTS_MAX)
    for (const piece of parts.map(pieceOf))
      for (const object of this.#take(piece)) this.#found(object, { key, uploadId, part: unfinishedPart(piece.number) })
  }
  async #inObject({ key, id }: ListedVersion): Promise<void> {
    const bucket = this.#bucket
    const opened = await this.#store.objects.open(bucket, key, undefined, undefined, id)
    const objects = opened.pieces.flatMap((piece) => this.#take(piece))
    if (objects.length === 0) return
    const owner = { key, ...(bucket.versioning === '' ? {} : { versionId: id }) }
    for (const [object, range] of rangesIn(bucket, opened, objects)) this.#found(object, { ...owner, range })
  }
}
