// Activation of an interval by the primary: the log that each member is sent, and the wait for the read leases of earlier primaries to
// expire.
import { compareEversion } from '../../base/mod.ts'
import type { LogPart } from './events.ts'
import { lingeringPrimaries } from './intervals.ts'
import { MissingSet } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { CopyDoubt, cloneInfo, emptyInfo, infoToPb, intervalsToPb, isAbsentInfo, isBackfilled } from './types.ts'

/**
 * Builds a member's PgLogMsg. From now on the primary assumes that the member has this log and is missing the objects of the entries that
 * it lacked.
 */
export function activateMember(core: PgState, osd: number, leaseStamp: number): object {
  const { info, log } = core
  const peer = cloneInfo(core.peerInfo.get(osd) ?? emptyInfo(core.pg))
  const missing = core.peerMissing.get(osd) ?? new MissingSet()
  let part: LogPart
  const gap = compareEversion(log.tail, peer.lastUpdate) > 0
  if (gap || peer.lastBackfill === 'min' || (core.backfillTargets.has(osd) && peer.lastBackfill === 'max')) {
    missing.clear()
    peer.lastBackfill = 'min'
    peer.objects = 0
    peer.bytes = 0
    peer.backfilledObjects = 0
    peer.doubt = isAbsentInfo(peer) ? CopyDoubt.none : Math.min(peer.doubt, CopyDoubt.unchecked)
    core.backfillTargets.add(osd)
    part = { tail: log.tail, head: log.head, entries: log.entries().slice(), dups: log.dups }
  } else {
    const entries = log.after(peer.lastUpdate)
    for (const entry of entries) if (isBackfilled(entry.oid, peer.lastBackfill)) missing.addNextEvent(entry)
    part = { tail: peer.lastUpdate, head: log.head, entries }
    peer.objects = info.objects
    peer.bytes = info.bytes
  }
  peer.blankSince = 0
  peer.statsInvalid = info.statsInvalid
  peer.lastUpdate = info.lastUpdate
  peer.logTail = log.tail
  peer.lastEpochStarted = info.lastEpochStarted
  peer.lastIntervalStarted = info.lastIntervalStarted
  peer.lastUserVersion = info.lastUserVersion
  peer.history = { ...info.history }
  peer.purgedSnaps = info.purgedSnaps
  core.peerInfo.set(osd, peer)
  core.peerMissing.set(osd, missing)
  return { info: infoToPb(peer), ...part, past: intervalsToPb(core.past), activate: true, leaseStamp, leaseMs: core.leaseMs() }
}

/**
 * Returns the time by which the read leases of earlier primaries have expired, considering every such primary that may be alive and unaware
 * of this interval. `heard` maps each OSD that has reported in this interval to the latest expiry of a lease that it confirmed.
 */
export function earlierLeasesUntil(core: PgState, heard: ReadonlyMap<number, number>): number {
  const lingering = lingeringPrimaries(core.info.history, core.past, core.map, (osd) => osd === core.whoami || heard.has(osd))
  let until = core.priorReadableUntil // a wait from the previous interval still applies
  for (const interval of lingering) {
    // A lease needs confirmation from every member, so the tightest bound from any member applies.
    let bound = Number.POSITIVE_INFINITY
    for (const osd of interval.acting) {
      if (osd === interval.primary) continue
      if (osd === core.whoami) bound = Math.min(bound, core.leaseGiven)
      else if (heard.has(osd)) bound = Math.min(bound, heard.get(osd) as number)
    }
    until = Math.max(until, bound === Number.POSITIVE_INFINITY ? core.clock() + core.leaseMs() : bound)
  }
  return until
}
