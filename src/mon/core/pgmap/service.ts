// The PGMap: the PG and disk statistics that OSDs report. Every monitor keeps the latest report of each PG in memory, and derives sums,
// rates and the states of PGs whose reports are older than the map. Nothing is stored. A joining monitor gets the data through
// exportMemory.
import { pb } from '../../../../proto/mod.ts'
import { type Intervals, isIntervals, type PgId, pgIdString } from '../../../base/mod.ts'
import { type OSDMap, pgKey, pgOfKey, type UpActing } from '../../../maps/mod.ts'
import type { Command, DaemonMessage, DaemonReply, MonContext, MonService } from '../common/service.ts'
import { Progress } from './progress.ts'

export type PgReport = ReturnType<typeof pb.PgStat.decode>
export type OsdReport = ReturnType<typeof pb.OsdStat.decode>
/**
 * Returns an OSD's latency with Ceph's field names. Queued writes are readable immediately, so apply latency equals commit latency, as in
 * BlueStore.
 */
export function perfJson({ commitLatencyUs: us }: Pick<OsdReport, 'commitLatencyUs'>) {
  const [ms, ns] = [Math.round(us / 1000), us * 1000]
  return { commit_latency_ms: ms, apply_latency_ms: ms, commit_latency_ns: ns, apply_latency_ns: ns }
}

const PGS_PER_REPORT_MAX = 65_536
const STATES_MAX = 16
/** Reports are accepted for pool ids up to this far beyond the highest id in this monitor's map. */
const POOLS_AHEAD_MAX = 1000
const RATE_SAMPLES_MAX = 11

/** Monotonic counters. */
const counters = ['reads', 'readBytes', 'writes', 'writeBytes', 'recovered', 'recoveredBytes', 'recoveredKeys'] as const
export type Io = Record<(typeof counters)[number], number>
const noIo = (): Io => ({ reads: 0, readBytes: 0, writes: 0, writeBytes: 0, recovered: 0, recoveredBytes: 0, recoveredKeys: 0 })

export interface PgView {
  readonly pg: PgId
  readonly id: string
  /** The states in Ceph's order, joined by +. */
  readonly state: string
  readonly states: ReadonlySet<string>
  readonly placed: UpActing
  /** Undefined if the PG has not been reported. */
  readonly report: PgReport | undefined
  readonly sinceMs: number
}
export interface Sums {
  readonly objects: number
  readonly bytes: number
  /** As of each PG's last deep scrub. */
  readonly omapBytes: number
  readonly omapKeys: number
  readonly degraded: number
  readonly misplaced: number
  readonly unfound: number
  readonly missingOnPrimary: number
  readonly copies: number
}

// The order in which Ceph writes the words of a PG's state.
const STATE_ORDER = [
  'stale',
  'creating',
  'unknown',
  'active',
  'activating',
  'clean',
  'recovery_wait',
  'recovery_toofull',
  'recovering',
  'forced_recovery',
  'down',
  'recovery_unfound',
  'backfill_unfound',
  'undersized',
  'degraded',
  'remapped',
  'premerge',
  'scrubbing',
  'deep',
  'inconsistent',
  'peering',
  'repair',
  'backfill_wait',
  'backfilling',
  'forced_backfill',
  'backfill_toofull',
  'incomplete',
  'peered',
  'snaptrim',
  'snaptrim_wait',
  'snaptrim_error',
  'failed_repair',
  'laggy',
  'wait',
] as const
const stateRank = new Map<string, number>(STATE_ORDER.map((word, i) => [word, i]))
const stateText = (states: Iterable<string>): string =>
  [...states].sort((a, b) => (stateRank.get(a) ?? 99) - (stateRank.get(b) ?? 99)).join('+')

export class PgMapService implements MonService {
  readonly name = 'pgmap'
  readonly messages = ['PgStats'] as const
  readonly everywhere = ['PgStats'] as const
  /** Filled by the command modules. */
  commands: readonly Command[] = []
  readonly #pgs = new Map<number, PgReport>()
  readonly #osds = new Map<number, OsdReport>()
  #map: OSDMap | undefined
  /** Increases with every report. */
  #version = 0
  readonly #io = new Map<number, Io>() // by pool
  readonly #osdIo = new Map<number, Io>() // by primary
  #samples: { atMs: number; io: Map<number, Io>; osdIo: Map<number, Io> }[] = []
  #views: { map: OSDMap; version: number; views: readonly PgView[] } | undefined

  /** The progress of data movement. */
  readonly progress = new Progress()

  get version(): number {
    return this.#version
  }

