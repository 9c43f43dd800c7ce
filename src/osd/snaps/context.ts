// The snapshot context of a write: the pool snapshots, or the self-managed snapshots that the client sends.
import { type Pool, PoolFlag } from '../../maps/mod.ts'
import type { SnapContext } from '../core/mod.ts'

export const hasPoolSnaps = ({ flags }: Pick<Pool, 'flags'>): boolean => (flags & PoolFlag.poolSnaps) !== 0

/** Returns the snapshot context that applies to a write. */
export function snapContextOf(pool: Pick<Pool, 'flags' | 'snapSeq' | 'poolSnaps'> | undefined, client: SnapContext): SnapContext {
  if (!pool || !hasPoolSnaps(pool)) return client
  return { seq: pool.snapSeq, snaps: pool.poolSnaps.map(({ id }) => id).reverse() }
}
