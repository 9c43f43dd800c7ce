// Time slices for queries, which share the gateway's thread. Each turn of the event loop lets one queued query run for a few milliseconds.
import type { Env } from '../../../../env/mod.ts'

const SLICE_MS = 4

const lastInLine = new WeakMap<Env['timers'], Promise<void>>()

export class TimeSlices {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  #endMs = Number.NEGATIVE_INFINITY

  constructor(env: Pick<Env, 'clock' | 'timers'>) {
    this.#env = env
  }

  get isOver(): boolean {
    return this.#env.clock.monotonic() >= this.#endMs
  }

  async next(): Promise<void> {
    const { clock, timers } = this.#env
    const turn = Promise.resolve(lastInLine.get(timers)).then(() => new Promise<void>((resolve) => timers.soon(resolve)))
    lastInLine.set(timers, turn)
    await turn
    this.#endMs = clock.monotonic() + SLICE_MS
  }
}
