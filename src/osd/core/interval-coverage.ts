// The check that the available replicas cover every past interval, meaning that together they have every write acknowledged in it. A member
// cannot attest that nothing was written if it has since lost its PG record, or if it was activated and is no longer complete.
import { isGivenUp, type MapView } from './intervals.ts'
import { shardCount } from './members.ts'
import { isIncompleteInfo, type PastInterval, type PgHistory, type PgInfo } from './types.ts'

/**
 * @param infos the infos of all available replicas.
 * @param needed the number of an interval's members that together have every write acknowledged in it.
 * @returns undefined if every interval that may have accepted writes is covered. Otherwise returns the down OSDs that could cover the rest,
 * possibly none.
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
    // A blank replica can still attest that it took no part in intervals that began after the loss was detected.
    const isAtALoss = (info: PgInfo): boolean => info.blankSince >= interval.first || (wasActivated(info) && isIncompleteInfo(info))
    if (!members.some((osd) => infos.has(osd) && isAtALoss(infos.get(osd) as PgInfo))) continue
    // A complete replica that was activated in this interval or later has all its writes, even if it was not a member.
    const vouching = [...infos].filter(([osd, info]) => !isAtALoss(info) && (interval.acting.includes(osd) || wasActivated(info)))
    const isEnough = needed === 1 ? vouching.length > 0 : shardCount(vouching.map(([osd]) => osd)) >= needed
    if (isEnough) continue
    missing = true
    for (const osd of members) if (!map.isUp(osd)) waitFor.add(osd)
  }
  return missing ? [...waitFor] : undefined
}
