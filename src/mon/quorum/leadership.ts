// The monitor's part in the quorum: since when it is in one or out of it, and whether it leads. Services hear when a reign begins and ends. Monitors
// that were away are told what only memory holds.
import type { Logger } from '../../base/mod.ts'
import type { Clock } from '../../env/mod.ts'
import type { PaxosNode } from '../../paxos/mod.ts'
import type { MonContext, MonService } from '../core/common/service.ts'
import type { Proposals } from '../requests/proposals.ts'

export interface LeadershipHost {
  readonly name: string
  readonly clock: Clock
  readonly node: PaxosNode
  readonly services: readonly MonService[]
  readonly proposals: Proposals
  readonly log: Logger
  context(): MonContext
  /** Names of the monitors in quorum. */
  quorum(): readonly string[]
  /** Whether nothing of the service has ever been committed. */
  isNew(service: string): boolean
  sendMemory(rank: number, service: string, state: Uint8Array): void
  /** Requests that wait for a leader have lost theirs. */
  requestsLostLeader(): void
}

export class Leadership {
  readonly #host: LeadershipHost
  /** The election epoch in which this monitor has begun to lead, if it leads. */
  #epoch: number | undefined
  #quorumSinceMs = 0
  #outSince: number | undefined
  #lastQuorum: readonly number[] = []

  constructor(host: LeadershipHost) {
    this.#host = host
  }

  /** The services have been told that this monitor leads, and not yet that it no longer does. */
  get isLeading(): boolean {
    return this.#epoch !== undefined
  }
  /** Of the election that is over, not of one before it. */
  get isCurrent(): boolean {
    return this.#epoch !== undefined && this.#epoch === this.#host.node.epoch
  }
  /** Wall clock when this quorum formed; 0 when there is none. */
  get quorumSinceMs(): number {
    return this.#quorumSinceMs
  }
  /** Out of quorum since then, on the monotonic clock; undefined: in one. */
  get outSince(): number | undefined {
    return this.#outSince
  }

  start(): void {
    this.#outSince = this.#host.clock.monotonic()
  }

  /** It may come back without its memory before the rest has formed a quorum. */
  lost(peer: number): void {
    this.#lastQuorum = this.#lastQuorum.filter((rank) => rank !== peer)
  }

  /** Ranks mean others now. */
  renumber(): void {
    this.#lastQuorum = []
  }

  onRole(): void {
    const { name, node, log, clock } = this.#host
    const { role, epoch, leader, quorum, lastReason } = node
    log.info({ role, epoch, leader, quorum, reason: lastReason }, `mon.${name} is ${role}`)
    if (this.#epoch !== undefined && (role !== 'leader' || this.#epoch !== epoch)) this.#end()
    this.#host.requestsLostLeader()
    if (quorum.length === 0) {
      this.#outSince ??= clock.monotonic()
      this.#quorumSinceMs = 0
      return
    }
    this.#outSince = undefined
    this.#quorumSinceMs = clock.now()
    this.#shareMemory(quorum.filter((rank) => !this.#lastQuorum.includes(rank) && rank !== node.config.rank))
    this.#lastQuorum = quorum
  }

  #shareMemory(ranks: readonly number[]): void {
    const context = this.#host.context()
    for (const service of this.#host.services) {
      const state = ranks.length > 0 ? service.exportMemory?.(context) : undefined
      if (state) for (const rank of ranks) this.#host.sendMemory(rank, service.name, state)
    }
  }

  begin(): void {
    const { name, node, services, proposals } = this.#host
    this.#epoch = node.epoch
    const context = this.#host.context()
    for (const service of services) {
      service.onElected?.(context)
      if (service.createInitial && this.#host.isNew(service.name)) service.createInitial(context)
    }
    context.clog('info', `mon.${name} is new leader, mons ${this.#host.quorum().join(',')} in quorum (ranks ${node.quorum.join(',')})`)
    proposals.soon()
  }

  #end(): void {
    this.#epoch = undefined
    const context = this.#host.context()
    const failed = this.#host.proposals.end()
    for (const service of this.#host.services) service.onDeposed?.(context)
    for (const waiter of failed) waiter.failed()
  }
}
