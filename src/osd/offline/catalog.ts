// The RADOS objects in the stores of stopped OSDs, by name. It takes the place of peering: of an object's copies it chooses the newest, and
// it leaves out an object that a log or an intact replica shows to be deleted. The names are kept in a scratch store, not in memory.
import { compareEversion, type Eversion, type PgId, parsePgId, SepiolaError, textOrBytes } from '../../base/mod.ts'
import type { Kv, KvOp } from '../../env/mod.ts'
import { isOfPg, type OSDMap, type Pool, pgBits } from '../../maps/mod.ts'
import { isLostCollection } from '../../store/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import { CopyDoubt, keyOf, type LoggedObject, maxVersion, type ObjectKey, sameVersion } from '../core/mod.ts'
import { MapStore } from '../disk/map-store.ts'
import { isMember, type StoredPg } from '../disk/pg-store.ts'
import { infoIn, isSuperseded, newestChanges, objectsIn, type PgRemains, remainsIn } from '../disk/survivors.ts'
import { type Copy, StoredObject } from './stored-object.ts'

const BATCH = 1000

export interface StoppedOsd {
  readonly store: ObjectStore
  /** The store has lost records. */
  readonly hasLosses: boolean
  /** The objects that may have had newer versions, by `keyOf`. */
  readonly outdated: ReadonlySet<string>
}

/** Where a copy is. An entry without an OSD comes from a log. */
interface Place {
  readonly osd?: number
  readonly cid: string
  readonly pg: PgId | undefined
  readonly oid: ObjectKey
}

const hex = (text: string): string => Buffer.from(textOrBytes(text)).toString('hex')
/** A slash sorts before every digit, so the copies of an object are adjacent, and the names keep their order. */
const prefixOf = (namespace: string, name: string): string => `${hex(namespace)}/${hex(name)}`
const isHead = (oid: ObjectKey): boolean => isMember(oid) && oid.snap === 0

/** Whether a replica has every object up to its last update. */
const isWhole = (stored: StoredPg | string): stored is StoredPg =>
  typeof stored !== 'string' &&
  stored.flaws.length === 0 &&
  stored.missing.size === 0 &&
  stored.info.lastBackfill === 'max' &&
  stored.info.doubt !== CopyDoubt.lacking

export class Catalog {
  /** The newest map that any OSD has. */
  map: OSDMap | undefined
  readonly #osds: readonly StoppedOsd[]
  readonly #places: Kv
  readonly #wanted: (pool: Pool) => boolean
  readonly #changes = new Map<number, Map<string, LoggedObject>>()
  /** The intact replicas of each pool's PGs. */
  readonly #whole = new Map<number, (StoredPg & { readonly osd: number })[]>()

  private constructor(osds: readonly StoppedOsd[], places: Kv, wanted: (pool: Pool) => boolean) {
    this.#osds = osds
    this.#places = places
    this.#wanted = wanted
  }

  /** @param scratch an empty store. @param wanted selects pools. Objects whose pool is unknown are always included. */
  static async read(osds: readonly StoppedOsd[], scratch: Kv, wanted: (pool: Pool) => boolean): Promise<Catalog> {
    const catalog = new Catalog(osds, scratch, wanted)
    for (const { store } of osds) {
      const map = await new MapStore(store).load()
      if (map && map.epoch > (catalog.map?.epoch ?? 0)) catalog.map = map
    }
    await catalog.#index()
    return catalog
  }

