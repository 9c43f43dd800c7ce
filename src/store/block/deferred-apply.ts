// Transactions that are logged and not worked out yet. One that cannot fail and needs no old data is plain: it goes to the log as it is, and is
// worked out later with many others, which costs a fraction. Whoever looks at the state first has done what waits for that part of it.
import { type Chunks, chunksLength, type SepiolaError } from '../../base/mod.ts'
import type { CollectionId, ObjectKey, StoreOp } from '../types.ts'
import type { Run } from './allocator.ts'
import { Execution } from './execution.ts'
import { blockBytes } from './layout.ts'
import { keyIn } from './parts.ts'
import type { AnyOp, LogRecord } from './record.ts'
import { loggedSpan, padded, placedSpan, type Span } from './span.ts'
import type { StoreState } from './state.ts'

type Write = StoreOp & { op: 'write' }

/** A plain transaction with the room that it needs. */
export interface PlainTransaction extends LogRecord {
  readonly cid: CollectionId
  /** Blocks that go through the log: as many free ones are kept for it. */
  readonly logged: number
  readonly placed: number
  readonly written: Promise<unknown> | undefined
}

interface Queue {
  readonly records: PlainTransaction[]
  /** Of the objects that they change. */
  readonly hashes: Set<number>
}

/** Records that wait keep their data in memory: of placed data no more than this. */
const maxPlacedBlocks = 1024

export class DeferredApply {
  readonly #state: StoreState
  readonly #fail: (error: unknown) => SepiolaError
  /** Replaced, never cleared: src/base/collections/churn-map.ts says why. */
  #queues = new Map<CollectionId, Queue>()
  #records = 0
  #placed = 0
  #reserved = 0
  /** Some could not be worked out: the state is not what was acknowledged. */
  #lost: SepiolaError | undefined

  /** @param fail ends the store. */
  constructor(state: StoreState, fail: (error: unknown) => SepiolaError) {
    this.#state = state
    this.#fail = fail
  }

