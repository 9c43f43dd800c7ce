// Storage classes. Each class has a data pool. Heads always stay in the default pool, where keys are looked up.
// AWS's classes always exist, and their pools are created on first use. Each piece records its pool, so the pool of a class can change at
// any time.

import { pb } from '../../../../proto/mod.ts'
import { fromUtf8, SepiolaError } from '../../../base/mod.ts'
import { isCode, S3Error } from '../../common/errors.ts'
import { isMetadataPool } from '../../common/rados.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import { TtlCache } from './cache.ts'
import type { StoreContext } from './context.ts'
import { type Bucket, decodeRecord, encodeRecord } from './layout.ts'
import { parsedSetting } from './settings.ts'

export const STANDARD = 'STANDARD'
/** AWS's classes, from warmest to coldest. */
const ofAws = [STANDARD, 'REDUCED_REDUNDANCY', 'STANDARD_IA', 'INTELLIGENT_TIERING', 'ONEZONE_IA', 'GLACIER_IR', 'GLACIER', 'DEEP_ARCHIVE']
const CLASSES_OBJECT = 'storage_classes'

/** The class and data pool of an object whose data is not in the default pool. */
export interface Placement {
  readonly storageClass: string
  readonly pool: string
}

/** Returns the storage class of a head, an index entry or an upload. */
export const classOf = ({ storageClass }: { readonly storageClass?: string | null }): string => storageClass || STANDARD
/** The bucket setting that holds the class of the objects that name none. A bucket takes it from the user that creates it. */
export const DEFAULT_CLASS_SETTING = 'default-storage-class'
export const defaultClassOf = parsedSetting(DEFAULT_CLASS_SETTING, fromUtf8)
/** The bucket setting that names the pool for the data of STANDARD objects, if `bucket move` has changed it. */
export const DATA_POOL_SETTING = 'data-pool'
export const dataPoolOf = parsedSetting(DATA_POOL_SETTING, fromUtf8)
/** Returns the placement of a bucket's STANDARD objects, or undefined if they are stored in the default pool. */
export function standardPlacement(bucket: Bucket): Placement | undefined {
  const pool = dataPoolOf(bucket)
  return pool === undefined ? undefined : { storageClass: '', pool }
}
/** Objects of such a class must be restored before they are read. */
export const isArchive = (name: string): boolean => name === 'GLACIER' || name === 'DEEP_ARCHIVE'
/** Lifecycle rules move objects to colder classes or, as in Ceph, back to STANDARD. A custom class is colder than all but the archives. */
export const mayMove = (from: string, to: string): boolean =>
  from !== to && (to === STANDARD || (ofAws.includes(to) ? ofAws.indexOf(to) > ofAws.indexOf(from) : !isArchive(from)))

const usualPool = (name: string): string => `default.rgw.${name.toLowerCase()}.data`

export class StorageClasses {
  readonly #pools: StoreContext['pools']
  readonly #cache: TtlCache<Placement>

  constructor(context: StoreContext) {
    this.#pools = context.pools
    this.#cache = new TtlCache(context.env.clock, threadsOf(context), 'classes')
  }

  /** The pool of each class, by name. */
  async all(): Promise<Map<string, string>> {
    const found = new Map(ofAws.map((name) => [name, name === STANDARD ? this.#pools.data.poolName : usualPool(name)]))
    try {
      for await (const [name, bytes] of this.#pools.root.omapEntries(CLASSES_OBJECT))
        found.set(name, decodeRecord(pb.RgwStorageClass, bytes, 'a storage class').pool)
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    return new Map([...found].map(([name, pool]) => [name, this.#pools.currentName(pool)]))
  }

  /** Returns the placement of a class, creating its pool if necessary. Cached for 5 seconds. @throws S3Error InvalidStorageClass. */
  placementOf(storageClass: string): Promise<Placement> {
    return this.#cache.get(storageClass, async () => {
      const pool = (await this.all()).get(storageClass)
      if (pool === undefined) throw new S3Error('InvalidStorageClass', undefined, { StorageClassRequested: storageClass })
      await this.#pools.ensure(pool)
      return { storageClass, pool }
    })
  }

  /** Adds a class, or changes the pool for its new objects. @throws SepiolaError EINVAL. */
  async set(name: string, pool?: string): Promise<void> {
    if (!/^[\w.-]{1,64}$/.test(name))
      throw new SepiolaError('EINVAL', `invalid storage class name '${name}': expected 1 to 64 letters, digits, '_', '.' or '-'`)
    if (name === STANDARD)
      throw new SepiolaError(
        'EINVAL',
        `cannot change the storage class ${STANDARD}: it always uses the pool '${this.#pools.data.poolName}'`,
      )
    if (pool !== undefined && isMetadataPool(this.#pools, pool))
      throw new SepiolaError(
        'EINVAL',
        `cannot store the class ${name} in pool '${pool}': it holds the gateway's metadata; choose another pool`,
      )
    if (pool !== undefined) await this.#pools.ensure(pool)
    const record = encodeRecord(pb.RgwStorageClass, { pool: pool ?? (await this.all()).get(name) ?? usualPool(name) })
    await this.#pools.root.omapSet(CLASSES_OBJECT, [[name, record]])
    this.#cache.delete(name)
  }

  /** Removes a class without moving its objects. An AWS class reverts to its default pool. @throws SepiolaError ENOENT. */
  async remove(name: string): Promise<void> {
    if (!(await this.all()).has(name)) throw new SepiolaError('ENOENT', `storage class '${name}' does not exist`)
    await this.#pools.root.operate(CLASSES_OBJECT, (op) => op.create().omapRmKeys([name]))
    this.#cache.delete(name)
  }
}
