// N protocol cores on a random scheduler: links that delay, lose on reconnect and partition; disks that forget what was not synced; crashes
// and restarts from the disk alone. Every step checks agreement.
// A monitor's number here is its rank until a value 'members 0,2,3' is committed; then ranks are places in that list.

import { pb } from '../../../proto/mod.ts'
import { assert } from '../../../src/base/mod.ts'
import {
  decodePaxos,
  type Effect,
  encodePaxos,
  INITIAL_STATE,
  NO_RANK,
  type PaxosConfig,
  type PaxosEvent,
  type PaxosMessage,
  PaxosNode,
  type PaxosStorage,
  type PersistedState,
  type PersistWrite,
  type StoreEntry,
} from '../../../src/paxos/mod.ts'

export class Rng {
  #s: number
  constructor(seed: number) {
    this.#s = (seed * 2654435761 + 12345) >>> 0
  }
  next(): number {
    this.#s = (this.#s + 0x6d2b79f5) >>> 0
    let t = this.#s
    t = Math.imul(t ^ (t >>> 15), t | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296
  }
  below(n: number): number {
    return Math.floor(this.next() * n)
  }
  chance(p: number): boolean {
    return this.next() < p
  }
}

/** What one machine has, in memory and on disk: a state and the committed values. */
class Disk implements PaxosStorage {
  state: PersistedState = INITIAL_STATE
  values = new Map<number, Uint8Array>()
  applied: string[] = []
  value(version: number): Uint8Array | undefined {
    return this.values.get(version)
  }
  snapshot(): readonly StoreEntry[] {
    return this.applied.map((text, i) => ({ prefix: 's', key: String(i), value: new TextEncoder().encode(text) }))
  }
  copy(): Disk {
    const disk = new Disk()
    disk.state = this.state
    disk.values = new Map(this.values)
    disk.applied = [...this.applied]
    return disk
  }
  write(w: PersistWrite): void {
    const s = { ...this.state }
    if (w.electionEpoch !== undefined) s.electionEpoch = w.electionEpoch
    if (w.acceptedPn !== undefined) {
      assert(w.acceptedPn >= s.acceptedPn, 'promises do not go back')
      s.acceptedPn = w.acceptedPn
    }
    if (w.lastPn !== undefined) s.lastPn = w.lastPn
    if (w.forgot === false) s.forgot = false
    if (w.pending) s.pending = w.pending
    if (w.replace) {
      this.applied = w.replace.entries.map((e) => new TextDecoder().decode(e.value))
      this.values = new Map(w.replace.values.map((v, i) => [w.replace!.valuesFrom + i, v]))
      s.firstCommitted = w.replace.valuesFrom
      s.lastCommitted = w.replace.valuesFrom + w.replace.values.length - 1
    }
    for (const { version, value } of w.commits ?? []) {
      assert(version === s.lastCommitted + 1, 'no gap on disk')
      this.values.set(version, value)
      this.applied.push(new TextDecoder().decode(value))
      s.lastCommitted = version
    }
    if (s.firstCommitted === 0 && s.lastCommitted > 0) s.firstCommitted = 1
    if (w.firstCommitted !== undefined) {
      s.firstCommitted = w.firstCommitted
      for (const v of this.values.keys()) if (v < w.firstCommitted) this.values.delete(v)
    }
    this.state = s
  }
}

interface Members {
  /** The version that named them. */
  readonly epoch: number
  readonly ids: readonly number[]
}
const MEMBERS = 'members '
/** Plus its number. */
const STRANGER = 1000

interface Mon {
  members: Members
  node: PaxosNode
  up: boolean
  paused: boolean
  life: number
  memory: Disk // visible immediately
  durable: Disk
  writes: { effect: Extract<Effect, { kind: 'persist' }>; startedAt: number; at: number }[]
  /** Returns the duration of a slow disk's next sync. */
  slowDisk?: (() => number) | undefined
  offset: number // its monotonic clock against the world's
}
interface Link {
  queue: { message: PaxosMessage; members: Members; at: number; lifeFrom: number; lifeTo: number }[]
  cut: boolean
  /** Returns the time that a lasting fault adds to a message. The messages behind it wait too. */
  delay?: ((message: PaxosMessage) => number) | undefined
}

export interface FaultRates {
  readonly crash: number
  readonly partition: number
  readonly reset: number
  readonly pause: number
  readonly forget?: number
}

export class PaxosCluster {
  readonly rng: Rng
  readonly count: number
  readonly mons: Mon[] = []
  readonly links: Link[][] = []
  readonly leaseMs: number
  readonly #electionTimeoutMs: number
  /** False for a cluster whose upgrade has not been finalized. */
  watchesLinks = true
  readonly maxVersions: number
  now = 0
  /** Now and then a message takes most of a lease. */
  isRough = true
  /** version -> text, as first committed anywhere. */
  readonly chosen = new Map<number, string>()
  readonly leaders = new Map<string, number>()
  readonly #firstMembers: Members
  /** Acknowledged to a client: version -> text. */
  readonly acknowledged: { version: number; text: string }[] = []
  maxAcknowledged = 0
  reads = 0
  #proposed = 0
  readonly inFlight = new Map<number, { version: number; text: string }>()
  trace: string[] = []

