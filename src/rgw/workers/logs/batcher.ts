// Batches the access log records of each bucket, and writes a batch as one object when it is old or large enough. As in AWS, requests do
// not wait for their records, so a gateway that is killed loses its most recent records.

import { allEnded } from '../../../base/mod.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { BATCH_BYTES, type Batch, type Deliver, rollMsOf } from './batch.ts'
import { Journal } from './journal.ts'
import { type LogRecord, lineOf } from './record.ts'
import { targetOf } from './target.ts'

/** The maximum size of all batches, including those being written. Further records are dropped with a warning. */
const HELD_BYTES_MAX = 64 << 20

/** What requests do with the logs. */
export interface AccessLogs extends Pick<LogBatcher, 'add' | 'flush' | 'roll'> {
  readonly journal: Pick<Journal, 'append' | 'flush' | 'roll'>
}

export class LogBatcher {
  /** The logs of the type Journal, which are not held in memory. */
  readonly journal: Journal
  readonly #context: StoreContext
  readonly #deliver: Deliver
  readonly #open = new Map<string, Batch & { bytes: number; readonly timer: { cancel(): void } }>()
  readonly #writing = new Set<Promise<unknown>>()
  #heldBytes = 0
  #dropped = 0

  constructor(context: StoreContext, deliver: Deliver) {
    this.#context = context
    this.#deliver = deliver
    this.journal = new Journal(context, deliver)
  }

  /** Adds a record to a bucket's log, if logging is enabled. */
  add(source: Bucket, record: LogRecord): void {
    const { clock, timers } = this.#context.env
    const target = targetOf(source)
    if (!target || target.journal) return
    const line = lineOf(source, record)
    if (this.#heldBytes > HELD_BYTES_MAX) {
      this.#dropped++
      return
    }
    const batch = this.#open.get(source.id) ?? {
      source,
      firstMs: clock.now(),
      lines: [],
      bytes: 0,
      timer: timers.after(rollMsOf(source, this.#context.options), () => this.roll(source.id)),
    }
    this.#open.set(source.id, batch)
    batch.lines.push(line)
    batch.bytes += line.length
    this.#heldBytes += line.length
    if (batch.bytes >= BATCH_BYTES || batch.lines.length === target.batchSize) void this.roll(source.id)
  }

  /**
   * Writes a bucket's batch. @returns the key of the log object, or undefined if there were no records. @throws any error from the write.
   */
  async flush(bucketId: string): Promise<string | undefined> {
    const batch = this.#open.get(bucketId)
    if (!batch) return undefined
    this.#open.delete(bucketId)
    batch.timer.cancel()
    const written = this.#deliver(batch)
    this.#writing.add(written)
    try {
      return await written
    } finally {
      this.#writing.delete(written)
      this.#heldBytes -= batch.bytes
      if (this.#dropped > 0)
        this.#context.log.warn(
          { records: this.#dropped },
          'access log records were dropped because they arrived faster than they could be written',
        )
      this.#dropped = 0
    }
  }

  /** Like `flush`, but logs a failure instead of throwing it. */
  async roll(bucketId: string): Promise<void> {
    const bucket = this.#open.get(bucketId)?.source.name
    await this.flush(bucketId).catch((error: unknown) =>
      this.#context.log.warn({ bucket, err: String(error) }, 'cannot write an access log'),
    )
  }

  async stop(): Promise<void> {
    await allEnded([...[...this.#open.keys()].map((id) => this.roll(id)), ...this.#writing, this.journal.stop()])
  }
}
