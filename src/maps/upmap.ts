// Detection of stale placement overrides, modelled on Ceph's check_pg_upmaps and clean_temps. Pure.
// A pg_upmap or pg_upmap_items entry is stale if it refers to something that no longer exists or violates the rule's failure domains. A
// pg_temp or primary_temp entry is stale if it is redundant or unusable.
import { type PgId, sameList } from '../base/mod.ts'
import { ITEM_NONE, type Rule, RuleOp } from '../crush/mod.ts'
import type { OSDMap } from './osdmap.ts'
import { pgKey, pgOfKey } from './placement.ts'
import type { UpActing } from './types.ts'

type Pairs = readonly (readonly [from: number, to: number])[]

export interface StaleMappings {
  readonly upmaps: readonly PgId[]
  /** The pairs that remain valid for each PG. An empty list means that the entry should be removed. */
  readonly items: readonly { readonly pg: PgId; readonly pairs: Pairs }[]
  readonly pgTemps: readonly PgId[]
  readonly primaryTemps: readonly PgId[]
}

const hasPg = (map: OSDMap, { pool, seed }: PgId): boolean => seed < (map.pools.get(pool)?.pgNum ?? 0)
/** An OSD is being drained if it is marked out or has a CRUSH weight of 0. */
const isOut = (map: OSDMap, osd: number): boolean => map.exists(osd) && (map.weight(osd) === 0 || map.crush.itemWeight(osd) === 0)

/** A committed CRUSH map never changes, and a balanced cluster checks thousands of entries against the same few rules. */
const reached = new WeakMap<OSDMap['crush'], Map<Rule, ReadonlySet<number>>>()
/** @internal Returns the devices that a rule can choose. @param crush A committed map. */
export function devicesOf(crush: OSDMap['crush'], rule: Rule): ReadonlySet<number> {
  const byRule = reached.get(crush) ?? new Map<Rule, ReadonlySet<number>>()
  const devices = byRule.get(rule) ?? new Set(crush.takesOf(rule).flatMap((take) => crush.devicesUnder(take)))
  reached.set(crush, byRule.set(rule, devices))
  return devices
}

/** Returns true if a set satisfies its pool's rule: the rule can select every OSD, and no two OSDs share a failure domain. */
function fitsRule(map: OSDMap, pool: number, osds: readonly number[]): boolean {
  const { crush } = map
  const rule = crush.rules[map.pools.get(pool)?.crushRule ?? -1]
  if (!rule) return false
  const members = osds.filter((osd) => osd !== ITEM_NONE)
  if (new Set(members).size !== members.length) return false
  if (!members.every((osd) => devicesOf(crush, rule).has(osd))) return false
  const domains = rule.steps
    .filter(({ op, arg2 }) => (op === RuleOp.chooseleafFirstn || op === RuleOp.chooseleafIndep) && arg2 > 0)
    .map(({ arg2 }) => arg2)
  return domains.every((type) => {
    const of = members.map((osd) => crush.ancestorOfType(osd, type))
    return of.every((id) => id !== undefined) && new Set(of).size === of.length
  })
}

const CHOICES: readonly number[] = [RuleOp.chooseFirstn, RuleOp.chooseIndep, RuleOp.chooseleafFirstn, RuleOp.chooseleafIndep]
/** @internal Returns the bucket types among which a rule chooses, such as rack and host. */
export const domainTypesOf = ({ steps }: Rule): number[] => [
  ...new Set(steps.filter(({ op, arg2 }) => CHOICES.includes(op) && arg2 > 0).map(({ arg2 }) => arg2)),
]