  refresh(): void {}
  hasPending(): boolean {
    return false
  }
  takePending(): [] {
    return []
  }
  /** Switches to a newer OSDMap, and drops the reports of PGs and OSDs that it no longer has. */
  follow(map: OSDMap): void {
    const before = this.#map
    this.progress.mapChanged(before, map)
    this.#map = map
    if (before?.pools !== map.pools) this.#forgetPgs(map)
    if (!before || map.osdsChangedSince(before).some((id) => map.exists(id) !== before.exists(id))) this.#forgetOsds(map)
    this.#version++
  }
  #forgetOsds(map: OSDMap): void {
    for (const id of this.#osds.keys()) if (id < map.maxOsd && !map.exists(id)) this.#osds.delete(id)
  }
  #forgetPgs(map: OSDMap): void {
    for (const key of this.#pgs.keys()) {
      const { pool, seed } = pgOfKey(key)
      const known = map.pools.get(pool)
      if (known ? seed >= known.pgNum : pool <= map.poolMax) this.#pgs.delete(key)
    }
    for (const pool of this.#io.keys()) if (pool <= map.poolMax && !map.pools.has(pool)) this.#io.delete(pool)
  }

  handle(message: DaemonMessage): readonly DaemonReply[] {
    if (message.type !== 'PgStats') return []
    const { body } = message
    for (const stat of body.pgs.slice(0, PGS_PER_REPORT_MAX)) this.#take(new pb.PgStat(stat) as PgReport)
    if (body.osdStat) this.#osds.set(body.osd, new pb.OsdStat({ ...body.osdStat, osd: body.osd }) as OsdReport)
    this.#version++
    return [{ type: 'PgStatsAck', body: { seq: body.seq } }]
  }
  #take(stat: PgReport): void {
    const { pool, seed } = { pool: stat.pg?.pool ?? 0, seed: stat.pg?.seed ?? 0 }
    const known = this.#map?.pools.get(pool)
    if (known ? seed >= known.pgNum : pool <= (this.#map?.poolMax ?? 0) || pool > (this.#map?.poolMax ?? 0) + POOLS_AHEAD_MAX) return
    if (stat.state.length > STATES_MAX || !isIntervals(stat.purgedSnaps)) return
    const key = pgKey(pool, seed)
    const before = this.#pgs.get(key)
    if (before && !isNewer(stat, before)) return
    this.#pgs.set(key, stat)
    if (before?.actingPrimary !== stat.actingPrimary) return
    const add = (sums: Map<number, Io>, id: number): void => {
      let io = sums.get(id)
      if (!io) sums.set(id, (io = noIo()))
      for (const counter of counters) io[counter] += Math.max(0, stat[counter] - before[counter])
    }
    add(this.#io, pool)
    if (this.#map?.exists(stat.actingPrimary)) add(this.#osdIo, stat.actingPrimary)
  }

  exportMemory(): Uint8Array {
    // A PgStats holds only one OSD's disk statistics, so each OSD gets its own message without PGs.
    const parts = [
      pb.PgStats.encode({ pgs: [...this.#pgs.values()] }),
      ...[...this.#osds.values()].map((osdStat) => pb.PgStats.encode({ osd: osdStat.osd, osdStat })),
    ]
    return pb.PgMapMemory.encode({ reports: parts })
  }
  importMemory(bytes: Uint8Array): void {
    for (const part of pb.PgMapMemory.decode(bytes).reports) {
      const { pgs, osdStat } = pb.PgStats.decode(part)
      for (const stat of pgs) this.#take(new pb.PgStat(stat) as PgReport)
      const known = osdStat && this.#osds.get(osdStat.osd ?? 0)
      if (osdStat && (!known || (osdStat.seq ?? 0) > known.seq)) {
        this.#osds.set(osdStat.osd ?? 0, new pb.OsdStat(osdStat) as OsdReport)
      }
    }
    this.#version++
  }

  tick(context: MonContext): void {
    this.progress.tick(this.views(), context.monotonicMs)
    const copy = (all: Map<number, Io>) => new Map([...all].map(([id, sums]) => [id, { ...sums }]))
    this.#samples.push({ atMs: context.monotonicMs, io: copy(this.#io), osdIo: copy(this.#osdIo) })
    if (this.#samples.length > RATE_SAMPLES_MAX) this.#samples.shift()
  }

  // ---- queries

  report(pg: PgId): PgReport | undefined {
    return this.#pgs.get(pgKey(pg.pool, pg.seed))
  }
  /** Returns the removed snapshots that a PG has reported as trimmed: [first, count, ...]. */
  purgedSnaps(pg: PgId): Intervals {
    const report = this.report(pg)
    // A report from before the last pg_num change describes a different set of objects.
    return report && report.reportedEpoch >= (this.#map?.pools.get(pg.pool)?.pgNumEpoch ?? 0) ? report.purgedSnaps : []
  }
  osdStat(id: number): OsdReport | undefined {
    return this.#osds.get(id)
  }
  /** Disks of the OSDs that are up. */
  osdStatsUp(map: OSDMap): OsdReport[] {
    return [...this.#osds.values()].filter(({ osd }) => map.isUp(osd)).sort((a, b) => a.osd - b.osd)
  }
  /** Disks of the OSDs that are in. */
  osdStatsIn(map: OSDMap): OsdReport[] {
    return [...this.#osds.values()].filter(({ osd }) => map.isIn(osd)).sort((a, b) => a.osd - b.osd)
  }

  poolSum(pool: number): Sums {
    return this.sum((view) => view.pg.pool === pool)
  }
  sum(which: (view: PgView) => boolean = () => true): Sums {
    const total = { objects: 0, bytes: 0, omapBytes: 0, omapKeys: 0, degraded: 0, misplaced: 0, unfound: 0, missingOnPrimary: 0, copies: 0 }
    for (const view of this.views()) {
      if (!view.report || !which(view)) continue
      for (const field of Object.keys(total) as (keyof typeof total)[]) total[field] += view.report[field]
    }
    return total
  }

  /** Returns the I/O rates per second over the recent samples, for one pool or all pools. */
  rates(pool?: number): Io {
    return this.#rates('io', pool)
  }
  /** Returns the I/O rates per second in the PGs whose primary is this OSD. */
  osdRates(osd: number): Io {
    return this.#rates('osdIo', osd)
  }
  #rates(by: 'io' | 'osdIo', wanted: number | undefined): Io {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)]
    const rates = noIo()
    const seconds = first && last ? (last.atMs - first.atMs) / 1000 : 0
    if (!first || !last || seconds <= 0) return rates
    for (const [id, io] of last[by]) {
      if (wanted !== undefined && id !== wanted) continue
      const before = first[by].get(id)
      for (const counter of counters) rates[counter] += Math.max(0, io[counter] - (before?.[counter] ?? 0)) / seconds
    }
    return rates
  }

  /** Every PG of the map, by pool and seed. */
  views(): readonly PgView[] {
    const map = this.#map
    if (!map) return []
    const known = this.#views?.map === map ? this.#views : undefined
    if (known?.version === this.#version) return known.views
    const views: PgView[] = []
    for (const pool of [...map.pools.keys()].sort((a, b) => a - b)) {
      for (const pg of map.pgsOfPool(pool)) {
        const before = known?.views[views.length]
        views.push(before && before.report === this.report(pg) ? before : this.#view(map, pg))
      }
    }
    this.#views = { map, version: this.#version, views }
    return views
  }
  #view(map: OSDMap, pg: PgId): PgView {
    const report = this.report(pg)
    const placed = map.pgToUpActing(pg)
    const states = report ? statesNow(map, report, placed) : new Set(['unknown'])
    return { pg, id: pgIdString(pg), state: stateText(states), states, placed, report, sinceMs: report?.lastChangeMs ?? 0 }
  }

  /**
   * Returns the oldest epoch that any PG needs for its past intervals, or 0 if that is unknown for some PG.
   * @param margin the number of epochs to keep before the last report of a clean PG, because its OSDs may not have stored the newest maps.
   */
  minLastEpochClean(map: OSDMap | undefined, margin: number): number {
    if (!map) return 0
    let floor = map.epoch as number
    for (const pool of map.pools.values()) {
      for (let seed = 0; seed < pool.pgNum; seed++) {
        const report = this.#pgs.get(pgKey(pool.id, seed))
        if (!report?.lastEpochClean) return 0
        const stillClean = report.state.includes('clean') ? report.reportedEpoch - margin : 0
        floor = Math.min(floor, Math.max(report.lastEpochClean, stillClean))
      }
    }
    return floor
  }
}

const isNewer = (a: PgReport, b: PgReport): boolean =>
  a.reportedEpoch > b.reportedEpoch || (a.reportedEpoch === b.reportedEpoch && a.reportedSeq > b.reportedSeq)

const equal = (a: readonly number[], b: readonly number[]): boolean => a.length === b.length && a.every((id, i) => id === b[i])

/**
 * Derives a PG's current states from its last report. The PG is stale if it has no primary, and peering if the report is from an earlier
 * interval.
 */
function statesNow(map: OSDMap, report: PgReport, placed: UpActing): Set<string> {
  const states = new Set(report.state.length > 0 ? report.state : ['unknown'])
  if (placed.acting.length === 0 || placed.actingPrimary < 0) return states.add('stale')
  const restarted = report.acting.some((id) => (map.osd(id)?.upFrom ?? 0) > report.reportedEpoch)
  const asItIs = report.reportedEpoch >= (map.pools.get(report.pg?.pool ?? 0)?.pgNumEpoch ?? 0)
  if (!restarted && asItIs && equal(report.acting, placed.acting) && equal(report.up, placed.up)) return states
  for (const over of [
    'active',
    'clean',
    'activating',
    'peered',
    'recovering',
    'recovery_wait',
    'backfilling',
    'backfill_wait',
    'recovery_toofull',
    'backfill_toofull',
    'scrubbing',
    'deep',
  ])
    states.delete(over)
  return states.add('peering')
}
