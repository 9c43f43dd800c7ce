// A cluster of eight OSDs that goes through random map changes and reports. One pool has more PGs than one slice places.
import type { SimRandom } from '../../../../../src/env/sim/mod.ts'
import type { MapDriver } from '../map-driver.ts'

export const OSDS = 8
export const OPTIONS = { osd_crush_chooseleaf_type: 1, mon_osd_beacon_timeout_ms: 3_600_000, mon_allow_pool_delete: true }
const DAY_MS = 86_400_000
const STATES = [
  'active+clean',
  'active+clean',
  'clean+active+scrubbing+deep',
  'active+clean+inconsistent',
  'active+undersized+degraded',
  'active+recovering+degraded+recovery_unfound',
  'active+remapped+backfill_toofull',
  'active+recovery_toofull',
  'down',
  'incomplete',
  'peering',
].map((state) => state.split('+'))

export class RandomCluster {
  readonly #driver: MapDriver
  readonly #random: SimRandom
  #seq = 0

  constructor(driver: MapDriver, random: SimRandom) {
    this.#driver = driver
    this.#random = random
    for (let osd = 0; osd < OSDS; osd++) this.#boot(osd)
    driver.run('osd pool create large 320')
    driver.run('osd pool create small 8')
    driver.run('osd erasure-code-profile set two k=2 m=1 crush-failure-domain=osd')
    driver.run('osd pool create coded 8 8 erasure two')
    this.report(1)
  }

  #boot(osd: number): void {
    this.#driver.boot(osd, { host: `h${osd >> 1}`, nonce: ++this.#seq })
  }

  /** Makes one change. The monitor may refuse it. */
  change(): void {
    const [driver, random] = [this.#driver, this.#random]
    const [osd, other] = [random.below(OSDS), random.below(OSDS)]
    const pool = random.pick([...driver.map.pools.values()])
    const pg = { pool: pool.id, seed: random.below(Math.min(8, pool.pgNum)) }
    const id = `${pg.pool}.${pg.seed}`
    const lines = [
      `osd down ${osd}`,
      `osd out ${osd}`,
      `osd in ${osd}`,
      `osd in ${osd}`,
      `osd reweight ${osd} 0.${1 + random.below(9)}`,
      `osd primary-affinity ${osd} 0.${random.below(10)}`,
      `osd crush reweight osd.${osd} 0.0${random.below(3)}`,
      `osd purge ${osd} --yes-i-really-mean-it`,
      `osd pg-upmap-items ${id} ${driver.map.pgToRaw(pg)[0] ?? osd} ${other}`,
      `osd pg-upmap-items ${id} ${driver.map.pgToRaw(pg)[1] ?? osd} ${other}`,
      `osd rm-pg-upmap-items ${id}`,
      `osd primary-temp ${id} ${osd}`,
      `osd pool set ${pool.name} size ${2 + random.below(2)}`,
      `osd pool set ${pool.name} scrub_max_interval ${86_400 * (1 + random.below(9))}`,
    ]
    const editPool = (pgNum: number): void => {
      const { pending } = driver.services.osdmap
      const counts = { pgNum, pgpNum: Math.min(pool.pgpNum, pgNum), pgNumPending: pgNum, pgNumTarget: pgNum, pgpNumTarget: pgNum }
      pending.editPool(pool.id, { ...counts, pgNumEpoch: pending.epoch })
      driver.commit()
    }
    random.pick([
      ...lines.map((line) => () => void driver.run(line)),
      () => this.#boot(osd),
      () => this.#boot(driver.map.osds.find(({ up }) => !up)?.id ?? other),
      () =>
        void driver.send('OsdPgTemp', { osd, epoch: driver.map.epoch, pgTemp: [{ pg, osds: [...new Set([osd, other])] }] }, `osd.${osd}`),
      () => editPool(Math.max(1, pool.pgNum + random.below(7) - 3)),
      () =>
        void driver.run(driver.map.poolByName('more') ? 'osd pool rm more more --yes-i-really-really-mean-it' : 'osd pool create more 4'),
    ])()
  }

  /** A share of the PGs report, a few of them for an earlier epoch. */
  report(share: number): void {
    const [driver, random] = [this.#driver, this.#random]
    const { map } = driver
    const rarely = (most: number): number => (random.chance(0.1) ? random.below(most) : 0)
    const daysAgo = (): number => (random.chance(0.1) ? 0 : driver.nowMs - random.below(14) * DAY_MS)
    const pgs = [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)]).filter(() => random.chance(share))
    const stats = pgs.map((pg) => ({
      pg,
      ...map.pgToUpActing(pg),
      state: random.pick(STATES),
      reportedEpoch: map.epoch - rarely(3),
      reportedSeq: ++this.#seq,
      lastEpochClean: 1 + random.below(map.epoch),
      lastChangeMs: driver.nowMs - rarely(200_000),
      objects: random.below(1000),
      bytes: random.below(2 ** 20),
      copies: 3000,
      degraded: rarely(100),
      misplaced: rarely(100),
      unfound: rarely(3),
      readBytes: this.#seq * 1000,
      scrub: { lastScrubMs: daysAgo(), lastDeepScrubMs: daysAgo(), deepErrors: rarely(3), largeOmapObjects: rarely(2) },
    }))
    const osd = random.below(OSDS)
    const osdStat = { osd, totalBytes: 2 ** 34, usedBytes: 2 ** 30, availBytes: 2 ** 33, numPgs: 5 }
    driver.send('PgStats', { osd, pgs: stats, osdStat }, `osd.${osd}`)
  }
}
