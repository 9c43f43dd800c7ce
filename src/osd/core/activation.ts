// Activation of an interval by its primary: the log that each member is sent, and how long to wait until earlier primaries' leases have run
// out.
import { compareEversion } from '../../base/mod.ts'
import type { LogPart } from './events.ts'
import { lingeringPrimaries } from './intervals.ts'
import { MissingSet } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { CopyDoubt, cloneInfo, emptyInfo, infoToPb, intervalsToPb, isAbsentInfo, isBackfilled } from './types.ts'

/** The body of a member's PgLogMsg. From now on the member counts as having that log, and as missing what it does not have of it. */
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
 * When every lease of an earlier primary that may be alive and unaware of this interval has run out.
 * `heard`: who has told us of this interval, and until when a lease that it confirmed may hold.
 */
export function earlierLeasesUntil(core: PgState, heard: ReadonlyMap<number, number>): number {
  const lingering = lingeringPrimaries(core.info.history, core.past, core.map, (osd) => osd === core.whoami || heard.has(osd))
  let until = core.priorReadableUntil // what we were still waiting for when the interval changed holds on
  for (const interval of lingering) {
    // A lease needs every member's word, so the tightest bound that one of them gives holds.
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
