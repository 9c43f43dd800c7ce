// Chooses the authoritative log and the acting OSDs of a replicated PG (after Ceph's find_best_info and calc_replicated_acting). Pure.
import { compareEversion, type Eversion } from '../../base/mod.ts'
import { shardCount } from './members.ts'
import { isEmptyInfo, isIncompleteInfo, isLacking, minVersion, type PgInfo } from './types.ts'

/** The last activation of which any copy tells. */
function lastStartedOf(infos: ReadonlyMap<number, PgInfo>): number {
  let lastStarted = 0
  for (const info of infos.values()) {
    lastStarted = Math.max(lastStarted, info.history.lastEpochStarted)
    if (!isIncompleteInfo(info)) lastStarted = Math.max(lastStarted, info.lastEpochStarted)
  }
  return lastStarted
}

/** The OSD whose log decides; undefined: no copy that is known of may (incomplete). `prefer` (the primary now) wins ties. */
export const findBestInfo = (infos: ReadonlyMap<number, PgInfo>, prefer: number): number | undefined =>
  findBest(infos, prefer, compareEversion)

/** Copies that took part in the last activation: others cannot know all that was acknowledged since. */
function candidatesOf(infos: ReadonlyMap<number, PgInfo>): [number, PgInfo][] {
  const lastStarted = lastStartedOf(infos)
  return [...infos].filter(([, info]) => info.lastEpochStarted >= lastStarted && !isIncompleteInfo(info))
}
/** What is known to have been acknowledged by these members: all of it was durable on each. */
export interface AcknowledgedWrites {
  readonly to: Eversion
  readonly members: readonly number[]
}
/**
 * Copies whose log ends before what they had acknowledged: their OSD has lost records. A shard's `rolledTo` says the same of all shards. Both may name
 * the version before a write by that write's epoch, so that only counters tell. A merge of PGs numbers anew, and a copy may have missed it:
 * where pg_num has ever changed (`pgNumEpoch`) they tell nothing.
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
/** Those of them that have lost nothing, where they are enough (`needed`: k of an erasure-coded pool); else all. */
function intactCandidatesOf(infos: ReadonlyMap<number, PgInfo>, needed: number): [number, PgInfo][] {
  const able = candidatesOf(infos)
  const sound = able.filter(([, info]) => !isLacking(info))
  return isEnough(sound, needed) ? sound : able
}
/** False: some copy has lost records, and too few others have lost none. */
export const hasEnoughIntact = (infos: ReadonlyMap<number, PgInfo>, needed: number): boolean =>
  intactCandidatesOf(infos, needed).every(([, info]) => !isLacking(info))

/** The same where `order` says which of two last updates is to be preferred, as a comparison whose greater wins. */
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
  /** The primary first; in an erasure-coded PG, by position. */
  readonly want: number[]
  readonly backfill: number[]
  readonly best: number
}

/**
 * Whether an OSD has nothing of a PG that has something. The log may reach back to its beginning, but to bring all of it is to move a copy,
 * not to repair one: as long as others can act in its place, it is a backfill target.
 */
export const isNewcomer = (info: PgInfo, authoritative: PgInfo): boolean => isEmptyInfo(info) && !isEmptyInfo(authoritative)

/** Whether a copy can be brought up to date by the log: one that has lost records is backfilled, where the authoritative one has lost none. */
export const isUsable = (info: PgInfo | undefined, authoritative: PgInfo, oldest: Eversion): info is PgInfo =>
  info !== undefined &&
  !isIncompleteInfo(info) &&
  (isLacking(authoritative) || !isLacking(info)) &&
  compareEversion(info.lastUpdate, oldest) >= 0

/**
 * Who should act: the up OSDs whose copies the log can bring up to date, filled up to the pool's size with complete copies elsewhere;
 * the other up OSDs are backfill targets.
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
