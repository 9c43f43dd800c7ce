// Removes garbage as soon as nobody reads it, in a gateway that can tell whether it is the only reader of its pools, as a server's can.
//
// A read that begins after the last reference to some data is gone cannot find that data. The order of the checks is therefore: no head or
// upload refers to the data, no read in this gateway holds it (readers.ts), and no other program is connected. Garbage is logged before it
// loses its reference, and a change in flight can add one, as the completion of an upload does. So the checks run twice, and in between
// the changes of the key that were pending must end. A later change cannot name the data.
//
// This only brings removals forward. The log is unchanged, so whatever stays or is interrupted is removed when it is due (collector.ts).
import type { pb } from '../../../../../proto/mod.ts'
import { forEachLimit, isInterruption, logFailure } from '../../../../base/mod.ts'
import { Worker } from '../../../../env/mod.ts'
import type { StoreContext } from '../context.ts'
import { isIndexRemoved } from '../index/shards/lifetime.ts'
import { ABANDONED, type GarbageLog, type GcLogEntry, isReferred, pendingChanges } from './early.ts'
import { persists, type Readers } from './readers.ts'

/** A round begins this long after new garbage. While garbage remains and none is added, the pause doubles. */
const PAUSE_MS_MIN = 2000
const PAUSE_MS_MAX = 16_000
const BATCH_ENTRIES = 64
const REMOVALS_AT_A_TIME = 4

/** Lists the log in batches, without the leases of uploads in progress. */
async function* garbageIn(gc: GarbageLog): AsyncGenerator<GcLogEntry[]> {
  const batch: GcLogEntry[] = []
  for await (const logged of gc.entries()) if (logged.entry.garbage && batch.push(logged) === BATCH_ENTRIES) yield batch.splice(0)
  if (batch.length > 0) yield batch
}

export class UnreadGarbage {
  readonly #context: StoreContext
  readonly #gc: GarbageLog
  readonly #readers: Readers
  readonly #isOnlyReader: () => Promise<boolean>
  #pauseMs = PAUSE_MS_MIN
  readonly #worker: Worker

  constructor(context: StoreContext, gc: GarbageLog, readers: Readers, isOnlyReader: () => Promise<boolean>) {
    this.#context = context
    this.#gc = gc
    this.#readers = readers
    this.#isOnlyReader = isOnlyReader
    this.#worker = new Worker(context.env, () => this.#run())
  }

  noteGarbage(): void {
    this.#pauseMs = PAUSE_MS_MIN
    this.#worker.wakeAfter(this.#pauseMs)
  }

  stop(): Promise<void> {
    return this.#worker.stop()
  }

  /** @returns the pause before the next round, if garbage remains. */
  async #run(): Promise<number | undefined> {
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS_MAX)
    return (await this.#round().catch(this.#failed)) ? undefined : this.#pauseMs
  }
  /** Damaged records are reported by the health checks. */
  readonly #failed = (error: unknown): undefined =>
    void logFailure(this.#context.log, 'cannot collect garbage before it is due', 'EIO', isInterruption)(error)

  /** @returns whether all garbage that was logged before is gone. */
  async #round(): Promise<boolean> {
    let isComplete = true
    for await (const batch of garbageIn(this.#gc)) {
      // This only saves reading a long log in vain.
      if (!(await this.#isOnlyReader())) return false
      const settled = await this.#filter(await this.#unneeded(batch), (entry) => this.#haveChangesEnded(entry))
      const unneeded = await this.#unneeded(settled)
      await forEachLimit(unneeded, REMOVALS_AT_A_TIME, (logged) => this.#gc.take(logged))
      if (unneeded.length < batch.length) isComplete = false
    }
    return isComplete
  }

  async #unneeded(batch: readonly GcLogEntry[]): Promise<GcLogEntry[]> {
    const unread = await this.#filter(batch, async (entry) => !(await isReferred(this.#gc, entry)) && !(await this.#readers.isRead(entry)))
    return unread.length > 0 && (await this.#isOnlyReader()) ? unread : []
  }

  /** An entry whose test fails is left out, so that it does not hold up the others. */
  async #filter(batch: readonly GcLogEntry[], test: (entry: pb.RgwGcEntry) => Promise<boolean>): Promise<GcLogEntry[]> {
    const results = await Promise.all(batch.map(({ entry }) => test(entry).catch(this.#failed)))
    return batch.filter((_, n) => results[n])
  }

  /** A busy key always has a pending change, so this waits for the present changes, and ignores later ones. */
  async #haveChangesEnded({ bucketId, key }: pb.RgwGcEntry): Promise<boolean> {
    const context = this.#context
    const present = await pendingChanges(context, bucketId, key)
    if (!present) return isIndexRemoved(context, bucketId)
    const isAnyLeft = async (): Promise<boolean> =>
      (await pendingChanges(context, bucketId, key))?.some((change) => change === ABANDONED || present.includes(change)) ?? true
    return present.length === 0 || !(await persists(context.env.timers, isAnyLeft))
  }
}
