// One monitor's protocol core: probing, full store copies for monitors that are too far behind, elections and Paxos. It has no I/O and no
// clock. `step(event, now)` returns the effects to apply, and `deadline` is the latest time for the next 'tick'.
import { assert } from '../base/mod.ts'
import { Elector } from './elector.ts'
import { LeaseMemory } from './lease.ts'
import { LinkWatch } from './link-watch.ts'
import { Paxos } from './paxos.ts'
import type { PaxosDeadline } from './paxos-host.ts'
import { majorityOf } from './quorum.ts'
import { RecoverySource } from './recovery-source.ts'
import { chunkOf, makeCopy, type StoreCopy } from './store-copy.ts'
import { SyncTimes } from './sync-times.ts'
import {
  type Effect,
  NO_RANK,
  type PaxosConfig,
  type PaxosEvent,
  type PaxosMessage,
  type PaxosStorage,
  type PersistedState,
  type PersistWrite,
  type Role,
  type Send,
  type StoreEntry,
  SYNC_BYTES_MAX,
} from './types.ts'

type Deadline = PaxosDeadline | 'election' | 'measure' | 'ping' | 'probe' | 'sync'

/** A monitor that has had no quorum for this many lease periods also uses bad links and slow disks: a poor quorum is better than none. */
const SELECTIVE_LEASES = 3
/** A monitor with a slow disk syncs after this many idle lease periods, so that it notices the disk's recovery. */
const MEASURE_LEASES = 3

interface IncomingCopy {
  readonly provider: number
  readonly cookie: number
  /** True if the provider has everything that this monitor has lost. */
  readonly restores: boolean
  chunk: number
  bytes: number
  readonly entries: StoreEntry[]
  readonly values: Uint8Array[]
}

export class PaxosNode {
  /** Shared with the elector and Paxos, which see membership changes through it. */
  readonly #config: PaxosConfig & { rank: number; count: number }
  readonly #memory: LeaseMemory
  readonly #storage: PaxosStorage
  readonly #elector: Elector
  readonly #paxos: Paxos
  readonly #links: LinkWatch
  readonly #syncs: SyncTimes
  readonly #deadlines = new Map<Deadline, number>()
  readonly #dead = new Set<number>()
  /** The monitors that have answered the current round of probes, and have no leader. */
  readonly #leaderless = new Set<number>()
  /** The latest epoch in the probe replies since the last bootstrap. */
  #knownEpoch = 0
  /** When this monitor started, or last left a quorum. */
  #outSince: number
  readonly #copies = new Map<number, StoreCopy>()
  /** Set while this monitor has lost its promises and must not vote. */
  #recovery: RecoverySource | undefined
  #incoming: IncomingCopy | undefined
  #cookie = 0
  #now: number
  #effects: Effect[] = []
  #role: Role = 'probing'
  #leader: number | undefined
  #quorum: readonly number[] = []
  /** The reason for the last bootstrap, for the log. */
  lastReason = 'start'

