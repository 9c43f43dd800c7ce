// Paxos as Ceph's monitors use it: a sequence of values, proposed one at a time by the elected leader.
//   leader: collect -> (last from all) -> [re-propose an uncommitted value] -> active; begin -> (accept from all) -> commit
// Every quorum member accepts a value durably (one fsync) before it is committed. The commit has no fsync of its own: after a crash that
// loses it, collect finds the accepted value again.
// The lease rounds of lease.ts are piggybacked on these messages. Accepting a value suspends a peon's lease until the value is committed.
import { assert, equalBytes } from '../base/mod.ts'
import { guardUntil, LeaderLease, type LeaseMemory, leaseRenewMs, PeonLease } from './lease.ts'
import type { PaxosDeadline, PaxosHost } from './paxos-host.ts'
import { majorityOf } from './quorum.ts'
import {
  type GuardReport,
  type PaxosConfig,
  type PaxosMessage,
  type PaxosStorage,
  type PendingValue,
  type PersistedState,
  type Role,
  type Send,
  SHARE_BYTES_MAX,
  type Versions,
} from './types.ts'

type Of<Op extends PaxosMessage['op']> = Extract<PaxosMessage, { op: Op }>

interface LeaderState {
  readonly lease: LeaderLease
  collecting:
    | {
        pn: number
        heard: Set<number>
        peers: Map<number, Versions>
        best: PendingValue | undefined
        guards: { report: GuardReport; at: number }[]
      }
    | undefined
  proposing: { version: number; value: Uint8Array; accepted: Set<number>; token: number; waitsForGuard: boolean } | undefined
  guardUntil: number
  /** True until any value that an earlier term may have committed is committed here. Until then, local state may be too stale to serve. */
  recovering: boolean
}

export class Paxos {
  acceptedPn: number
  lastPn: number
  first: number
  last: number
  pending: PendingValue | undefined
  readonly #config: PaxosConfig
  readonly #storage: PaxosStorage
  readonly #host: PaxosHost
  readonly #memory: LeaseMemory
  #leading: LeaderState | undefined
  #following: { leader: number; lease: PeonLease; updating: boolean; ackedRound: number; guard: GuardReport } | undefined
  #token = 0
  /** The token of the write that, once durable, makes `pending` chosen by this monitor alone. */
  #alone: number | undefined
  #wasReadable = false
  /** The most recently committed values. The storage has them only after that step's effects have been applied. */
  #newest: { readonly from: number; readonly values: readonly Uint8Array[] } = { from: 0, values: [] }

  constructor(config: PaxosConfig, storage: PaxosStorage, host: PaxosHost, memory: LeaseMemory, state: PersistedState) {
    this.#config = config
    this.#storage = storage
    this.#host = host
    this.#memory = memory
    this.acceptedPn = state.acceptedPn
    this.lastPn = state.lastPn
    this.first = state.firstCommitted
    this.last = state.lastCommitted
    this.pending = state.pending
  }

