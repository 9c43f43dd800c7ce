// Leader election. The candidate with the fewest bad links wins, and among equals the lowest rank, as in Ceph's classic strategy. Epochs are
// odd during an election and even during a term.
// Invariant: there is at most one leader per epoch. A monitor changes its vote to a better candidate only in a later epoch, and it persists
// an epoch before it sends any proposal or vote in it.
import { assert } from '../base/mod.ts'
import { majorityOf } from './quorum.ts'
import type { PaxosConfig, PaxosMessage, PersistWrite, Send, Versions } from './types.ts'

type ElectionMessage = Extract<PaxosMessage, { op: 'propose' | 'ack' | 'victory' }>

interface Candidate {
  readonly rank: number
  readonly handicap: number
}
const isBetter = (a: Candidate, b: Candidate): boolean => (a.handicap - b.handicap || a.rank - b.rank) < 0

export interface ElectorHost {
  readonly now: number
  /** How badly this monitor is suited to lead now. Zero if it has no bad link, and its disk does not lag. */
  handicap(): number
  /** Returns false for a monitor that is left out of elections because of its link or its disk. */
  hears(rank: number): boolean
  send(to: number, message: PaxosMessage): void
  persist(write: PersistWrite, sync: boolean, whenDurable: readonly Send[]): void
  setDeadline(name: 'election', at: number | undefined): void
  /** Extends the timeout of a step that waits for syncs, if the disks are slow. */
  withSyncs(timeoutMs: number): number
  have(): Versions
  isDead(rank: number): boolean
  /** Called for a proposal or vote of a past election. `isLate` is true if that election began the current term. */
  onOutdated(rank: number, isLate: boolean): void
  /** Called when an election starts. This monitor is no longer a leader or peon. */
  onElecting(): void
  onVictory(quorum: readonly number[], votes: ReadonlyMap<number, { stamp: number }>): void
  onDefeat(leader: number, quorum: readonly number[]): void
  /** Called when that monitor has trimmed the values that this monitor needs next. */
  onBehind(rank: number): void
  /** Restarts probing for the other monitors. `silent` is a candidate that got this monitor's vote, and did not win in time. */
  bootstrap(silent?: number): void
}

export class Elector {
  epoch: number
  readonly #config: PaxosConfig
  readonly #host: ElectorHost
  #candidate = false
  #votes = new Map<number, { stamp: number }>()
  /** The candidate that this monitor has voted for in this epoch, unless it is itself the candidate. */
  #votedFor: Candidate | undefined
  /** This monitor's handicap when it last stood. It is fixed for that epoch, so that all monitors order the candidates alike. */
  #handicap = 0
  /** The persisted epoch at startup. Votes are not persisted, so an earlier instance may have voted in this epoch. */
  readonly #firstEpoch: number

  constructor(config: PaxosConfig, host: ElectorHost, epoch: number) {
    this.#config = config
    this.#host = host
    this.epoch = epoch
    this.#firstEpoch = epoch
  }

  get isElecting(): boolean {
    return this.epoch % 2 === 1
  }

  /** Restricts this monitor to elections after this epoch, because it may have cast votes in earlier epochs and lost them. */
  skipTo(epoch: number): void {
    this.#moveTo(Math.max(this.epoch, epoch))
  }

  /** Called when ranks are reassigned. Any vote cast in the current epoch becomes void. */
  renumber(): void {
    this.#moveTo(this.epoch + (this.epoch % 2))
  }

  /** Stands for election in a new epoch, which is not before the epoch `known` of another monitor. */
  start(known = 0): void {
    this.#stand(Math.max(this.epoch + (this.isElecting ? 2 : 1), known % 2 === 1 ? known : known + 1))
  }

  stop(): void {
    this.#candidate = false
    this.#votes.clear()
    this.#host.setDeadline('election', undefined)
  }

  handle(from: number, message: ElectionMessage): void {
    if (message.op === 'propose') this.#handlePropose({ rank: from, handicap: message.handicap }, message.epoch, message.have)
    else if (message.op === 'ack') this.#handleAck(from, message.epoch, message.have, message.stamp)
    else this.#handleVictory(from, message.epoch, message.quorum)
  }

