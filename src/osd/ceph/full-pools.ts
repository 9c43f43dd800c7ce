// Full pools, as Ceph's clients know them: by the map. They hold their writes while it says so, and then send them again.
import { type OsdOp, OsdOpFlag } from '../../ceph/mod.ts'
import { type OSDMap, type Pool, PoolFlag } from '../../maps/mod.ts'
import type { CephHost } from './host.ts'

export const isFull = (map: OSDMap, pool: Pool): boolean => (pool.flags & PoolFlag.full) !== 0 || map.hasFlag('full')

/** Its client holds it while the pool is full. */
export function isHeldWhileFull({ flags }: OsdOp): boolean {
  const { write, orderedAsWrite, fullTry, fullForce } = OsdOpFlag
  return (flags & (write | orderedAsWrite)) !== 0 && (flags & (fullTry | fullForce)) === 0
}

/** A client to which the pool is full sends a read that is ordered as a write, though it holds the writes before it. */
export function mayHaveOvertaken(host: Pick<CephHost, 'map' | 'recentMap'>, { flags, epoch, pg }: OsdOp): boolean {
  if ((flags & OsdOpFlag.orderedAsWrite) === 0 || epoch === host.map.epoch) return false
  const map = host.recentMap(epoch)
  const pool = map?.pools.get(pg.pool)
  return !map || !pool || isFull(map, pool)
}

/** This OSD is full, and the map does not say so yet. */
export const awaitsFullFlag = ({ disk, map }: Pick<CephHost, 'disk' | 'map'>, pool: Pool): boolean => disk.full && !isFull(map, pool)

/** What a write is told that does not wait for room. */
export function fullError(map: OSDMap, pool: Pool): 'ENOSPC' | 'EDQUOT' | undefined {
  if (!isFull(map, pool)) return undefined
  return (pool.flags & PoolFlag.fullQuota) === 0 ? 'ENOSPC' : 'EDQUOT'
}

export const NO_SPACE_RETRY_MS = 500
const SHORTAGE_MS_MAX = 60_000
const SHORTAGE_GAP_MS = 10_000

/**
 * A time in which a client's writes find no room on some member's disk. The map soon says so, and until then they are tried again. It never
 * does for a write that is too large for a disk which is not full: that one fails in the end.
 */
export class SpaceShortage {
  #sinceMs = 0
  #lastMs = Number.NEGATIVE_INFINITY

  /** A write has found no room. @returns whether it is to be tried again. */
  note(nowMs: number): boolean {
    if (nowMs - this.#lastMs > SHORTAGE_GAP_MS) this.#sinceMs = nowMs
    this.#lastMs = nowMs
    return nowMs - this.#sinceMs < SHORTAGE_MS_MAX
  }
}
