// History of clients' operations that have been answered: the last ones, the last slow ones, and sums over all. It is noted for every
// operation, so texts are made only when somebody asks.
import { stamp } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { ClientOp } from '../work/client-op.ts'
import { type DescribedOp, describeOp } from './op-tracker.ts'

/** Ceph's defaults of osd_op_history_size and osd_op_history_slow_op_size. */
const KEPT = 20

type Slot = { -readonly [K in keyof DescribedOp]: DescribedOp[K] } & { codes: number[]; pgid: string; arrivedMs: number; tookMs: number }

/** The last KEPT, the oldest overwritten. What an operation wrote is let go. */
class Ring {
  readonly #slots: Slot[] = []
  #next = 0

  note(pgid: string, op: ClientOp, tookMs: number): void {
    const { reqid, oid, steps, arrivedMs } = op
    const { client } = op.caller
    const slot = this.#slots[this.#next]
    if (slot) {
      slot.pgid = pgid
      slot.client = client
      slot.reqid = reqid
      slot.oid = oid
      slot.arrivedMs = arrivedMs
      slot.tookMs = tookMs
      if (slot.codes.length !== steps.length) slot.codes.length = steps.length
      for (let i = 0; i < steps.length; i++) slot.codes[i] = steps[i]?.code ?? 0
    } else this.#slots.push({ pgid, client, reqid, oid, codes: steps.map(({ code }) => code ?? 0), arrivedMs, tookMs })
    if (++this.#next === KEPT) this.#next = 0
  }
  /** The newest first. */
  list(env: Env): { num_ops: number; ops: object[] } {
    const [now, wall] = [env.clock.monotonic(), env.clock.now()]
    const ops = [...this.#slots]
      .sort((a, b) => b.arrivedMs + b.tookMs - a.arrivedMs - a.tookMs)
      .map((slot) => ({
        description: describeOp(slot.pgid, slot),
        initiated_at: stamp(wall - (now - slot.arrivedMs)),
        age: (now - slot.arrivedMs) / 1000,
        duration: slot.tookMs / 1000,
        pgid: slot.pgid,
      }))
    return { num_ops: ops.length, ops }
  }
}

const nothing = () => ({ count: 0, sumMs: 0, bytes: 0 })

export class OpHistory {
  readonly #recent = new Ring()
  readonly #slow = new Ring()
  #reads = nothing()
  #writes = nothing()

  /** @param bytes what a read answered. */
  note(pgid: string, op: ClientOp, nowMs: number, complaintMs: number, bytes: number): void {
    const tookMs = nowMs - op.arrivedMs
    const sum = op.isWrite ? this.#writes : this.#reads
    sum.count++
    sum.sumMs += tookMs
    sum.bytes += op.isWrite ? op.data.length : bytes
    this.#recent.note(pgid, op, tookMs)
    if (tookMs >= complaintMs) this.#slow.note(pgid, op, tookMs)
  }

  recent(env: Env): object {
    return { size: KEPT, ...this.#recent.list(env) }
  }
  slow(env: Env, complaintMs: number): object {
    return { num_slow_ops: KEPT, threshold: complaintMs / 1000, ...this.#slow.list(env) }
  }
  reset(): void {
    this.#reads = nothing()
    this.#writes = nothing()
  }
  /** Since the OSD started, by Ceph's names of its counters. */
  counters(): Record<string, unknown> {
    const [r, w] = [this.#reads, this.#writes]
    const latency = ({ count, sumMs }: { count: number; sumMs: number }) => ({
      avgcount: count,
      sum: sumMs / 1000,
      avgtime: count > 0 ? sumMs / count / 1000 : 0,
    })
    return {
      op: r.count + w.count,
      op_in_bytes: w.bytes,
      op_out_bytes: r.bytes,
      op_latency: latency({ count: r.count + w.count, sumMs: r.sumMs + w.sumMs }),
      op_r: r.count,
      op_r_out_bytes: r.bytes,
      op_r_latency: latency(r),
      op_w: w.count,
      op_w_in_bytes: w.bytes,
      op_w_latency: latency(w),
    }
  }
}
