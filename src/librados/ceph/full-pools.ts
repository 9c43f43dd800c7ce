// Writes to a full pool. Ceph's OSDs drop them silently, and its own clients wait for free space. This client rejects them instead, as
// Sepiola's OSDs do. FULL_TRY makes an OSD answer, but it also bypasses the OSD's last guard against a full disk, so it is used sparingly.
import { isWriteOp, OpCode, OpFlag } from '../../../proto/mod.ts'
import { OsdOpFlag } from '../../ceph/mod.ts'
import { type OSDMap, type Pool, PoolFlag } from '../../maps/mod.ts'
import type { OpRequest } from '../ports/requests.ts'
import { RadosError } from '../types.ts'

const FREEING: ReadonlySet<number> = new Set([
  OpCode.remove,
  OpCode.rmXattr,
  OpCode.omapRm,
  OpCode.omapRmRange,
  OpCode.omapClear,
  OpCode.truncate,
  OpCode.zero,
])

export const isFull = (map: OSDMap, pool: Pool): boolean => (pool.flags & PoolFlag.full) !== 0 || map.hasFlag('full')

/**
 * Returns the flags with which a write is sent. The OSD decides on a class method, whose effect is unknown here, and on a write that was
 * sent before, which may have been applied.
 * @throws RadosError ENOSPC, EDQUOT.
 */
export function fullFlagsOf({ flags, isForced, ops, target }: OpRequest, map: OSDMap, pool: Pool, attempt: number): number {
  if (isForced) return OsdOpFlag.fullForce
  if ((flags & OpFlag.fullTry) !== 0) return OsdOpFlag.fullTry
  if (!isFull(map, pool)) return 0
  if (attempt > 0 || ops.every(({ code }) => !isWriteOp(code) || FREEING.has(code))) return OsdOpFlag.fullTry
  const [code, why] =
    (pool.flags & PoolFlag.fullQuota) === 0 ? (['ENOSPC', 'is full'] as const) : (['EDQUOT', 'has reached its quota'] as const)
  throw new RadosError(code, `${pool.name}/${target.name}: the pool ${why}`)
}
