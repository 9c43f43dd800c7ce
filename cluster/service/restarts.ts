// The restart policy of a service and of `up --restart`. A daemon that has crashed, or has not started yet, is started again and again, with
// a delay that doubles while it keeps failing. A daemon that was stopped on purpose stays stopped.
import { allEnded } from '../../src/base/mod.ts'
import { type DaemonState, exitedAsRemoved, isAlive } from '../../src/datadir/daemon-state.ts'

const DELAY_FIRST_MS = 1000
const DELAY_MAX_MS = 60_000
/** A daemon that has run for this long starts again with the shortest delay. */
const STABLE_MS = 60_000

export interface RestartHost {
  start(daemon: string): Promise<unknown>
  report(text: string): void
}

interface Attempts {
  delayMs: number
  lastAtMs: number
  /** Undefined between the attempts. */
  starting: Promise<unknown> | undefined
  /** The last problem that was reported. It is not repeated. */
  problem: string | undefined
}

export class Restarts {
  readonly #host: RestartHost
  readonly #attempts = new Map<string, Attempts>()
  /** A daemon that fails before it registers its process looks as if it had been stopped. */
  readonly #unstarted: Set<string>

  /** @param states the states after startup. */
  constructor(host: RestartHost, states: readonly DaemonState[]) {
    this.#host = host
    this.#unstarted = new Set(states.filter((state) => !isAlive(state)).map(({ name }) => name))
  }

  /** Starts the daemons that are due. */
  check(states: readonly DaemonState[], nowMs: number): void {
    for (const state of states) {
      const { name } = state
      const attempts = this.#attempts.get(name)
      if (attempts?.starting) continue
      if (isAlive(state)) {
        this.#unstarted.delete(name)
        if (attempts && nowMs - attempts.lastAtMs >= STABLE_MS) this.#attempts.delete(name)
      } else if ((state.state === 'dead' || this.#unstarted.has(name)) && !exitedAsRemoved(state)) {
        if (!attempts || nowMs - attempts.lastAtMs >= attempts.delayMs) void this.#restart(state, attempts, nowMs)
      }
    }
  }

  /** Waits for the starts in progress, whatever their result. */
  async settle(): Promise<void> {
    await allEnded(Array.from(this.#attempts.values(), ({ starting }) => starting))
  }

  async #restart({ name, ended }: DaemonState, before: Attempts | undefined, nowMs: number): Promise<void> {
    const delayMs = before ? Math.min(before.delayMs * 2, DELAY_MAX_MS) : DELAY_FIRST_MS
    const attempts: Attempts = { delayMs, lastAtMs: nowMs, starting: undefined, problem: before?.problem }
    this.#attempts.set(name, attempts)
    if (!this.#unstarted.has(name)) this.#host.report(`${name} ${ended}; restarting it`)
    try {
      attempts.starting = this.#host.start(name)
      await attempts.starting
      this.#unstarted.delete(name)
      attempts.problem = undefined
      this.#host.report(`started ${name}`)
    } catch (error) {
      const { message } = error as Error
      this.#unstarted.add(name)
      if (message !== attempts.problem) this.#host.report(`cannot start ${name}, and will keep trying: ${message}`)
      attempts.problem = message
    }
    attempts.starting = undefined
  }
}
