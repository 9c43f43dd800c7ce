// Pacer: runs one background task of the store at a time, after a delay and with pauses, and stops it when the store closes.
import { type Env, sleep } from '../../../env/mod.ts'

export type PacerEnv = Pick<Env, 'clock' | 'timers'>

/** A task pauses for this multiple of the time that it has worked, so it takes at most a third of the time. */
const PAUSE_FACTOR = 2

export class Pacer {
  readonly #env: PacerEnv
  #task: Promise<void> | undefined
  #alarm: AbortController | undefined
  #awakeMs = 0
  /** The time for which the current task has worked before its last pause. */
  workedMs = 0
  isStopped = false

  constructor(env: PacerEnv) {
    this.#env = env
  }

  get isIdle(): boolean {
    return !this.#task && !this.isStopped
  }

  /** Runs `task` after `delayMs`, and then `done`. Neither may throw. The pacer must be idle. */
  start(delayMs: number, task: () => Promise<void>, done: () => void): void {
    this.workedMs = 0
    this.#task = this.#wait(delayMs).then(async () => {
      if (!this.isStopped) await task()
      this.#task = undefined
      done()
    })
  }

  /** Pauses the task between two steps. @returns whether the task may continue. */
  async pause(): Promise<boolean> {
    const stepMs = this.#env.clock.monotonic() - this.#awakeMs
    this.workedMs += stepMs
    if (!this.isStopped) await this.#wait(PAUSE_FACTOR * stepMs)
    return !this.isStopped
  }

  async #wait(ms: number): Promise<void> {
    this.#alarm = new AbortController()
    await sleep(this.#env.timers, ms, this.#alarm.signal)
    this.#alarm = undefined
    this.#awakeMs = this.#env.clock.monotonic()
  }

  /** Ends the current delay or pause. */
  wake(): void {
    this.#alarm?.abort()
  }

  /** Resolves when the task has finished its current step. */
  async stop(): Promise<void> {
    this.isStopped = true
    this.wake()
    await this.#task
  }
}
