// The supervisor of a directory's daemons, for `up`, a service and a server. It checks them once a second. A daemon that has crashed is
// started again and again, with a delay that doubles while it keeps failing. A daemon that was stopped on purpose stays stopped.
import { setTimeout as sleep } from 'node:timers/promises'
import { allEnded, unless } from '../../src/base/mod.ts'
import { type DaemonState, exitedAsRemoved, isAlive, settledStates } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD } from '../../src/datadir/layout.ts'
import { isMoved } from '../../src/datadir/owner-process.ts'
import { delayToNextTick, roundsUnlessResting } from '../../src/env/mod.ts'

const ROUND_MS = 1000
/** A daemon that has run for this long starts again with the shortest delay. */
const STABLE_MS = 60_000

export interface RestartPolicy {
  /** The least time between two attempts doubles from `firstMs` to `maxMs`. With 0, there is an attempt in every round. */
  readonly delay: { readonly firstMs: number; readonly maxMs: number }
  /** Whether a daemon that could not start looks as if it had been stopped. A process does if it fails before it registers itself. */
  readonly failsSilently: boolean
  start(daemon: string): Promise<unknown>
  /** Whether a daemon that is due has to wait. */
  holdsBack?(daemon: string): boolean
  /** Called before a daemon that has run is started again. */
  onCrash?(state: DaemonState): void
  onStarted(daemon: string): void
  /** @param isNew false if the previous attempt failed with the same message. */
  onFailure(daemon: string, message: string, isNew: boolean): unknown
}

export interface Supervision {
  readonly dir: string
  states(): DaemonState[]
  /** Without a policy, the daemons are only watched. */
  readonly restarts: RestartPolicy | undefined
  /** The daemons that failed during the cluster's start, and that are to be tried again. */
  readonly unstarted?: readonly string[]
  /** Whether the supervision continues when all daemons have been stopped. */
  readonly outlivesDaemons?: boolean
  /** While this is true, most rounds are skipped. */
  readonly isResting?: () => boolean
  /** Receives the states of each round, before any restart. */
  onRound?(states: readonly DaemonState[]): void
}

/** Returns the policy for daemons that have their own processes. It reports each event as a sentence. */
export const processRestarts = (start: RestartPolicy['start'], report: (text: string) => void): RestartPolicy => ({
  delay: { firstMs: 1000, maxMs: 60_000 },
  failsSilently: true,
  start,
  onCrash: ({ name, ended }) => report(`${name} ${ended}; restarting it`),
  onStarted: (name) => report(`started ${name}`),
  onFailure: (name, message, isNew) => isNew && report(`cannot start ${name}, and will keep trying: ${message}`),
})

interface Attempts {
  readonly delayMs: number
  readonly lastAtMs: number
  /** The message of the last attempt, if it failed. */
  problem: string | undefined
}

export class Supervisor {
  readonly #supervision: Supervision
  readonly #attempts = new Map<string, Attempts>()
  readonly #starting = new Map<string, Promise<void>>()
  readonly #unstarted: Set<string>

  constructor(supervision: Supervision) {
    this.#supervision = supervision
    this.#unstarted = new Set(supervision.unstarted)
  }

  /** Runs until the signal aborts, `sepiola down` has stopped all daemons, or the data directory is moved or removed. */
  async run(signal: AbortSignal): Promise<'aborted' | 'stopped' | 'moved'> {
    const { dir, states, outlivesDaemons, isResting, onRound } = this.#supervision
    const isDue = roundsUnlessResting(ROUND_MS, isResting)
    while (!signal.aborted) {
      if (isDue()) {
        if (isMoved(dir)) return 'moved'
        const found = settledStates(dir, states)
        if (!outlivesDaemons && found?.every(({ name, state }) => state === 'stopped' || name === DASHBOARD)) return 'stopped'
        if (found) {
          onRound?.(found)
          this.restartFailed(found, performance.now())
        }
      }
      await unless(sleep(Math.ceil(delayToNextTick(performance.now(), ROUND_MS)), undefined, { signal }), 'AbortError')
    }
    return 'aborted'
  }

  /** Starts the daemons that are due. */
  restartFailed(states: readonly DaemonState[], nowMs: number): void {
    const { restarts } = this.#supervision
    for (const state of states) {
      const { name } = state
      if (this.isRestarting(name)) continue
      const attempts = this.#attempts.get(name)
      if (isAlive(state)) {
        this.#unstarted.delete(name)
        if (attempts && nowMs - attempts.lastAtMs >= STABLE_MS) this.#attempts.delete(name)
        continue
      }
      const hasFailed = (state.state === 'dead' || this.#unstarted.has(name)) && !exitedAsRemoved(state)
      if (!hasFailed || (attempts && nowMs - attempts.lastAtMs < attempts.delayMs) || restarts?.holdsBack?.(name)) continue
      if (!this.#unstarted.has(name)) restarts?.onCrash?.(state)
      this.restart(name, nowMs)
    }
  }

  /** Begins to restart a daemon immediately, unless that is in progress. */
  restart(name: string, nowMs = performance.now()): void {
    const { restarts } = this.#supervision
    if (!restarts || this.isRestarting(name)) return
    this.#starting.set(
      name,
      this.#attempt(restarts, name, nowMs).finally(() => this.#starting.delete(name)),
    )
  }

  isRestarting(name: string): boolean {
    return this.#starting.has(name)
  }

  /** Waits for the restarts in progress, whatever their result. */
  async settle(): Promise<void> {
    await allEnded(this.#starting.values())
  }

  async #attempt(restarts: RestartPolicy, name: string, nowMs: number): Promise<void> {
    const before = this.#attempts.get(name)
    const delayMs = before ? Math.min(before.delayMs * 2, restarts.delay.maxMs) : restarts.delay.firstMs
    const attempts: Attempts = { delayMs, lastAtMs: nowMs, problem: undefined }
    this.#attempts.set(name, attempts)
    try {
      await restarts.start(name)
      this.#unstarted.delete(name)
      restarts.onStarted(name)
    } catch (error) {
      attempts.problem = (error as Error).message
      if (restarts.failsSilently) this.#unstarted.add(name)
      await restarts.onFailure(name, attempts.problem, attempts.problem !== before?.problem)
    }
  }
}
