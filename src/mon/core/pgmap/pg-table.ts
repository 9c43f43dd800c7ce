// The table of all PGs, and how it follows the OSDMap. A new map only records which OSDs and pools have changed. A sweep later visits every
// PG in slices, and places again the PGs that depend on a change. CRUSH runs again only for a PG whose draw read a weight that has changed,
// or after a change of the CRUSH map or of the PG's pool.
import type { PgId } from '../../../base/mod.ts'
import { type Draw, drawPg, type OSDMap, PLACEMENT_FIELDS, type Pool, pgKey, pgOfKey } from '../../../maps/mod.ts'
import { SlicedWork, type Slices } from '../common/sliced.ts'
import { type PgEntry, PoolTable } from './pool-table.ts'

/** The costs of a sweep's steps, relative to skipping one PG. A slice takes about 10 ms. */
const COST = { slice: 30_000, check: 2, draw: 100, place: 10 }
const OVERRIDES = ['pgTemp', 'primaryTemp', 'pgUpmap', 'pgUpmapItems'] as const
const SERVING_FIELDS = ['up', 'upFrom', 'primaryAffinity', 'weight'] as const

export interface PlacementObserver {
  /** Called for at least every PG that a map has moved. @returns the number of times that the observer ran CRUSH. */
  mayHaveMoved(pg: PgId): number
  /** Called when `mayHaveMoved` has been called for all maps up to this epoch. */
  placedUpTo(epoch: number): void
}

export class PgTable {
  readonly #observer: PlacementObserver
  #map: OSDMap | undefined
  /** Sorted by id. */
  #pools = new Map<number, PoolTable>()
  readonly #pgsByOsd = new Map<number, number>()
  /** Increases with every map that may change a PG's placement or state. */
  #generation = 0
  /** By OSD: the last generation that changed how it serves, and the last that changed its weight. */
  readonly #changedAt = new Map<number, number>()
  readonly #reweighedAt = new Map<number, number>()
  /** The generation and the epoch at which the last complete sweep began. */
  #swept = { generation: 0, epoch: 0 }
  #sweep: SlicedWork | undefined

  constructor(observer: PlacementObserver) {
    this.#observer = observer
  }

