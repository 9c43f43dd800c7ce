// The health check of the links between OSDs.

import { describePath, isPathState } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { hasOsdFlag } from '../osdmap/pending.ts'
import { type BadLink, isFailing } from '../pgmap/link-table.ts'
import type { PgMapService } from '../pgmap/service.ts'
import { type Check, check, DETAIL_MAX, type HealthInputs, plural } from './result.ts'

export function checkOsdLinks({ map, pgmap, context }: HealthInputs): Check | undefined {
  if (!map) return undefined
  const links = pgmap.links
    .all(map, context.monotonicMs)
    .filter((link) => isFailing(link) || (link.state === 'works' && !map.isUp(link.osd)))
  const pairs = [...Map.groupBy(links, ({ osd, peer }) => `${Math.min(osd, peer)} ${Math.max(osd, peer)}`).values()]
  const [first] = links
  if (!first) return undefined
  const summary = `${plural(pairs.length, 'bad link')} between OSDs${pairs.length > 1 ? ', such as' : ':'} ${findingOf(map, first)}`
  const needs = links.some(({ osd }) => map.isUp(osd)) ? poolsThatNeed(map, pgmap) : new Map<number, string>()
  const lines = pairs.slice(0, DETAIL_MAX).map((ends) => {
    const findings = new Set(ends.map((link) => findingOf(map, link)))
    return `${[...findings].join(', and ')}; ${consequenceOf(map, ends, needs)}`
  })
  return check('OSD_NETSPLIT', 'HEALTH_WARN', summary, lines, pairs.length)
}

function findingOf(map: OSDMap, { osd, peer, state, isInward, isFlapping }: BadLink): string {
  const nameOf = (id: number): string => {
    const host = map.crush.parentOf(id)
    return host === undefined ? `osd.${id}` : `osd.${id} (${map.crush.itemName(host.id)})`
  }
  const between = `the link between ${nameOf(Math.min(osd, peer))} and ${nameOf(Math.max(osd, peer))}`
  if (state === 'works') return isFlapping ? `${between} fails intermittently` : `${between} has failed recently`
  if (!isPathState(state)) return `${between} fails`
  return isInward ? describePath(state, nameOf(peer), nameOf(osd)) : describePath(state, nameOf(osd), nameOf(peer))
}

/** Returns, for each OSD without which a PG would fall below min_size, the name of such a pool. */
function poolsThatNeed(map: OSDMap, pgmap: PgMapService): Map<number, string> {
  const needs = new Map<number, string>()
  for (const { pg, placed } of pgmap.eachView()) {
    const pool = map.pools.get(pg.pool)
    const members = placed.acting.filter((osd) => map.isUp(osd))
    if (members.length === pool?.minSize) for (const osd of members) needs.set(osd, pool.name)
  }
  return needs
}

function consequenceOf(map: OSDMap, ends: readonly BadLink[], needs: ReadonlyMap<number, string>): string {
  const down = ends.find(({ osd }) => !map.isUp(osd))
  if (down) return `osd.${down.osd} stays down until the link works steadily`
  const { osd, peer } = ends[0] as BadLink
  const obstacles = [osd, peer].flatMap((end) => {
    if (hasOsdFlag(map, end, 'nodown')) return [`nodown is set for osd.${end}`]
    return needs.has(end) ? [`pool '${needs.get(end)}' would fall below min_size without osd.${end}`] : []
  })
  if (obstacles.length === 2) return `neither is marked down, because ${obstacles.join(', and ')}`
  return 'either is marked down if a PG needs the link, unless nodown is set or a PG would fall below min_size'
}