  onDeadline(): void {
    if (this.#candidate && this.#votes.size >= majorityOf(this.#config.count)) this.#win()
    else this.#host.bootstrap(this.#votedFor?.rank)
  }

  /** Called when a peer reconnects. It may have missed the proposal. */
  onConnected(rank: number): void {
    if (this.#candidate && !this.#votes.has(rank) && this.#host.hears(rank)) this.#host.send(rank, this.#proposal())
  }

  onDead(): void {
    this.#winIfDecided()
  }

  get #timeoutMs(): number {
    return this.#host.withSyncs(this.#config.electionTimeoutMs)
  }

  #proposal(): PaxosMessage {
    return { op: 'propose', epoch: this.epoch, have: this.#host.have(), handicap: this.#handicap }
  }

  #stand(epoch: number): void {
    assert(epoch % 2 === 1 && epoch >= this.epoch, 'an election is held in an odd epoch that is not past')
    assert(epoch > this.epoch || this.#votedFor === undefined, 'a monitor that has voted for another does not stand in the same epoch')
    this.#moveTo(epoch)
    this.#candidate = true
    this.#votes = new Map([[this.#config.rank, { stamp: 0 }]])
    this.#handicap = this.#host.handicap()
    this.#host.onElecting()
    this.#host.setDeadline('election', this.#host.now + this.#timeoutMs)
    const proposals: Send[] = []
    for (let rank = 0; rank < this.#config.count; rank++) {
      if (rank !== this.#config.rank && this.#host.hears(rank)) proposals.push({ kind: 'send', to: rank, message: this.#proposal() })
    }
    this.#host.persist({ electionEpoch: epoch }, true, proposals)
    this.#winIfDecided()
  }

  #moveTo(epoch: number): void {
    if (epoch === this.epoch) return
    this.epoch = epoch
    this.#votedFor = undefined
    this.#candidate = false
    this.#votes.clear()
  }

  #vote(candidate: Candidate, epoch: number): void {
    this.#moveTo(epoch)
    this.#candidate = false
    this.#votes.clear()
    this.#votedFor = candidate
    this.#host.onElecting()
    // Twice the candidate's timeout, because the candidate may wait that long before it declares victory.
    this.#host.setDeadline('election', this.#host.now + 2 * this.#timeoutMs)
    const ack: PaxosMessage = { op: 'ack', epoch, have: this.#host.have(), stamp: this.#host.now }
    this.#host.persist({ electionEpoch: epoch }, true, [{ kind: 'send', to: candidate.rank, message: ack }])
  }

  #isTooFarAhead(have: Versions): boolean {
    return have.first > this.#host.have().last + 1
  }

  #handlePropose(other: Candidate, epoch: number, have: Versions): void {
    const from = other.rank
    if (epoch % 2 !== 1) return
    if (this.#isTooFarAhead(have)) {
      this.#host.onBehind(from)
      return
    }
    if (epoch < this.epoch) {
      if (!this.isElecting) this.#host.onOutdated(from, epoch + 1 === this.epoch)
      else if (this.#candidate) this.#host.send(from, this.#proposal())
      return
    }
    if (epoch === this.#firstEpoch) {
      this.start()
      return
    }
    if (epoch > this.epoch) this.#moveTo(epoch)
    const self = { rank: this.#config.rank, handicap: this.#candidate ? this.#handicap : this.#host.handicap() }
    if (isBetter(self, other)) {
      if (this.#votedFor === undefined && !this.#candidate) this.#stand(epoch)
      else if (this.#candidate) this.#host.send(from, this.#proposal())
    } else if (this.#votedFor === undefined || this.#votedFor.rank === from) this.#vote(other, epoch)
    else if (isBetter(other, this.#votedFor)) this.#vote(other, epoch + 2)
  }

  #handleAck(from: number, epoch: number, have: Versions, stamp: number): void {
    if (epoch % 2 !== 1) return
    if (epoch < this.epoch) {
      if (!this.isElecting) this.#host.onOutdated(from, epoch + 1 === this.epoch)
      return
    }
    if (this.#isTooFarAhead(have)) {
      this.#host.onBehind(from)
      return
    }
    if (epoch > this.epoch) this.#stand(epoch)
    if (!this.#candidate) return
    this.#votes.set(from, { stamp })
    this.#winIfDecided()
  }

  #winIfDecided(): void {
    if (!this.#candidate || this.#votes.size < majorityOf(this.#config.count)) return
    for (let rank = 0; rank < this.#config.count; rank++) {
      if (!this.#votes.has(rank) && !this.#host.isDead(rank) && this.#host.hears(rank)) return
    }
    this.#win()
  }

  #win(): void {
    const quorum = [...this.#votes.keys()].sort((a, b) => a - b)
    assert(quorum.length >= majorityOf(this.#config.count), 'a leader has a majority')
    const votes = this.#votes
    this.#candidate = false
    this.#votes = new Map()
    this.#votedFor = undefined
    this.epoch++
    this.#host.setDeadline('election', undefined)
    // No fsync is needed. A monitor that loses this epoch still has the preceding odd one, and continues from there to a later epoch.
    this.#host.persist({ electionEpoch: this.epoch }, false, [])
    for (const rank of quorum) if (rank !== this.#config.rank) this.#host.send(rank, { op: 'victory', epoch: this.epoch, quorum })
    this.#host.onVictory(quorum, votes)
  }

  #handleVictory(from: number, epoch: number, quorum: readonly number[]): void {
    if (epoch % 2 !== 0 || epoch <= this.epoch) return
    if (
      epoch !== this.epoch + 1 ||
      this.#votedFor?.rank !== from ||
      !quorum.includes(this.#config.rank) ||
      quorum.length < majorityOf(this.#config.count)
    ) {
      this.#host.bootstrap()
      return
    }
    this.#votedFor = undefined
    this.epoch = epoch
    this.#host.setDeadline('election', undefined)
    this.#host.persist({ electionEpoch: epoch }, false, [])
    this.#host.onDefeat(from, quorum)
  }
}