  #poolOf(pg: PgId | undefined): Pool | undefined {
    return pg && this.map?.pools.get(pg.pool)
  }
  #isWanted(pg: PgId | undefined): boolean {
    const pool = this.#poolOf(pg)
    return !pool || this.#wanted(pool)
  }

  async #index(): Promise<void> {
    const ops: KvOp[] = []
    const add = async (place: Place): Promise<void> => {
      const key = `${prefixOf(place.oid.namespace, place.oid.name)}/${place.osd}/${place.cid}`
      if (ops.push({ type: 'put', key: Buffer.from(key), value: Buffer.from(JSON.stringify(place)) }) >= BATCH)
        await this.#places.batch(ops.splice(0), { sync: false })
    }
    const all: PgRemains[] = []
    for (const [osd, { store, hasLosses }] of this.#osds.entries()) {
      const remains = (await remainsIn(store)).filter(({ pg }) => this.#isWanted(pg))
      all.push(...remains)
      for (const { pg, stored } of remains)
        if (!hasLosses && isWhole(stored)) this.#whole.set(pg.pool, [...(this.#whole.get(pg.pool) ?? []), { ...stored, osd }])
      for (const cid of await store.listCollections()) {
        const pg = parsePgId(cid) ?? remains.find((one) => one.cid === cid)?.pg
        if (pg ? !this.#isWanted(pg) : !isLostCollection(cid)) continue
        for await (const oid of objectsIn(store, cid)) if (isHead(oid)) await add({ osd, cid, pg, oid })
      }
    }
    for (const [pool, remains] of Map.groupBy(all, ({ pg }) => pg.pool)) {
      const changes = newestChanges(remains)
      this.#changes.set(pool, changes)
      for (const { oid, removed } of changes.values())
        if (isHead(oid) && !removed) await add({ cid: `${pool}`, pg: { pool, seed: 0 }, oid })
    }
    await this.#places.batch(ops, { sync: false })
  }

  /** Returns the names of the wanted pools in which objects may be missing, because too few intact replicas of a PG are here. */
  incompletePools(): string[] {
    const { map } = this
    const hasAllOsds = map?.osds.length === this.#osds.length && this.#osds.every(({ hasLosses }) => !hasLosses)
    const isComplete = (pool: Pool): boolean =>
      Array.from({ length: pool.pgNum }).every((_, seed) => {
        const replicas = (this.#whole.get(pool.id) ?? []).filter(({ pg, pgNum }) =>
          isOfPg(seed, pg.seed, pgBits(pg.seed, pgNum || pool.pgNum)),
        )
        // Otherwise the last writes may have gone only to replicas that are not here.
        return replicas.length >= Math.max(pool.dataChunks ?? 1, hasAllOsds ? 1 : pool.size - pool.minSize + 1)
      })
    return [...(map?.pools.values() ?? [])].filter((pool) => this.#wanted(pool) && !isComplete(pool)).map(({ name }) => name)
  }

  /** @param pool the name of the object's pool, or undefined for any pool. */
  async find(pool: string | undefined, namespace: string, name: string): Promise<StoredObject | undefined> {
    for await (const object of this.#under(pool, `${prefixOf(namespace, name)}/`)) return object
    return undefined
  }
  /** Yields the objects whose names begin with a prefix, in the order of their names. */
  list(pool: string, namespace: string, prefix: string): AsyncGenerator<StoredObject> {
    return this.#under(pool, prefixOf(namespace, prefix))
  }

  async *#under(pool: string | undefined, prefix: string): AsyncGenerator<StoredObject> {
    let places: Place[] = []
    const resolve = async (): Promise<StoredObject[]> => (places.length === 0 ? [] : [(await this.#resolve(places)) ?? []].flat())
    for await (const [, value] of this.#places.iterate({ gte: Buffer.from(prefix), lt: Buffer.from(`${prefix}~`) })) {
      const place = JSON.parse(Buffer.from(value).toString()) as Place
      if (pool !== undefined && (this.#poolOf(place.pg)?.name ?? pool) !== pool) continue
      if (places[0] && places[0].oid.name !== place.oid.name) {
        yield* await resolve()
        places = []
      }
      places.push(place)
    }
    yield* await resolve()
  }

  async #copyAt({ osd, cid, pg, oid }: Place): Promise<(Copy & { mayBeOutdated: boolean }) | 'damaged' | undefined> {
    const from = osd === undefined ? undefined : this.#osds[osd]
    if (!from) return undefined
    const info = await infoIn(from.store, cid, oid).catch((error: unknown) => {
      if (!(error instanceof SepiolaError)) throw error
    })
    if (!info || info === 'damaged') return 'damaged'
    return { store: from.store, cid, oid, shard: pg?.shard, info, mayBeOutdated: from.outdated.has(keyOf(oid)) }
  }

  /** Whether an intact replica that knows of this version no longer has the object. */
  #isAbsentFromReplica(places: readonly Place[], pool: number, { hash }: ObjectKey, version: Eversion): boolean {
    const covering = (this.#whole.get(pool) ?? []).filter(
      ({ pg, pgNum, info }) => pgNum > 0 && isOfPg(hash, pg.seed, pgBits(pg.seed, pgNum)) && compareEversion(info.logTail, version) > 0,
    )
    return covering.some((stored) => !places.some((place) => place.osd === stored.osd && place.pg?.shard === stored.pg.shard))
  }

  async #resolve(places: readonly Place[]): Promise<StoredObject | undefined> {
    const { oid, pg } = places.find((place) => place.pg) ?? (places[0] as Place)
    const pool = this.#poolOf(pg)
    const logged = pg && this.#changes.get(pg.pool)?.get(keyOf(oid))
    const found = await Promise.all(places.map((place) => this.#copyAt(place)))
    const readable = found.filter((copy) => typeof copy === 'object')
    if (readable.length === 0) return logged?.removed ? undefined : new StoredObject(oid.name, [], pool, undefined)
    const newest = readable.map(({ info }) => info.version).reduce(maxVersion)
    const copies = readable.filter(({ info }) => sameVersion(info.version, newest))
    const { info } = copies[0] as Copy
    const isOld = isSuperseded(info, logged)
    if (info.whiteout || (isOld && logged?.removed) || (pg && this.#isAbsentFromReplica(places, pg.pool, oid, newest))) return undefined
    const isDoubted = copies.every(({ mayBeOutdated }) => mayBeOutdated)
    const doubt = isOld ? 'a newer version is lost' : isDoubted ? 'a newer version or a deletion may have been lost' : undefined
    return new StoredObject(oid.name, copies, pool, doubt)
  }
}
