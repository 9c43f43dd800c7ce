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
 * Whether the pool may have been full since the operation was sent. The client then resends a write, unless it has cancelled it and given
 * the file to another client. A read that is ordered as a write may have overtaken the writes that the client held.
 */
export function mayHaveBeenFull(host: Pick<CephHost, 'map' | 'recentMap'>, op: OsdOp): boolean {
  for (let epoch = host.map.epoch - 1; epoch >= op.epoch; epoch--) {
    const map = host.recentMap(epoch)
    const pool = map?.pools.get(op.pg.pool)
    if (!map || !pool || isFull(map, pool)) return true
  }
  return false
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