  constructor(
    seed: number,
    count: number,
    options: { maxVersions?: number; members?: number; leaseMs?: number; electionTimeoutMs?: number } = {},
  ) {
    this.leaseMs = options.leaseMs ?? 2000
    this.#electionTimeoutMs = options.electionTimeoutMs ?? 500
    this.#firstMembers = { epoch: 0, ids: Array.from({ length: options.members ?? count }, (_, id) => id) }
    this.rng = new Rng(seed)
    this.count = count
    this.maxVersions = options.maxVersions ?? 20
    for (let a = 0; a < count; a++) this.links.push(Array.from({ length: count }, () => ({ queue: [], cut: false })))
    for (let rank = 0; rank < count; rank++) {
      this.mons.push({
        node: undefined as unknown as PaxosNode,
        members: this.#firstMembers,
        up: false,
        paused: false,
        life: 0,
        memory: new Disk(),
        durable: new Disk(),
        writes: [],
        offset: this.rng.below(1_000_000) + 1,
      })
    }
  }

  start(rank: number): void {
    const mon = this.mons[rank] as Mon
    assert(!mon.up, 'starts once')
    mon.up = true
    mon.paused = false
    mon.life++
    mon.memory = mon.durable.copy()
    mon.writes = []
    mon.members = this.#membersOn(mon.memory)
    const { ids } = mon.members
    const config: PaxosConfig = {
      rank: ids.indexOf(rank),
      count: ids.length,
      leaseMs: this.leaseMs,
      electionTimeoutMs: this.#electionTimeoutMs,
      watchesLinks: this.watchesLinks,
      maxVersions: this.maxVersions,
    }
    const storage: PaxosStorage = { value: (v) => mon.memory.value(v), snapshot: () => mon.memory.snapshot() }
    mon.node = new PaxosNode(config, storage, mon.memory.state, this.#clock(rank))
    this.step(rank, { type: 'start' })
    for (let peer = 0; peer < this.count; peer++) {
      if (peer === rank || !this.mons[peer]!.up || this.link(peer, rank).cut) continue
      if (!this.mons[peer]!.paused) this.step(peer, { type: 'lost', rank, dead: false })
      if (!this.mons[peer]!.paused) this.step(peer, { type: 'connected', rank })
      this.step(rank, { type: 'connected', rank: peer })
    }
  }

  #membersOn({ applied }: Disk): Members {
    const at = applied.findLastIndex((text) => text.startsWith(MEMBERS))
    return at < 0 ? this.#firstMembers : { epoch: at + 1, ids: applied[at]!.slice(MEMBERS.length).split(',').map(Number) }
  }

