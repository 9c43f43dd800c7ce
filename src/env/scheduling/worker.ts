// Background work that runs in rounds, one at a time. A worker without a scheduled round has no timer, so it costs an idle process nothing.
import { isPromise } from '../../base/realms.ts'
import type { Env, TimerHandle } from '../types.ts'
import { everyUnlessResting } from './ticks.ts'

/** A number is the delay in milliseconds before the next round. */
// biome-ignore lint/suspicious/noConfusingVoidType: most rounds return nothing.
type NextRound = number | undefined | void

export interface Repetition {
  /** The repetition ends when this returns false. Call `repeat` again whenever work may have arisen. */
  readonly hasWork?: () => boolean
  /** For rounds that only look for work (`everyUnlessResting`). */
  readonly slowsWhileResting?: boolean
}

export class Worker {
  readonly #env: Pick<Env, 'timers' | 'isResting'>
  readonly #round: () => NextRound | Promise<NextRound>
  readonly #onRejection: ((error: unknown) => NextRound) | undefined
  readonly #stopping = new AbortController()
  #delay: TimerHandle | undefined
  #repetition: TimerHandle | undefined
  #isRunning = false
  #running: Promise<void> | undefined
  /** What has been asked for during the current round: another round at once, or after this delay. */
  #wanted: 'now' | number | undefined

  /** @param onRejection is required unless `round` handles its own errors. */
  constructor(
    env: Pick<Env, 'timers' | 'isResting'>,
    round: () => NextRound | Promise<NextRound>,
    onRejection?: (error: unknown) => NextRound,
  ) {
    this.#env = env
    this.#round = round
    this.#onRejection = onRejection
  }

  /** Aborts when the worker is stopped. A long round should check it. */
  get signal(): AbortSignal {
    return this.#stopping.signal
  }
  get isStopped(): boolean {
    return this.#stopping.signal.aborted
  }
  /** The round in progress, if any. */
  get running(): Promise<void> | undefined {
    return this.#running
  }
  /** Whether no round is running or scheduled. */
  get isIdle(): boolean {
    return !this.#isRunning && !this.#delay && !this.#repetition
  }

  /** Starts a round now, or after the current one. */
  wake(): void {
    if (this.#isRunning) this.#wanted = 'now'
    else if (!this.isStopped) this.#run()
  }

  /** Starts a round after a delay, unless one is scheduled. During a round, the delay begins at its end, unless it returns its own. */
  wakeAfter(delayMs: number): void {
    if (this.#isRunning) this.#wanted ??= delayMs
    else if (!this.#delay && !this.isStopped) this.#delay = this.#env.timers.after(delayMs, () => this.wake())
  }

  /** Starts a round at each interval, unless one is running. It does nothing if the worker already repeats. */
  repeat(intervalMs: number, { hasWork, slowsWhileResting }: Repetition = {}): void {
    if (this.#repetition || this.isStopped || hasWork?.() === false) return
    const tick = (): void => {
      if (hasWork?.() === false) this.#endRepetition()
      else if (!this.#isRunning) this.wake()
    }
    this.#repetition = slowsWhileResting ? everyUnlessResting(this.#env, intervalMs, tick) : this.#env.timers.every(intervalMs, tick)
  }

  /** Resolves when no round is running. */
  async finished(): Promise<void> {
    while (this.#running) await this.#running
  }

  /** Starts no further round, and resolves when the current one has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#endDelay()
    this.#endRepetition()
    await this.#running
  }

  #run(): void {
    this.#endDelay()
    this.#isRunning = true
    let next: NextRound | Promise<NextRound>
    try {
      next = this.#round()
    } finally {
      if (!isPromise(next)) this.#endRound(next)
    }
    if (isPromise(next)) this.#running = this.#awaitRound(next)
  }

  async #awaitRound(round: Promise<NextRound>): Promise<void> {
    let next: NextRound
    try {
      next = await round
    } catch (error) {
      if (!this.#onRejection) throw error
      next = this.#onRejection(error)
    } finally {
      this.#endRound(next)
    }
  }

  #endRound(next: NextRound): void {
    const wanted = this.#wanted
    this.#isRunning = false
    this.#running = undefined
    this.#wanted = undefined
    const delayMs = typeof next === 'number' ? next : wanted
    if (wanted === 'now') this.wake()
    else if (typeof delayMs === 'number') this.wakeAfter(delayMs)
  }

  #endDelay(): void {
    this.#delay?.cancel()
    this.#delay = undefined
  }
  #endRepetition(): void {
    this.#repetition?.cancel()
    this.#repetition = undefined
  }
}
