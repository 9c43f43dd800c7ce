// Transactions: adds transactions to the log in order. A plain transaction is logged immediately and applied later (deferred-apply.ts). Any
// other is executed first, because it may be rejected and its record must contain whatever it derives from old data.
import { type Chunks, chunksLength, type MaybePromise, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { WireBytes } from '../types.ts'
import type { Run } from './allocator.ts'
import { type CheckpointHooks, Checkpoints } from './checkpoint.ts'
import { blockChecksums } from './checksum.ts'
import { DeferredApply, type PlainTransaction } from './deferred-apply.ts'
import { Execution } from './execution.ts'
import { BLOCK_BYTES } from './layout.ts'
import { Log, type SettleCallback } from './log.ts'
import { type AnyOp, encodeRecord, encodeSpilled, isCleanupOp } from './record.ts'
import { padded, type Span } from './span.ts'
import { StagedBlocks } from './staged.ts'
import type { StoreState } from './state.ts'

export interface QueuedTransaction {
  readonly ops: readonly AnyOp[]
  /** The approximate memory usage. `dataBytes` is the part that is write data. */
  readonly bytes: number
  readonly dataBytes: number
  readonly wireBytes: WireBytes | undefined
  readonly releaseBuffers: (() => void) | undefined
  readonly settled: SettleCallback
  /** Called after the transaction has been executed. */
  readonly onApplied: ((execution: Execution) => void) | undefined
}

export interface TransactionsOptions extends CheckpointHooks {
  readonly failStop: boolean
  readonly onFailure: (error: SepiolaError) => void
  /** Called after each transaction that leaves work for background cleanup. */
  readonly onCleanupNeeded: () => void
}

/** Jobs run in order, one at a time. */
interface Job {
  /** @returns a promise if the job completes asynchronously. */
  readonly run: () => MaybePromise<void>
  waiters: (() => void)[] | undefined
}

export class Transactions {
  readonly deferredApply: DeferredApply
  readonly #state: StoreState
  readonly #log: Log
  readonly #checkpoints: Checkpoints
  readonly #options: TransactionsOptions
  readonly #jobs: Job[] = []
  /** A larger record is spilled to its own blocks. */
  readonly #maxRecordBytes: number
  /** The bytes that have been added to the log but are not durable yet. */
  #unsyncedBytes = 0
  #onProgress: (() => void) | undefined

  /** @param seq the sequence number of the state's checkpoint. */
  constructor(state: StoreState, env: Pick<Env, 'timers' | 'rare' | 'runsCostlyChecks'>, seq: number, options: TransactionsOptions) {
    this.#state = state
    this.#options = options
    this.#log = new Log(state, env, seq, options.onFailure)
    this.deferredApply = new DeferredApply(state, (error) => this.#log.fail(error))
    this.#checkpoints = new Checkpoints(state, this.#log, env, seq, () => this.deferredApply.applyAll(), options)
    this.#maxRecordBytes = state.superblock.logBytes / 4 - 2 * BLOCK_BYTES
    state.leases.onFreed = this.#onFreed
  }

  /** Leased and staged blocks become free without a checkpoint. The file of an idle store must shrink then too. */
  readonly #onFreed = (): void => this.#options.afterCheckpoint()

  get failure(): SepiolaError | undefined {
    return this.#log.failure
  }
  fail(cause: unknown): void {
    this.#log.fail(cause)
  }

  /** Resolves when all logged transactions have been checkpointed, or when the store has failed. */
  checkpoint(): Promise<void> {
    return this.#checkpoints.make()
  }

  /** Logs an empty transaction, so that a checkpoint follows for changes that are not logged. Resolves when it is durable or rejected. */
  requestCheckpoint(): Promise<void> {
    const empty = { ops: [], bytes: 0, dataBytes: 0, wireBytes: undefined, releaseBuffers: undefined, onApplied: undefined }
    return new Promise((resolve) => this.queue({ ...empty, settled: () => resolve() }))
  }

  /** Shuts down cleanly, with all transactions durable and checkpointed. */
  async close(): Promise<void> {
    await this.taken()
    const before = this.failure
    await this.#checkpoints.make()
    await this.#state.file.stop()
    if (this.failure && !before) throw this.failure
  }

  queue(queued: QueuedTransaction): void {
    this.#push(() => this.#take(queued))
  }
  /** Resolves when all currently queued transactions have been added to the log, so that reads see them. */
  taken(): Promise<void> | undefined {
    const last = this.#jobs[this.#jobs.length - 1]
    if (!last) return undefined
    return new Promise((resolve) => {
      last.waiters ??= []
      last.waiters.push(resolve)
    })
  }
  /** Runs an action while no transaction is being processed. */
  runExclusive<T>(action: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#push(() => action().then(resolve, reject))
    })
  }

  #push(run: Job['run']): void {
    this.#jobs.push({ run, waiters: undefined })
    if (this.#jobs.length === 1) this.#runJobs()
  }
  /** Runs jobs until one is asynchronous, and continues when it completes. */
  #runJobs(): void {
    for (let job = this.#jobs[0]; job; job = this.#jobs[0]) {
      const waits = job.run()
      if (waits) {
        void waits.then(() => {
          this.#jobDone()
          this.#runJobs()
        })
        return
      }
      this.#jobDone()
    }
  }
  #jobDone(): void {
    const { waiters } = this.#jobs.shift() as Job
    if (waiters) for (const wake of waiters) wake()
  }

  #take(queued: QueuedTransaction): MaybePromise<void> {
    const { tunables } = this.#state
    if (this.failure) return this.#refuse(queued, this.failure)
    // Limit the data that is not yet durable or checkpointed. A waiting transaction uses only memory that its caller holds anyway.
    if (this.#unsyncedBytes > tunables.maxPendingBytes || this.#checkpoints.isOverdue) return this.#takeLater(queued)
    // An upper bound: UTF-8 takes up to three bytes per character, and the wire bytes may contain more than the changes.
    const mostBytes = 3 * (queued.bytes - queued.dataBytes) + queued.dataBytes / 256 + (queued.wireBytes?.header.length ?? 0)
    const isSmall = mostBytes < Math.min(this.#maxRecordBytes, tunables.maxTransactionBytes - tunables.deferredMaxBytes)
    const plain = isSmall ? this.deferredApply.prepare(queued.ops) : undefined
    return plain ? this.#logPlain(queued, plain, encodeRecord(plain, queued.wireBytes)) : this.#execute(queued)
  }
  async #takeLater(queued: QueuedTransaction): Promise<void> {
    if (this.#checkpoints.isOverdue) await this.#checkpoints.make()
    else await new Promise<void>((resolve) => (this.#onProgress = resolve))
    await this.#take(queued)
  }

  #logPlain(queued: QueuedTransaction, plain: PlainTransaction, bytes: Uint8Array): MaybePromise<void> {
    if (this.failure) return this.#refuse(queued, this.failure)
    if (!this.#log.hasSpace(bytes.length, plain.logged)) return this.#checkpoints.make().then(() => this.#logPlain(queued, plain, bytes))
    this.deferredApply.add(plain)
    this.#add(queued, bytes, plain.spans, plain.logged, plain.written)
  }

  #execute(queued: QueuedTransaction): MaybePromise<void> {
    const execution = new Execution(this.#state, () => this.#reclaim())
    const refuse = (error: unknown): void => {
      execution.abort()
      this.#refuse(queued, error)
    }
    try {
      this.deferredApply.applyAll()
      const ran = execution.run(queued.ops)
      const logged = ran ? ran.then(() => this.#record(queued, execution)) : this.#record(queued, execution)
      return logged?.catch(refuse)
    } catch (error) {
      refuse(error)
    }
  }
  #record(queued: QueuedTransaction, execution: Execution): MaybePromise<void> {
    const { spans } = execution.blocks
    const bytes = encodeRecord({ ops: queued.ops, spans }, queued.wireBytes)
    if (bytes.length <= this.#maxRecordBytes) return this.#logExecuted(queued, execution, bytes, spans)
    return execution.blocks.spill(bytes).then((span) => {
      const stub = encodeSpilled(span)
      if (stub.length > this.#maxRecordBytes)
        throw new SepiolaError('E2BIG', `a transaction of ${bytes.length} bytes is too large for the store's log`)
      return this.#logExecuted(queued, execution, stub, spans)
    })
  }
  #logExecuted(queued: QueuedTransaction, execution: Execution, bytes: Uint8Array, spans: readonly Span[]): MaybePromise<void> {
    if (this.failure) throw this.failure
    const logged = execution.blocks.loggedBlocks
    if (!this.#log.hasSpace(bytes.length, logged)) {
      return this.#checkpoints.make().then(() => this.#logExecuted(queued, execution, bytes, spans))
    }
    this.#add(queued, bytes, spans, logged, execution.accept())
    queued.onApplied?.(execution)
    if (execution.needsCleanup) this.#options.onCleanupNeeded()
  }

  #add(queued: QueuedTransaction, bytes: Uint8Array, spans: readonly Span[], logged: number, written: Promise<unknown> | undefined): void {
    this.#unsyncedBytes += queued.bytes
    const settled: SettleCallback = (error) => {
      this.#unsyncedBytes -= queued.bytes
      this.#onProgress?.()
      this.#onProgress = undefined
      // Logged blocks refer to the caller's memory until they are applied.
      if (!error && logged === 0) queued.releaseBuffers?.()
      queued.settled(error)
    }
    this.#log.add({ bytes, spans, written, settled })
    this.deferredApply.applyIfMany()
    this.#checkpoints.changed()
  }

  #refuse({ ops, settled }: QueuedTransaction, error: unknown): void {
    for (const op of ops) if (op.op === 'write') op.staged?.release()
    if (this.#options.failStop && !ops.some(isCleanupOp)) this.#log.fail(error)
    settled(error as Error)
  }

  /** Makes the blocks that transactions have freed available again. */
  async #reclaim(): Promise<void> {
    // Without freed blocks the transaction is rejected, which may fail the store. The transactions before it must be durable first.
    await (this.#state.freedBlocks > 0 ? this.#checkpoints.make() : this.#log.cut().durable)
    if (this.failure) throw this.failure
  }

  /**
   * Writes data ahead of its transaction. The sync of the frame that refers to these blocks makes them durable.
   * @param mayReclaim waits for freed blocks if no others are available. @returns undefined if there is no space.
   */
  async stage(data: Chunks, mayReclaim: boolean): Promise<StagedBlocks | undefined> {
    const state = this.#state
    if (this.failure) throw this.failure
    const bytes = chunksLength(data)
    const count = Math.ceil(bytes / BLOCK_BYTES)
    for (const source of mayReclaim ? ['spare', 'freed', 'leased'] : ['spare']) {
      if (source === 'freed') await this.#reclaim()
      if (source === 'leased') state.leases.revoke()
      // Other writes may take the granted space first.
      while (count <= state.allocator.freeBlocks && !state.file.hasGrantedSpace(count)) if (!(await state.file.requestSpace(count))) break
      const runs = this.deferredApply.allocate(count)
      if (runs) return this.#writeStaged(runs, padded(data, bytes), bytes)
    }
    return undefined
  }
  async #writeStaged(runs: readonly Run[], whole: Chunks, bytes: number): Promise<StagedBlocks> {
    const state = this.#state
    const staged = new StagedBlocks(runs, bytes, blockChecksums(whole), () => {
      for (const { start, count } of runs) state.allocator.free(start, count)
      this.#onFreed()
    })
    await state.writeRuns(runs, whole).catch((error) => {
      throw error instanceof SepiolaError ? this.#log.fail(error) : error
    })
    return staged
  }
}
