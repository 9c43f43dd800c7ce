// Selection of the authoritative log and the acting set of an erasure-coded PG (after Ceph's find_best_info and calc_ec_acting). Pure.
//
// A write is acknowledged when every acting shard has it. Among the shards that took part in the last activation, the shortest log
// therefore contains every acknowledged write. Later writes may exist on too few shards to be readable, so the shards that have them roll
// them back.
import { compareEversion } from '../../base/mod.ts'
import { type ActingChoice, findBest, isNewcomer, isUsable } from './choose-acting.ts'
import type { UpActing } from './intervals.ts'
import { shardOf } from './members.ts'
import type { PgInfo } from './types.ts'

/** Returns the shard with the authoritative log, or undefined if no known shard qualifies. `prefer` (the current primary) wins ties. */
export const findBestShard = (infos: ReadonlyMap<number, PgInfo>, prefer: number, needed = 1): number | undefined =>
  findBest(infos, prefer, (a, b) => compareEversion(b, a), needed)

/**
 * Chooses a member for each shard position: the shard in the up set if log recovery can bring it up to date, and otherwise such a shard on
 * another OSD. Up shards that are not chosen become backfill targets. Returns undefined if fewer than `needed` positions can be filled.
 */
export function chooseShards(infos: ReadonlyMap<number, PgInfo>, now: UpActing, size: number, needed: number): ActingChoice | undefined {
  const best = findBestShard(infos, now.actingPrimary, needed)
  if (best === undefined) return undefined
  const authoritative = infos.get(best) as PgInfo
  const usable = (member: number): boolean => isUsable(infos.get(member), authoritative, authoritative.logTail)
  const isNew = (member: number): boolean => isNewcomer(infos.get(member) as PgInfo, authoritative)
  const want: number[] = []
  const backfill: number[] = []
  for (let shard = 0; shard < size; shard++) {
    const up = now.up.find((member) => shardOf(member) === shard)
    if (up !== undefined && usable(up) && !isNew(up)) {
      want.push(up)
      continue
    }
    const others = [...infos.keys()].filter((member) => shardOf(member) === shard && member !== up && usable(member) && !isNew(member))
    const rank = (member: number): number => (now.acting.includes(member) ? 0 : 1)
    others.sort((a, b) => rank(a) - rank(b) || a - b)
    const [other] = others
    if (other !== undefined) want.push(other)
    else if (up !== undefined && usable(up)) want.push(up)
    if (up !== undefined && infos.has(up) && want.at(-1) !== up) backfill.push(up)
  }
  return want.length < needed ? undefined : { want, backfill, best }
}
