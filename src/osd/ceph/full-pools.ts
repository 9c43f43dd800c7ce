// Full pools for Ceph clients. A client holds its writes while the map marks the pool as full, and resends them afterwards.
import { type OsdOp, OsdOpFlag } from '../../ceph/mod.ts'
import { type OSDMap, type Pool, PoolFlag } from '../../maps/mod.ts'
import type { CephHost } from './host.ts'

export const isFull = (map: OSDMap, pool: Pool): boolean => (pool.flags & PoolFlag.full) !== 0 || map.hasFlag('full')

/** Whether the client holds this operation while the pool is full. */
export function isHeldWhileFull({ flags }: OsdOp): boolean {
  const { write, orderedAsWrite, fullTry, fullForce } = OsdOpFlag
  return (flags & (write | orderedAsWrite)) !== 0 && (flags & (fullTry | fullForce)) === 0
}

/**
 * Whether a read may have overtaken earlier writes. A client that sees a full pool holds its writes, but still sends a read that is ordered
 * as a write.
 */
export function mayHaveOvertaken(host: Pick<CephHost, 'map' | 'recentMap'>, { flags, epoch, pg }: OsdOp): boolean {
  if ((flags & OsdOpFlag.orderedAsWrite) === 0 || epoch === host.map.epoch) return false
  const map = host.recentMap(epoch)
  const pool = map?.pools.get(pg.pool)
  return !map || !pool || isFull(map, pool)
}

/** Whether this OSD is full but the map does not mark the pool as full yet. */
export const awaitsFullFlag = ({ disk, map }: Pick<CephHost, 'disk' | 'map'>, pool: Pool): boolean => disk.full && !isFull(map, pool)

/** The error for a write that does not wait for free space. */
export function fullError(map: OSDMap, pool: Pool): 'ENOSPC' | 'EDQUOT' | undefined {
  if (!isFull(map, pool)) return undefined
  return (pool.flags & PoolFlag.fullQuota) === 0 ? 'ENOSPC' : 'EDQUOT'
}

export const NO_SPACE_RETRY_MS = 500
const SHORTAGE_MS_MAX = 60_000
const SHORTAGE_GAP_MS = 10_000

/**
 * A period in which a client's writes fail for lack of space on one of the PG's OSDs. The writes are retried until the map marks the pool
 * as full, which normally happens soon. That never happens if a write is too large for a disk that is not full, so such a write eventually
 * fails.
 */
export class SpaceShortage {
  #sinceMs = 0
  #lastMs = Number.NEGATIVE_INFINITY

  /** Records a write that found no space. @returns whether the write should be retried. */
  note(nowMs: number): boolean {
    if (nowMs - this.#lastMs > SHORTAGE_GAP_MS) this.#sinceMs = nowMs
    this.#lastMs = nowMs
    return nowMs - this.#sinceMs < SHORTAGE_MS_MAX
  }
}
