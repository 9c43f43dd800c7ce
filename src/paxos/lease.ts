// Read leases based only on durations. They are safe for any message delay and clock offset, provided that clock rates agree within 10%.
//
// The leader numbers its rounds. A round echoes to each peon the latest stamp of that peon's clock that the leader had when it sent the
// round, so the stamp is older than the round. A round is confirmed once a majority has acknowledged it. Confirmed round n allows
//   - the leader to read until (its send time of n) + VALID,
//   - a peon to read until (the stamp echoed in n) + VALID.
// Both leases expire by (the send time of n) + VALID. A later leader's quorum shares a member with the majority that acknowledged n, and
// that member acknowledged before it voted. Leases from an earlier term therefore expire within VALID of the last acknowledgement sent by a
// member of the new quorum. The guard below is that time. Until it has passed, the new leader commits nothing, unless every monitor outside
// its quorum is known to be dead.

import { majorityOf } from './quorum.ts'
import type { Grant, GrantAck, GuardReport } from './types.ts'

const CLOCK_RATE_MARGIN = 1.1
const ROUNDS_KEPT_MAX = 16

export const leaseValidMs = (leaseMs: number): number => leaseMs * 1.5
/** Leases are renewed twice per lease period. VALID is 1.5 periods, so a round trip of up to half a period leaves no gap. */
export const leaseRenewMs = (leaseMs: number): number => leaseMs / 2

export class LeaderLease {
  readonly startedAt: number
  readonly #validMs: number
  readonly #count: number
  readonly #rounds = new Map<number, { sentAt: number; acks: Set<number> }>()
  readonly #heard = new Map<number, { stamp: number; at: number }>()
  #round = 0
  #confirmed = 0
  #until = Number.NEGATIVE_INFINITY

  constructor(count: number, leaseMs: number, now: number) {
    this.startedAt = now
    this.#count = count
    this.#validMs = leaseValidMs(leaseMs)
  }

  /** Records the stamp that came with a vote, before the first round. */
  hear(rank: number, stamp: number, now: number): void {
    this.#heard.set(rank, { stamp, at: now })
  }

  beginRound(now: number): void {
    this.#round++
    this.#rounds.set(this.#round, { sentAt: now, acks: new Set() })
    this.#rounds.delete(this.#round - ROUNDS_KEPT_MAX)
    this.#confirmIfMajority(this.#round)
  }

  grantFor(rank: number): Grant {
    return { round: this.#round, echo: this.#heard.get(rank)?.stamp ?? 0, confirmed: this.#confirmed }
  }

  /** Records an acknowledgement. Returns true if it confirmed a round. */
  acked(rank: number, ack: GrantAck, now: number): boolean {
    this.#heard.set(rank, { stamp: ack.stamp, at: now })
    const round = this.#rounds.get(ack.round)
    if (!round) return false
    round.acks.add(rank)
    return this.#confirmIfMajority(ack.round)
  }

  #confirmIfMajority(number: number): boolean {
    const round = this.#rounds.get(number)
    if (!round || number <= this.#confirmed || round.acks.size + 1 < majorityOf(this.#count)) return false
    this.#confirmed = number
    this.#until = Math.max(this.#until, round.sentAt + this.#validMs)
    for (const old of this.#rounds.keys()) if (old < number) this.#rounds.delete(old)
    return true
  }

  isValid(now: number): boolean {
    return this.#count === 1 || now < this.#until
  }

  lastHeardAt(rank: number): number {
    return this.#heard.get(rank)?.at ?? this.startedAt
  }

  /** Returns the time after which no peon of this term among `ranks` can still hold a lease. */
  outsidersUntil(ranks: readonly number[]): number {
    const spanMs = this.#validMs * CLOCK_RATE_MARGIN
    return Math.max(this.startedAt + spanMs, ...ranks.map((rank) => (this.#heard.get(rank)?.at ?? Number.NEGATIVE_INFINITY) + spanMs))
  }
}

export class PeonLease {
  readonly #validMs: number
  readonly #echoes = new Map<number, number>()
  #until = Number.NEGATIVE_INFINITY

  constructor(leaseMs: number) {
    this.#validMs = leaseValidMs(leaseMs)
  }

  granted(grant: Grant): void {
    if (grant.echo > 0 && !this.#echoes.has(grant.round)) {
      this.#echoes.set(grant.round, grant.echo)
      this.#echoes.delete(grant.round - ROUNDS_KEPT_MAX)
    }
    const echo = this.#echoes.get(grant.confirmed)
    if (echo === undefined) return
    this.#until = Math.max(this.#until, echo + this.#validMs)
    for (const round of this.#echoes.keys()) if (round < grant.confirmed) this.#echoes.delete(round)
  }

  isValid(now: number): boolean {
    return now < this.#until
  }
}

/** One monitor's record of leases that may still be outstanding, which it reports to a new leader. */
export class LeaseMemory {
  readonly #spanMs: number
  #term: number
  #until: number
  #led: LeaderLease | undefined

  /** A new process has no record of its earlier acknowledgements. It must assume that it has just sent one, in its last persisted epoch. */
  constructor(leaseMs: number, persistedEpoch: number, now: number) {
    this.#spanMs = leaseValidMs(leaseMs) * CLOCK_RATE_MARGIN
    this.#term = persistedEpoch + (persistedEpoch % 2)
    this.#until = persistedEpoch === 0 ? now : now + this.#spanMs
  }

  /** No lease survives a membership change. */
  clear(now: number): void {
    this.#term = 0
    this.#until = now
    this.#led = undefined
  }

  answered(term: number, now: number): void {
    this.#term = term
    this.#until = now + this.#spanMs
    this.#led = undefined
  }

  leads(term: number, lease: LeaderLease): void {
    this.#term = term
    this.#led = lease
  }

  report(outside: readonly number[], now: number): GuardReport {
    const until = this.#led ? this.#led.outsidersUntil(outside) : this.#until
    return { reign: this.#term, remainingMs: Math.max(0, until - now), exact: this.#led !== undefined }
  }
}

/**
 * Computes the guard from a whole quorum's reports and their arrival times. The report of the latest term's leader is exact. Without it,
 * the most conservative report applies.
 */
export function guardUntil(reports: readonly { readonly report: GuardReport; readonly at: number }[]): number {
  const latest = Math.max(...reports.map(({ report }) => report.reign))
  const exact = reports.find(({ report }) => report.exact && report.reign === latest)
  const counted = exact ? [exact] : reports
  return Math.max(...counted.map(({ report, at }) => at + report.remainingMs * CLOCK_RATE_MARGIN))
}
