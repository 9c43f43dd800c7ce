// The translation between OSD ids and PG members (members.ts), which peering uses. In the OSD map, an erasure-coded PG has a hole for each
// unassigned shard.
import { type PgId, pgIdString } from '../../base/mod.ts'
import { ITEM_NONE } from '../../crush/mod.ts'
import { type OSDMap, PoolType } from '../../maps/mod.ts'
import type { MapView, PoolView, UpActing } from './intervals.ts'
import { memberOf, osdOf, shardOf } from './members.ts'
import type { PgCore } from './pg.ts'

class ShardedMap implements MapView {
  readonly whole: OSDMap
  constructor(map: OSDMap) {
    this.whole = map
  }
  get epoch(): number {
    return this.whole.epoch
  }
  get pools(): ReadonlyMap<number, PoolView> {
    return this.whole.pools
  }
  isUp(member: number): boolean {
    return this.whole.isUp(osdOf(member))
  }
  exists(member: number): boolean {
    return this.whole.exists(osdOf(member))
  }
  osd(member: number): ReturnType<MapView['osd']> {
    return this.whole.osd(osdOf(member))
  }
  pgToUpActing(pg: PgId): UpActing {
    const { up, upPrimary, acting, actingPrimary } = this.whole.pgToUpActing(pg)
    return {
      up: membersOf(up),
      upPrimary: memberOf(upPrimary, Math.max(0, up.indexOf(upPrimary))),
      acting: membersOf(acting),
      actingPrimary: memberOf(actingPrimary, Math.max(0, acting.indexOf(actingPrimary))),
    }
  }
}
const membersOf = (osds: readonly number[]): number[] => osds.flatMap((osd, shard) => (osd === ITEM_NONE ? [] : [memberOf(osd, shard)]))

const views = new WeakMap<OSDMap, ShardedMap>()
/** Returns the view of the map for peering this PG or shard. */
export function viewFor(map: OSDMap, pg: PgId): MapView {
  if (pg.shard === undefined) return map
  let view = views.get(map)
  if (!view) views.set(map, (view = new ShardedMap(map)))
  return view
}

/** Returns the OSDMap underlying a view. */
export const osdMapOf = (view: MapView): OSDMap => (view instanceof ShardedMap ? view.whole : (view as OSDMap))

/** Converts members to OSD ids as the map and the monitors list them: by shard position, with holes. */
export function osdsOf(core: PgCore, members: readonly number[]): number[] {
  if (core.pg.shard === undefined || members.length === 0) return [...members]
  const osds = new Array<number>(core.poolSize).fill(ITEM_NONE)
  for (const member of members) osds[shardOf(member)] = osdOf(member)
  return osds
}

/** Returns the id of the PG, or of its shard, that this OSD serves as primary. Returns undefined if this OSD is not the primary. */
export function servedAs(map: OSDMap, pg: PgId, whoami: number): PgId | undefined {
  const { acting, actingPrimary } = map.pgToUpActing(pg)
  if (actingPrimary !== whoami) return undefined
  const { pool, seed } = pg
  return map.pools.get(pool)?.type === PoolType.erasure ? { pool, seed, shard: Math.max(0, acting.indexOf(whoami)) } : { pool, seed }
}

/** Returns the PG if this OSD is its primary, or 'wait' if it is the primary but has not created the PG yet. */
export function servedPg<P>(
  host: { readonly whoami: number; readonly pgs: ReadonlyMap<string, P> },
  map: OSDMap,
  pgid: PgId,
): P | 'wait' | undefined {
  const served = servedAs(map, pgid, host.whoami)
  return served && (host.pgs.get(pgIdString(served)) ?? 'wait')
}

/** Addresses a message body to a member of the sender's PG. Sets `shard` to the recipient's shard and `fromShard` to the sender's. */
export function addressed(member: number, body: object): { readonly osd: number; readonly body: object } {
  const pg = (body as { pg?: PgId }).pg
  if (pg?.shard === undefined) return { osd: member, body }
  return { osd: osdOf(member), body: { ...body, pg: { pool: pg.pool, seed: pg.seed, shard: shardOf(member), fromShard: pg.shard } } }
}
