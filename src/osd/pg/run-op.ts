// Runs a client operation in a PG, with this OSD's limits, the caller's identity and the current time.
import { type MaybePromise, whenReady } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { RunningPg } from '../common/running-pg.ts'
import type { CopiedSources } from '../copy/sources.ts'
import type { ObjectContext, ObjectKey } from '../core/mod.ts'
import type { PgShards } from '../ec/shards.ts'
import { type OpOutcome, runSteps } from '../ops/mod.ts'

/** The fraction of a frame that step outputs may use. The rest is left for the encoding overhead. */
const REPLY_FRACTION = 0.9

/** The PG that an operation runs in. */
export interface OpPg extends Pick<RunningPg, 'cid' | 'host'> {
  /** Set in an erasure-coded pool. */
  readonly shards: PgShards | undefined
  isRemovedSnap(snap: number): boolean
}

/** Returns the outcome synchronously unless a step waits for the store. */
export function runOp(
  pg: OpPg,
  op: ClientOp,
  interval: PgInterval,
  oid: ObjectKey,
  context: ObjectContext,
  copied?: CopiedSources,
): MaybePromise<OpOutcome> {
  const { options, env, store } = pg.host
  const limits = {
    isRemovedSnap: pg.isRemovedSnap,
    objectBytesMax: options.get('osd_max_object_size_bytes'),
    answerBytesMax: options.get('ms_max_frame_bytes') * REPLY_FRACTION,
    writeBytesMax: options.get('osd_max_write_size_bytes'),
  }
  const origin = { caller: op.caller, nowMs: env.clock.now(), random: env.random, copied, runner: op.dialect, lender: op.lender }
  const outcome = runSteps(
    pg.shards?.readerIn(interval, op.span?.traceparent) ?? store,
    pg.cid,
    oid,
    context,
    op.steps,
    op.data,
    limits,
    origin,
  )
  // A write with an explicit mtime always changes at least the mtime.
  return op.isWrite && op.mtimeMs > 0 ? whenReady(outcome, withTime) : outcome
}
function withTime(outcome: OpOutcome): OpOutcome {
  if (outcome.rval >= 0 && outcome.exists && outcome.changes.length === 0) outcome.changes.push({ op: 'touch' })
  return outcome
}
