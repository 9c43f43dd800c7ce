// Jobs: asynchronous work that the daemon performs for the core. This module also holds the callbacks that wait for a journal event to
// become durable.
import type { Effect, Event, Job } from './effects.ts'

export type JobDone = (value: number, error: string | undefined, mtimeMs: number, data: Uint8Array | undefined) => void

export interface JobsHost {
  /** The newest durable journal event. */
  readonly durable: number
  emit(effect: Effect): void
}

export class Jobs {
  readonly #host: JobsHost
  readonly #running = new Map<number, JobDone>()
  /** The jobs that wait for their journal event to become durable. */
  #gated: { readonly gate: number; readonly id: number; readonly job: Job }[] = []
  #next = 1
  #whenDurable: { readonly seq: number; readonly run: () => void }[] = []

  constructor(host: JobsHost) {
    this.#host = host
  }
  /** Starts a job once event `gate` is durable. */
  start(job: Job, gate: number, done: JobDone): void {
    const id = this.#next++
    this.#running.set(id, done)
    if (gate <= this.#host.durable) this.#host.emit({ type: 'job', id, job })
    else this.#gated.push({ gate, id, job })
  }
  ended(event: Extract<Event, { type: 'done' }>): void {
    const done = this.#running.get(event.id)
    this.#running.delete(event.id)
    done?.(event.value ?? 0, event.error, event.mtimeMs ?? 0, event.data)
  }
  /** Starts the jobs whose events have become durable. */
  startDue(): void {
    const { durable } = this.#host
    const due = this.#gated.filter((j) => j.gate <= durable)
    if (due.length > 0) this.#gated = this.#gated.filter((j) => j.gate > durable)
    for (const { id, job } of due) this.#host.emit({ type: 'job', id, job })
  }

  whenDurable(seq: number, run: () => void): void {
    if (seq <= this.#host.durable) run()
    else this.#whenDurable.push({ seq, run })
  }
  runDurable(): void {
    if (this.#whenDurable.length === 0) return
    const { durable } = this.#host
    const waiting = this.#whenDurable
    this.#whenDurable = waiting.filter(({ seq }) => seq > durable)
    for (const { seq, run } of waiting) if (seq <= durable) run()
  }
  /** Whether a job or callback is waiting for the journal. */
  get isWaiting(): boolean {
    return this.#gated.length + this.#whenDurable.length > 0
  }
}
