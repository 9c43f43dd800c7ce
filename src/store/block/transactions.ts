// Takes transactions into the log, one after another. A plain one goes there at once and is worked out later (deferred-apply.ts). Any other is worked
// out first, for it may be refused, and what it makes of old data must be in its record.
import { type Chunks, chunksLength, type MaybePromise, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { StagedData, WireBytes } from '../types.ts'
import { Checkpoints } from './checkpoint.ts'
import { DeferredApply, type PlainTransaction } from './deferred-apply.ts'
import { Execution } from './execution.ts'
import { blockBytes } from './layout.ts'
import { Log, type SettleCallback } from './log.ts'
import { type AnyOp, encodeRecord, encodeSpilled, isCleanupOp } from './record.ts'
import { padded, type Span } from './span.ts'
import { StagedBlocks } from './staged.ts'
import type { StoreState } from './state.ts'

export interface QueuedTransaction {
  readonly ops: readonly AnyOp[]
  /** Of memory, roughly; and how many of them are the data of writes. */
  readonly bytes: number
  readonly dataBytes: number
  readonly wireBytes: WireBytes | undefined
  readonly releaseBuffers: (() => void) | undefined
  readonly settled: SettleCallback
  /** Told when it has been worked out. */
  readonly onApplied: ((execution: Execution) => void) | undefined
}

export interface TransactionsOptions {
  readonly failStop: boolean
  readonly onFailure: (error: SepiolaError) => void
  /** Told of each transaction that leaves something to be tidied. */
  readonly onCleanupNeeded: () => void
  /** @returns what the checkpoint has to wait for. */
  readonly beforeCheckpoint: () => Promise<unknown> | undefined
}

/** Done in order, one at a time. */
interface Job {
  /** @returns what is to be waited for. */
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
  /** A larger record goes to blocks of its own. */
  readonly #maxRecordBytes: number
  /** Taken into the log, and not durable yet. */
  #unsyncedBytes = 0
  #onProgress: (() => void) | undefined

  /** @param seq of the checkpoint that the state is at. */
  constructor(state: StoreState, env: Pick<Env, 'timers' | 'rare'>, seq: number, options: TransactionsOptions) {
    this.#state = state
    this.#options = options
    this.#log = new Log(state, env, seq, options.onFailure)
    this.deferredApply = new DeferredApply(state, (error) => this.#log.fail(error))
    this.#checkpoints = new Checkpoints(state, this.#log, env, seq, () => this.deferredApply.applyAll(), options.beforeCheckpoint)
    this.#maxRecordBytes = state.superblock.logBytes / 4 - 2 * blockBytes
  }

  get failure(): SepiolaError | undefined {
    return this.#log.failure
  }
  fail(cause: unknown): void {
    this.#log.fail(cause)
  }

  /** Ends in order: everything is durable, and in its place. */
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
  /** Resolves once what is queued now is in the log's order, so that reads see it. */
  taken(): Promise<void> | undefined {
    const last = this.#jobs[this.#jobs.length - 1]
    if (!last) return undefined
    return new Promise((resolve) => {
      last.waiters ??= []
      last.waiters.push(resolve)
    })
  }
  /** Runs while no transaction is being taken. */
  runExclusive<T>(action: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#push(() => action().then(resolve, reject))
    })
  }

  #push(run: Job['run']): void {
    this.#jobs.push({ run, waiters: undefined })
    if (this.#jobs.length === 1) this.#runJobs()
  }
  /** Stops at one that waits for something, and goes on behind it. */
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
    // What is taken and not durable, or not checkpointed, is bounded; what waits here costs only what its caller holds anyway.
    if (this.#unsyncedBytes > tunables.maxPendingBytes || this.#checkpoints.isOverdue) return this.#takeLater(queued)
    // A text may take three times its length, and a message anything beside its changes.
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
      if (stub.length > this.#maxRecordBytes) throw new SepiolaError('E2BIG', `a transaction of ${bytes.length} bytes needs a larger log`)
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
      // Blocks that go through the log are read from the caller's memory until they are worked out.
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

  /** Makes the blocks that transactions have freed usable. */
  async #reclaim(): Promise<void> {
    // Without any the transaction is refused, which may end the store: not before those ahead of it are durable.
    await (this.#state.freedBlocks > 0 ? this.#checkpoints.make() : this.#log.cut().durable)
    if (this.failure) throw this.failure
  }

  /** The sync of the frame that names these blocks makes them durable. */
  async stage(data: Chunks): Promise<StagedData | undefined> {
    const state = this.#state
    if (this.failure) throw this.failure
    const bytes = chunksLength(data)
    const count = Math.ceil(bytes / blockBytes)
    if (!state.file.hasGrantedSpace(count)) await state.file.requestSpace(count)
    const runs = this.deferredApply.allocate(count)
    // With no room to be had at once, its transaction finds some or says that there is none.
    if (!runs) return undefined
    const staged = new StagedBlocks(state.allocator, runs)
    await state.writeRuns(runs, padded(data, bytes)).catch((error) => {
      throw error instanceof SepiolaError ? this.#log.fail(error) : error
    })
    return staged
  }
}