  constructor(given: PaxosConfig, storage: PaxosStorage, state: PersistedState, now: number) {
    assert(given.rank >= NO_RANK && given.rank < given.count, 'a rank is below the number of monitors')
    const config = {
      ...given,
      get maxVersions() {
        return given.maxVersions
      },
      get watchesLinks() {
        return given.watchesLinks
      },
    }
    this.#config = config
    this.#memory = new LeaseMemory(config.leaseMs, state.electionEpoch, now)
    this.#syncs = new SyncTimes(config)
    this.#storage = storage
    this.#now = now
    this.#outSince = now
    if (state.forgot) this.#recovery = new RecoverySource(config.rank)
    const node = this
    const common = {
      send: (to: number, message: PaxosMessage): void => void this.#effects.push({ kind: 'send', to, message }),
      persist: (write: PersistWrite, sync: boolean, whenDurable: readonly Send[], token?: number): void =>
        this.#persist(write, sync, whenDurable, token),
      setDeadline: (name: Deadline, at: number | undefined): void => this.#setDeadline(name, at),
      withSyncs: (timeoutMs: number): number => this.#syncs.extend(timeoutMs, this.#now),
      isDead: (rank: number): boolean => this.#dead.has(rank),
      forgetDead: (): void => this.#dead.clear(),
    }
    this.#links = new LinkWatch(config, {
      ...common,
      get now() {
        return node.#now
      },
      syncMs: () => this.#syncs.ownMs(this.#now),
      exchangesLeases: (rank) => (this.#role === 'leader' ? this.#quorum.includes(rank) : rank === this.#leader),
    })
    this.#elector = new Elector(
      config,
      {
        ...common,
        get now() {
          return node.#now
        },
        have: () => this.#paxos.have,
        handicap: () => this.#links.handicap + Number(this.#syncs.lags(this.#now)),
        hears: (rank) => this.#hears(rank),
        onOutdated: (rank, isLate) => this.#onOutdated(rank, isLate),
        onElecting: () => this.#enter('electing'),
        onVictory: (quorum, votes) => {
          this.#enter('leader', config.rank, quorum)
          this.#paxos.lead(votes)
        },
        onDefeat: (leader, quorum) => {
          this.#enter('peon', leader, quorum)
          this.#paxos.follow(leader)
        },
        onBehind: (rank) => this.#startSync(rank),
        bootstrap: (silent) => this.#bootstrap('no election result', silent === undefined ? [] : [silent]),
      },
      state.electionEpoch,
    )
    this.#paxos = new Paxos(
      config,
      storage,
      {
        ...common,
        get now() {
          return node.#now
        },
        get epoch() {
          return node.#elector.epoch
        },
        get quorum() {
          return node.#quorum
        },
        onWriteable: () => void this.#effects.push({ kind: 'writeable' }),
        onReadable: () => void this.#effects.push({ kind: 'readable' }),
        bootstrap: (reason, silent) => this.#bootstrap(reason, silent),
      },
      this.#memory,
      state,
    )
  }

  get config(): PaxosConfig {
    return this.#config
  }
  get role(): Role {
    return this.#role
  }
  get leader(): number | undefined {
    return this.#leader
  }
  get quorum(): readonly number[] {
    return this.#quorum
  }
  get epoch(): number {
    return this.#elector.epoch
  }
  /** The monitors that are not known to be dead, and whose links are not usable. */
  get badLinks(): readonly number[] {
    return this.#links.unusable
  }
  /** The duration of the latest sync, without any pause of this process. */
  get latestSyncMs(): number {
    return this.#syncs.latestMs
  }
  get firstCommitted(): number {
    return this.#paxos.first
  }
  get lastCommitted(): number {
    return this.#paxos.last
  }
  get acceptedPn(): number {
    return this.#paxos.acceptedPn
  }
  /** True on a leader that has completed recovery and has no proposal in flight. */
  get isWriteable(): boolean {
    return this.#paxos.isWriteable
  }
  /** True on a leader that has completed recovery. */
  get isActive(): boolean {
    return this.#paxos.isActive
  }
  /** Returns true if committed state may be served to clients now. */
  isReadable(now: number): boolean {
    return this.#paxos.isReadable(now)
  }
  /** The time at which to step with 'tick'. */
  get deadline(): number | undefined {
    let earliest: number | undefined
    for (const at of this.#deadlines.values()) if (earliest === undefined || at < earliest) earliest = at
    return earliest
  }

  step(event: PaxosEvent, now: number): Effect[] {
    this.#now = Math.max(this.#now, now)
    this.#effects = []
    const { epoch } = this
    this.#handle(event)
    this.#assertInvariants(epoch)
    const effects = this.#effects
    this.#effects = []
    return effects
  }

  /** The invariants that hold after every step. They take constant time. */
  #assertInvariants(epochBefore: number): void {
    assert(this.epoch >= epochBefore, 'the election epoch does not fall')
    this.#paxos.assertRole(this.#role)
    if (this.#role !== 'leader' && this.#role !== 'peon') return
    assert(!this.#elector.isElecting, 'a term has an even epoch')
    assert(this.#quorum.length >= majorityOf(this.config.count), 'a quorum is a majority')
    assert(this.#mayVote(), 'a monitor that has lost its promises is in no quorum')
  }

  #handle(event: PaxosEvent): void {
    switch (event.type) {
      case 'start':
        this.#links.reset()
        this.#bootstrap('start')
        return
      case 'message':
        this.#dead.delete(event.from)
        this.#links.heard(event.from)
        this.#onMessage(event.from, event.message)
        return
      case 'stranger':
        this.#onStranger(event)
        return
      case 'members':
        this.#onMembers(event)
        return
      case 'decide-alone':
        if (this.#mayVote() && this.config.rank === 0) this.#paxos.decideAlone(event.value)
        return
      case 'tick':
        this.#onTick()
        return
      case 'persisted':
        this.#paxos.persisted(event.token)
        return
      case 'synced':
        // A pause of this process says nothing about its disk.
        this.#syncs.synced(Math.max(0, event.tookMs - this.#links.stallMsSince(this.#now - event.tookMs)), this.#now)
        this.#setDeadline('measure', this.#syncs.isSlow ? this.#now + MEASURE_LEASES * this.config.leaseMs : undefined)
        return
      case 'propose':
        this.#paxos.propose(event.value)
        return
      case 'connected':
        this.#onConnected(event.rank)
        return
      case 'lost':
        this.#onLost(event.rank, event.dead)
        return
    }
  }

  #setDeadline(name: Deadline, at: number | undefined): void {
    if (at === undefined) this.#deadlines.delete(name)
    else this.#deadlines.set(name, at)
  }

  #persist(write: PersistWrite, sync: boolean, whenDurable: readonly Send[] = [], token?: number): void {
    if (sync) this.#setDeadline('measure', undefined)
    this.#effects.push({ kind: 'persist', write, sync, whenDurable, token })
  }

  #onTick(): void {
    for (const [name, at] of [...this.#deadlines]) {
      if (at > this.#now || this.#deadlines.get(name) !== at) continue
      this.#deadlines.delete(name)
      if (name === 'election') this.#elector.onDeadline()
      else if (name === 'measure') this.#persist({ electionEpoch: this.epoch }, true)
      else if (name === 'probe') this.#probe()
      else if (name === 'ping') this.#links.onDeadline()
      else if (name === 'sync') this.#bootstrap('the store copy timed out')
      else this.#paxos.onDeadline(name)
    }
  }

  #enter(role: Role, leader?: number, quorum: readonly number[] = []): void {
    if (role !== 'leader' && role !== 'peon') this.#paxos.reset()
    if (role !== 'probing') this.#setDeadline('probe', undefined)
    if (role !== 'synchronizing') {
      this.#setDeadline('sync', undefined)
      this.#incoming = undefined
    }
    if (role !== 'electing') this.#elector.stop()
    if (this.#quorum.length > 0) this.#outSince = this.#now
    // A member may have restarted behind a cut link, and will now get a lease.
    for (const rank of quorum) this.#dead.delete(rank)
    this.#role = role
    this.#leader = leader
    this.#quorum = quorum
    this.#effects.push({ kind: 'role' })
  }

  #mayVote(): boolean {
    return this.#role !== 'synchronizing' && !this.#recovery && this.config.rank !== NO_RANK
  }

  // ---- bad links

  /** Returns true if that monitor's probes and election messages count. */
  #hears(rank: number): boolean {
    const isUsable = this.#links.isUsable(rank)
    if (isUsable && !this.#syncs.isTooSlow(rank)) return true
    if (this.#quorum.length > 0 || !(isUsable || this.#links.answers(rank))) return false
    return (
      !this.#links.reachesMajority || this.#now - this.#outSince > SELECTIVE_LEASES * this.#syncs.extend(this.config.leaseMs, this.#now)
    )
  }

  /** A quorum member catches up without help, but a monitor outside the quorum is asking to join. Only the leader can admit it. */
  #onOutdated(rank: number, isLate: boolean): void {
    if (this.#role !== 'leader' || this.#quorum.includes(rank)) return
    if (isLate) this.#links.votedLate(rank)
    if (this.#hears(rank)) this.#elector.start()
  }

  // ---- membership changes

  #onMembers({ rank, count, dead, forgot }: Extract<PaxosEvent, { type: 'members' }>): void {
    this.#config.rank = rank
    this.#config.count = count
    if (forgot || this.#recovery) this.#recovery = new RecoverySource(rank)
    this.#dead.clear()
    for (const peer of dead) this.#dead.add(peer)
    this.#copies.clear()
    this.#links.reset()
    this.#syncs.renumber()
    this.#memory.clear(this.#now)
    this.#elector.renumber()
    this.#bootstrap('the monitor membership changed')
  }

  #onStranger({ from, message: m, isAhead }: Extract<PaxosEvent, { type: 'stranger' }>): void {
    if (m.op === 'sync-get' || m.op === 'sync-chunk' || m.op === 'sync-gone') this.#onMessage(from, m)
    else if (m.op === 'probe-reply') {
      if (isAhead && m.have.last > this.#paxos.last && this.#role !== 'synchronizing') this.#startSync(from)
    } else if (isAhead) this.#send(from, { op: 'probe', epoch: this.epoch })
    else this.#answerProbe(from)
  }

  // ---- probing

  #bootstrap(reason: string, silent: readonly number[] = []): void {
    this.lastReason = reason
    for (const rank of silent) this.#links.fail(rank)
    this.#enter('probing')
    this.#knownEpoch = 0
    if (this.config.count === 1 && this.#mayVote()) this.#elector.start()
    else this.#probe()
  }

  #probe(): void {
    this.#setDeadline('probe', this.#now + this.config.electionTimeoutMs)
    this.#leaderless.clear()
    for (let to = 0; to < this.config.count; to++) {
      if (to !== this.config.rank) this.#send(to, { op: 'probe', epoch: this.epoch })
    }
  }

  #send(to: number, message: PaxosMessage): void {
    this.#effects.push({ kind: 'send', to, message })
  }

  #answerProbe(to: number): void {
    const { have, isActive: active } = this.#paxos
    this.#send(to, { op: 'probe-reply', epoch: this.epoch, quorum: this.#quorum, have, active, leads: this.#role === 'leader' })
  }

  #onProbeReply(from: number, m: Extract<PaxosMessage, { op: 'probe-reply' }>): void {
    if (this.#role !== 'probing') return
    if (this.config.rank === NO_RANK) {
      if (this.#paxos.last === 0 && m.have.last > 0) this.#startSync(from)
      return
    }
    if (this.#recovery) {
      const leader = this.#recovery.heard(from, m)
      if (leader !== undefined) this.#startSync(leader, true)
      return
    }
    if (m.have.first > this.#paxos.last + 1) {
      this.#startSync(from)
      return
    }
    this.#knownEpoch = Math.max(this.#knownEpoch, m.epoch)
    if (m.quorum.length > 0) this.#leaderless.delete(from)
    else this.#leaderless.add(from)
    // As with Raft's PreVote, a monitor stands only if that deposes no working leader, or if the leader itself lets it join.
    const mayJoin = this.config.watchesLinks ? m.leads : m.quorum.length > 0
    if (mayJoin || this.#leaderless.size + 1 >= majorityOf(this.config.count)) this.#elector.start(this.#knownEpoch)
  }

  #onConnected(rank: number): void {
    this.#dead.delete(rank)
    this.#links.onConnected(rank)
    if (this.#role === 'probing' && !this.#leaderless.has(rank)) this.#send(rank, { op: 'probe', epoch: this.epoch })
    if (this.#role === 'electing') this.#elector.onConnected(rank)
  }

  #onLost(rank: number, dead: boolean): void {
    if (dead) this.#dead.add(rank)
    this.#links.onLost(rank, dead)
    this.#leaderless.delete(rank)
    this.#copies.delete(rank)
    if (this.#role === 'synchronizing' && this.#incoming?.provider === rank) {
      this.#bootstrap('lost the monitor that was providing the store copy')
      return
    }
    if (this.#role === 'leader' && this.#quorum.includes(rank)) {
      this.#bootstrap(`lost rank ${rank}`)
      return
    }
    if (this.#role === 'peon' && this.#leader === rank) {
      this.#bootstrap(`lost the leader, rank ${rank}`)
      return
    }
    if (!dead) return
    if (this.#role === 'electing') this.#elector.onDead()
    if (this.#role === 'leader') this.#paxos.onDead()
  }

  // ---- full copy

  #startSync(provider: number, restores = false): void {
    const behind = provider < this.config.count ? `too far behind rank ${provider}` : 'another monitor has a newer monmap'
    this.lastReason = restores ? `recovering lost state from rank ${provider}` : behind
    this.#enter('synchronizing')
    this.#incoming = { provider, cookie: ++this.#cookie, restores, chunk: 0, bytes: 0, entries: [], values: [] }
    this.#requestChunk()
  }

  #requestChunk(): void {
    const incoming = this.#incoming as IncomingCopy
    this.#setDeadline('sync', this.#now + 4 * this.config.electionTimeoutMs)
    this.#send(incoming.provider, { op: 'sync-get', cookie: incoming.cookie, chunk: incoming.chunk })
  }

  #onSyncGet(from: number, m: Extract<PaxosMessage, { op: 'sync-get' }>): void {
    if (this.#role === 'synchronizing' || (this.#recovery && this.#paxos.last === 0)) {
      this.#send(from, { op: 'sync-gone', cookie: m.cookie })
      return
    }
    if (m.chunk === 0) this.#copies.set(from, makeCopy(this.#storage, this.#paxos.have, m.cookie))
    const copy = this.#copies.get(from)
    if (!copy || copy.cookie !== m.cookie) {
      this.#send(from, { op: 'sync-gone', cookie: m.cookie })
      return
    }
    const { entries, values, end } = chunkOf(copy, m.chunk)
    this.#send(from, {
      op: 'sync-chunk',
      cookie: m.cookie,
      chunk: m.chunk,
      end,
      entries,
      valuesFrom: copy.valuesFrom,
      values,
      have: copy.have,
    })
    if (end) this.#copies.delete(from)
  }

  #onSyncChunk(from: number, m: Extract<PaxosMessage, { op: 'sync-chunk' }>): void {
    const incoming = this.#incoming
    if (!incoming || incoming.provider !== from || incoming.cookie !== m.cookie || incoming.chunk !== m.chunk) return
    for (const entry of m.entries) incoming.bytes += entry.value.length + entry.key.length
    for (const value of m.values) incoming.bytes += value.length
    if (incoming.bytes > SYNC_BYTES_MAX) {
      this.#bootstrap('the store copy exceeds the size limit')
      return
    }
    incoming.entries.push(...m.entries)
    incoming.values.push(...m.values)
    if (!m.end) {
      incoming.chunk++
      this.#requestChunk()
      return
    }
    const recovery = incoming.restores ? this.#recovery : undefined
    if ((recovery || m.have.last > this.#paxos.last) && m.valuesFrom + incoming.values.length - 1 === m.have.last) {
      if (recovery) {
        this.#elector.skipTo(recovery.nextEpoch)
        this.#recovery = undefined
      }
      const replace = { entries: incoming.entries, valuesFrom: m.valuesFrom, values: incoming.values }
      const write: PersistWrite = { electionEpoch: this.epoch, replace, ...(recovery && { forgot: false }) }
      this.#persist(write, true)
      this.#paxos.replaced({ first: m.valuesFrom, last: m.have.last })
    }
    this.#bootstrap('the store copy is complete')
  }

  // ---- messages

  #onMessage(from: number, m: PaxosMessage): void {
    switch (m.op) {
      case 'ping':
      case 'pong':
        this.#syncs.reported(from, m.syncMs, this.#now)
        this.#links.handle(from, m)
        return
      case 'probe':
        this.#leaveIfAbandoned(from, m.epoch)
        if (this.#hears(from)) this.#answerProbe(from)
        return
      case 'probe-reply':
        if (this.#hears(from)) this.#onProbeReply(from, m)
        return
      case 'sync-get':
        this.#onSyncGet(from, m)
        return
      case 'sync-chunk':
        this.#onSyncChunk(from, m)
        return
      case 'sync-gone':
        if (this.#incoming?.cookie === m.cookie) this.#bootstrap('the provider cancelled the store copy')
        return
      case 'propose':
      case 'ack':
        if (!this.#hears(from)) this.#leaveIfAbandoned(from, m.epoch)
        if (this.#mayVote() && this.#hears(from)) this.#elector.handle(from, m)
        return
      case 'victory':
        if (this.#mayVote()) this.#elector.handle(from, m)
        return
      default:
        this.#onPaxos(from, m)
        return
    }
  }

  /** A leader that probes its peon, or takes part in a later election, has ended its term. */
  #leaveIfAbandoned(from: number, epoch: number): void {
    if (this.#role === 'peon' && from === this.#leader && epoch >= this.epoch) this.#bootstrap('the leader has stepped down')
  }

  #onPaxos(
    from: number,
    m: Extract<PaxosMessage, { op: 'collect' | 'last' | 'begin' | 'accept' | 'commit' | 'share' | 'lease' | 'lease-ack' }>,
  ): void {
    if (this.#role === 'probing' || this.#role === 'synchronizing' || m.epoch < this.epoch) return
    if (m.epoch > this.epoch) {
      this.#bootstrap('an election took place without this monitor')
      return
    }
    const paxos = this.#paxos
    switch (m.op) {
      case 'collect':
        paxos.handleCollect(from, m)
        return
      case 'last':
        paxos.handleLast(from, m)
        return
      case 'begin':
        paxos.handleBegin(from, m)
        return
      case 'accept':
        paxos.handleAccept(from, m)
        return
      case 'commit':
        paxos.handleCommit(from, m)
        return
      case 'share':
        paxos.handleShare(from, m)
        return
      case 'lease':
        paxos.handleLease(from, m)
        return
      case 'lease-ack':
        paxos.handleLeaseAck(from, m)
        return
    }
  }
}