  #clock(rank: number): number {
    return this.now + this.mons[rank]!.offset
  }

  /** Power loss: of the writes in flight a random prefix is on disk; nothing that was not synced need be. */
  crash(rank: number): void {
    const mon = this.mons[rank] as Mon
    mon.up = false
    this.inFlight.delete(rank)
    const lost = [...this.#unsynced(rank).splice(0), ...mon.writes.map(({ effect }) => effect.write)]
    for (const write of lost.slice(0, this.rng.below(lost.length + 1))) mon.durable.write(write)
    mon.writes = []
    for (let peer = 0; peer < this.count; peer++) {
      this.link(rank, peer).queue = []
      this.link(peer, rank).queue = []
      if (peer !== rank && this.mons[peer]!.up && !this.mons[peer]!.paused && !this.link(peer, rank).cut) {
        this.step(peer, { type: 'lost', rank, dead: true })
      }
    }
  }

  /** Its disk is damaged: what it had promised is lost, and it says so. Never of two at a time. */
  forget(rank: number): void {
    const mon = this.mons[rank] as Mon
    if (this.count < 3 || this.mons.some(({ durable }) => durable.state.forgot)) return
    if (mon.up) this.crash(rank)
    mon.durable = new Disk()
    mon.durable.state = { ...INITIAL_STATE, forgot: true }
  }

  link(from: number, to: number): Link {
    return this.links[from]![to]!
  }

  step(rank: number, event: PaxosEvent): void {
    const mon = this.mons[rank] as Mon
    if (!mon.up) return
    const peer = event.type === 'lost' || event.type === 'connected' ? mon.members.ids.indexOf(event.rank) : undefined
    if (peer === NO_RANK) return
    const effects = mon.node.step(peer === undefined ? event : ({ ...event, rank: peer } as PaxosEvent), this.#clock(rank))
    this.#carryOut(rank, effects)
    if (effects.some((effect) => effect.kind === 'persist' && (effect.write.commits || effect.write.replace))) this.#follow(rank)
  }

  #follow(rank: number): void {
    const mon = this.mons[rank] as Mon
    const members = this.#membersOn(mon.memory)
    if (members.epoch === mon.members.epoch) return
    mon.members = members
    mon.writes = mon.writes.map((write) => ({ ...write, effect: { ...write.effect, whenDurable: [], token: undefined } }))
    this.step(rank, { type: 'members', rank: members.ids.indexOf(rank), count: members.ids.length, dead: [], forgot: false })
  }

  #carryOut(rank: number, effects: readonly Effect[]): void {
    const mon = this.mons[rank] as Mon
    for (const effect of effects) {
      if (effect.kind === 'send') this.#send(rank, effect.to, effect.message)
      else if (effect.kind === 'persist') {
        mon.memory.write(effect.write)
        for (const { version, value } of effect.write.commits ?? []) this.#committed(rank, version, new TextDecoder().decode(value))
        mon.writes.push({ effect, startedAt: this.now, at: effect.sync ? this.#endOfSync(mon) : this.now })
      } else if (effect.kind === 'role' && mon.node.role === 'leader') {
        const reign = `${mon.members.epoch} ${mon.node.epoch}`
        const known = this.leaders.get(reign)
        if (known !== undefined && known !== rank) throw new Error(`epoch ${mon.node.epoch} has two leaders: ${known} and ${rank}`)
        this.leaders.set(reign, rank)
      }
      if (effect.kind === 'role') this.inFlight.delete(rank)
    }
  }

  /** As in the monitor's store, the writes that arrive during a slow sync share the next sync. */
  #endOfSync({ writes, slowDisk }: Mon): number {
    if (!slowDisk) return this.now + 1 + this.rng.below(8)
    const [current = this.now, next] = new Set(writes.filter(({ effect }) => effect.sync).map(({ at }) => at))
    return next ?? Math.max(current, this.now) + slowDisk()
  }

  #committed(rank: number, version: number, text: string): void {
    const chosen = this.chosen.get(version)
    if (chosen !== undefined && chosen !== text) throw new Error(`version ${version}: mon ${rank} committed ${text}, another ${chosen}`)
    this.chosen.set(version, text)
    const mine = this.inFlight.get(rank)
    if (mine?.version === version && this.mons[rank]!.node.role === 'leader') {
      this.inFlight.delete(rank)
      if (mine.text !== text) throw new Error(`version ${version} is not what the leader proposed`)
      this.acknowledged.push({ version, text })
      this.maxAcknowledged = Math.max(this.maxAcknowledged, version)
    }
  }

