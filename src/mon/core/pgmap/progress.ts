// Progress events for data movement (`ceph progress`). Each OSD that is marked in or out gets an event that tracks the PGs it moved.
// Recovery for any other reason gets one global event. Every monitor computes the events in memory from the PG reports.
import type { PgId } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { ageText } from '../common/text.ts'

/** The PG fields that progress tracking needs. */
interface ProgressView {
  readonly states: ReadonlySet<string>
  readonly report:
    | { readonly reportedEpoch: number; readonly degraded: number; readonly misplaced: number; readonly objects: number }
    | undefined
}
export interface ProgressSource {
  groups(): readonly { readonly states: ReadonlySet<string> }[]
  sum(): { readonly degraded: number; readonly misplaced: number }
  view(pg: PgId): ProgressView | undefined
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
  /** The moving PGs, or undefined for all PGs. The events of one epoch share the set. */
  readonly pgs: ReadonlySet<PgId> | undefined
  startedMs: number | undefined
  /** The peak number of object replicas to move. */
  total: number
  left: number
}

/** A map change that marked OSDs in or out. */
interface Change {
  readonly before: OSDMap
  readonly map: OSDMap
  readonly moved: Set<PgId>
}
interface Remainder {
  readonly left: number
  readonly isOpen: boolean
}

const EVENTS_MAX = 32
const WORKING = ['recovering', 'recovery_wait', 'backfilling', 'backfill_wait', 'recovery_toofull', 'backfill_toofull']
const GLOBAL = 'global-recovery'

export class Progress {
  #events: TrackedEvent[] = []
  /** The changes whose moved PGs are still being collected. */
  #changes: Change[] = []
  #nowMs = 0

  mapChanged(before: OSDMap | undefined, map: OSDMap): void {
    if (!before || before.epoch >= map.epoch || osdsMarkedInOrOut(before, map).length === 0) return
    this.#changes.push({ before, map, moved: new Set() })
    if (this.#changes.length > EVENTS_MAX) this.#changes.shift()
  }
  /** @param pg The same object for each call about a PG. @returns the number of placements that were computed. */
  mayHaveMoved(pg: PgId): number {
    for (const { before, map, moved } of this.#changes) {
      if (before.pools.get(pg.pool)?.pgNum !== map.pools.get(pg.pool)?.pgNum) continue
      const [was, is] = [before.pgToUpActing(pg).up, map.pgToUpActing(pg).up]
      if (was.length !== is.length || was.some((osd) => !is.includes(osd))) moved.add(pg)
    }
    return 2 * this.#changes.length
  }
  placedUpTo(epoch: number): void {
    for (const change of this.#changes) if (change.map.epoch <= epoch) this.#begin(change)
    this.#changes = this.#changes.filter(({ map }) => map.epoch > epoch)
  }
  /** Starts an event for each OSD that was marked in or out. */
  #begin({ before, map, moved: pgs }: Change): void {
    for (const id of osdsMarkedInOrOut(before, map)) {
      // If the OSD is marked back in or out, the new event replaces the old one.
      this.#events = this.#events.filter((event) => !event.id.endsWith(`osd.${id}`))
      if (pgs.size === 0) continue
      const message = `Rebalancing after osd.${id} marked ${map.isIn(id) ? 'in' : 'out'}`
      this.#add({ id: `${map.epoch}-osd.${id}`, message, epoch: map.epoch, pgs, startedMs: undefined, total: 0, left: 0 })
    }
  }
  #add(event: TrackedEvent): void {
    this.#events.push(event)
    if (this.#events.length > EVENTS_MAX) this.#events.shift()
  }

  tick(source: ProgressSource, nowMs: number): void {
    this.#nowMs = nowMs
    const isWorking = source.groups().some(({ states }) => WORKING.some((word) => states.has(word)))
    if (isWorking && this.#events.length === 0)
      this.#add({ id: GLOBAL, message: 'Global Recovery Event', epoch: 0, pgs: undefined, startedMs: undefined, total: 0, left: 0 })
    const { degraded, misplaced } = source.sum()
    const remainders = new Map<TrackedEvent['pgs'], Remainder>([[undefined, { left: degraded + misplaced, isOpen: isWorking }]])
    this.#events = this.#events.filter((event) => {
      const remainder = remainders.get(event.pgs) ?? remainderOf(event, source)
      remainders.set(event.pgs, remainder)
      event.startedMs ??= nowMs
      event.left = remainder.left
      event.total = Math.max(event.total, remainder.left)
      return remainder.isOpen
    })
  }

  get events(): ProgressEvent[] {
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

function remainderOf({ pgs, epoch }: TrackedEvent, source: ProgressSource): Remainder {
  let left = 0
  let isOpen = false
  for (const pg of pgs ?? []) {
    const view = source.view(pg)
    if (!view) continue
    const { report, states } = view
    if (!report || report.reportedEpoch < epoch) {
      // The PG has not reported for this epoch yet. Assume that one replica of each object must move.
      isOpen = true
      left += report?.objects ?? 0
      continue
    }
    left += report.degraded + report.misplaced
    if (!states.has('clean')) isOpen = true
  }
  return { left, isOpen }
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
export const progressJson = (events: readonly ProgressEvent[]) =>
  Object.fromEntries(
    events.map((event) => [event.id, { message: progressLines(event).join('\n    '), progress: event.progress, add_to_ceph_s: true }]),
  )