/** Returns true if `mapped` puts no more members into a single failure domain than CRUSH's own choice does. */
function isAsSpread({ crush, pools }: OSDMap, pool: number, raw: readonly number[], mapped: readonly number[]): boolean {
  const rule = crush.rules[pools.get(pool)?.crushRule ?? -1]
  const mostInOne = (osds: readonly number[], type: number): number => {
    const domains = osds.filter((osd) => osd !== ITEM_NONE).map((osd) => crush.ancestorOfType(osd, type))
    return Math.max(0, ...domains.map((domain) => domains.filter((other) => other === domain).length))
  }
  return (rule ? domainTypesOf(rule) : []).every((type) => mostInOne(mapped, type) <= mostInOne(raw, type))
}

function isUpmapValid(map: OSDMap, pg: PgId, osds: readonly number[]): boolean {
  if (!hasPg(map, pg) || !osds.every((osd) => osd === ITEM_NONE || (map.exists(osd) && !isOut(map, osd)))) return false
  const raw = map.pgToRaw(pg)
  const redundant = sameList(raw, osds)
  return !redundant && fitsRule(map, pg.pool, osds)
}

/** Returns the pairs that still remap an OSD, or none if the resulting set would violate the rule. */
function validPairs(map: OSDMap, pg: PgId, pairs: Pairs): Pairs {
  if (!hasPg(map, pg)) return []
  const raw = map.pgToRaw(pg)
  const left = pairs.filter(([from, to]) => raw.includes(from) && map.exists(to) && !isOut(map, to) && !raw.includes(to))
  const mapped = raw.map((osd) => left.find(([from]) => from === osd)?.[1] ?? osd)
  return fitsRule(map, pg.pool, mapped) && isAsSpread(map, pg.pool, raw, mapped) ? left : []
}

/**
 * Returns the placement overrides that should be removed. Upmaps are checked only if `upmaps` is true, because only changes to pools or
 * CRUSH, and OSDs that are removed or out, can make them stale.
 */
export const staleExceptions = (map: OSDMap, { upmaps }: { upmaps: boolean }): StaleMappings => staleSince(map, upmaps, () => undefined)

/**
 * @internal Like `staleExceptions`, but runs CRUSH only for the PGs that an epoch may have disturbed.
 * @param keptChoice Returns the OSDs that CRUSH chose for a PG, if neither they, the CRUSH map nor the PG's upmaps have changed in this epoch.
 */
export function staleSince(map: OSDMap, upmaps: boolean, keptChoice: (pg: PgId) => readonly number[] | undefined): StaleMappings {
  const each = <V>(entries: ReadonlyMap<number, V>): [PgId, V][] => [...entries].map(([key, value]) => [pgOfKey(key), value])
  const isUsable = (osd: number): boolean => map.exists(osd) && !isOut(map, osd)
  const placedOf = (pg: PgId): UpActing => {
    const [pool, chosen] = [map.pools.get(pg.pool), keptChoice(pg)]
    return pool && chosen ? map.placeChosen(pool, pg.seed, chosen) : map.pgToUpActing(pg)
  }
  return {
    upmaps: upmaps ? each(map.pgUpmap).flatMap(([pg, osds]) => (isUpmapValid(map, pg, osds) ? [] : [pg])) : [],
    items: (upmaps ? each(map.pgUpmapItems) : []).flatMap(([pg, pairs]) => {
      const left = keptChoice(pg) && pairs.every(([, to]) => isUsable(to)) ? pairs : validPairs(map, pg, pairs)
      return left.length === pairs.length ? [] : [{ pg, pairs: left }]
    }),
    pgTemps: each(map.pgTemp).flatMap(([pg, osds]) => (!osds.some((osd) => map.isUp(osd)) || sameList(osds, placedOf(pg).up) ? [pg] : [])),
    primaryTemps: each(map.primaryTemp).flatMap(([pg, osd]) => {
      const temp = (map.pgTemp.get(pgKey(pg.pool, pg.seed)) ?? []).find((id) => map.isUp(id))
      const { acting, upPrimary } = placedOf(pg)
      return !map.isUp(osd) || !acting.includes(osd) || osd === (temp ?? upPrimary) ? [pg] : []
    }),
  }
}