  #send(from: number, peer: number, message: PaxosMessage): void {
    const { members } = this.mons[from] as Mon
    const to = members.ids[peer] ?? peer - STRANGER
    const link = this.link(from, to)
    if (!this.mons[to]!.up && !link.cut) {
      // Refused: the sender learns it a moment later.
      return
    }
    const wire = pb.MonPaxos.decode(pb.MonPaxos.encode(encodePaxos(message) as pb.MonPaxos))
    const decoded = decodePaxos(wire)
    assert(decoded, 'what is sent can be read')
    const delay = this.isRough && this.rng.chance(0.02) ? this.rng.below(1500) : this.rng.below(10)
    const last = link.queue.at(-1)?.at ?? 0
    link.queue.push({
      message: decoded,
      members,
      at: Math.max(last, this.now + delay + (link.delay?.(message) ?? 0)),
      lifeFrom: this.mons[from]!.life,
      lifeTo: this.mons[to]!.life,
    })
  }

  /** @param members the next ones, in place of a plain value. */
  propose(rank: number, members?: readonly number[]): boolean {
    const mon = this.mons[rank] as Mon
    if (!mon.up || mon.paused || !mon.node.isWriteable) return false
    const text = members ? `${MEMBERS}${members}` : `v${++this.#proposed}`
    this.inFlight.set(rank, { version: mon.node.lastCommitted + 1, text })
    this.step(rank, { type: 'propose', value: new TextEncoder().encode(text) })
    return true
  }

  /** It continues without the other. */
  decideAlone(rank: number): void {
    if (!this.mons[rank]!.paused) this.step(rank, { type: 'decide-alone', value: new TextEncoder().encode(`${MEMBERS}${rank}`) })
  }

  /** A client reads: the answer must be no older than what any client had acknowledged before. */
  read(rank: number): boolean {
    const mon = this.mons[rank] as Mon
    if (!mon.up || mon.paused || !mon.node.isReadable(this.#clock(rank))) return false
    this.reads++
    if (mon.node.lastCommitted < this.maxAcknowledged) {
      throw new Error(
        `stale read on mon ${rank} (${mon.node.role}): ${mon.node.lastCommitted} after ${this.maxAcknowledged} was acknowledged`,
      )
    }
    return true
  }

  /** The next thing that is due anywhere. */
  advance(): void {
    let best = Number.POSITIVE_INFINITY
    const ready: (() => void)[] = []
    const consider = (at: number, run: () => void): void => {
      const due = Math.max(at, this.now)
      if (due < best) {
        best = due
        ready.length = 0
      }
      if (due === best) ready.push(run)
    }
    for (let rank = 0; rank < this.count; rank++) {
      const mon = this.mons[rank] as Mon
      if (!mon.up || mon.paused) continue
      const write = mon.writes[0]
      if (write) consider(write.at, () => this.#writeDone(rank))
      const deadline = mon.node.deadline
      if (deadline !== undefined) consider(deadline - mon.offset, () => this.step(rank, { type: 'tick' }))
      for (let from = 0; from < this.count; from++) {
        const link = this.link(from, rank)
        const head = link.queue[0]
        if (head && !link.cut) consider(head.at, () => this.#deliver(from, rank))
      }
    }
    if (best > this.now + 20) {
      this.now += 20
      return
    }
    this.now = best
    ready[this.rng.below(ready.length)]!()
  }

  #writeDone(rank: number): void {
    const mon = this.mons[rank] as Mon
    const { effect, startedAt } = mon.writes.shift()!
    // An unsynced write is in the disk's cache: modelled as durable only once a later synced one is done.
    if (!effect.sync) {
      this.#unsynced(rank).push(effect.write)
      return
    }
    for (const write of this.#unsynced(rank).splice(0)) mon.durable.write(write)
    mon.durable.write(effect.write)
    this.step(rank, { type: 'synced', tookMs: this.now - startedAt })
    for (const send of effect.whenDurable) this.#send(rank, send.to, send.message)
    if (effect.token !== undefined) this.step(rank, { type: 'persisted', token: effect.token })
  }
  readonly #cache = new Map<string, PersistWrite[]>()
  #unsynced(rank: number): PersistWrite[] {
    const key = `${rank}/${this.mons[rank]!.life}`
    let list = this.#cache.get(key)
    if (!list) this.#cache.set(key, (list = []))
    return list
  }

  #deliver(from: number, to: number): void {
    const { message, members, lifeFrom, lifeTo } = this.link(from, to).queue.shift()!
    if (lifeTo !== this.mons[to]!.life || lifeFrom !== this.mons[from]!.life) return
    const own = this.mons[to]!.members
    if (members.epoch === own.epoch && own.ids.includes(from)) this.step(to, { type: 'message', from: own.ids.indexOf(from), message })
    else this.step(to, { type: 'stranger', from: STRANGER + from, message, isAhead: members.epoch > own.epoch })
  }

  cut(a: number, b: number): void {
    this.link(a, b).cut = true
    this.link(b, a).cut = true
  }
  heal(): void {
    this.isRough = false
    for (const link of this.links.flat()) {
      link.cut = false
      link.delay = undefined
      for (const queued of link.queue) queued.at = Math.min(queued.at, this.now + 1500)
    }
    for (const mon of this.mons) mon.paused = false
  }

  run(forMs: number, each?: () => void): void {
    const until = this.now + forMs
    while (this.now < until) {
      this.advance()
      each?.()
    }
  }

  leader(): number | undefined {
    const rank = this.mons.findIndex((m) => m.up && !m.paused && m.node.isActive)
    return rank < 0 ? undefined : rank
  }

  faults(rates: FaultRates): void {
    const { rng } = this
    const rank = rng.below(this.count)
    const mon = this.mons[rank] as Mon
    if (rng.chance(rates.crash)) {
      if (mon.up) this.crash(rank)
      else this.start(rank)
    }
    if (rng.chance(rates.partition)) {
      if (rng.chance(0.5)) for (const row of this.links) for (const link of row) link.cut = false
      else for (let peer = 0; peer < this.count; peer++) if (peer !== rank && rng.chance(0.7)) this.cut(rank, peer)
    }
    if (rng.chance(rates.pause)) mon.paused = !mon.paused
    if (rates.forget && rng.chance(rates.forget)) this.forget(rank)
    if (rng.chance(rates.reset)) {
      const peer = rng.below(this.count)
      if (peer !== rank && mon.up && this.mons[peer]!.up && !this.link(rank, peer).cut && !mon.paused && !this.mons[peer]!.paused) {
        this.link(rank, peer).queue = []
        this.link(peer, rank).queue = []
        this.step(rank, { type: 'lost', rank: peer, dead: false })
        this.step(peer, { type: 'lost', rank, dead: false })
        this.step(rank, { type: 'connected', rank: peer })
        this.step(peer, { type: 'connected', rank })
      }
    }
  }
}
