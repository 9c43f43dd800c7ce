// The two ways in which the manager orders its work: a lock, and a background loop.
import type { TimerHandle } from '../env/mod.ts'
import type { ManagerHost } from '../mon/types.ts'

/** The delay after a failed round. */
const RETRY_MS = 5000

/** Runs one round of background work at a time. */
export class Worker {
  readonly #host: Pick<ManagerHost, 'env' | 'log'>
  readonly #what: string
  readonly #round: () => Promise<number | undefined>
  #timer: TimerHandle | undefined
  #isRunning = false
  #isWanted = false
  #isStopped = false

  /** @param round returns the delay in milliseconds before the next round, or undefined if no work is left. */
  constructor(host: Pick<ManagerHost, 'env' | 'log'>, what: string, round: () => Promise<number | undefined>) {
    this.#host = host
    this.#what = what
    this.#round = round
  }

  get isIdle(): boolean {
    return !this.#isRunning && !this.#timer
  }

  /** Starts a round now, or after the current one. */
  wake(): void {
    this.#isWanted = true
    if (!this.#isRunning && !this.#isStopped) void this.#run()
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  async #run(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#isRunning = true
    this.#isWanted = false
    const delayMs = await this.#round().catch((error: Error) => {
      if (!this.#isStopped) this.#host.log.warn({ error: error.message }, `${this.#what} failed and will be retried`)
      return RETRY_MS
    })
    this.#isRunning = false
    if (this.#isStopped) return
    if (this.#isWanted) this.wake()
    else if (delayMs !== undefined) this.#timer = this.#host.env.timers.after(delayMs, () => this.wake())
  }
}
