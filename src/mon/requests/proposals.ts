// The leader's proposals. All pending service changes are batched into one Paxos value, one round at a time. Requests wait here until their
// changes are committed.
import type { Env } from '../../env/mod.ts'
import type { PaxosNode } from '../../paxos/mod.ts'
import type { MonContext, MonService } from '../core/common/service.ts'
import { encodeTransaction } from '../store/store.ts'

const RARE_LATE_MS = 50

export interface Waiter {
  committed(): void
  /** Called if the leader's term ends before the commit. */
  failed(): void
}
export interface ProposalsHost {
  readonly env: Env
  readonly node: PaxosNode
  readonly services: readonly MonService[]
  isWriteable(): boolean
  context(): MonContext
  propose(value: Uint8Array): void
  /** Runs a callback so that its failure does not affect other requests. */
  guarded(what: string, run: () => void): void
}

export class Proposals {
  readonly #host: ProposalsHost
  #scheduled = false
  #nextWaiters: Waiter[] = []
  #round: { epoch: number; version: number; waiters: Waiter[] } | undefined

  constructor(host: ProposalsHost) {
    this.#host = host
  }

  hasPending(): boolean {
    return this.#host.services.some((service) => service.hasPending())
  }

  /** Registers a waiter for the currently pending changes. */
  wait(waiter: Waiter): void {
    this.#nextWaiters.push(waiter)
  }

  soon(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    const propose = (): void => {
      this.#scheduled = false
      this.#propose()
    }
    const { env } = this.#host
    if (env.rare('mon.proposed later')) env.timers.after(RARE_LATE_MS, propose)
    else env.timers.soon(propose)
  }

  #propose(): void {
    const { node, services } = this.#host
    if (!this.#host.isWriteable()) return
    const context = this.#host.context()
    const writes = services.flatMap((service) => (service.hasPending() ? service.takePending(context) : []))
    const waiters = this.#nextWaiters
    this.#nextWaiters = []
    if (writes.length === 0) {
      for (const waiter of waiters) waiter.committed()
      return
    }
    this.#round = { epoch: node.epoch, version: node.lastCommitted + 1, waiters }
    this.#host.propose(encodeTransaction(writes))
  }

  /** Notifies the round's waiters once its value is committed. The services must have been refreshed first. */
  settle(): void {
    const round = this.#round
    const { node } = this.#host
    if (!round || node.lastCommitted < round.version || node.epoch !== round.epoch) return
    this.#round = undefined
    for (const waiter of round.waiters) this.#host.guarded('answering', () => waiter.committed())
  }

  /** Called when the leader's term ends. @returns the waiters whose commit was not confirmed. */
  end(): Waiter[] {
    const failed = [...(this.#round?.waiters ?? []), ...this.#nextWaiters]
    this.#round = undefined
    this.#nextWaiters = []
    return failed
  }
}
