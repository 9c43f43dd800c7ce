// Selection of the authoritative log and the acting set of a replicated PG (after Ceph's find_best_info and calc_replicated_acting). Pure.
import { compareEversion, type Eversion } from '../../base/mod.ts'
import { shardCount } from './members.ts'
import { isEmptyInfo, isIncompleteInfo, isLacking, minVersion, type PgInfo } from './types.ts'

/** Returns the epoch of the latest activation that any replica reports. */
function lastStartedOf(infos: ReadonlyMap<number, PgInfo>): number {
  let lastStarted = 0
  for (const info of infos.values()) {
    lastStarted = Math.max(lastStarted, info.history.lastEpochStarted)
    if (!isIncompleteInfo(info)) lastStarted = Math.max(lastStarted, info.lastEpochStarted)
  }
  return lastStarted
}

/**
 * Returns the OSD with the authoritative log, or undefined if no known replica qualifies (the PG is incomplete). `prefer` (the current
 * primary) wins ties.
 */
export const findBestInfo = (infos: ReadonlyMap<number, PgInfo>, prefer: number): number | undefined =>
  findBest(infos, prefer, compareEversion)

/** Returns the complete replicas that took part in the last activation. Other replicas may lack writes acknowledged since then. */
function candidatesOf(infos: ReadonlyMap<number, PgInfo>): [number, PgInfo][] {
  const lastStarted = lastStartedOf(infos)
  return [...infos].filter(([, info]) => info.lastEpochStarted >= lastStarted && !isIncompleteInfo(info))
}
/** The writes that these members are known to have acknowledged. All writes up to `to` were durable on each member. */
export interface AcknowledgedWrites {
  readonly to: Eversion
  readonly members: readonly number[]
}
/**
 * Returns the replicas whose log ends before a write that they acknowledged, which means that their OSD has lost records. A shard's
 * `rolledTo` gives the same bound for all shards. Either bound may express the version before a write with that write's epoch, so only the
 * version counters are compared. A PG merge renumbers versions, and a replica may have missed the merge, so the check is skipped if pg_num
 * has ever changed (`pgNumEpoch`).
 */
export function findRegressed(infos: ReadonlyMap<number, PgInfo>, promised: AcknowledgedWrites | undefined, pgNumEpoch: number): number[] {
  if (pgNumEpoch > 0) return []
  const able = candidatesOf(infos)
  const final = Math.max(0, ...able.map(([, { rolledTo }]) => rolledTo?.version ?? 0))
  return able.flatMap(([member, { lastUpdate }]) => {
    const bound = promised?.members.includes(member) ? Math.max(promised.to.version, final) : final
    return lastUpdate.version < bound ? [member] : []
  })
}

const isEnough = (members: readonly [number, PgInfo][], needed: number): boolean =>
  needed === 1 ? members.length > 0 : shardCount(members.map(([member]) => member)) >= needed
/**
 * Returns the candidates that have lost no records if there are at least `needed` (k in an erasure-coded pool), and otherwise all
 * candidates.
 */
function intactCandidatesOf(infos: ReadonlyMap<number, PgInfo>, needed: number): [number, PgInfo][] {
  const able = candidatesOf(infos)
  const sound = able.filter(([, info]) => !isLacking(info))
  return isEnough(sound, needed) ? sound : able
}
/** Returns false if some candidate has lost records and too few others are intact. */
export const hasEnoughIntact = (infos: ReadonlyMap<number, PgInfo>, needed: number): boolean =>
  intactCandidatesOf(infos, needed).every(([, info]) => !isLacking(info))

/** Finds the member with the authoritative log. `order` compares two last updates, and the greater one wins. */
export function findBest(
  infos: ReadonlyMap<number, PgInfo>,
  prefer: number,
  order: (a: Eversion, b: Eversion) => number,
  needed = 1,
): number | undefined {
  const isBetter = (osd: number, info: PgInfo, bestOsd: number, best: PgInfo): boolean => {
    const preferred = order(info.lastUpdate, best.lastUpdate)
    if (preferred !== 0) return preferred > 0
    const longer = compareEversion(best.logTail, info.logTail)
    if (longer !== 0) return longer > 0
    if (bestOsd === prefer) return false
    return osd === prefer || osd < bestOsd
  }
  let best: number | undefined
  for (const [osd, info] of intactCandidatesOf(infos, needed)) {
    if (best === undefined || isBetter(osd, info, best, infos.get(best) as PgInfo)) best = osd
  }
  return best
}

export interface ActingChoice {
  /** The wanted acting set: primary first in a replicated PG, and in shard order in an erasure-coded PG. */
  readonly want: number[]
  readonly backfill: number[]
  readonly best: number
}

/**
 * Whether an OSD has nothing of a non-empty PG. Even if the log reaches back to the PG's creation, copying everything is a data movement
 * rather than a repair. Such an OSD is therefore a backfill target as long as other OSDs can act in its place.
 */
export const isNewcomer = (info: PgInfo, authoritative: PgInfo): boolean => isEmptyInfo(info) && !isEmptyInfo(authoritative)

/**
 * Whether log recovery can bring a replica up to date. A replica that has lost records is backfilled instead, unless the authoritative
 * replica has lost records too.
 */
export const isUsable = (info: PgInfo | undefined, authoritative: PgInfo, oldest: Eversion): info is PgInfo =>
  info !== undefined &&
  !isIncompleteInfo(info) &&
  (isLacking(authoritative) || !isLacking(info)) &&
  compareEversion(info.lastUpdate, oldest) >= 0

/**
 * Chooses the acting set: the up OSDs that log recovery can bring up to date, plus complete replicas on other OSDs up to the pool's size.
 * The remaining up OSDs are backfill targets.
 */
export function chooseActing(
  infos: ReadonlyMap<number, PgInfo>,
  now: { up: readonly number[]; upPrimary: number; acting: readonly number[]; actingPrimary: number },
  size: number,
): ActingChoice | undefined {
  const best = findBestInfo(infos, now.actingPrimary)
  if (best === undefined) return undefined
  const authoritative = infos.get(best) as PgInfo
  const isNew = (osd: number): boolean => isNewcomer(infos.get(osd) as PgInfo, authoritative)
  const upPrimary = infos.get(now.upPrimary)
  const usablePrimary = isUsable(upPrimary, authoritative, authoritative.logTail) && !isNew(now.upPrimary)
  const primary = usablePrimary ? now.upPrimary : best
  const oldest: Eversion = minVersion((infos.get(primary) as PgInfo).logTail, authoritative.logTail)
  const usable = (osd: number): boolean => isUsable(infos.get(osd), authoritative, oldest)
  const want = [primary]
  const newcomers: number[] = []
  const backfill: number[] = []
  for (const osd of now.up) {
    if (osd === primary) continue
    if (usable(osd)) (isNew(osd) ? newcomers : want).push(osd)
    else if (infos.has(osd)) backfill.push(osd)
  }
  const others = [...infos.keys()].filter((osd) => !now.up.includes(osd) && osd !== primary && usable(osd) && !isNew(osd))
  const rank = (osd: number): number => (now.acting.includes(osd) ? 0 : 1)
  others.sort(
    (a, b) => rank(a) - rank(b) || compareEversion((infos.get(b) as PgInfo).lastUpdate, (infos.get(a) as PgInfo).lastUpdate) || a - b,
  )
  for (const osd of others) {
    if (want.length >= size) break
    want.push(osd)
  }
  for (const osd of newcomers) (want.length < size ? want : backfill).push(osd)
  return { want, backfill, best }
}
