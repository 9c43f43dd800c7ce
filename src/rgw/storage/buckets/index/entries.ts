// Batches the completions of one bucket, and writes them to its shards. A pending entry is removed once its change is durable there.
import { threadsOf } from '../../../common/threads/mod.ts'
import type { StoreContext } from '../context.ts'
import type { Bucket } from '../layout.ts'
import { type PendingEntry, type PendingWriter, Progress } from './pending.ts'
import type { Shards } from './shards/shards.ts'
import type { KnownChange } from './shards/write.ts'

interface Completion {
  readonly bucket: Bucket
  readonly pending: PendingEntry
  readonly change: KnownChange
}

const BATCH_MAX = 2000
/** While the bucket is being written, completions are batched for up to this many linger periods. */
const GATHER_LINGERS = 10

export class EntryWriter {
  readonly #context: StoreContext
  readonly #shards: Shards
  readonly #pendings: Pick<PendingWriter, 'end' | 'giveUp' | 'begun'>
  #completes: Completion[] = []
  readonly #progress: Progress
  #flying = false
  #timer: { cancel(): void } | undefined

  constructor(context: StoreContext, bucketId: string, shards: Shards, pendings: Pick<PendingWriter, 'end' | 'giveUp' | 'begun'>) {
    this.#context = context
    this.#progress = new Progress(threadsOf(context), bucketId)
    this.#shards = shards
    this.#pendings = pendings
  }

  /** The number of completions that are not durable yet. */
  get waiting(): number {
    return this.#progress.left
  }

  complete(done: Completion): void {
    this.#completes.push(done)
    this.#progress.add()
    this.#pump()
  }

  /** Resolves once all earlier completions are in the index. */
  flush(): Promise<void> {
    const flushed = this.#progress.all()
    this.#pump()
    return flushed
  }

  #pump(): void {
    if (this.#flying || this.#completes.length === 0) return
    if (this.#progress.awaited || this.#completes.length >= BATCH_MAX) void this.#send()
    else if (!this.#timer) this.#gather(GATHER_LINGERS)
  }
  #gather(lingers: number): void {
    const { begun } = this.#pendings
    this.#timer = this.#context.env.timers.after(this.#context.limits.completeLingerMs, () => {
      if (lingers > 1 && this.#pendings.begun !== begun) this.#gather(lingers - 1)
      else void this.#send()
    })
  }

  async #send(): Promise<void> {
    this.#flying = true
    this.stop()
    const batch = this.#completes.splice(0, BATCH_MAX)
    const { bucket } = batch.at(-1) as Completion
    const newest = new Map<string, KnownChange>()
    for (const { change } of batch) {
      if (change.version > (newest.get(change.key)?.version ?? -1)) newest.set(change.key, change)
    }
    try {
      await threadsOf(this.#context).inTurn(() => this.#shards.apply(bucket, [...newest.values()]), `index of ${bucket.id}`)
      for (const { pending } of batch) this.#pendings.end(pending.key, pending.tag)
    } catch (error) {
      for (const { pending } of batch) this.#pendings.giveUp(pending.key, pending.tag, error)
      // The entries remain pending. Listings read their heads, and repair the entries once they are stale.
      this.#context.log.warn(
        { bucket: bucket.id, entries: batch.length, err: String(error) },
        'bucket index update failed; the entries remain pending',
      )
    } finally {
      this.#flying = false
      this.#progress.finish(batch.length)
      this.#pump()
    }
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
