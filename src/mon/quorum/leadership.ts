// The monitor's quorum and leadership state. Notifies the services when this monitor's term as leader begins and ends, and sends in-memory
// state to monitors that rejoin the quorum.
import type { Logger } from '../../base/mod.ts'
import type { Clock } from '../../env/mod.ts'
import type { PaxosNode } from '../../paxos/mod.ts'
import type { MonContext, MonService } from '../core/common/service.ts'
import { SlicedWork, type Slices } from '../core/common/sliced.ts'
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
  /** Returns true if the service has never committed anything. */
  isNew(service: string): boolean
  /** A member may have restarted and joined through the leader, while this monitor still takes it for dead. */
  noteAlive(rank: number): void
  sendMemory(rank: number, service: string, state: Uint8Array): void
  /** Continues a job in the background. It replaces an unfinished job with the same name. */
  background(name: string, work: SlicedWork): void
  /** Called when the leader changes, to requeue forwarded requests. */
  requestsLostLeader(): void
  readonly manager: { elected(): void; deposed(): unknown }
}

export class Leadership {
  readonly #host: LeadershipHost
  /** The election epoch in which this monitor became the leader, or undefined if it is not leading. */
  #epoch: number | undefined
  #quorumSinceMs = 0
  #outSince: number | undefined
  #lastQuorum: readonly number[] = []

  constructor(host: LeadershipHost) {
    this.#host = host
  }

  /** True between the services' `onElected` and `onDeposed` calls. */
  get isLeading(): boolean {
    return this.#epoch !== undefined
  }
  /** True if the term belongs to the latest election epoch. */
  get isCurrent(): boolean {
    return this.#epoch !== undefined && this.#epoch === this.#host.node.epoch
  }
  /** The wall-clock time at which this quorum formed, or 0 if there is no quorum. */
  get quorumSinceMs(): number {
    return this.#quorumSinceMs
  }
  /** The monotonic time at which this monitor left the quorum, or undefined while it is in quorum. */
  get outSince(): number | undefined {
    return this.#outSince
  }

  start(): void {
    this.#outSince = this.#host.clock.monotonic()
  }

  /** A lost peer may restart without its in-memory state before the others form a new quorum, so it must be sent that state again. */
  lost(peer: number): void {
    this.#lastQuorum = this.#lastQuorum.filter((rank) => rank !== peer)
  }

  /** Called when ranks have been reassigned. */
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
    for (const rank of quorum.filter((rank) => !this.#lastQuorum.includes(rank) && rank !== node.config.rank))
      this.#host.background(`the state transfer to rank ${rank}`, new SlicedWork(this.#shareMemory(rank)).step())
    this.#lastQuorum = quorum
  }

  /** Sends small states and the first part of a large state immediately, and each further part in a slice of its own. */
  *#shareMemory(rank: number): Slices {
    const host = this.#host
    host.noteAlive(rank)
    for (const service of host.services) {
      const state = service.exportMemory?.(host.context())
      if (state) host.sendMemory(rank, service.name, state)
    }
    for (const service of host.services) {
      let isFirst = true
      for (const part of service.exportMemoryParts?.() ?? []) {
        if (!isFirst) yield
        isFirst = false
        host.sendMemory(rank, service.name, part)
      }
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
    this.#host.manager.elected()
  }

  #end(): void {
    this.#epoch = undefined
    const context = this.#host.context()
    const failed = this.#host.proposals.end()
    this.#host.manager.deposed()
    for (const service of this.#host.services) service.onDeposed?.(context)
    for (const waiter of failed) waiter.failed()
  }
}
