// The fields of Ceph's OSDMap that clients use to place PGs. Sepiola uses the same algorithm, but Ceph interprets three things differently:
// - Up to release 16, Ceph finds a rule by its ruleset and uses it only for the pool sizes that the rule lists. Later releases abort if
//   the ruleset is not the rule's id. The rules are therefore adjusted.
// - Up to release 16, Ceph places nothing with a rule for the other pool type. The PGs of such a pool are listed explicitly.
// - Ceph honours a primary_temp that is not in the PG's acting set. Such an entry is omitted.
import type { PgId } from '../../base/mod.ts'
import { encodeCrushMap, type OSDMap, type Pool, pgKey, pgOfKey } from '../../maps/mod.ts'
import type { Input } from '../encoding/mod.ts'
import type { clientPart } from './osdmap-table.ts'

function compatibleCrush(map: OSDMap, pools: readonly Pool[]): Uint8Array {
  const rules = map.crush.rules.map((rule, id) => {
    if (!rule) return rule
    const sizes = pools.filter(({ crushRule }) => crushRule === id).map(({ size }) => size)
    const [minSize, maxSize] = [Math.min(rule.minSize, ...sizes), Math.max(rule.maxSize, ...sizes)]
    return rule.ruleset === id && minSize === rule.minSize && maxSize === rule.maxSize ? rule : { ...rule, ruleset: id, minSize, maxSize }
  })
  if (rules.every((rule, id) => rule === map.crush.rules[id])) return map.crushBytes
  const crush = map.crush.clone()
  crush.rules = rules
  return encodeCrushMap(crush)
}

const byPg = <V>(entries: ReadonlyMap<number, V>): [PgId, V][] =>
  [...entries].sort(([a], [b]) => a - b).map(([key, value]) => [pgOfKey(key), value])

export function placementOf(map: OSDMap): Input<typeof clientPart> {
  const pools = [...map.pools.values()]
  const upmap = new Map(map.pgUpmap)
  const upmapItems = new Map(map.pgUpmapItems)
  for (const pool of pools.filter(({ crushRule, type }) => map.crush.rules[crushRule]?.type !== type)) {
    for (const pg of map.pgsOfPool(pool.id)) {
      upmap.set(pgKey(pg.pool, pg.seed), map.pgToUpActing(pg).up)
      upmapItems.delete(pgKey(pg.pool, pg.seed))
    }
  }
  return {
    crush: compatibleCrush(map, pools),
    pgTemp: byPg(map.pgTemp),
    primaryTemp: byPg(map.primaryTemp).filter(([pg, osd]) => map.pgToUpActing(pg).actingPrimary === osd),
    pgUpmap: byPg(upmap),
    pgUpmapItems: byPg(upmapItems),
  }
}
