// OSD failure reports. An OSD is considered failed once reporters in enough different subtrees have had no response for the grace period.
export interface FailureReport {
  /** The monotonic time since which the reporter has had no response. */
  readonly sinceMs: number
  readonly reporter: number
}

export class FailureReports {
  readonly #byTarget = new Map<number, Map<number, FailureReport>>()

  /** Keeps the earliest time, so a repeated report does not restart the grace period. */
  add(target: number, reporter: number, sinceMs: number): void {
    let reports = this.#byTarget.get(target)
    if (!reports) this.#byTarget.set(target, (reports = new Map()))
    const known = reports.get(reporter)
    reports.set(reporter, { reporter, sinceMs: Math.min(sinceMs, known?.sinceMs ?? sinceMs) })
  }
  /** Cancels a report, because the reporter has received a response again. */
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

  /** Returns true if reporters in enough different subtrees have had no response for the grace period. */
  hasEnoughReporters(target: number, terms: { nowMs: number; graceMs: number; needed: number; subtreeOf(osd: number): string }): boolean {
    const late = this.of(target).filter(({ sinceMs }) => terms.nowMs - sinceMs >= terms.graceMs)
    return new Set(late.map(({ reporter }) => terms.subtreeOf(reporter))).size >= terms.needed
  }
}

const LAGGARD_MS = 300_000
const LAGGARD_FACTOR_MAX = 4
/** An OSD that returns after more than this many grace periods was really unavailable (paused or partitioned), not just slow. */
const AWAY_GRACES_MAX = 2

/**
 * Tracks OSDs that were marked down for missing heartbeats but returned quickly, like Ceph's mon_osd_adjust_heartbeat_grace. They get a
 * longer grace period for a while, so that they do not flap on an overloaded machine.
 */
export class Laggards {
  readonly #marked = new Map<number, number>()
  readonly #times = new Map<number, number[]>()

  /** Records that the OSD was marked down for missing heartbeats. */
  marked(osd: number, nowMs: number): void {
    this.#marked.set(osd, nowMs)
  }
  /** Records that the same process instance has booted again. */
  returned(osd: number, nowMs: number, graceMs: number): void {
    const markedMs = this.#marked.get(osd)
    this.#marked.delete(osd)
    if (markedMs === undefined || nowMs - markedMs > AWAY_GRACES_MAX * graceMs) return
    this.#times.set(osd, [...this.#recent(osd, nowMs), nowMs].slice(-LAGGARD_FACTOR_MAX))
  }
  /** Returns the multiplier for the OSD's grace period. */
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
