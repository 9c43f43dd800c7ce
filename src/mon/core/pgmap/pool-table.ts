// The PGs of one pool: the report, placement and state of each, and totals that every change keeps up to date. No query that a monitor
// makes periodically needs to visit the PGs' objects.
import { type PgId, pgIdString, sameList } from '../../../base/mod.ts'
import type { Draw, OSDMap, UpActing } from '../../../maps/mod.ts'
import { type Correction, correctionOf, countPgs, stateWords } from './pg-state.ts'
import { RunningSums } from './sums.ts'
import type { PgReport, PgState, PgView, StateGroup } from './types.ts'

interface CountedGroup extends StateGroup {
  readonly key: string
  count: number
}
const NOWHERE: UpActing = { up: [], upPrimary: -1, acting: [], actingPrimary: -1 }

export class PgEntry implements PgView {
  readonly pg: PgId
  report: PgReport | undefined = undefined
  placed = NOWHERE
  group: CountedGroup
  correction: Correction = undefined
  /** The time of the map that caused the correction. */
  correctedMs = 0
  /** @internal Undefined until the PG has been placed. */
  draw: Draw | undefined = undefined
  /** The table's generation at which the PG was last placed. */
  generation = 0
  /** True if the PG has a pg_temp, primary_temp or upmap entry, or has had one since it was placed. */
  hasOverride = false

  constructor(pg: PgId, group: CountedGroup) {
    this.pg = pg
    this.group = group
  }
  get id(): string {
    return pgIdString(this.pg)
  }
  get state(): string {
    return this.group.state
  }
  get states(): ReadonlySet<string> {
    return this.group.states
  }
  get sinceMs(): number {
    return Math.max(this.report?.lastChangeMs ?? 0, this.correction ? this.correctedMs : 0)
  }
}

/** Report fields by seed, for minima and thresholds. Reading a column of 65,536 numbers takes about 0.1 ms. */
const COLUMNS = ['lastEpochClean', 'cleanEpoch', 'lastScrubMs', 'lastDeepScrubMs'] as const
type Columns = Record<(typeof COLUMNS)[number], Float64Array>
export type ScrubColumn = 'lastScrubMs' | 'lastDeepScrubMs'

export class PoolTable {
  readonly id: number
  readonly sums = new RunningSums()
  /** The total lengths of the up sets and of the acting sets. */
  readonly members = { up: 0, acting: 0 }
  /** The table's generations at which all PGs last needed a new draw, and a new state. */
  redrawnAt = 0
  resizedAt = 0
  /** Entries are created on demand, because a new pool can have 65,536 PGs. */
  #entries: (PgEntry | undefined)[] = []
  /** The group of each entry again, so that a search for a state reads one array instead of every entry. */
  #groupBySeed: CountedGroup[] = []
  readonly #groups = new Map<string, CountedGroup>()
  readonly #unknown: CountedGroup
  readonly #columns = Object.fromEntries(COLUMNS.map((name) => [name, new Float64Array(0)])) as Columns
  readonly #pgsByOsd: Map<number, number>

  /** @param pgsByOsd The number of PGs that are mapped to each OSD, which all pools update. */
  constructor(id: number, pgsByOsd: Map<number, number>) {
    this.id = id
    this.#pgsByOsd = pgsByOsd
    this.#unknown = this.#groupOf(['unknown'])
  }

