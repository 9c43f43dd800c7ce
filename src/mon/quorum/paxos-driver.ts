// The driver for the Paxos core. Applies its effects: messages, writes and a single timer. A message that carries a promise is sent only
// after the promise is durable.
import type { Logger } from '../../base/mod.ts'
import { type Env, sleep, type TimerHandle } from '../../env/mod.ts'
import { type Effect, type PaxosConfig, type PaxosEvent, type PaxosMessage, PaxosNode } from '../../paxos/mod.ts'
import type { MonStore } from '../store/store.ts'

export interface Changes {
  /** The role, leader or quorum has changed. */
  readonly role: boolean
  /** The store has newly committed state. */
  readonly commits: boolean
  /** A lease has been granted or a round has finished, so waiting requests can be retried. */
  readonly canResume: boolean
}

const RARE_LATE_MS = 100
const SLOW_SYNC_LOG_INTERVAL_MS = 60_000

export class PaxosDriver {
  readonly node: PaxosNode
  readonly #env: Env
  readonly #log: Logger
  readonly #store: MonStore
  readonly #send: (to: number, message: PaxosMessage) => void
  readonly #onChanges: (changes: Changes) => void
  readonly #onFatal: (error: Error) => void
  #timer: TimerHandle | undefined
  #timerAt: number | undefined
  #stopped = false
  /** The number of membership changes so far. */
  #numbering = 0
  #slowSyncLoggedAt = Number.NEGATIVE_INFINITY

  constructor(options: {
    env: Env
    log: Logger
    store: MonStore
    config: PaxosConfig
    send: (to: number, message: PaxosMessage) => void
    onChanges: (changes: Changes) => void
    onFatal: (error: Error) => void
  }) {
    this.#env = options.env
    this.#log = options.log
    this.#store = options.store
    this.#send = options.send
    this.#onChanges = options.onChanges
    this.#onFatal = options.onFatal
    this.node = new PaxosNode(options.config, options.store, options.store.paxosState(), options.env.clock.monotonic())
  }

  step(event: PaxosEvent): void {
    if (this.#stopped) return
    if (event.type === 'members') this.#numbering++
    try {
      this.#applyEffects(this.node.step(event, this.#env.clock.monotonic()))
      this.#armTimer()
    } catch (error) {
      // The core has missed a transition, so its state can no longer be trusted.
      this.#onFatal(error as Error)
    }
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
  }

  #applyEffects(effects: readonly Effect[]): void {
    const changes = { role: false, commits: false, canResume: false }
    for (const effect of effects) {
      switch (effect.kind) {
        case 'send':
          this.#send(effect.to, effect.message)
          break
        case 'persist':
          if (effect.write.commits || effect.write.replace) changes.commits = true
          void this.#persist(effect)
          break
        case 'role':
          changes.role = true
          break
        case 'writeable':
        case 'readable':
          changes.canResume = true
          break
      }
    }
    this.#onChanges(changes)
  }

  async #persist(effect: Extract<Effect, { kind: 'persist' }>): Promise<void> {
    const numbering = this.#numbering
    const startedAt = this.#env.clock.monotonic()
    await this.#store.persist(effect.write, effect.sync)
    if (effect.sync) this.#onSynced(startedAt)
    if (this.#env.rare('paxos.durable heard late')) await sleep(this.#env.timers, RARE_LATE_MS)
    if (this.#stopped || numbering !== this.#numbering) return
    for (const { to, message } of effect.whenDurable) this.#send(to, message)
    if (effect.token !== undefined) this.step({ type: 'persisted', token: effect.token })
  }

  #onSynced(startedAt: number): void {
    const now = this.#env.clock.monotonic()
    this.step({ type: 'synced', tookMs: now - startedAt })
    const tookMs = this.node.latestSyncMs
    const { count, leaseMs } = this.node.config
    if (count > 1 && tookMs > leaseMs && now - this.#slowSyncLoggedAt > SLOW_SYNC_LOG_INTERVAL_MS) {
      this.#slowSyncLoggedAt = now
      this.#log.warn({}, `a write to the store took ${Math.round(tookMs)} ms; a slow disk can keep this monitor out of the quorum`)
    }
  }

  #armTimer(): void {
    const at = this.node.deadline
    if (this.#stopped || (at === this.#timerAt && this.#timer)) return
    this.#timer?.cancel()
    this.#timerAt = at
    if (at === undefined) {
      this.#timer = undefined
      return
    }
    this.#timer = this.#env.timers.after(Math.max(0, at - this.#env.clock.monotonic()), () => {
      this.#timer = undefined
      this.step({ type: 'tick' })
    })
  }
}
