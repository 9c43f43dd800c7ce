// Gathers the records of buckets' access logs, and writes them out as one object when they are old or many enough. As with AWS no request waits for its
// record, so a gateway that is killed loses those of its last seconds.
import type { StoreContext } from '../bucket/context.ts'
import type { Bucket } from '../bucket/layout.ts'

const OBJECT_BYTES = 4 << 20
/** Of all buckets, those being written included: above it records are dropped, and the gateway's log says so. */
const HELD_BYTES_MAX = 64 << 20

export interface Batch {
  /** As it was at the first record. */
  readonly source: Bucket
  readonly firstMs: number
  readonly lines: string[]
}
/** @returns the key of the object that it has written. */
export type Deliver = (batch: Batch) => Promise<string>

export class LogBatcher {
  readonly #context: Pick<StoreContext, 'env' | 'log'>
  readonly #deliver: Deliver
  readonly #open = new Map<string, Batch & { bytes: number; readonly timer: { cancel(): void } }>()
  readonly #writing = new Set<Promise<unknown>>()
  #heldBytes = 0
  #dropped = 0

  constructor(context: Pick<StoreContext, 'env' | 'log'>, deliver: Deliver) {
    this.#context = context
    this.#deliver = deliver
  }

  /** @param rollMs how long it may wait for others. */
  add(source: Bucket, line: string, rollMs: number): void {
    const { clock, timers } = this.#context.env
    if (this.#heldBytes > HELD_BYTES_MAX) {
      this.#dropped++
      return
    }
    const batch = this.#open.get(source.id) ?? {
      source,
      firstMs: clock.now(),
      lines: [],
      bytes: 0,
      timer: timers.after(rollMs, () => this.roll(source.id)),
    }
    this.#open.set(source.id, batch)
    batch.lines.push(line)
    batch.bytes += line.length
    this.#heldBytes += line.length
    if (batch.bytes >= OBJECT_BYTES) void this.roll(source.id)
  }

  /** Writes out what a bucket has gathered. @returns the log's key; undefined: there was nothing. @throws what keeps it from being written. */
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
      if (this.#dropped > 0) this.#context.log.warn({ records: this.#dropped }, 'access logs came faster than they were written')
      this.#dropped = 0
    }
  }

  /** As `flush`, where no client is there to hear of a failure. */
  async roll(bucketId: string): Promise<void> {
    const bucket = this.#open.get(bucketId)?.source.name
    await this.flush(bucketId).catch((error: unknown) =>
      this.#context.log.warn({ bucket, err: String(error) }, 'an access log was not written'),
    )
  }

  async stop(): Promise<void> {
    await Promise.allSettled([...[...this.#open.keys()].map((id) => this.roll(id)), ...this.#writing])
  }
}
