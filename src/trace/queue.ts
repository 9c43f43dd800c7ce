// SpanQueue: collects finished spans and sends them in batches, one batch at a time.
// - No operation waits for the collector.
// - Spans are dropped if the queue is full or the collector rejects them. This is logged at most once a minute.
import type { Logger } from '../base/mod.ts'
import { type Env, type SpanRecord, type TimerHandle, withDeadline } from '../env/mod.ts'

export const QUEUED_MAX = 4096
const BATCH_MAX = 512
const GATHER_MS = 500
const CLOSE_MS = 1000
const COMPLAIN_EVERY_MS = 60_000

type Send = (spans: readonly SpanRecord[]) => Promise<void>

export class SpanQueue {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #log: Logger
  readonly #send: Send
  readonly #spans: SpanRecord[] = []
  #timer: TimerHandle | undefined
  #sending: Promise<void> | undefined
  #dropped = 0
  #complainedMs = Number.NEGATIVE_INFINITY

  constructor(env: Pick<Env, 'clock' | 'timers'>, log: Logger, send: Send) {
    this.#env = env
    this.#log = log
    this.#send = send
  }

  get isIdle(): boolean {
    return this.#spans.length === 0 && !this.#sending
  }
  add(span: SpanRecord): void {
    if (this.#spans.length >= QUEUED_MAX) {
      this.#drop(1, 'the collector cannot keep up')
      return
    }
    const count = this.#spans.push(span)
    if (count === 1 || count === BATCH_MAX) this.#schedule()
  }
  clear(): void {
    this.#spans.length = 0
    this.#timer?.cancel()
  }
  /** Sends the remaining spans, for at most CLOSE_MS. */
  async close(): Promise<void> {
    const drain = async (): Promise<void> => {
      while (!this.isIdle) await this.#sendBatch()
    }
    await withDeadline(this.#env.timers, { ms: CLOSE_MS }, drain())
    this.clear()
  }

  #schedule(): void {
    this.#timer?.cancel()
    if (this.#sending || this.#spans.length === 0) return
    this.#timer = this.#env.timers.after(this.#spans.length < BATCH_MAX ? GATHER_MS : 0, () => void this.#sendBatch())
  }
  #sendBatch(): Promise<void> {
    if (this.#sending) return this.#sending
    const batch = this.#spans.splice(0, BATCH_MAX)
    this.#sending = this.#send(batch)
      .catch((error: unknown) => this.#drop(batch.length, String(error)))
      .then(() => {
        this.#sending = undefined
        this.#schedule()
      })
    return this.#sending
  }
  #drop(count: number, why: string): void {
    this.#dropped += count
    const now = this.#env.clock.monotonic()
    if (now - this.#complainedMs < COMPLAIN_EVERY_MS) return
    this.#complainedMs = now
    this.#log.warn({ dropped: this.#dropped, error: why }, 'dropping trace spans')
  }
}
