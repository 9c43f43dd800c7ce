// The removal of an object whose own record cannot be read. An ordinary write starts from that record, so it fails, and the object could
// otherwise never be replaced.
import { OpCode } from '../../../proto/mod.ts'
import { ZERO_VERSION } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { RunningPg } from '../common/running-pg.ts'
import type { WritePlan } from '../common/write-plan.ts'
import { LogOp } from '../core/mod.ts'

/**
 * Whether an operation may remove its object without knowing it. It must have no condition. The pool must never have had a snapshot,
 * because only the record lists the object's clones.
 */
export const mayDiscard = ({ core, host }: Pick<RunningPg, 'core' | 'host'>, { steps, dialect, oid }: ClientOp): boolean =>
  !dialect &&
  steps.length === 1 &&
  steps[0]?.code === OpCode.remove &&
  host.map.pools.get(core.pg.pool)?.snapSeq === 0 &&
  core.mayOrder &&
  core.isEverywhere(oid)

/** Plans the removal, and schedules a recount of the PG, because the object's size is unknown. */
export function planDiscard(pg: Pick<RunningPg, 'core' | 'host'>, { oid, reqid }: ClientOp, interval: PgInterval): WritePlan {
  const { core, host } = pg
  core.info.statsInvalid = true
  interval.persist()
  const stamp = { reqid, userVersion: core.info.lastUserVersion + 1, mtimeMs: host.env.clock.now(), returnCode: 0 }
  const entry = { op: LogOp.delete, oid, version: core.nextVersion(), priorVersion: ZERO_VERSION, ...stamp }
  return {
    oid,
    before: [],
    entry,
    changes: [{ op: 'remove' }],
    unkept: true,
    context: { exists: false, info: undefined },
    objects: -1,
    bytes: 0,
  }
}
