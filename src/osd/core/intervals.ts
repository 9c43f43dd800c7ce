// Intervals: spans of map epochs in which a PG's up and acting sets do not change. This file determines which past intervals may have
// accepted writes, and therefore which OSDs a new primary must query before it continues (after Ceph's PastIntervals and PriorSet).
import { type PgId, sameList } from '../../base/mod.ts'
import { childrenOf, isMergeMember } from '../../maps/mod.ts'
import { shardCount } from './members.ts'
import type { PastInterval, PgHistory } from './types.ts'

/** The parts of an OSDMap that peering reads. */
export interface MapView {
  readonly epoch: number
  readonly pools: ReadonlyMap<number, PoolView>
  isUp(osd: number): boolean
  exists(osd: number): boolean
  osd(osd: number): OsdView | undefined
  pgToUpActing(pg: PgId): UpActing
}
export interface PoolView {
  readonly size: number
  readonly minSize: number
  readonly pgNum: number
  /** If less than pgNum, the PGs from this number upwards are about to be merged. */
  readonly pgNumPending?: number
  readonly createdEpoch: number
  /** The epoch in which pgNum last changed. 0 or absent if it never has. */
  readonly pgNumEpoch?: number
  /** k of an erasure-coded pool: the number of shards needed to read an object. */
  readonly dataChunks?: number | undefined
  readonly codingChunks?: number | undefined
  readonly stripeWidth?: number | undefined
}
interface OsdView {
  readonly upFrom: number
  readonly upThru: number
  readonly deadEpoch: number
  readonly lostAt: number
}
export interface UpActing {
  readonly up: readonly number[]
  readonly upPrimary: number
  readonly acting: readonly number[]
  readonly actingPrimary: number
}

/** Whether the PG splits, merges, or enters or leaves the premerge state. */
function changesPgs(seed: number, before: PoolView, after: PoolView): boolean {
  if (childrenOf(seed, before.pgNum, after.pgNum).length > 0 || isMergeMember(seed, before.pgNum, after.pgNum)) return true
  const stops = ({ pgNum, pgNumPending }: PoolView): boolean => pgNumPending !== undefined && isMergeMember(seed, pgNum, pgNumPending)
  return stops(before) !== stops(after)
}

/** Whether `next` begins a new interval of the PG. */
export function isNewInterval(pg: PgId, was: UpActing, prev: MapView, now: UpActing, next: MapView): boolean {
  if (was.actingPrimary !== now.actingPrimary || was.upPrimary !== now.upPrimary) return true
  if (!sameList(was.acting, now.acting) || !sameList(was.up, now.up)) return true
  const before = prev.pools.get(pg.pool)
  const after = next.pools.get(pg.pool)
  if (before?.size !== after?.size || before?.minSize !== after?.minSize) return true
  if (before && after && changesPgs(pg.seed, before, after)) return true
  // A member that restarted without being marked down has lost its in-memory state for the interval.
  for (const osd of [...now.acting, ...now.up]) if (prev.osd(osd)?.upFrom !== next.osd(osd)?.upFrom) return true
  return false
}

/** Returns the interval that ends with `prev`, the last map before the change. */
export function closeInterval(pg: PgId, history: PgHistory, was: UpActing, prev: MapView): PastInterval {
  const first = history.sameIntervalSince
  const minSize = prev.pools.get(pg.pool)?.minSize ?? 1
  const primary = prev.osd(was.actingPrimary)
  const couldWrite = was.actingPrimary >= 0 && was.acting.length > 0 && was.acting.length >= minSize
  const wentActive =
    (primary !== undefined && primary.upThru >= first && primary.upFrom <= first) ||
    (history.lastEpochClean >= first && history.lastEpochClean <= prev.epoch)
  return {
    first,
    last: prev.epoch,
    up: was.up,
    acting: was.acting,
    primary: was.actingPrimary,
    maybeWentRw: couldWrite && wentActive,
    unknown: false,
  }
}

