// The recovery and backfill priority of a PG, with Ceph's values. The order is: forced work, PGs below min_size, log recovery, degraded
// backfill, misplaced backfill. A pool's recovery_priority adjusts the value within a class.
import type { PgCore } from '../core/mod.ts'

export type WorkKind = 'recovery' | 'backfill'

const MISPLACED_BACKFILL = 100
const DEGRADED_BACKFILL = 140
const RECOVERY = 180
const INACTIVE = 220
const MAX = 253
const FORCED_BACKFILL = 254
const FORCED_RECOVERY = 255
const POOL_PRIORITY_MAX = 10

export interface PriorityFactors {
  readonly kind: WorkKind
  readonly forced: boolean
  readonly size: number
  readonly minSize: number
  /** The size of the acting set. */
  readonly acting: number
  readonly poolPriority: number
}

export function priorityOf({ kind, forced, size, minSize, acting, poolPriority }: PriorityFactors): number {
  if (forced) return kind === 'recovery' ? FORCED_RECOVERY : FORCED_BACKFILL
  const pool = Math.max(-POOL_PRIORITY_MAX, Math.min(POOL_PRIORITY_MAX, poolPriority))
  let base: number
  if (acting < minSize) base = INACTIVE + (minSize - acting)
  else if (kind === 'recovery') base = RECOVERY
  else if (acting < size) base = DEGRADED_BACKFILL + (size - acting)
  else base = MISPLACED_BACKFILL
  return Math.max(1, Math.min(MAX, base + pool))
}

/** Collects the inputs of `priorityOf`. The pool's `recovery_priority` defaults to 0. */
export function priorityFactorsOf(
  core: PgCore,
  kind: WorkKind,
  forced: boolean,
  options: Readonly<Record<string, string>>,
): PriorityFactors {
  const poolPriority = Number(options['recovery_priority'] ?? 0)
  return {
    kind,
    forced,
    size: core.poolSize,
    minSize: core.minSize,
    acting: core.now.acting.length,
    poolPriority: Number.isFinite(poolPriority) ? poolPriority : 0,
  }
}
