// Deferred apply. A transaction that cannot fail and reads no old data is called plain. It is logged immediately and applied later in a
// batch, which is much cheaper. A reader first applies the pending transactions that affect the state it reads.
import { type Chunks, chunksLength, type SepiolaError } from '../../base/mod.ts'
import type { CollectionId, ObjectKey, StoreOp } from '../types.ts'
import type { Run } from './allocator.ts'
import { Execution } from './execution.ts'
import { BLOCK_BYTES } from './layout.ts'
import { keyIn } from './parts.ts'
import type { AnyOp, LogRecord } from './record.ts'
import { loggedSpan, padded, placedSpan, type Span } from './span.ts'
import type { StoreState } from './state.ts'

type Write = StoreOp & { op: 'write' }

/** A plain transaction whose space has been reserved. */
export interface PlainTransaction extends LogRecord {
  readonly cid: CollectionId
  /** The number of blocks that go through the log. The same number of free blocks is reserved. */
  readonly logged: number
  readonly placed: number
  readonly written: Promise<unknown> | undefined
}

interface Queue {
  readonly records: PlainTransaction[]
  /** The hashes of the objects that the records change. */
  readonly hashes: Set<number>
}

/** Pending records keep their data in memory. This limits the number of directly written blocks that they hold. */
const MAX_PLACED_BLOCKS = 1024

export class DeferredApply {
  readonly #state: StoreState
  readonly #fail: (error: unknown) => SepiolaError
  /** The map is replaced, never cleared; src/base/collections/churn-map.ts explains why. */
  #queues = new Map<CollectionId, Queue>()
  #records = 0
  #placed = 0
  #reserved = 0
  /** Set if a record could not be applied. The in-memory state then lacks acknowledged changes. */
  #lost: SepiolaError | undefined

  /** @param fail fails the store. */
  constructor(state: StoreState, fail: (error: unknown) => SepiolaError) {
    this.#state = state
    this.#fail = fail
  }

  /** Reserves space for a transaction and starts its direct write. Returns undefined if the transaction is not plain or space is short. */
  prepare(ops: readonly AnyOp[]): PlainTransaction | undefined {
    const state = this.#state
    const cid = this.#collectionIfPlain(ops)
    if (cid === undefined) return undefined
    const index = ops.findIndex(isWrite)
    const write = ops[index] as Write | undefined
    const length = write ? chunksLength(write.data) : 0
    if (!write || length === 0) return { cid, ops, spans: NO_SPANS, logged: 0, placed: 0, written: undefined }
    if (!this.#needsNoOldData(ops, index, write.offset + length)) return undefined
    const count = Math.ceil(length / BLOCK_BYTES)
    const first = write.offset / BLOCK_BYTES
    const end = write.offset + length
    const whole = padded(write.data, length)
    if (count * BLOCK_BYTES <= Math.min(state.tunables.deferredMaxBytes, state.tunables.deferredMaxTransactionBytes)) {
      state.keepZerosAhead(count)
      if (state.allocator.readyBlocks - this.#reserved < count) return undefined
      this.#reserved += count
      return { cid, ops, spans: [loggedSpan(index, first, end, whole)], logged: count, placed: 0, written: undefined }
    }
    const placed = this.#place(count, whole)
    if (!placed) return undefined
    return { cid, ops, spans: [placedSpan(index, first, end, whole, placed.runs)], logged: 0, placed: count, written: placed.written }
  }

  /** Returns the transaction's single collection if no op can fail or wait and at most one op is a write. */
  #collectionIfPlain(ops: readonly AnyOp[]): CollectionId | undefined {
    let cid: CollectionId | undefined
    let writes = 0
    for (const op of ops) {
      switch (op.op) {
        case 'write':
          if (writes++ > 0 || op.staged || op.offset % BLOCK_BYTES !== 0) return undefined
          break
        case 'truncate':
          if (op.size % BLOCK_BYTES !== 0) return undefined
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
    // A change to an object with a damaged record must be rejected, so no transaction is plain once damage is known.
    return cid !== undefined && this.#state.collections.has(cid) && !this.#state.cache.hasSeenDamage ? cid : undefined
  }

  /** Returns true if the write's last block holds no existing data after the end of the write. */
  #needsNoOldData(ops: readonly AnyOp[], index: number, end: number): boolean {
    if (end % BLOCK_BYTES === 0) return true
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

  /**
   * Allocates blocks for a direct write without using those reserved for pending records. Returns undefined if that would require waiting.
   */
  allocate(count: number): Run[] | undefined {
    const state = this.#state
    if (state.allocator.readyBlocks - this.#reserved < count) this.#applyAll()
    if (this.#reserved > 0 && state.allocator.readyBlocks - this.#reserved < count) return undefined
    if (!state.file.hasGrantedSpace(count)) return undefined
    const runs = state.allocator.allocate(count)
    state.keepZerosAhead(count)
    return runs
  }

  /** Queues a record that has been added to the log. */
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
  /** Applies the pending records if there are enough for a batch. */
  applyIfMany(): void {
    if (this.#records >= this.#state.tunables.sliceRecords || this.#placed > MAX_PLACED_BLOCKS) this.#applyAll()
  }

  /** Applies the pending records that may affect an object. Call it before reading the object. @throws SepiolaError EIO. */
  applyFor(cid: CollectionId, oid: ObjectKey): void {
    const queue = this.#queues.get(cid)
    if (queue?.hashes.has(oid.hash | 0)) {
      this.#queues.delete(cid)
      this.#apply([queue])
    }
    if (this.#lost) throw this.#lost
  }
  /** Applies all pending records. Call it before reading any other state. @throws SepiolaError EIO. */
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

  /** Applies the records collection by collection. Collections are independent of each other. */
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
      // A stored record has become damaged. The log still has all acknowledged changes for the next start.
      this.#lost ??= this.#fail(error)
    }
  }
}

const NO_SPANS: readonly Span[] = []
const isWrite = (op: AnyOp): boolean => op.op === 'write'