  /** Takes the room for a transaction and begins to write its large data. undefined, and nothing is done: it is not plain, or room is short. */
  prepare(ops: readonly AnyOp[]): PlainTransaction | undefined {
    const state = this.#state
    const cid = this.#collectionIfPlain(ops)
    if (cid === undefined) return undefined
    const index = ops.findIndex(isWrite)
    const write = ops[index] as Write | undefined
    const length = write ? chunksLength(write.data) : 0
    if (!write || length === 0) return { cid, ops, spans: noSpans, logged: 0, placed: 0, written: undefined }
    if (!this.#needsNoOldData(ops, index, write.offset + length)) return undefined
    const count = Math.ceil(length / blockBytes)
    const first = write.offset / blockBytes
    const end = write.offset + length
    const whole = padded(write.data, length)
    if (count * blockBytes <= Math.min(state.tunables.deferredMaxBytes, state.tunables.deferredMaxTransactionBytes)) {
      state.keepZerosAhead(count)
      if (state.allocator.readyBlocks - this.#reserved < count) return undefined
      this.#reserved += count
      return { cid, ops, spans: [loggedSpan(index, first, end, whole)], logged: count, placed: 0, written: undefined }
    }
    const placed = this.#place(count, whole)
    if (!placed) return undefined
    return { cid, ops, spans: [placedSpan(index, first, end, whole, placed.runs)], logged: 0, placed: count, written: placed.written }
  }

  /** Its one collection, if all its ops are of kinds that never fail or wait, and one at most is a write. */
  #collectionIfPlain(ops: readonly AnyOp[]): CollectionId | undefined {
    let cid: CollectionId | undefined
    let writes = 0
    for (const op of ops) {
      switch (op.op) {
        case 'write':
          if (writes++ > 0 || op.staged || op.offset % blockBytes !== 0) return undefined
          break
        case 'truncate':
          if (op.size % blockBytes !== 0) return undefined
          break
        case 'touch':
        case 'remove':
        case 'setAttrs':
        case 'rmAttrs':
        case 'clearAttrs':
        case 'omapSet':
        case 'omapAppend':
        case 'omapRm':
        case 'omapClear':
        case 'omapSetHeader':
          break
        default:
          return undefined
      }
      cid ??= op.cid
      if (op.cid !== cid) return undefined
    }
    // A change of an object whose record is damaged must be refused.
    return cid !== undefined && this.#state.collections.has(cid) && !this.#state.cache.hasSeenDamage ? cid : undefined
  }

  /** Whether nothing of the object lies behind the write in its last block. */
  #needsNoOldData(ops: readonly AnyOp[], index: number, end: number): boolean {
    if (end % blockBytes === 0) return true
    const { cid, oid } = ops[index] as Write
    for (let i = index - 1; i >= 0; i--) {
      const op = ops[i] as AnyOp
      if (op.op === 'truncate') return op.oid === oid && op.size <= end
      if (op.op === 'remove' && op.oid === oid) return true
    }
    const collection = this.#state.collections.get(cid)
    if (!collection || this.#queues.get(cid)?.hashes.has(oid.hash | 0)) return false
    const { onode, damage } = this.#state.cache.slot(keyIn(collection, oid))
    return !damage && (onode?.size ?? 0) <= end
  }

  #place(count: number, whole: Chunks): { runs: readonly Run[]; written: Promise<unknown> } | undefined {
    const runs = this.allocate(count)
    return runs && { runs, written: this.#state.writeRuns(runs, whole) }
  }

  /** Blocks for data that is written at once: none of those that are kept for what waits. undefined: there are none without waiting. */
  allocate(count: number): Run[] | undefined {
    const state = this.#state
    if (state.allocator.readyBlocks - this.#reserved < count) this.#applyAll()
    if (this.#reserved > 0 && state.allocator.readyBlocks - this.#reserved < count) return undefined
    if (!state.file.hasGrantedSpace(count)) return undefined
    const runs = state.allocator.allocate(count)
    state.keepZerosAhead(count)
    return runs
  }

  /** It is in the log now. */
  add(record: PlainTransaction): void {
    let queue = this.#queues.get(record.cid)
    if (!queue) {
      queue = { records: [], hashes: new Set() }
      this.#queues.set(record.cid, queue)
    }
    queue.records.push(record)
    for (const op of record.ops) queue.hashes.add((op as Write).oid.hash | 0)
    this.#records++
    this.#placed += record.placed
  }
  /** Works out a slice, if there is one. */
  applyIfMany(): void {
    if (this.#records >= this.#state.tunables.sliceRecords || this.#placed > maxPlacedBlocks) this.#applyAll()
  }

  /** Before an object is looked at. @throws SepiolaError EIO. */
  applyFor(cid: CollectionId, oid: ObjectKey): void {
    const queue = this.#queues.get(cid)
    if (queue?.hashes.has(oid.hash | 0)) {
      this.#queues.delete(cid)
      this.#apply([queue])
    }
    if (this.#lost) throw this.#lost
  }
  /** Before anything else is. @throws SepiolaError EIO. */
  applyAll(): void {
    this.#applyAll()
    if (this.#lost) throw this.#lost
  }
  #applyAll(): void {
    if (this.#records === 0) return
    const queues = [...this.#queues.values()]
    this.#queues = new Map()
    this.#apply(queues)
  }

  /** Collection by collection: what is done to one does not depend on another. */
  #apply(queues: readonly Queue[]): void {
    const execution = new Execution(this.#state)
    try {
      for (const { records } of queues) {
        for (const record of records) {
          this.#records--
          this.#placed -= record.placed
          this.#reserved -= record.logged
          execution.redoPlain(record)
        }
      }
      execution.accept()
    } catch (error) {
      // A record on the disk has gone bad. The log has all that was acknowledged, for the next start.
      this.#lost ??= this.#fail(error)
    }
  }
}

const noSpans: readonly Span[] = []
const isWrite = (op: AnyOp): boolean => op.op === 'write'
