// Placement by Ceph's rules: from an object name to a PG, and from CRUSH's result to the OSDs that serve the PG.
import { doRule, hash32_2, ITEM_NONE, strHashRjenkins } from '../../../../src/crush/mod.ts'
import { type OsdMap, OsdState, type Pool, PoolFlag } from '../wire/osdmap.ts'

export const NO_OSD = -1
const FULL_AFFINITY = 0x10000

export interface Members {
  readonly up: readonly number[]
  readonly upPrimary: number
  readonly acting: readonly number[]
  readonly primary: number
}

export const hashOf = (namespace: string, name: string): number =>
  strHashRjenkins(Buffer.from(namespace ? `${namespace}\x1f${name}` : name))
/** Maps a hash to one of `count` PGs. */
export function fold(hash: number, count: number): number {
  const mask = 2 ** (32 - Math.clz32(count - 1)) - 1
  return (hash & mask) < count ? hash & mask : hash & (mask >> 1)
}
/** Whether the PG loses or gains objects when pg_num changes from one value to the other. */
export function isReshaped(seed: number, one: number, other: number): boolean {
  const [fewer, more] = [Math.min(one, other), Math.max(one, other)]
  for (let child = fewer; child < more; child++) if (child === seed || fold(child, fewer) === seed) return true
  return false
}

const has = (map: OsdMap, osd: number, state: number): boolean => ((map.states[osd] ?? 0) & state) === state
export const isUp = (map: OsdMap, osd: number): boolean => has(map, osd, OsdState.exists | OsdState.up)
const firstOf = (osds: readonly number[]): number | undefined => osds.find((osd) => osd !== ITEM_NONE)

function upmapped(map: OsdMap, pg: string, raw: readonly number[]): readonly number[] {
  const isOut = (osd: number): boolean => map.weights[osd] === 0
  const named = map.upmap.get(pg)
  if (named?.some(isOut)) return raw
  const osds = [...(named ?? raw)]
  for (const [from, to] of map.upmapItems.get(pg) ?? []) {
    if (osds.includes(from) && !osds.includes(to) && !isOut(to)) osds[osds.indexOf(from)] = to
  }
  return osds
}

export function membersOf(map: OsdMap, pool: Pool, seed: number): Members {
  const pg = `${pool.id}.${seed}`
  /** Shards keep their positions. Replicas move up to close the gaps. */
  const only = (osds: readonly number[], stays: (osd: number) => boolean): number[] =>
    pool.erasure ? osds.map((osd) => (stays(osd) ? osd : ITEM_NONE)) : osds.filter(stays)
  const folded = fold(seed, pool.pgpNum)
  const input = pool.flags & PoolFlag.hashed ? hash32_2(folded, pool.id) : folded + pool.id
  const drawn = doRule(map.crush, pool.rule, input, pool.size, map.weights, map.crush.chooseArgsFor(pool.id))
  const raw = only(drawn, (osd) => has(map, osd, OsdState.exists))
  const living = only(upmapped(map, pg, raw), (osd) => isUp(map, osd))
  const willing = living.filter((osd) => hash32_2(input, osd) >>> 16 < (map.affinities[osd] ?? FULL_AFFINITY))
  const upPrimary = firstOf(willing) ?? firstOf(living) ?? NO_OSD
  const up = pool.erasure || upPrimary === NO_OSD ? living : [upPrimary, ...living.filter((osd) => osd !== upPrimary)]
  const temp = only(map.pgTemp.get(pg) ?? [], (osd) => isUp(map, osd))
  const primary = map.primaryTemp.get(pg) ?? (temp.length > 0 ? (firstOf(temp) ?? NO_OSD) : upPrimary)
  return { up, upPrimary, acting: temp.length > 0 ? temp : up, primary }
}
