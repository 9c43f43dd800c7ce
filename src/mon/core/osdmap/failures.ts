// Failure reports of OSDs about one another: believed once reporters of enough different subtrees have heard nothing for the grace.
export interface FailureReport {
  /** Monotonic time since which the reporter has heard nothing. */
  readonly sinceMs: number
  readonly reporter: number
}

export class FailureReports {
  readonly #byTarget = new Map<number, Map<number, FailureReport>>()

  /** The earliest silence counts: a reporter that repeats itself does not start anew. */
  add(target: number, reporter: number, sinceMs: number): void {
    let reports = this.#byTarget.get(target)
    if (!reports) this.#byTarget.set(target, (reports = new Map()))
    const known = reports.get(reporter)
    reports.set(reporter, { reporter, sinceMs: Math.min(sinceMs, known?.sinceMs ?? sinceMs) })
  }
  /** The reporter hears from it again. */
  retract(target: number, reporter: number): boolean {
    const reports = this.#byTarget.get(target)
    const known = reports?.delete(reporter) ?? false
    if (reports?.size === 0) this.#byTarget.delete(target)
    return known
  }
  /** Drops reports about or from OSDs that are not up. */
  keepOnly(isUp: (osd: number) => boolean): void {
    for (const [target, reports] of this.#byTarget) {
      for (const reporter of reports.keys()) if (!isUp(reporter)) reports.delete(reporter)
      if (reports.size === 0 || !isUp(target)) this.#byTarget.delete(target)
    }
  }
  clear(): void {
    this.#byTarget.clear()
  }
  get targets(): number[] {
    return [...this.#byTarget.keys()].sort((a, b) => a - b)
  }
  of(target: number): FailureReport[] {
    return [...(this.#byTarget.get(target)?.values() ?? [])]
  }

  /** Whether reporters of enough different subtrees have been without an answer for the grace. */
  hasEnoughReporters(target: number, terms: { nowMs: number; graceMs: number; needed: number; subtreeOf(osd: number): string }): boolean {
    const late = this.of(target).filter(({ sinceMs }) => terms.nowMs - sinceMs >= terms.graceMs)
    return new Set(late.map(({ reporter }) => terms.subtreeOf(reporter))).size >= terms.needed
  }
}

const LAGGARD_MS = 300_000
const LAGGARD_FACTOR_MAX = 4
/** Who comes back later than this, in graces, was gone indeed: paused, or cut off. */
const AWAY_GRACES_MAX = 2

/**
 * OSDs that were marked down for their silence and were soon there again (after Ceph's mon_osd_adjust_heartbeat_grace): on a machine that starves
 * them, each gets more grace for a while, instead of going down and up again.
 */
export class Laggards {
  readonly #marked = new Map<number, number>()
  readonly #times = new Map<number, number[]>()

  /** It was marked down for its silence. */
  marked(osd: number, nowMs: number): void {
    this.#marked.set(osd, nowMs)
  }
  /** The same life of it is there again. */
  returned(osd: number, nowMs: number, graceMs: number): void {
    const markedMs = this.#marked.get(osd)
    this.#marked.delete(osd)
    if (markedMs === undefined || nowMs - markedMs > AWAY_GRACES_MAX * graceMs) return
    this.#times.set(osd, [...this.#recent(osd, nowMs), nowMs].slice(-LAGGARD_FACTOR_MAX))
  }
  /** By how much its grace is longer. */
  factor(osd: number, nowMs: number): number {
    return Math.min(LAGGARD_FACTOR_MAX, 1 + this.#recent(osd, nowMs).length)
  }
  clear(): void {
    this.#marked.clear()
    this.#times.clear()
  }
  #recent(osd: number, nowMs: number): number[] {
    return (this.#times.get(osd) ?? []).filter((atMs) => nowMs - atMs < LAGGARD_MS)
  }
}
