// Storage classes: each has a pool for the data of its objects. Heads stay in the pool of STANDARD, where a key is looked for.
// AWS's classes are always there, and get their pools when they are first used. A piece names its pool itself, so a class may be given another at any time.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { TtlCache } from './cache.ts'
import type { StoreContext } from './context.ts'
import { decodeRecord, encodeRecord } from './layout.ts'

export const STANDARD = 'STANDARD'
/** From warm to cold. */
const ofAws = [STANDARD, 'REDUCED_REDUNDANCY', 'STANDARD_IA', 'INTELLIGENT_TIERING', 'ONEZONE_IA', 'GLACIER_IR', 'GLACIER', 'DEEP_ARCHIVE']
const CLASSES_OBJECT = 'storage_classes'

/** Where an object of another class than STANDARD goes. */
export interface Placement {
  readonly storageClass: string
  readonly pool: string
}

/** Of a head, an entry or an upload. */
export const classOf = ({ storageClass }: { readonly storageClass?: string | null }): string => storageClass || STANDARD
/** Objects of such a class must be restored before they are read. */
export const isArchive = (name: string): boolean => name === 'GLACIER' || name === 'DEEP_ARCHIVE'
/** Lifecycle rules move objects to colder classes alone. A class of one's own counts as colder than any that is no archive. */
export const mayMove = (from: string, to: string): boolean =>
  from !== to && (ofAws.includes(to) ? ofAws.indexOf(to) > ofAws.indexOf(from) : !isArchive(from))

const usualPool = (name: string): string => `default.rgw.${name.toLowerCase()}.data`

export class StorageClasses {
  readonly #pools: StoreContext['pools']
  readonly #cache: TtlCache<Placement>

  constructor({ env, pools }: StoreContext) {
    this.#pools = pools
    this.#cache = new TtlCache(env.clock)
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
    return found
  }

  /** Its pool is there once this resolves. Remembered for a few seconds. @throws S3Error InvalidStorageClass. */
  placementOf(storageClass: string): Promise<Placement> {
    return this.#cache.get(storageClass, async () => {
      const pool = (await this.all()).get(storageClass)
      if (pool === undefined) throw new S3Error('InvalidStorageClass', undefined, { StorageClassRequested: storageClass })
      await this.#pools.ensure(pool)
      return { storageClass, pool }
    })
  }

  /** Adds a class, or gives it another pool for new objects. @throws SepiolaError EINVAL. */
  async set(name: string, pool?: string): Promise<void> {
    if (!/^[\w.-]{1,64}$/.test(name))
      throw new SepiolaError('EINVAL', `'${name}' cannot name a storage class: 1 to 64 letters, digits, '_', '.' or '-'`)
    if (name === STANDARD) throw new SepiolaError('EINVAL', `${STANDARD} stays in ${this.#pools.data.poolName}`)
    if (pool !== undefined) await this.#pools.ensure(pool)
    const record = encodeRecord(pb.RgwStorageClass, { pool: pool ?? (await this.all()).get(name) ?? usualPool(name) })
    await this.#pools.root.omapSet(CLASSES_OBJECT, [[name, record]])
    this.#cache.delete(name)
  }

  /** Its objects stay where they are; one of AWS's classes gets its usual pool again. @throws SepiolaError ENOENT. */
  async remove(name: string): Promise<void> {
    if (!(await this.all()).has(name)) throw new SepiolaError('ENOENT', `there is no storage class '${name}'`)
    await this.#pools.root.operate(CLASSES_OBJECT, (op) => op.create().omapRmKeys([name]))
    this.#cache.delete(name)
  }
}