  get pools(): ReadonlyMap<number, PoolTable> {
    return this.#pools
  }
  get generation(): number {
    return this.#generation
  }
  /** True if every PG is placed as in the newest map. */
  get isCurrent(): boolean {
    return this.#swept.generation === this.#generation
  }
  /** Every PG is placed as in this epoch or a later one. */
  get placedEpoch(): number {
    return this.isCurrent ? (this.#map?.epoch ?? 0) : this.#swept.epoch
  }
  get sweep(): SlicedWork | undefined {
    return this.#sweep
  }
  pgsOn(osd: number): number {
    return this.#pgsByOsd.get(osd) ?? 0
  }

  /** Returns a PG's draw in the newest map, or undefined if CRUSH would have to run. */
  drawOf({ pool, seed }: PgId): Draw | undefined {
    const table = this.#pools.get(pool)
    const entry = table?.find(seed)
    return table && entry && this.#validDraw(table, entry, entry.generation)
  }
  #validDraw({ redrawnAt }: PoolTable, { draw }: PgEntry, placedAt: number): Draw | undefined {
    return draw && redrawnAt <= placedAt && !hasLater(this.#reweighedAt, draw.weighed, placedAt) ? draw : undefined
  }

  /** Takes time in proportion to the map's changes and overrides. */
  follow(map: OSDMap): void {
    const before = this.#map
    const [wasCurrent, next] = [this.isCurrent, this.#generation + 1]
    this.#map = map
    const changes = [this.#followPools(before, map, next), this.#followOsds(before, map, next), this.#followOverrides(before, map)]
    if (!changes.includes(true)) return
    if (wasCurrent) this.#swept.epoch = before?.epoch ?? 0
    this.#generation = next
  }
  #followPools(before: OSDMap | undefined, map: OSDMap, next: number): boolean {
    if (before?.pools === map.pools && before.crush === map.crush) return false
    for (const table of this.#pools.values()) if (!map.pools.has(table.id)) table.resize(0)
    const ids = [...map.pools.keys()].sort((a, b) => a - b)
    this.#pools = new Map(ids.map((id) => [id, this.#pools.get(id) ?? new PoolTable(id, this.#pgsByOsd)]))
    let isChanged = false
    for (const table of this.#pools.values()) {
      const [was, is] = [before?.pools.get(table.id), map.pools.get(table.id) as Pool]
      if (table.pgNum !== is.pgNum) table.resize(is.pgNum)
      if (before?.crush !== map.crush || PLACEMENT_FIELDS.some((field) => was?.[field] !== is[field])) table.redrawnAt = next
      if (was?.pgNumEpoch !== is.pgNumEpoch) table.resizedAt = next
      isChanged ||= table.redrawnAt === next || table.resizedAt === next
    }
    return isChanged
  }
  #followOsds(before: OSDMap | undefined, map: OSDMap, next: number): boolean {
    if (!before) return true
    // max_osd decides whether an upmap's missing OSD counts as out.
    let isChanged = before.maxOsd !== map.maxOsd
    for (const id of map.osdsChangedSince(before)) {
      const [was, is] = [before.osd(id), map.osd(id)]
      if (SERVING_FIELDS.every((field) => was?.[field] === is?.[field])) continue
      isChanged = true
      this.#changedAt.set(id, next)
      if (before.weight(id) !== map.weight(id)) this.#reweighedAt.set(id, next)
    }
    return isChanged
  }
  #followOverrides(before: OSDMap | undefined, map: OSDMap): boolean {
    const changed = before ? OVERRIDES.filter((name) => before[name] !== map[name]) : []
    for (const name of changed) {
      for (const key of map[name].keys()) {
        if (before?.[name].has(key)) continue
        const { pool, seed } = pgOfKey(key)
        const entry = this.#pools.get(pool)?.find(seed)
        if (entry) entry.hasOverride = true
      }
    }
    return changed.length > 0
  }

  /** Starts a sweep and runs its first slice, unless the table is current or a sweep is in progress. */
  advance(): void {
    if (!this.isCurrent && this.#sweep?.isDone !== false) this.#sweep = new SlicedWork(this.#visitAll()).step()
  }
  /** Makes the table current in this turn, however long that takes. */
  finish(): void {
    while (!this.isCurrent) {
      this.advance()
      this.#sweep?.finish()
    }
  }

  *#visitAll(): Slices {
    const start = { generation: this.#generation, epoch: this.#map?.epoch ?? 0 }
    let cost = 0
    for (const table of this.#pools.values()) {
      for (let seed = 0; seed < table.pgNum; seed++) {
        cost += this.#visit(table, table.entry(seed))
        if (cost < COST.slice) continue
        yield
        cost = 0
      }
    }
    this.#swept = start
    this.#observer.placedUpTo(this.placedEpoch)
  }
  /** Places a PG as in the newest map. @returns the cost. */
  #visit(table: PoolTable, entry: PgEntry): number {
    const { generation, pg } = entry
    if (generation === this.#generation) return 1
    entry.generation = this.#generation
    const kept = this.#validDraw(table, entry, generation)
    if (kept && !entry.hasOverride && table.resizedAt <= generation && !hasLater(this.#changedAt, kept.chosen, generation))
      return COST.check
    const map = this.#map as OSDMap
    const pool = map.pools.get(table.id) as Pool
    const draw = kept ?? drawPg(map, pool, pg.seed)
    table.setPlacement(entry, draw, map.placeChosen(pool, pg.seed, draw.chosen), map)
    const key = pgKey(pg.pool, pg.seed)
    entry.hasOverride = OVERRIDES.some((name) => map[name].has(key))
    return COST.place + COST.draw * ((kept ? 0 : 1) + this.#observer.mayHaveMoved(pg))
  }
}

function hasLater(generations: ReadonlyMap<number, number>, osds: readonly number[], than: number): boolean {
  for (const osd of osds) if ((generations.get(osd) ?? 0) > than) return true
  return false
}
