// Checks that the copies at hand can vouch for every past interval: that together they have all that was acknowledged in it. A member that
// has lost the PG's record since, or was activated and is no longer whole, cannot tell that nothing was written.
import { isGivenUp, type MapView } from './intervals.ts'
import { shardCount } from './members.ts'
import { isIncompleteInfo, type PastInterval, type PgHistory, type PgInfo } from './types.ts'

/**
 * @param infos of all copies at hand. `needed`: members of an interval that together have all that was acknowledged in it.
 * @returns undefined when every interval that may have taken writes is vouched for; else those that are down and could do it, if any.
 */
export function osdsNeededForCoverage(
  { lastEpochStarted }: PgHistory,
  past: readonly PastInterval[],
  infos: ReadonlyMap<number, PgInfo>,
  map: MapView,
  needed: number,
): number[] | undefined {
  const waitFor = new Set<number>()
  let missing = false
  for (const interval of past) {
    if (interval.last < lastEpochStarted || !interval.maybeWentRw || interval.unknown) continue
    const members = interval.acting.filter((osd) => !isGivenUp(map, osd, interval))
    const wasActivated = (info: PgInfo): boolean => info.lastEpochStarted >= interval.first
    // Of what came after it was found blank, a copy can tell that it took no part.
    const isAtALoss = (info: PgInfo): boolean => info.blankSince >= interval.first || (wasActivated(info) && isIncompleteInfo(info))
    if (!members.some((osd) => infos.has(osd) && isAtALoss(infos.get(osd) as PgInfo))) continue
    // Who was not in it, and is whole as of then or later, has all of it likewise.
    const vouching = [...infos].filter(([osd, info]) => !isAtALoss(info) && (interval.acting.includes(osd) || wasActivated(info)))
    const isEnough = needed === 1 ? vouching.length > 0 : shardCount(vouching.map(([osd]) => osd)) >= needed
    if (isEnough) continue
    missing = true
    for (const osd of members) if (!map.isUp(osd)) waitFor.add(osd)
  }
  return missing ? [...waitFor] : undefined
}
