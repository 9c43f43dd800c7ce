// Progress events for data movement (`ceph progress`). Each OSD that is marked in or out gets an event that tracks the PGs it moved.
// Recovery for any other reason gets one global event. Every monitor computes the events in memory from the PG reports.
import { type OSDMap, pgKey } from '../../../maps/mod.ts'
import { ageText } from '../common/text.ts'

/** The PG fields that progress tracking needs. */
export interface ProgressView {
  readonly pg: { readonly pool: number; readonly seed: number }
  readonly states: ReadonlySet<string>
  readonly report:
    | { readonly reportedEpoch: number; readonly degraded: number; readonly misplaced: number; readonly objects: number }
    | undefined
}
export interface ProgressEvent {
  readonly id: string
  readonly message: string
  /** 0..1. */
  readonly progress: number
  readonly elapsedMs: number
  /** Estimated from the rate so far. Undefined if nothing has moved yet. */
  readonly remainingMs: number | undefined
}

interface TrackedEvent {
  readonly id: string
  readonly message: string
  readonly epoch: number
  /** The keys of the moving PGs, or undefined for all PGs. */
  readonly pgs: ReadonlySet<number> | undefined
  startedMs: number | undefined
  /** The peak number of object replicas to move. */
  total: number
  left: number
}

const EVENTS_MAX = 32
const WORKING = ['recovering', 'recovery_wait', 'backfilling', 'backfill_wait', 'recovery_toofull', 'backfill_toofull']
const GLOBAL = 'global-recovery'

export class Progress {
  #events: TrackedEvent[] = []
  /**
   * Map changes that marked OSDs in or out. The affected PGs are computed lazily, because clients are waiting for the map at commit time.
   */
  #changes: { readonly before: OSDMap; readonly map: OSDMap }[] = []
  #nowMs = 0

  mapChanged(before: OSDMap | undefined, map: OSDMap): void {
    if (!before || before.epoch >= map.epoch || osdsMarkedInOrOut(before, map).length === 0) return
    this.#changes.push({ before, map })
    if (this.#changes.length > EVENTS_MAX) this.#changes.shift()
  }
  #follow(): void {
    for (const { before, map } of this.#changes.splice(0)) this.#begin(before, map)
  }
  /** Starts an event for each OSD that was marked in or out. */
  #begin(before: OSDMap, map: OSDMap): void {
    let pgs: Set<number> | undefined
    for (const id of osdsMarkedInOrOut(before, map)) {
      // If the OSD is marked back in or out, the new event replaces the old one.
      this.#events = this.#events.filter((event) => !event.id.endsWith(`osd.${id}`))
      pgs ??= movedPgs(before, map)
      if (pgs.size === 0) continue
      const message = `Rebalancing after osd.${id} marked ${map.isIn(id) ? 'in' : 'out'}`
      this.#add({ id: `${map.epoch}-osd.${id}`, message, epoch: map.epoch, pgs, startedMs: undefined, total: 0, left: 0 })
    }
  }
  #add(event: TrackedEvent): void {
    this.#events.push(event)
    if (this.#events.length > EVENTS_MAX) this.#events.shift()
  }

  tick(views: readonly ProgressView[], nowMs: number): void {
    this.#nowMs = nowMs
    this.#follow()
    const working = views.filter(({ states }) => WORKING.some((word) => states.has(word)))
    const covered = new Set(this.#events.flatMap(({ pgs }) => [...(pgs ?? [])]))
    const other = working.some(({ pg }) => !covered.has(pgKey(pg.pool, pg.seed)))
    const global = this.#events.find(({ id }) => id === GLOBAL)
    if (!global && other && this.#events.length === 0)
      this.#add({ id: GLOBAL, message: 'Global Recovery Event', epoch: 0, pgs: undefined, startedMs: undefined, total: 0, left: 0 })
    for (const event of this.#events) event.startedMs ??= nowMs
    this.#events = this.#events.filter((event) => this.#measure(event, views, working.length > 0))
  }
  /** Updates an event. Returns false if it is complete. */
  #measure(event: TrackedEvent, views: readonly ProgressView[], working: boolean): boolean {
    let left = 0
    let open = false
    for (const { pg, states, report } of views) {
      if (event.pgs && !event.pgs.has(pgKey(pg.pool, pg.seed))) continue
      if (!report || report.reportedEpoch < event.epoch) {
        // The PG has not reported for this epoch yet. Assume that one replica of each object must move.
        open = true
        left += report?.objects ?? 0
        continue
      }
      left += report.degraded + report.misplaced
      if (!states.has('clean')) open = true
    }
    event.left = left
    event.total = Math.max(event.total, left)
    return event.pgs ? open : working
  }

  get events(): ProgressEvent[] {
    this.#follow()
    return this.#events.map(({ id, message, startedMs, total, left }) => {
      const progress = total > 0 ? 1 - left / total : 0
      const elapsedMs = Math.max(0, this.#nowMs - (startedMs ?? this.#nowMs))
      const remainingMs = progress > 0 && elapsedMs > 0 ? (elapsedMs * (1 - progress)) / progress : undefined
      return { id, message, progress, elapsedMs, remainingMs }
    })
  }
}

const osdsMarkedInOrOut = (before: OSDMap, map: OSDMap): number[] =>
  map.osdsChangedSince(before).filter((id) => before.exists(id) && map.exists(id) && before.isIn(id) !== map.isIn(id))

function movedPgs(before: OSDMap, map: OSDMap): Set<number> {
  const moved = new Set<number>()
  for (const pool of map.pools.values()) {
    if (before.pools.get(pool.id)?.pgNum !== pool.pgNum) continue
    for (const pg of map.pgsOfPool(pool.id)) {
      const [was, is] = [before.pgToUpActing(pg).up, map.pgToUpActing(pg).up]
      if (was.length !== is.length || was.some((osd) => !is.includes(osd))) moved.add(pgKey(pg.pool, pg.seed))
    }
  }
  return moved
}

const BAR_CHARS = 28
/** Returns Ceph's two lines: the message with the elapsed time, and a progress bar with the remaining time. */
export function progressLines({ message, progress, elapsedMs, remainingMs }: ProgressEvent): [string, string] {
  const done = Math.max(0, Math.min(BAR_CHARS, Math.floor(progress * BAR_CHARS)))
  const bar = `[${'='.repeat(done)}${'.'.repeat(BAR_CHARS - done)}]`
  const rest = remainingMs === undefined ? '' : ` (remaining: ${ageText(remainingMs)})`
  return [`${message} (${ageText(elapsedMs)})`, `  ${bar}${rest}`]
}
/** Returns the events by id, as in Ceph's status output. */
export const progressJson = (events: readonly ProgressEvent[]): object =>
  Object.fromEntries(
    events.map((event) => [event.id, { message: progressLines(event).join('\n    '), progress: event.progress, add_to_ceph_s: true }]),
  )
