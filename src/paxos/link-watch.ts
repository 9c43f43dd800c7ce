// One monitor's judgement of its links to the other monitors. It turns every bad link (one-way, slow, lossy, flapping, or losing large
// packets) into a link that both ends treat as cut, so that elections only have to cope with cut links.
//
//   trusted -- no timely answer for a lease period, or the peer held up a term --> suspect
//   suspect -- timely answers throughout the probation, then to a large ping ----> trusted
//
// The probation grows with each failure, which keeps a flapping link out of use. A link is usable if both ends trust it.
// The judgement only decides whose election messages are heard, and losing a message is always safe.
import { majorityOf } from './quorum.ts'
import type { PaxosConfig, PaxosMessage } from './types.ts'

type LinkMessage = Extract<PaxosMessage, { op: 'ping' | 'pong' }>

/** The probation after a link's second and third failure, and after further failures, in lease periods. */
const PROBATION_LEASES = [2.5, 8]
const PROBATION_LEASES_MAX = 20
/** A link's failures are forgotten after it has been trusted for this many lease periods. */
const MEMORY_LEASES = 75
/** A trusted link carries a large ping once in this many lease periods. */
const LARGE_PING_LEASES = 10
/** On a suspect link, a large ping that took long is followed by a pause of this many lease periods, so that pings do not clog the link. */
const LARGE_PING_PAUSE_LEASES = 4
/** Two events that are at most this many lease periods apart are taken to have the same cause. */
const RECENT_LEASES = 2

export interface LinkWatchHost {
  readonly now: number
  /** Returns true between a leader and its peon, whose leases test the link already. */
  exchangesLeases(rank: number): boolean
  send(to: number, message: PaxosMessage): void
  setDeadline(name: 'ping', at: number | undefined): void
  isDead(rank: number): boolean
  /** The duration of this monitor's slowest recent sync, which pings and pongs carry. */
  syncMs(): number
}

class Link {
  isTrusted = true
  isTrustedByPeer = true
  failures = 0
  /** When the link last became trusted. */
  trustedAt = Number.NEGATIVE_INFINITY
  /** The time of the first ping since the last timely answer. */
  waitingSince: number | undefined
  /** On a suspect link, the start of the current run of timely answers. */
  timelySince: number | undefined
  /** The longest run of timely answers that has ended before the end of a probation. */
  longestRunMs = 0
  /** The time of the last timely answer. */
  answeredAt = Number.NEGATIVE_INFINITY
  heardAt = Number.NEGATIVE_INFINITY
  pingedAt = Number.NEGATIVE_INFINITY
  /** When the next large ping is due. */
  largePingAt = Number.NEGATIVE_INFINITY
  lateVoteAt = Number.NEGATIVE_INFINITY

  get isUsable(): boolean {
    return this.isTrusted && this.isTrustedByPeer
  }

  /** Starts the probation again, because an answer is late. */
  endRun(): void {
    if (this.timelySince !== undefined) this.longestRunMs = Math.max(this.longestRunMs, this.answeredAt - this.timelySince)
    this.timelySince = undefined
  }

  /** A link that has failed during its probation must work for twice as long as it did then. */
  probationMs(leaseMs: number): number {
    if (this.failures <= 1) return 0
    const leases = PROBATION_LEASES[this.failures - 2] ?? PROBATION_LEASES_MAX
    return Math.min(PROBATION_LEASES_MAX * leaseMs, Math.max(leases * leaseMs, 2 * this.longestRunMs))
  }
}

export class LinkWatch {
  readonly #config: PaxosConfig
  readonly #host: LinkWatchHost
  readonly #links = new Map<number, Link>()
  #dueAt = Number.POSITIVE_INFINITY
  /** When this monitor last found that its own process had not run for a while. */
  #stalledAt = Number.NEGATIVE_INFINITY
  #stallMs = 0

  constructor(config: PaxosConfig, host: LinkWatchHost) {
    this.#config = config
    this.#host = host
  }

