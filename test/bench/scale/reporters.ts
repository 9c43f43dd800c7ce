// The periodic reports of a simulated cluster's OSDs: beacons, disk usage, and the statistics of every PG from its primary. Each PG is
// reported as it would be after peering in the OSD's current map.
import type { PgId } from '../../../src/base/mod.ts'
import { type OSDMap, pgKey, pgOfKey, type UpActing } from '../../../src/maps/mod.ts'
import { PGS_PER_OSD, REPLICAS, type ScaleCluster } from './cluster.ts'
import type { ScaleOsd } from './osd.ts'

const DISK_BYTES = 2 ** 40
/** The disks are 30% full on average. CRUSH spreads PGs unevenly, so the balancer has work. */
const PG_BYTES = Math.round((0.3 * DISK_BYTES) / (PGS_PER_OSD * REPLICAS))
const OBJECTS = 800
const REPORT_DELAY_MS = 50

export class Reporters {
  readonly #cluster: ScaleCluster
  #map: OSDMap
  readonly #placed = new Map<number, UpActing>()
  /** By OSD: the keys of its PGs. */
  readonly #pgs: Set<number>[]
  readonly #undersized = new Set<number>()
  /** The primaries of PGs that have moved. They report without waiting for the interval. */
  readonly #due = new Set<number>()
  #seq = 0

  constructor(cluster: ScaleCluster) {
    this.#cluster = cluster
    this.#map = cluster.map
    this.#pgs = cluster.osds.map(() => new Set())
    for (const pg of this.#allPgs()) this.#place(pg)
  }

  /** Spreads the OSDs' reports evenly over the interval. */
  start(): void {
    const { osds, options } = this.#cluster
    const intervalMs = options.get('osd_stats_interval_ms')
    for (const osd of osds) {
      osd.env.timers.after((osd.whoami / osds.length) * intervalMs, () => {
        this.#report(osd)
        osd.env.timers.every(intervalMs, () => this.#report(osd))
      })
    }
  }

  #allPgs(): PgId[] {
    return [...this.#map.pools.keys()].flatMap((pool) => [...this.#map.pgsOfPool(pool)])
  }
  #place(pg: PgId): void {
    const [key, placed] = [pgKey(pg.pool, pg.seed), this.#map.pgToUpActing(pg)]
    const { up: formerUp, acting: former } = this.#placed.get(key) ?? {}
    if (String(former) === String(placed.acting) && String(formerUp) === String(placed.up)) return
    if (former) this.#due.add(placed.actingPrimary)
    if (placed.acting.length < REPLICAS) this.#undersized.add(key)
    else this.#undersized.delete(key)
    for (const osd of former ?? []) this.#pgs[osd]?.delete(key)
    for (const osd of placed.acting) this.#pgs[osd]?.add(key)
    this.#placed.set(key, placed)
  }
  /** In this benchmark, OSDs only leave. */
  #follow(map: OSDMap): void {
    const before = this.#map
    if (map.epoch <= before.epoch) return
    this.#map = map
    const overridden = [before, map].flatMap(({ pgTemp, pgUpmapItems }) => [...pgTemp.keys(), ...pgUpmapItems.keys()])
    const touched = map.osdsChangedSince(before).flatMap((osd) => [...(this.#pgs[osd] ?? [])])
    const pgs = map.crush === before.crush ? [...overridden, ...touched, ...this.#undersized].map(pgOfKey) : this.#allPgs()
    for (const pg of pgs) this.#place(pg)
    for (const osd of this.#cluster.osds) if (this.#due.delete(osd.whoami)) osd.env.timers.after(REPORT_DELAY_MS, () => this.#report(osd))
  }

  #report({ whoami: osd, map, mon, env }: ScaleOsd): void {
    this.#follow(map)
    const { epoch } = this.#map
    const [seq, nowMs, own] = [++this.#seq, env.clock.now(), this.#pgs[osd] as Set<number>]
    const pgs = [...own].flatMap((key) => {
      const placed = this.#placed.get(key) as UpActing
      if (placed.actingPrimary !== osd) return []
      const missing = REPLICAS - placed.acting.length
      return {
        ...placed,
        pg: pgOfKey(key),
        reportedEpoch: epoch,
        reportedSeq: seq,
        state: missing > 0 ? ['active', 'undersized', 'degraded'] : ['active', 'clean'],
        version: { epoch, version: seq },
        objects: OBJECTS,
        bytes: PG_BYTES,
        copies: OBJECTS * REPLICAS,
        degraded: OBJECTS * missing,
        writes: seq,
        writeBytes: seq * 4096,
        lastEpochClean: epoch,
        lastActiveMs: nowMs,
        scrub: { lastScrubMs: nowMs, lastDeepScrubMs: nowMs },
      }
    })
    const usedBytes = own.size * PG_BYTES
    const space = { totalBytes: DISK_BYTES, usedBytes, dataBytes: usedBytes, availBytes: DISK_BYTES - usedBytes }
    mon.send('PgStats', { osd, epoch, pgs, seq, osdStat: { osd, seq, numPgs: own.size, fileSystem: `disk${osd}`, ...space } })
    mon.send('OsdBeacon', { osd, epoch, minLastEpochClean: epoch })
  }
}
