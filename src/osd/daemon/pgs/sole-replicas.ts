// Rebuilds the PGs of which this OSD has the only replica, after `objectstore fsck --repair` has accepted a loss. No peer can restore their
// records, so each PG gets a new record and an empty log, and consists of the objects that survive. An object that a log proves to be
// outdated is removed.
//
// The new record claims no later activation than the PG's records and objects show. If another OSD has a newer replica after all, peering
// therefore still prefers that replica.
import { type Eversion, type PgId, pgIdString, ZERO_VERSION } from '../../../base/mod.ts'
import { ancestorOf, isOfPg, type OSDMap, type Pool, PoolType, pgBits } from '../../../maps/mod.ts'
import { isLostCollection } from '../../../store/mod.ts'
import type { ObjectStore, StoreOp } from '../../../store/types.ts'
import { type CommonOptions, createdInfo, isIncompleteInfo, keyOf, type LoggedObject, maxVersion, PgCore, PgLog } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import { createOps, isMember, PG_META, persistOps } from '../../disk/pg-store.ts'
import { infoIn, isSuperseded, newestChanges, objectsIn, type PgRemains, remainsIn } from '../../disk/survivors.ts'
import type { PgsHost } from './advance.ts'
import { placeNameless } from './nameless.ts'

/** Holds objects during one transaction, on their way to another collection. */
const IN_TRANSIT = 'in-transit'
/**
 * Clients compare the user versions of an object, also across its deletion. The highest versions may be lost, so a rebuilt PG continues at
 * its epoch times this step, which is above all earlier versions and below 2^51.
 */
const USER_VERSION_STEP = 2 ** 30
const EPOCH_IN_VERSION_MAX = 2 ** 20

export const isSole = (map: OSDMap, pool: Pool): boolean => pool.type !== PoolType.erasure && (pool.size === 1 || map.osds.length === 1)
export const hasSoleReplicas = (map: OSDMap): boolean => map.osds.length === 1 || map.pools.values().some((pool) => isSole(map, pool))

/** The hashes that agree with `sample` in all bits that are not in `differing`. */
interface Spread {
  readonly sample: number
  differing: number
}

async function spreadsIn(store: ObjectStore, cid: string, pgNum: number): Promise<Map<number, Spread>> {
  const bySeed = new Map<number, Spread>()
  for await (const oid of objectsIn(store, cid)) {
    if (!isMember(oid)) continue
    const seed = ancestorOf(oid.hash, pgNum)
    const spread = bySeed.get(seed) ?? { sample: oid.hash, differing: 0 }
    spread.differing |= spread.sample ^ oid.hash
    bySeed.set(seed, spread)
  }
  return bySeed
}

/** Moves objects into the collection of their PG. @returns false if that collection has objects in the same range of hashes. */
async function move(store: ObjectStore, cid: string, pg: PgId, { sample, differing }: Spread): Promise<boolean> {
  const to = pgIdString(pg)
  const bits = differing === 0 ? 32 : 31 - Math.clz32(differing & -differing)
  const seed = sample % 2 ** bits
  const exists = await store.collectionExists(to)
  if (exists) for await (const oid of objectsIn(store, to)) if (isMember(oid) && isOfPg(oid.hash, seed, bits)) return false
  await store.queueTransaction([
    ...(exists ? [] : createOps(pg)),
    { op: 'splitCollection', cid, to: IN_TRANSIT, bits, seed },
    { op: 'mergeCollection', cid: IN_TRANSIT, to, bits, seed },
  ])
  return true
}

/** Sorts a collection's objects into the pool's present PGs. The collection may have lost its name, or predate a change of pg_num. */
async function regroup(store: ObjectStore, { cid, pg }: PgRemains, pool: Pool): Promise<void> {
  const stays = !isLostCollection(cid) && pg.seed < pool.pgNum
  let isEmptied = !stays
  for (const [seed, spread] of await spreadsIn(store, cid, pool.pgNum)) {
    if (stays && seed === pg.seed) continue
    if (!(await move(store, cid, { pool: pool.id, seed }, spread))) isEmptied = false
  }
  if (isEmptied) await store.queueTransaction([{ op: 'removeCollection', cid }])
}

interface Census {
  objects: number
  bytes: number
  version: Eversion
  userVersion: number
  readonly removals: StoreOp[]
}

async function census(store: ObjectStore, cid: string, changes: ReadonlyMap<string, LoggedObject>): Promise<Census> {
  const found: Census = { objects: 0, bytes: 0, version: ZERO_VERSION, userVersion: 0, removals: [] }
  for await (const oid of objectsIn(store, cid)) {
    const info = isMember(oid) ? await infoIn(store, cid, oid) : undefined
    if (info === 'damaged') found.objects++
    // A replay onto a lost record can leave an object without its info, or without its data.
    else if (!info || isSuperseded(info, changes.get(keyOf(oid))) || info.size !== (await store.stat(cid, oid))?.size)
      found.removals.push({ op: 'remove', cid, oid })
    else {
      found.objects++
      found.bytes += info.size
      found.version = maxVersion(found.version, info.version)
      found.userVersion = Math.max(found.userVersion, info.userVersion)
    }
  }
  return found
}

