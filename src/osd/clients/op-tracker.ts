// The op tracker. It lists in-flight client operations with their age and counts the slow ones.
import { OpCode } from '../../../proto/mod.ts'
import { stamp } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import { keyOf } from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'

interface TrackedHost {
  readonly env: Env
  readonly pgs: ReadonlyMap<string, Pg>
}

/** Returns the number of operations older than the complaint time, and the age of the oldest. */
export function slowOps({ env, pgs }: TrackedHost, complaintMs: number): { count: number; oldestMs: number } {
  const now = env.clock.monotonic()
  let count = 0
  let oldestMs = 0
  for (const pg of pgs.values()) {
    for (const { arrivedMs, steps } of pg.ops.unanswered()) {
      if (now - arrivedMs < complaintMs) break // the remaining operations arrived later
      if (steps[0]?.code === OpCode.notify) continue // it waits for its watchers, and has its own timeout
      count++
      oldestMs = Math.max(oldestMs, now - arrivedMs)
    }
  }
  return { count, oldestMs: Math.round(oldestMs) }
}

const names = new Map<number, string>(Object.entries(OpCode).map(([name, code]) => [code as number, name]))
const LISTED_MAX = 1000

export interface DescribedOp extends Pick<ClientOp, 'reqid' | 'oid'> {
  readonly client: string
  readonly codes: readonly number[]
}
export const describeOp = (pgid: string, { client, reqid, oid, codes }: DescribedOp): string =>
  `osd_op(${client}.${reqid.incarnation}:${reqid.tid} ${pgid} ${keyOf(oid)} [${codes.map((code) => names.get(code) ?? code).join(',')}])`

/** The output of `ceph tell osd.N dump_ops_in_flight`. With `olderThanMs`, only operations of at least that age are listed. */
export function opsInFlight({ env, pgs }: TrackedHost, olderThanMs = 0): { ops: object[]; num_ops: number } {
  const [now, wall] = [env.clock.monotonic(), env.clock.now()]
  const all = [...pgs.values()]
    .flatMap((pg) => [...pg.ops.unanswered()].map((op) => ({ pg, op, ageMs: now - op.arrivedMs })))
    .filter(({ ageMs }) => ageMs >= olderThanMs)
    .sort((a, b) => b.ageMs - a.ageMs)
  const ops = all.slice(0, LISTED_MAX).map(({ pg, op, ageMs }) => ({
    description: describeOp(pg.cid, { ...op, client: op.caller.client, codes: op.steps.map(({ code }) => code ?? 0) }),
    initiated_at: stamp(wall - ageMs),
    age: ageMs / 1000,
    pgid: pg.cid,
  }))
  return { ops, num_ops: all.length }
}