  /** Trusts every link. Called at the start, and when ranks are reassigned. */
  reset(): void {
    const { rank: own, count } = this.#config
    this.#links.clear()
    for (let rank = 0; rank < count && own >= 0; rank++) if (rank !== own) this.#links.set(rank, new Link())
    this.#schedule()
  }

  /** The peers whose links are not usable, unless they are known to be dead. */
  get unusable(): number[] {
    return this.#running((link) => !link.isUsable)
  }
  /** Returns true if the usable links lead to a majority. */
  get reachesMajority(): boolean {
    return 1 + this.#running((link) => link.isUsable).length >= majorityOf(this.#config.count)
  }
  /**
   * The number of bad links. A link that has just fallen silent counts too, or a monitor would be preferred for being the last to notice an
   * outage. A monitor that could not lead a majority ranks below every monitor that could, and lower still if its suspect links that answer
   * would not help. Otherwise its voters would blame their good links for its defeats, and never get ahead of it.
   */
  get handicap(): number {
    const { now } = this.#host
    const bad = this.#running((link) => !link.isUsable || now - Math.max(link.waitingSince ?? now, link.heardAt) >= this.#timelyMs).length
    if (bad === 0 || this.reachesMajority) return bad
    const { count } = this.#config
    const heard = this.#running((link) => link.isUsable || this.#answers(link)).length
    return bad + (1 + heard >= majorityOf(count) ? count : 2 * count)
  }
  #running(test: (link: Link) => boolean): number[] {
    return [...this.#links].filter(([rank, link]) => !this.#host.isDead(rank) && test(link)).map(([rank]) => rank)
  }
  isUsable(rank: number): boolean {
    return this.#links.get(rank)?.isUsable ?? true
  }

