// Tracing of an operation from submission until it settles, across all resends.
import { OpFlag } from '../../../proto/mod.ts'
import { pgIdString, SepiolaError } from '../../base/mod.ts'
import { beginOp, type Tracer, UNSAMPLED } from '../../trace/mod.ts'
import type { OpRequest } from '../ports/requests.ts'
import type { ObjectOp } from './pending.ts'

export interface OpTracing {
  readonly tracer: Tracer
  /** True if the tracer belongs to a server. Its operations are then spans within request traces and never start a trace. */
  readonly isOfServer: boolean
}

export function traceOp({ tracer, isOfServer }: OpTracing, op: ObjectOp, { target, ops }: OpRequest, pool: string | undefined): void {
  const about = { pool, object: target, steps: ops, isWrite: (op.flags & OpFlag.write) !== 0, bytes: op.bytes }
  const span = beginOp(tracer, 'client', isOfServer ? tracer.ofRequest : '', about)
  op.traceparent = span?.traceparent ?? UNSAMPLED
  if (!span) return
  const { resolve, reject } = op
  const placed = ({ placement, attempt }: ObjectOp) =>
    span.set({ 'rados.pg': placement?.pg && pgIdString(placement.pg), 'rados.osd': placement?.osd, 'rados.attempts': attempt })
  op.resolve = (reply) => {
    placed(op).endWith(reply.result)
    resolve(reply)
  }
  op.reject = (reason) => {
    placed(op).end(reason instanceof SepiolaError ? reason.code : 'aborted')
    reject(reason)
  }
}