  /** Checks that the state belongs to the monitor's role. */
  assertRole(role: Role): void {
    assert((this.#leading !== undefined) === (role === 'leader'), 'only the elected leader proposes and grants leases')
    assert((this.#following !== undefined) === (role === 'peon'), 'only a peon accepts values and holds a lease')
  }

  get have(): Versions {
    return { first: this.first, last: this.last }
  }

  get isActive(): boolean {
    return this.#leading !== undefined && !this.#leading.recovering
  }

  get isWriteable(): boolean {
    return this.isActive && this.#leading?.proposing === undefined
  }

  isReadable(now: number): boolean {
    if (this.#leading) return !this.#leading.recovering && this.#leading.lease.isValid(now)
    return this.#following !== undefined && !this.#following.updating && this.#following.lease.isValid(now)
  }

  /** Called when this monitor is no longer a leader or peon. */
  reset(): void {
    this.#leading = undefined
    this.#following = undefined
    this.#wasReadable = false
    for (const name of ['collect', 'accept', 'renew', 'guard', 'lease'] as const) this.#host.setDeadline(name, undefined)
  }

  // ---- leader

  lead(votes: ReadonlyMap<number, { stamp: number }>): void {
    this.reset()
    this.#alone = undefined
    const { now, epoch } = this.#host
    const lease = new LeaderLease(this.#config.count, this.#config.leaseMs, now)
    for (const [rank, { stamp }] of votes) if (rank !== this.#config.rank) lease.hear(rank, stamp, now)
    const own = { report: this.#memory.report(this.#outside(), now), at: now }
    this.#memory.leads(epoch, lease)
    this.#leading = { lease, collecting: undefined, proposing: undefined, guardUntil: Number.NEGATIVE_INFINITY, recovering: true }
    this.#collect(0, [own])
  }

  #outside(): number[] {
    const outside: number[] = []
    for (let rank = 0; rank < this.#config.count; rank++)
      if (!this.#host.quorum.includes(rank) && !this.#host.isDead(rank)) outside.push(rank)
    return outside
  }

  #peers(): number[] {
    return this.#host.quorum.filter((rank) => rank !== this.#config.rank)
  }

  #peersNotIn(answered: ReadonlySet<number> | undefined): number[] {
    return this.#peers().filter((rank) => !answered?.has(rank))
  }

  #ownPending(): PendingValue | undefined {
    return this.pending?.version === this.last + 1 ? this.pending : undefined
  }

  #promise(pn: number): void {
    assert(pn >= this.acceptedPn, 'a promise is never withdrawn: the accepted proposal number does not fall')
    this.acceptedPn = pn
  }

  #takePn(atLeastPn: number): number {
    const base = Math.max(this.acceptedPn, this.lastPn, atLeastPn)
    const pn = (Math.floor(base / 100) + 1) * 100 + this.#config.rank
    this.lastPn = pn
    this.#promise(pn)
    return pn
  }

  #collect(atLeastPn: number, guards: { report: GuardReport; at: number }[]): void {
    const leading = this.#leading as LeaderState
    const pn = this.#takePn(atLeastPn)
    leading.collecting = { pn, heard: new Set([this.#config.rank]), peers: new Map(), best: this.#ownPending(), guards }
    leading.lease.beginRound(this.#host.now)
    const whenDurable = this.#peers().map(
      (to): Send => ({
        kind: 'send',
        to,
        message: { op: 'collect', epoch: this.#host.epoch, pn, have: this.have, ...leading.lease.grantFor(to) },
      }),
    )
    this.#host.setDeadline('collect', this.#host.now + this.#silenceMsMax)
    this.#host.persist({ acceptedPn: pn, lastPn: pn }, true, whenDurable)
    this.#recoveredIfAllHeard()
  }

  handleLast(from: number, m: Of<'last'>): void {
    const leading = this.#leading
    const collecting = leading?.collecting
    if (!leading || !collecting || !this.#host.quorum.includes(from)) return
    if (m.have.first > this.last + 1) {
      this.#host.bootstrap('this monitor is too far behind a peon')
      return
    }
    if (m.pn > collecting.pn) {
      this.#collect(m.pn, collecting.guards)
      return
    }
    if (m.pn < collecting.pn || collecting.heard.has(from)) return
    leading.lease.acked(from, m, this.#host.now)
    this.#learn(m.valuesFrom, m.values)
    // The leader is far behind, and the peon has shared only the first batch.
    if (m.have.last > this.last) {
      this.#collect(collecting.pn, collecting.guards)
      return
    }
    collecting.heard.add(from)
    collecting.peers.set(from, m.have)
    collecting.guards.push({ report: m.guard, at: this.#host.now })
    if (m.pending && m.pending.version === this.last + 1 && m.pending.pn > (collecting.best?.pn ?? 0)) collecting.best = m.pending
    this.#recoveredIfAllHeard()
  }

  #recoveredIfAllHeard(): void {
    const leading = this.#leading as LeaderState
    const collecting = leading.collecting
    if (!collecting || collecting.heard.size < this.#host.quorum.length) return
    this.#host.setDeadline('collect', undefined)
    for (const [rank, have] of collecting.peers) this.#shareWith(rank, have.last)
    const [own, ...others] = collecting.guards.map(({ report }) => report.reign)
    if (others.some((last) => last > (own as number))) this.#host.forgetDead()
    leading.guardUntil = guardUntil(collecting.guards)
    // An accepted value for a version before the next one has been committed in the meantime.
    const unfinished = collecting.best?.version === this.last + 1 ? collecting.best : undefined
    leading.collecting = undefined
    if (unfinished) this.propose(unfinished.value)
    else this.#active()
  }

  #active(): void {
    const leading = this.#leading as LeaderState
    leading.recovering = false
    this.#renew()
    this.#noteReadable()
    this.#host.onWriteable()
  }

  /** The lease of the only monitor never expires. */
  #scheduleRenewal(): void {
    const isAlone = this.#peers().length + this.#outside().length === 0
    this.#host.setDeadline('renew', isAlone ? undefined : this.#host.now + leaseRenewMs(this.#config.leaseMs))
  }

  /** Starts a round that only renews the lease. */
  #renew(): void {
    const leading = this.#leading as LeaderState
    leading.lease.beginRound(this.#host.now)
    this.#sendLease()
    this.#scheduleRenewal()
  }

  #sendLease(): void {
    const { lease } = this.#leading as LeaderState
    for (const to of this.#peers()) {
      this.#host.send(to, { op: 'lease', epoch: this.#host.epoch, version: this.last, ...lease.grantFor(to) })
    }
  }

  #shareWith(rank: number, last: number): void {
    let next = last + 1
    while (next <= this.last) {
      const values = this.#valuesFrom(next)
      if (values.length === 0) return // Trimmed. The next lease shows the peon that it needs a full copy.
      this.#host.send(rank, { op: 'share', epoch: this.#host.epoch, valuesFrom: next, values })
      next += values.length
    }
  }

  #valuesFrom(version: number): Uint8Array[] {
    const values: Uint8Array[] = []
    let bytes = 0
    for (let v = version; v <= this.last && bytes < SHARE_BYTES_MAX; v++) {
      const value = this.#newest.values[v - this.#newest.from] ?? this.#storage.value(v)
      if (!value) break
      values.push(value)
      bytes += value.length
    }
    return values
  }

  propose(value: Uint8Array): void {
    const leading = this.#leading
    assert(leading && !leading.collecting && !leading.proposing, 'values are proposed by an active leader, one at a time')
    assert(this.acceptedPn === this.lastPn, 'a leader proposes under the number that it has collected promises for')
    const version = this.last + 1
    const token = ++this.#token
    leading.proposing = { version, value, accepted: new Set(), token, waitsForGuard: false }
    this.pending = { pn: this.acceptedPn, version, value }
    leading.lease.beginRound(this.#host.now)
    this.#host.setDeadline('renew', undefined)
    this.#host.setDeadline('accept', this.#host.now + this.#silenceMsMax)
    // The peers' fsyncs run concurrently with the leader's. That is safe because only acceptance is a promise, not the proposal.
    for (const to of this.#peers()) {
      this.#host.send(to, { op: 'begin', epoch: this.#host.epoch, pn: this.acceptedPn, version, value, ...leading.lease.grantFor(to) })
    }
    this.#host.persist({ pending: this.pending }, true, [], token)
  }

  /**
   * With two monitors, each is in every majority. No value can have been chosen unless this monitor accepted it, and every later leader
   * will find and propose the value that it accepts under a new number. The value is therefore chosen once it is on this monitor's disk.
   */
  decideAlone(value: Uint8Array): void {
    const accepted = this.#ownPending()
    if (this.#config.count !== 2 || this.#leading || this.#following || (accepted && !equalBytes(accepted.value, value))) return
    const pn = this.#takePn(0)
    this.pending = { pn, version: this.last + 1, value }
    this.#alone = ++this.#token
    this.#host.persist({ acceptedPn: pn, lastPn: pn, pending: this.pending }, true, [], this.#alone)
  }

  persisted(token: number): void {
    const alone = token === this.#alone ? this.#ownPending() : undefined
    if (alone) this.#store(alone.version, [alone.value])
    const proposing = this.#leading?.proposing
    if (!proposing || proposing.token !== token) return
    proposing.accepted.add(this.#config.rank)
    this.#commitIfAccepted()
  }

  handleAccept(from: number, m: Of<'accept'>): void {
    const leading = this.#leading
    if (!leading || !this.#host.quorum.includes(from)) return
    if (leading.lease.acked(from, m, this.#host.now)) this.#noteReadable()
    const proposing = leading.proposing
    if (!proposing || m.pn !== this.acceptedPn || m.version !== proposing.version) return
    proposing.accepted.add(from)
    this.#commitIfAccepted()
  }

  /** Waits for the whole quorum, not just a majority. Accepting suspends a peon's lease, so no quorum member serves the previous state. */
  #commitIfAccepted(): void {
    const leading = this.#leading as LeaderState
    const proposing = leading.proposing
    if (!proposing || proposing.accepted.size < this.#host.quorum.length) return
    if (this.#host.now < leading.guardUntil && this.#outside().length > 0) {
      proposing.waitsForGuard = true
      this.#host.setDeadline('accept', undefined)
      this.#host.setDeadline('guard', leading.guardUntil)
      // Keep renewing leases while waiting.
      this.#scheduleRenewal()
      return
    }
    assert(proposing.accepted.size >= majorityOf(this.#config.count), 'a value is committed only after a majority has accepted it')
    assert(proposing.accepted.has(this.#config.rank), "a value is committed only after it is on the leader's disk")
    assert(proposing.version === this.last + 1, 'versions are committed without a gap')
    leading.proposing = undefined
    leading.recovering = false
    this.#host.setDeadline('accept', undefined)
    this.#host.setDeadline('guard', undefined)
    this.#store(proposing.version, [proposing.value])
    for (const to of this.#peers()) {
      this.#host.send(to, {
        op: 'commit',
        epoch: this.#host.epoch,
        pn: this.acceptedPn,
        version: proposing.version,
        ...leading.lease.grantFor(to),
      })
    }
    this.#scheduleRenewal()
    this.#noteReadable()
    this.#host.onWriteable()
  }

  handleLeaseAck(from: number, m: Of<'lease-ack'>): void {
    const leading = this.#leading
    if (!leading || !this.#host.quorum.includes(from)) return
    if (!leading.lease.acked(from, m, this.#host.now)) return
    this.#noteReadable()
    if (!leading.collecting && !leading.proposing) this.#sendLease() // send the confirmation that the peons are waiting for
  }

  onDead(): void {
    if (this.#leading?.proposing?.waitsForGuard) this.#commitIfAccepted()
  }

  // ---- peon

  follow(leader: number): void {
    this.reset()
    this.#alone = undefined
    const guard = this.#memory.report(this.#outside(), this.#host.now)
    // Terms have even epochs. If this monitor has missed one, it must act now: were it to lead next, no report would reveal the gap.
    if (this.#host.epoch > guard.reign + 2) this.#host.forgetDead()
    this.#following = { leader, lease: new PeonLease(this.#config.leaseMs), updating: true, ackedRound: 0, guard }
    this.#expectLeader()
  }

  #expectLeader(): void {
    this.#host.setDeadline('lease', this.#host.now + this.#silenceMsMax)
  }

  #isLeader(from: number): boolean {
    return this.#following?.leader === from
  }

  #answered(): number {
    this.#memory.answered(this.#host.epoch, this.#host.now)
    return this.#host.now
  }

  handleCollect(from: number, m: Of<'collect'>): void {
    const following = this.#following
    if (!following || !this.#isLeader(from)) return
    if (m.have.first > this.last + 1) {
      this.#host.bootstrap('this monitor is too far behind the leader')
      return
    }
    this.#expectLeader()
    following.updating = true
    following.lease.granted(m)
    const isPromise = m.pn > this.acceptedPn
    if (isPromise) this.#promise(m.pn)
    const reply: PaxosMessage = {
      op: 'last',
      epoch: this.#host.epoch,
      pn: this.acceptedPn,
      have: this.have,
      pending: this.#ownPending(),
      valuesFrom: m.have.last + 1,
      values: m.have.last < this.last ? this.#valuesFrom(m.have.last + 1) : [],
      guard: following.guard,
      round: m.round,
      stamp: this.#answered(),
    }
    this.#host.persist(isPromise ? { acceptedPn: m.pn } : {}, true, [{ kind: 'send', to: from, message: reply }])
  }

  handleBegin(from: number, m: Of<'begin'>): void {
    const following = this.#following
    if (!following || !this.#isLeader(from)) return
    if (m.pn < this.acceptedPn || m.version !== this.last + 1) return
    this.#expectLeader()
    following.updating = true
    following.lease.granted(m)
    this.#wasReadable = false
    this.#promise(m.pn)
    this.pending = { pn: m.pn, version: m.version, value: m.value }
    const accept: PaxosMessage = {
      op: 'accept',
      epoch: this.#host.epoch,
      pn: m.pn,
      version: m.version,
      round: m.round,
      stamp: this.#answered(),
    }
    this.#host.persist({ acceptedPn: m.pn, pending: this.pending }, true, [{ kind: 'send', to: from, message: accept }])
  }

  handleCommit(from: number, m: Of<'commit'>): void {
    const following = this.#following
    if (!following || !this.#isLeader(from)) return
    if (this.pending?.version !== m.version || this.pending.pn !== m.pn || m.version !== this.last + 1) return
    this.#expectLeader()
    this.#store(m.version, [this.pending.value])
    following.updating = false
    following.lease.granted(m)
    this.#noteReadable()
  }

  handleShare(from: number, m: Of<'share'>): void {
    if (!this.#isLeader(from)) return
    this.#expectLeader()
    this.#learn(m.valuesFrom, m.values)
  }

  handleLease(from: number, m: Of<'lease'>): void {
    const following = this.#following
    if (!following || !this.#isLeader(from)) return
    // The leader sends its values before the lease that refers to them, so the missing values will never arrive.
    if (m.version > this.last) {
      this.#host.bootstrap('the leader has trimmed values that this monitor needs')
      return
    }
    this.#expectLeader()
    // A value accepted from this leader is in flight until its commit arrives.
    following.updating = m.version !== this.last || this.#ownPending()?.pn === this.acceptedPn
    following.lease.granted(m)
    if (m.round > following.ackedRound) {
      following.ackedRound = m.round
      this.#host.send(from, { op: 'lease-ack', epoch: this.#host.epoch, round: m.round, stamp: this.#answered() })
    }
    this.#noteReadable()
  }

  // ---- both

  /** A longer silence of the leader or a peon ends the term. */
  get #silenceMsMax(): number {
    return this.#host.withSyncs(this.#config.leaseMs)
  }

  #noteReadable(): void {
    const readable = this.isReadable(this.#host.now)
    if (readable && !this.#wasReadable) this.#host.onReadable()
    this.#wasReadable = readable
  }

  /** Stores committed values from another monitor, skipping those already committed here. */
  #learn(from: number, values: readonly Uint8Array[]): void {
    if (from > this.last + 1) return
    const fresh = values.slice(this.last + 1 - from)
    if (fresh.length > 0) this.#store(this.last + 1, fresh)
  }

  #store(from: number, values: readonly Uint8Array[]): void {
    assert(from === this.last + 1, 'versions are committed without a gap')
    this.last += values.length
    this.#newest = { from, values }
    const first = Math.max(this.first, this.last - this.#config.maxVersions + 1, 1)
    const commits = values.map((value, i) => ({ version: from + i, value }))
    this.#host.persist(first === this.first ? { commits } : { commits, firstCommitted: first }, false, [])
    this.first = first
  }

  /** Called after a full copy has replaced this monitor's store. This monitor's promises remain in force. */
  replaced(have: Versions): void {
    this.first = have.first
    this.last = have.last
  }

  onDeadline(name: PaxosDeadline): void {
    switch (name) {
      case 'collect':
        this.#host.bootstrap('a peon did not answer collect', this.#peersNotIn(this.#leading?.collecting?.heard))
        return
      case 'accept':
        this.#host.bootstrap('timed out waiting for a peon to accept', this.#peersNotIn(this.#leading?.proposing?.accepted))
        return
      case 'guard':
        this.#commitIfAccepted()
        return
      case 'lease':
        this.#host.bootstrap('no message from the leader within a lease period', this.#following && [this.#following.leader])
        return
      case 'renew': {
        const { lease } = this.#leading as LeaderState
        const silent = this.#peers().filter((rank) => this.#host.now - lease.lastHeardAt(rank) > this.#silenceMsMax)
        if (silent.length > 0) {
          this.#host.bootstrap(`rank ${silent.join(', ')} did not answer the lease`, silent)
          return
        }
        this.#renew()
        return
      }
    }
  }
}
