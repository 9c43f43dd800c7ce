// The history of completed client operations: the most recent ones and the most recent slow ones. Every operation is recorded, so
// descriptions are formatted only on request.
import { stamp } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import { type DescribedOp, describeOp } from './op-tracker.ts'

/** Ceph's defaults of osd_op_history_size and osd_op_history_slow_op_size. */
const HISTORY_SIZE = 20

type Slot = { -readonly [K in keyof DescribedOp]: DescribedOp[K] } & { codes: number[]; pgid: string; arrivedMs: number; tookMs: number }

/** A ring buffer of the last HISTORY_SIZE operations. It does not retain their data. */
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
    if (++this.#next === HISTORY_SIZE) this.#next = 0
  }
  /** Lists the operations, newest first. */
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

export class OpHistory {
  readonly #recent = new Ring()
  readonly #slow = new Ring()

  note(pgid: string, op: ClientOp, tookMs: number, complaintMs: number): void {
    this.#recent.note(pgid, op, tookMs)
    if (tookMs >= complaintMs) this.#slow.note(pgid, op, tookMs)
  }

  recent(env: Env): object {
    return { size: HISTORY_SIZE, ...this.#recent.list(env) }
  }
  slow(env: Env, complaintMs: number): object {
    return { num_slow_ops: HISTORY_SIZE, threshold: complaintMs / 1000, ...this.#slow.list(env) }
  }
}