  /** Returns true if the link works at the moment. The old messages that an outage has held back arrive before that. */
  answers(rank: number): boolean {
    const link = this.#links.get(rank)
    return link !== undefined && this.#answers(link)
  }
  #answers({ answeredAt }: Link): boolean {
    return this.#host.now - answeredAt < this.#config.leaseMs
  }

  /** Returns the greatest possible length of this process's latest stall, or zero if it was noticed before that time. */
  stallMsSince(at: number): number {
    this.#noteStall()
    return this.#stalledAt > at ? this.#stallMs : 0
  }

  /** Called for every message from a peer. */
  heard(rank: number): void {
    const link = this.#links.get(rank)
    if (link) link.heardAt = this.#host.now
    this.#noteStall()
  }

  /** Records that a peer has failed to answer in time. */
  fail(rank: number): void {
    const link = this.#links.get(rank)
    if (!link?.isTrusted || !this.#config.watchesLinks) return
    if (this.#host.now - link.trustedAt > MEMORY_LEASES * this.#config.leaseMs) link.failures = 0
    link.failures++
    link.isTrusted = false
    link.answeredAt = Number.NEGATIVE_INFINITY
    link.timelySince = undefined
    link.longestRunMs = 0
    this.#ping(rank, link)
    // Other links may have the same fault, which only a large packet reveals.
    for (const other of this.#links.values()) other.largePingAt = Number.NEGATIVE_INFINITY
  }

  /** Records a vote that arrived after its election was decided. The second in a row is a failure, or elections would never end. */
  votedLate(rank: number): void {
    const link = this.#links.get(rank)
    if (!link) return
    if (this.#isRecent(link.lateVoteAt)) this.fail(rank)
    link.lateVoteAt = this.#host.now
  }

  onConnected(rank: number): void {
    const link = this.#links.get(rank)
    if (link && this.#config.watchesLinks && (!link.isUsable || link.waitingSince !== undefined)) this.#ping(rank, link)
  }

  /** The peer's process has ended, which is no fault of the link. */
  onLost(rank: number, dead: boolean): void {
    const link = this.#links.get(rank)
    if (!link) return
    link.failures = 0
    link.waitingSince = undefined
    if (dead) this.#links.set(rank, new Link())
  }

  onDeadline(): void {
    const { now } = this.#host
    const { leaseMs, watchesLinks } = this.#config
    this.#noteStall()
    this.#schedule()
    if (!watchesLinks) return
    for (const [rank, link] of this.#links) {
      if (this.#host.isDead(rank)) continue
      const waitedMs = now - (link.waitingSince ?? now)
      if (waitedMs >= this.#timelyMs) link.endRun()
      const isQuiet = this.#host.exchangesLeases(rank) && link.isUsable && link.waitingSince === undefined
      if (link.isTrusted && waitedMs >= leaseMs) this.fail(rank)
      else if (!isQuiet || now - link.pingedAt >= leaseMs) this.#ping(rank, link)
    }
  }

  handle(from: number, m: LinkMessage): void {
    const link = this.#links.get(from)
    if (!link) return
    const { now } = this.#host
    link.isTrustedByPeer = m.trusts
    // A busy or paused process explains the silence, so the link gets no probation.
    if (m.stalled || this.#isRecent(this.#stalledAt)) link.failures = 0
    if (m.op === 'ping') {
      this.#host.send(from, { op: 'pong', stamp: m.stamp, isLarge: m.isLarge, ...this.#opinion(link) })
      return
    }
    if (now - m.stamp >= this.#timelyMs) {
      link.endRun()
      // A small ping was answered just before, so the size is the cause.
      if (m.isLarge && m.stamp - link.answeredAt < this.#config.leaseMs && !link.isTrusted)
        link.largePingAt = now + LARGE_PING_PAUSE_LEASES * this.#config.leaseMs
      return
    }
    link.waitingSince = undefined
    link.answeredAt = now
    if (link.isTrusted) return
    link.timelySince ??= now
    if (now - link.timelySince < link.probationMs(this.#config.leaseMs)) return
    if (m.isLarge) {
      link.isTrusted = true
      link.trustedAt = now
    }
    // The next ping tells the peer, or is the large ping that is still missing.
    if (m.isLarge || now >= link.largePingAt) this.#ping(from, link)
  }

  /** A link with a longer round trip cannot carry a vote in time. */
  get #timelyMs(): number {
    return Math.min(this.#config.electionTimeoutMs, this.#config.leaseMs)
  }

  #isRecent(at: number): boolean {
    return this.#host.now - at < RECENT_LEASES * this.#config.leaseMs
  }

  #opinion(link: Link): Pick<LinkMessage, 'trusts' | 'stalled' | 'syncMs'> {
    return { trusts: link.isTrusted, stalled: this.#isRecent(this.#stalledAt), syncMs: this.#host.syncMs() }
  }

  #ping(rank: number, link: Link): void {
    const { now } = this.#host
    const isLarge = link.waitingSince === undefined && now >= link.largePingAt
    if (isLarge) link.largePingAt = now + (link.isTrusted ? LARGE_PING_LEASES : 1) * this.#config.leaseMs
    link.pingedAt = now
    link.waitingSince ??= now
    this.#host.send(rank, { op: 'ping', stamp: now, isLarge, ...this.#opinion(link) })
  }

  get #intervalMs(): number {
    return Math.min(this.#config.electionTimeoutMs, this.#config.leaseMs / 2)
  }

  #schedule(): void {
    const at = this.#links.size > 0 ? this.#host.now + this.#intervalMs : undefined
    this.#dueAt = at ?? Number.POSITIVE_INFINITY
    this.#host.setDeadline('ping', at)
  }

  /** Answers may be waiting to be read after a stall, so the wait for them starts again. */
  #noteStall(): void {
    const { now } = this.#host
    if (now - this.#dueAt < this.#timelyMs / 2) return
    this.#stalledAt = now
    this.#stallMs = now - this.#dueAt + this.#intervalMs
    for (const link of this.#links.values()) if (link.waitingSince !== undefined) link.waitingSince = now
  }
}
