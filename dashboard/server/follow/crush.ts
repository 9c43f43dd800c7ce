// Prunes the trace of a PG's CRUSH rule to a size that the dashboard can draw, however large the map is.
import { decompileStep, doRule, ITEM_NONE, type Descent as Traced, traceRule, WEIGHT_ONE } from '../../../src/crush/mod.ts'
import type { OSDMap, Pool } from '../../../src/maps/mod.ts'
import { type CrushTrace, type Descent, POOL_SIZE_MAX, type TreeItem } from '../../contract/follow.ts'

/** The maximum number of children shown per bucket. Winners are always shown. */
const CHILDREN_MAX = 6
/** The maximum number of failed descents shown per replica. */
const FAILURES_MAX = 3

export function crushTrace(map: OSDMap, pool: Pool, seed: number): CrushTrace {
  const call = map.crushCall(pool, seed)
  const [crush, rule, input] = call
  const all = traceRule(...call).descents
  const kept = withFewFailures(all)
  const draws = kept.flatMap((descent) => descent.draws)
  const winners = new Set(draws.map(({ winner }) => winner))
  const drawing = new Set(draws.map(({ bucket }) => bucket.id))
  const shown = new Set<number>()

  const treeOf = (id: number, weight: number): TreeItem => {
    shown.add(id)
    const { items = [], weights = [] } = crush.bucket(id) ?? {}
    const members = drawing.has(id) ? [...items] : []
    let remaining = CHILDREN_MAX - members.filter((item) => winners.has(item)).length
    const children = members.flatMap((item, i) => (winners.has(item) || remaining-- > 0 ? [treeOf(item, weights[i] as number)] : []))
    const type = crush.typeName(crush.itemType(id))
    return { id, name: crush.itemName(id), type, weight: weight / WEIGHT_ONE, children, more: members.length - children.length }
  }
  const roots = [...drawing].filter((id) => !winners.has(id)).map((id) => treeOf(id, crush.bucket(id)?.weight ?? 0))
  return {
    rule: crush.ruleNames.get(rule) ?? String(rule),
    steps: (crush.rules[rule]?.steps ?? []).map((step) => decompileStep(crush, step)),
    input: input >>> 0,
    roots,
    descents: kept.map((descent) => described(map, descent, shown)),
    omitted: all.length - kept.length,
  }
}

/** Keeps each replica's first failures, every descent that rejects a new item, and every descent from which a kept one continues. */
function withFewFailures(descents: readonly Traced[]): Traced[] {
  const failures = new Map<string, number>()
  const rejected = new Set<number | undefined>()
  const kept = descents.map(({ step, slot, verdict, draws }) => {
    if (verdict === 'chosen') return true
    const key = `${step} ${slot}`
    const earlier = failures.get(key) ?? 0
    failures.set(key, earlier + 1)
    const item = draws.at(-1)?.winner
    const isNews = verdict === 'rejected' && !rejected.has(item) && rejected.size < CHILDREN_MAX
    if (isNews) rejected.add(item)
    return isNews || earlier < FAILURES_MAX
  })
  for (const [i, { draws }] of [...descents.entries()].reverse()) {
    const leadsHere = (other: Traced, j: number): boolean =>
      j < i && other.verdict !== 'collision' && other.draws.some(({ winner }) => winner === draws[0]?.bucket.id)
    const before = kept[i] ? descents.findLastIndex(leadsHere) : -1
    if (before >= 0) kept[before] = true
  }
  return descents.filter((_, i) => kept[i])
}

function described(map: OSDMap, { step, slot, draws, verdict }: Traced, shown: ReadonlySet<number>): Descent {
  const item = draws.at(-1)?.winner as number
  const rejection = item >= 0 && map.weight(item) < WEIGHT_ONE ? 'out' : 'unusable'
  return {
    step,
    slot,
    item,
    name: map.crush.itemName(item),
    verdict: verdict === 'rejected' ? rejection : verdict,
    draws: draws.map(({ bucket, r, winner, straws }) => {
      const pairs = straws()?.map((straw, i) => [bucket.items[i] as number, straw] as const)
      return { bucket: bucket.id, r, winner, straws: pairs && Object.fromEntries(pairs.filter(([id]) => shown.has(id))) }
    }),
  }
}

const PGS_TRIED = 8

/** Returns the number of replicas or shards that the pool's rule can place, up to the maximum pool size. */
export function placesFor(map: OSDMap, pool: Pool): number {
  const widest = { ...pool, size: pool.dataChunks ? pool.size : POOL_SIZE_MAX }
  const placesOf = (seed: number): number => doRule(...map.crushCall(widest, seed)).filter((osd) => osd !== ITEM_NONE).length
  return Math.max(...Array.from({ length: PGS_TRIED }, (_, seed) => placesOf(seed)))
}