  get pgNum(): number {
    return this.#entries.length
  }
  resize(pgNum: number): void {
    for (const entry of this.#entries.slice(pgNum)) {
      if (!entry) continue
      this.sums.replace(entry.report, undefined)
      this.#count(entry.placed, -1)
      this.#regroup(entry, this.#unknown)
    }
    this.#unknown.count += pgNum - this.pgNum
    const kept = this.#entries
    this.#entries = Array.from({ length: pgNum }, (_, seed) => kept[seed])
    this.#groupBySeed = this.#entries.map((entry) => entry?.group ?? this.#unknown)
    for (const name of COLUMNS) {
      const column = new Float64Array(pgNum)
      column.set(this.#columns[name].subarray(0, pgNum))
      this.#columns[name] = column
    }
  }

  /** @param seed Less than `pgNum`. */
  entry(seed: number): PgEntry {
    return (this.#entries[seed] ??= new PgEntry({ pool: this.id, seed }, this.#unknown))
  }
  find(seed: number): PgEntry | undefined {
    return this.#entries[seed]
  }

  setReport(entry: PgEntry, report: PgReport, map: OSDMap): void {
    const before = entry.report
    entry.report = report
    this.sums.replace(before, report)
    const { seed } = entry.pg
    const columns = this.#columns
    columns.lastEpochClean[seed] = report.lastEpochClean
    columns.cleanEpoch[seed] = report.state.includes('clean') ? report.reportedEpoch : 0
    columns.lastScrubMs[seed] = report.scrub?.lastScrubMs ?? 0
    columns.lastDeepScrubMs[seed] = report.scrub?.lastDeepScrubMs ?? 0
    if (entry.draw) this.#updateState(entry, map, before !== undefined && sameList(before.state, report.state))
  }
  /** @internal */
  setPlacement(entry: PgEntry, draw: Draw, placed: UpActing, map: OSDMap): void {
    const wasPlaced = entry.draw !== undefined
    this.#count(entry.placed, -1)
    this.#count(placed, 1)
    entry.draw = draw
    entry.placed = placed
    this.#updateState(entry, map, wasPlaced)
  }
  #count({ up, acting }: UpActing, sign: 1 | -1): void {
    this.members.up += sign * up.length
    this.members.acting += sign * acting.length
    for (const osd of up === acting ? up : new Set([...up, ...acting])) this.#pgsByOsd.set(osd, (this.#pgsByOsd.get(osd) ?? 0) + sign)
  }

  /** @param hasSameWords True if the entry's group was derived from the same reported states. */
  #updateState(entry: PgEntry, map: OSDMap, hasSameWords: boolean): void {
    if (!entry.report) return
    const correction = correctionOf(map, entry.report, entry.placed)
    if (hasSameWords && correction === entry.correction) return
    if (correction !== entry.correction) entry.correctedMs = map.modifiedMs
    entry.correction = correction
    this.#regroup(entry, this.#groupOf(stateWords(entry.report.state, correction)))
  }
  #groupOf(words: readonly string[]): CountedGroup {
    const key = JSON.stringify(words)
    let group = this.#groups.get(key)
    if (!group) this.#groups.set(key, (group = { key, pool: this.id, state: words.join('+'), states: new Set(words), count: 0 }))
    return group
  }
  #regroup(entry: PgEntry, group: CountedGroup): void {
    const former = entry.group
    entry.group = this.#groupBySeed[entry.pg.seed] = group
    group.count++
    if (--former.count === 0 && former !== this.#unknown) this.#groups.delete(former.key)
  }

  // ---- queries

  get groups(): StateGroup[] {
    return [...this.#groups.values()].filter(({ count }) => count > 0)
  }
  /** Appends the PGs that pass a test, in the order of their seeds, until `found` has `limit` items. */
  collect(which: (view: PgView) => boolean, limit: number, found: PgView[]): void {
    for (let seed = 0; seed < this.pgNum && found.length < limit; seed++) {
      const entry = this.entry(seed)
      if (which(entry)) found.push(entry)
    }
  }
  /** Like `collect`, for a test of the state alone. */
  collectInStates(which: (state: PgState) => boolean, limit: number, found: PgView[]): void {
    const groups = this.groups.filter(which)
    const end = Math.min(limit, found.length + countPgs(groups))
    for (let seed = 0; seed < this.pgNum && found.length < end; seed++)
      if (groups.includes(this.#groupBySeed[seed] as CountedGroup)) found.push(this.entry(seed))
  }

  /** See `PgMapService.minLastEpochClean`. */
  minLastEpochClean(margin: number): number {
    const { lastEpochClean, cleanEpoch } = this.#columns
    let floor = Number.POSITIVE_INFINITY
    for (let seed = 0; seed < lastEpochClean.length; seed++) {
      const epoch = lastEpochClean[seed] as number
      if (epoch === 0) return 0
      floor = Math.min(floor, Math.max(epoch, (cleanEpoch[seed] as number) - margin))
    }
    return floor
  }
  /** Counts the PGs that have been scrubbed, but not since `beforeMs`. */
  countScrubbedBefore(name: ScrubColumn, beforeMs: number): number {
    const column = this.#columns[name]
    let count = 0
    for (let seed = 0; seed < column.length; seed++) {
      const lastMs = column[seed] as number
      if (lastMs > 0 && lastMs < beforeMs) count++
    }
    return count
  }
}