class PoolRebuild {
  readonly #host: PgsHost
  readonly #maps: MapStore
  readonly #newest: OSDMap
  readonly #pool: Pool
  readonly #common: CommonOptions

  constructor(host: PgsHost, maps: MapStore, newest: OSDMap, pool: Pool, common: CommonOptions) {
    this.#host = host
    this.#maps = maps
    this.#newest = newest
    this.#pool = pool
    this.#common = common
  }

  async run(all: readonly PgRemains[]): Promise<void> {
    const { store } = this.#host
    const { id, pgNum } = this.#pool
    const inBackfill = all.filter((one) => this.#isInBackfill(one))
    const remains = all.filter((one) => !inBackfill.includes(one))
    for (const one of remains) await regroup(store, one, this.#pool)
    const changes = newestChanges(remains)
    const writes: Promise<void>[] = []
    for (let seed = 0; seed < pgNum; seed++) {
      const pg = { pool: id, seed }
      const cid = pgIdString(pg)
      if (inBackfill.some((one) => one.cid === cid)) continue
      const exists = await store.collectionExists(cid)
      if (!exists && !(await this.#wasHere(pg))) continue
      if (!exists) await store.queueTransaction(createOps(pg))
      const earlier = remains.filter((one) => isOfPg(one.pg.seed, seed, pgBits(seed, pgNum)))
      writes.push(store.queueTransaction(await this.#rebuildOps(pg, earlier, changes)))
    }
    await Promise.all(writes)
  }

  /** Whether the PG is moving to this OSD, so that another OSD still has it. */
  #isInBackfill({ stored }: PgRemains): boolean {
    return this.#newest.osds.length > 1 && typeof stored !== 'string' && isIncompleteInfo(stored.info) && stored.info.blankSince === 0
  }

  /** Whether a PG that has left no trace was on this OSD when the OSD was last active. */
  async #wasHere({ pool, seed }: PgId): Promise<boolean> {
    const { whoami } = this.#host
    if (this.#newest.osds.length === 1) return true
    const then = await this.#maps.get(Math.max(this.#maps.oldest, this.#newest.osd(whoami)?.upThru ?? 0))
    const pgNum = then.pools.get(pool)?.pgNum
    if (pgNum === undefined) return this.#newest.pgToUpmapped({ pool, seed }).includes(whoami)
    return then.pgToUpActing({ pool, seed: ancestorOf(seed, pgNum) }).acting.includes(whoami)
  }

  async #rebuildOps(pg: PgId, earlier: readonly PgRemains[], changes: ReadonlyMap<string, LoggedObject>): Promise<StoreOp[]> {
    const { store, whoami, env } = this.#host
    const { epoch } = this.#newest
    const cid = pgIdString(pg)
    const { removals, objects, bytes, ...found } = await census(store, cid, changes)
    const infos = earlier.flatMap(({ stored }) => (typeof stored === 'string' ? [] : [stored.info]))
    const last = infos.reduce((version, { lastUpdate }) => maxVersion(version, lastUpdate), found.version)
    const head = { epoch: Math.min(last.epoch, epoch), version: last.version }
    const started = Math.min(epoch, Math.max(head.epoch, ...infos.map(({ lastEpochStarted }) => lastEpochStarted)))
    const created = Math.max(1, this.#pool.createdEpoch)
    const from = Math.max(created, this.#pool.pgNumEpoch, this.#maps.oldest)
    const info = createdInfo(pg, created, env.clock.now())
    Object.assign(info, {
      lastUpdate: head,
      lastComplete: head,
      logTail: head,
      lastEpochStarted: started,
      objects,
      bytes,
      statsInvalid: true,
    })
    Object.assign(info.history, { lastEpochStarted: started, sameUpSince: from, sameIntervalSince: from, samePrimarySince: from })
    const floor = Math.min(epoch, EPOCH_IN_VERSION_MAX) * USER_VERSION_STEP
    info.lastUserVersion = Math.max(floor, found.userVersion, ...infos.map(({ lastUserVersion }) => lastUserVersion))
    const core = new PgCore({ pg, whoami, map: await this.#maps.get(from), info, log: PgLog.from(head, head, []), ...this.#common })
    core.snapIndexStale = this.#pool.snapSeq > 0
    return [...removals, { op: 'touch', cid, oid: PG_META }, ...persistOps(core, from, true)]
  }
}

/** Runs before the PGs are loaded. @param newest the monitors' newest map, up to which `maps` has all their maps. */
export async function rebuildSoleReplicas(host: PgsHost, maps: MapStore, newest: OSDMap, common: CommonOptions): Promise<void> {
  const remains = await remainsIn(host.store)
  const byPool = Map.groupBy([...remains, ...(await placeNameless(host.store, newest, remains))], ({ pg }) => pg.pool)
  for (const pool of newest.pools.values())
    if (isSole(newest, pool)) await new PoolRebuild(host, maps, newest, pool, common).run(byPool.get(pool.id) ?? [])
}
