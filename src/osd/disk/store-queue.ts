// A PG's transaction queue. Transactions reach the store in order, and callbacks run when they are durable.
import type { Env } from '../../env/mod.ts'
import type { ObjectStore, StoreOp, WireBytes } from '../../store/types.ts'
import type { CommitLatency } from './commit-latency.ts'
import type { DiskSpace } from './disk-space.ts'

const RARE_LATE_MS = 30

interface QueueHost {
  readonly env: Env
  readonly store: ObjectStore
  readonly disk: DiskSpace
  readonly commits: CommitLatency
  /** Measures the store's free space ahead of schedule. */
  look(): void
  fatal(error: unknown): void
}

export class StoreQueue {
  readonly #host: QueueHost
  #queued = 0
  #durable = 0
  /** Actions that wait until the first `after` transactions are durable. */
  #waiting: { readonly after: number; readonly run: () => void }[] = []
  #closed = false

  constructor(host: QueueHost) {
    this.#host = host
  }

  /** Queues a transaction. `then` runs once it is durable. The other arguments are passed to the store's `queueTransaction`. */
  queue(ops: readonly StoreOp[], then?: () => void, releaseBuffers?: () => void, wireBytes?: WireBytes): void {
    const { env, store, disk, commits } = this.#host
    const seq = ++this.#queued
    if (disk.note(ops)) this.#host.look()
    if (then) this.#waiting.push({ after: seq, run: then })
    const queuedMs = env.clock.monotonic()
    store.queueTransaction(ops, releaseBuffers, wireBytes).then(
      () => {
        commits.note(queuedMs, env.clock.monotonic())
        if (env.rare('osd.commit heard late')) env.timers.after(RARE_LATE_MS, () => this.#isDurable(seq))
        else this.#isDurable(seq)
      },
      (error) => {
        if (!this.#closed) this.#host.fatal(error)
      },
    )
  }
  #isDurable(seq: number): void {
    if (seq <= this.#durable) return
    this.#durable = seq
    while (this.#waiting.length > 0 && (this.#waiting[0] as { after: number }).after <= this.#durable) this.#waiting.shift()?.run()
  }
  /** Runs `run` once everything queued so far is durable, after all previously registered callbacks. */
  whenDurable(run: () => void): void {
    if (this.#waiting.length === 0 && this.#durable === this.#queued) run()
    else this.#waiting.push({ after: this.#queued, run })
  }

  /** Drops the waiting callbacks. Queued transactions still commit. */
  close(): void {
    this.#closed = true
    this.#waiting = []
  }
}