export interface PriorSet {
  /** The OSDs to query: the current members, and the up members of past intervals that may have accepted writes. */
  readonly probe: ReadonlySet<number>
  /** The OSDs that are down and may have newer data. */
  readonly down: ReadonlySet<number>
  /** Whether peering must wait, because too few members of an interval that may have accepted writes are up. */
  readonly blocked: boolean
  readonly blockedBy: readonly number[]
  /** The OSDs that are down, are not marked lost, and were members while writes may have been accepted. */
  readonly missed: readonly number[]
  /** The instance of each OSD (up_from, or -1 if down), used to detect changes. */
  readonly instances: ReadonlyMap<number, number>
}

/** Whether the OSD has been removed or marked lost since the interval began, so that its data from the interval is abandoned. */
export const isGivenUp = (map: MapView, osd: number, { first }: PastInterval): boolean =>
  !map.exists(osd) || (map.osd(osd)?.lostAt ?? 0) > first

const instanceOf = (map: MapView, osd: number): number => (map.isUp(osd) ? (map.osd(osd)?.upFrom ?? 0) : -1)

/** Builds the prior set. `needed` is the number of an interval's members that together can supply every write acknowledged in it. */
export function buildPrior(history: PgHistory, past: readonly PastInterval[], now: UpActing, map: MapView, needed = 1): PriorSet {
  const probe = new Set<number>([...now.acting, ...now.up])
  const down = new Set<number>()
  const blockedBy = new Set<number>()
  const missed = new Set<number>()
  let blocked = false
  for (let i = past.length - 1; i >= 0; i--) {
    const interval = past[i] as PastInterval
    if (interval.last < history.lastEpochStarted) break
    if (interval.unknown) {
      blocked = true
      continue
    }
    if (!interval.maybeWentRw) continue
    const up: number[] = []
    const waitFor: number[] = []
    for (const osd of interval.acting) {
      if (map.isUp(osd)) {
        probe.add(osd)
        up.push(osd)
        continue
      }
      down.add(osd)
      if (isGivenUp(map, osd, interval)) continue
      waitFor.push(osd)
      missed.add(osd)
    }
    const enough = needed === 1 ? up.length > 0 : shardCount(up) >= needed
    if (!enough && waitFor.length > 0) {
      blocked = true
      for (const osd of waitFor) blockedBy.add(osd)
    }
  }
  const instances = new Map<number, number>()
  for (const osd of [...probe, ...down]) instances.set(osd, instanceOf(map, osd))
  return { probe, down, blocked, blockedBy: [...blockedBy], missed: [...missed], instances }
}

/** Whether a newer map in the same interval changes the prior set. */
export function priorAffected(prior: PriorSet, map: MapView): boolean {
  for (const [osd, instance] of prior.instances) {
    if (instanceOf(map, osd) !== instance) return true
    if (instance === -1 && prior.blockedBy.includes(osd) && (!map.exists(osd) || (map.osd(osd)?.lostAt ?? 0) > 0)) return true
  }
  return false
}

/**
 * Returns the past intervals whose primary may still hold a read lease: it is not known to be dead, has not restarted, and has not reported
 * in this interval. `heard` is true for OSDs that have reported in this interval and have therefore left the old one.
 */
export function lingeringPrimaries(
  history: PgHistory,
  past: readonly PastInterval[],
  map: MapView,
  heard: (osd: number) => boolean,
): PastInterval[] {
  const lingering: PastInterval[] = []
  for (const interval of past) {
    // The activation of a later interval does not end a lease. That interval may have activated while still waiting for this lease.
    if (interval.last < history.lastEpochClean || interval.primary < 0 || !interval.maybeWentRw) continue
    if (heard(interval.primary)) continue
    const osd = map.osd(interval.primary)
    if (osd && (osd.deadEpoch > interval.first || osd.upFrom > interval.last)) continue
    lingering.push(interval)
  }
  return lingering
}
