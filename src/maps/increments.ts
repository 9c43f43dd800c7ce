// Helpers that apply an incremental to each part of an OSDMap. An unchanged part is returned as the same object.
import type { pb } from '../../proto/mod.ts'
import type { PgId } from '../base/mod.ts'
import { MAX_DEVICES } from '../crush/mod.ts'
import type { OsdTable } from './osd-table.ts'
import { pgKey, pgOfKey } from './placement.ts'
import { badMap, type ErasureProfile, osdFromPb, type Pool, poolFromPb } from './types.ts'

export type PbIncremental = pb.OsdMapIncremental.$Properties

export function nextOsds(old: OsdTable, { newMaxOsd, newOsds, removedOsds }: PbIncremental): OsdTable {
  const maxOsd = newMaxOsd ?? old.length
  if (!newOsds?.length && !removedOsds?.length && maxOsd === old.length) return old
  if (maxOsd > MAX_DEVICES) throw badMap(`max_osd is ${maxOsd}, but the limit is ${MAX_DEVICES}`)
  const removed = (removedOsds ?? []).filter((id) => id < maxOsd).map((id) => [id, undefined] as const)
  const changed = (newOsds ?? []).map((info) => {
    const osd = osdFromPb(info)
    if (osd.id >= maxOsd) throw badMap(`the id of osd.${osd.id} is not less than max_osd (${maxOsd})`)
    return [osd.id, osd] as const
  })
  return old.with(maxOsd, [...removed, ...changed])
}

export function nextPools(old: ReadonlyMap<number, Pool>, inc: PbIncremental): ReadonlyMap<number, Pool> {
  if (!inc.newPools?.length && !inc.oldPools?.length) return old
  const pools = new Map(old)
  for (const id of inc.oldPools ?? []) pools.delete(id)
  for (const info of inc.newPools ?? []) {
    const pool = poolFromPb(info)
    pools.set(pool.id, pool)
  }
  return pools
}

export function nextBlocklist(old: ReadonlyMap<string, number>, inc: PbIncremental): ReadonlyMap<string, number> {
  if (!inc.newBlocklist?.length && !inc.oldBlocklist?.length) return old
  const blocklist = new Map(old)
  for (const addr of inc.oldBlocklist ?? []) blocklist.delete(addr)
  for (const e of inc.newBlocklist ?? []) blocklist.set(e.addr ?? '', e.untilMs ?? 0)
  return blocklist
}

export function nextProfiles(old: ReadonlyMap<string, ErasureProfile>, inc: PbIncremental): ReadonlyMap<string, ErasureProfile> {
  if (!inc.newErasureProfiles?.length && !inc.oldErasureProfiles?.length) return old
  const profiles = new Map(old)
  for (const name of inc.oldErasureProfiles ?? []) profiles.delete(name)
  for (const { name, values } of inc.newErasureProfiles ?? []) profiles.set(name ?? '', { ...values })
  return profiles
}

export function without<V>(old: ReadonlyMap<number, V>, pgs: readonly pb.PgId.$Properties[] | null | undefined): ReadonlyMap<number, V> {
  if (!pgs?.length) return old
  const next = new Map(old)
  for (const pg of pgs) next.delete(pgKey(pg.pool ?? 0, pg.seed ?? 0))
  return next
}

/** Sets entries, or removes those whose value is undefined. Also removes the entries of deleted pools. */
export function withEdits<V, E>(
  old: ReadonlyMap<number, V>,
  entries: readonly E[] | null | undefined,
  read: (entry: E) => [PgId, V | undefined],
  pools: ReadonlyMap<number, Pool>,
  before: ReadonlyMap<number, Pool>,
): ReadonlyMap<number, V> {
  const gone = pools !== before && [...old.keys()].some((key) => !pools.has(pgOfKey(key).pool))
  if (!entries?.length && !gone) return old
  const next = new Map(old)
  for (const entry of entries ?? []) {
    const [pg, value] = read(entry)
    const key = pgKey(pg.pool, pg.seed)
    if (value === undefined) next.delete(key)
    else next.set(key, value)
  }
  for (const key of next.keys()) if (!pools.has(pgOfKey(key).pool)) next.delete(key)
  return next
}
