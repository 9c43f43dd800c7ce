// Keeps a read from seeing a write that was submitted after it. If the reply to a read is lost, the read runs again, and an OSD cannot
// return data that has been overwritten since. So a write waits in the client until the earlier reads of its object are answered, and
// later operations on that object wait behind the write. No other sequence of operations waits.
import { OpFlag } from '../../../proto/mod.ts'
import { ChurnMap } from '../../base/mod.ts'
import type { ObjectOp } from './pending.ts'

interface Lane {
  /** The number of ordered reads in flight. */
  reads: number
  /** In the order of submission. The first is a write. */
  held: ObjectOp[] | undefined
}

const isWrite = ({ flags }: ObjectOp): boolean => (flags & OpFlag.write) !== 0
/** A small integer from the hash that the operation already has. Objects with the same key only wait for each other needlessly. */
const keyOf = ({ hash, pool = 0 }: ObjectOp): number => (hash ^ Math.imul(pool, 0x9e3779b1)) & 0x3fffffff
const NONE: readonly ObjectOp[] = []

export class ReadOrder {
  readonly #lanes = new ChurnMap<number, Lane>()

  /** Sets `isHeld` if the operation must wait. */
  begin(op: ObjectOp): void {
    const lane = this.#lanes.get(keyOf(op))
    if (!lane) {
      if (op.isOrderedRead) this.#lanes.set(keyOf(op), { reads: 1, held: undefined })
    } else if (lane.held || isWrite(op)) {
      lane.held ??= []
      lane.held.push(op)
      op.isHeld = true
    } else if (op.isOrderedRead) lane.reads++
  }

  /** An operation is answered or has failed. @returns the operations that no longer wait, in order. */
  end(op: ObjectOp): readonly ObjectOp[] {
    const lane = op.isHeld || op.isOrderedRead ? this.#lanes.get(keyOf(op)) : undefined
    if (!lane) return NONE
    if (op.isHeld) lane.held?.splice(lane.held.indexOf(op), 1)
    else lane.reads--
    const released = lane.held ? this.#release(lane, lane.held) : NONE
    if (lane.reads === 0) this.#lanes.delete(keyOf(op))
    return released
  }

  #release(lane: Lane, held: ObjectOp[]): ObjectOp[] {
    let count = 0
    for (const op of held) {
      if (lane.reads > 0 && isWrite(op)) break
      if (op.isOrderedRead) lane.reads++
      op.isHeld = false
      count++
    }
    if (count === held.length) lane.held = undefined
    return held.splice(0, count)
  }
}
