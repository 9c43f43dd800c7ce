// The table of PGs against a plain scan of all PGs, through random map changes, reports and unfinished sweeps.
import { expect, test } from 'vitest'
import { pb } from '../../../../../proto/mod.ts'
import { pgIdString } from '../../../../../src/base/mod.ts'
import { SimRandom } from '../../../../../src/env/sim/mod.ts'
import { type OSDMap, scrubIntervalMs, staleExceptions } from '../../../../../src/maps/mod.ts'
import { countStates } from '../../../../../src/mon/core/commands/status.ts'
import { correctionOf, stateWords } from '../../../../../src/mon/core/pgmap/pg-state.ts'
import { PG_READERS, SUMMARY_READERS } from '../../../../../src/mon/core/pgmap/readers.ts'
import { RunningSums, type Sums, sumsOf } from '../../../../../src/mon/core/pgmap/sums.ts'
import type { PgReport } from '../../../../../src/mon/core/pgmap/types.ts'
import { seedsFor } from '../../../../support/seeds.ts'
import { allCommands } from '../../all-commands.ts'
import { MapDriver } from '../map-driver.ts'
import { OPTIONS, OSDS, RandomCluster } from './random-cluster.ts'

const SEEDS = seedsFor({ short: 2, campaign: 50 })
const pgsOf = (map: OSDMap) => [...map.pools.keys()].sort((a, b) => a - b).flatMap((pool) => [...map.pgsOfPool(pool)])

function scan({ map, services }: MapDriver) {
  return pgsOf(map).map((pg) => {
    const [placed, report] = [map.pgToUpActing(pg), services.pgmap.report(pg)]
    const words = report ? stateWords(report.state, correctionOf(map, report, placed)) : ['unknown']
    return { id: pgIdString(pg), pool: pg.pool, placed, report, words }
  })
}

function expectSameTable(driver: MapDriver): void {
  const { pgmap } = driver.services
  const pgs = scan(driver)
  const line = (id: string, state: string, placed: object): string => `${id} ${state} ${JSON.stringify(placed)}`
  expect(pgmap.views().map(({ id, state, placed }) => line(id, state, placed))).toEqual(
    pgs.map((pg) => line(pg.id, pg.words.join('+'), pg.placed)),
  )
  const byState = Map.groupBy(pgs, ({ words }) => words.join('+'))
  expect(new Map(countStates(pgmap.groups()))).toEqual(new Map([...byState].map(([state, such]) => [state, such.length])))
  const total = (of: (pg: (typeof pgs)[number]) => number): number => pgs.reduce((sum, pg) => sum + of(pg), 0)
  for (const [field, sum] of Object.entries(pgmap.sum()))
    expect(sum, field).toBe(total(({ report }) => sumsOf(report)[field as keyof Sums]))
  expect(pgmap.members()).toEqual({ up: total(({ placed }) => placed.up.length), acting: total(({ placed }) => placed.acting.length) })
  for (let osd = 0; osd < OSDS; osd++)
    expect(pgmap.pgsOn(osd)).toBe(total(({ placed }) => Number(placed.up.includes(osd) || placed.acting.includes(osd))))
  const floors = pgs.map(({ report }) =>
    report ? Math.max(report.lastEpochClean, report.state.includes('clean') ? report.reportedEpoch - 2 : 0) : 0,
  )
  expect(pgmap.minLastEpochClean(2)).toBe(Math.min(driver.map.epoch, ...floors))
}

function expectSameHealth(driver: MapDriver): void {
  const { context, map, options } = driver
  const pgs = scan(driver)
  const { checks } = driver.services.health.health(context)
  const expectCheck = (code: string, such: readonly { id: string }[], count = such.length): void => {
    const found = checks.find((check) => check.code === code)
    const named = found?.detail.map((line) => line.split(' ')[1]) ?? []
    expect([code, found?.count ?? 0, named]).toEqual([code, count, such.slice(0, 50).map(({ id }) => id)])
  }
  const having = (...wanted: string[]) => [
    ...new Set(
      wanted.flatMap((word) => pgs.filter(({ words }) => (word === 'inactive' ? !words.includes('active') : words.includes(word)))),
    ),
  ]
  expectCheck('PG_AVAILABILITY', having('unknown', 'stale', 'incomplete', 'peering', 'down', 'inactive'))
  expectCheck('PG_DEGRADED', having('degraded', 'undersized'))
  expectCheck('PG_DAMAGED', having('inconsistent', 'recovery_unfound'))
  expectCheck('PG_BACKFILL_FULL', having('backfill_toofull'))
  expectCheck(
    'OBJECT_UNFOUND',
    pgs.filter(({ report }) => report?.unfound),
    driver.services.pgmap.sum().unfound,
  )
  const late = pgs.filter(({ pool, report }) => {
    const intervalMs = scrubIntervalMs(map.pools.get(pool), 'scrub_max_interval', options.get('osd_scrub_max_interval_ms'))
    const lastMs = report?.scrub?.lastScrubMs
    return lastMs && context.nowMs - lastMs > intervalMs * (1 + options.get('mon_warn_pg_not_scrubbed_ratio'))
  })
  expectCheck('PG_NOT_SCRUBBED', late)
}

test.each(SEEDS)('states, placements, sums, health and stale overrides are those of a plain scan (seed %i)', (seed) => {
  const random = new SimRandom(seed, 'pg table')
  const driver = new MapDriver(OPTIONS)
  const cluster = new RandomCluster(driver, random)
  const { pgmap } = driver.services
  for (let step = 0; step < 40; step++) {
    cluster.change()
    expect(Object.values(staleExceptions(driver.map, { upmaps: true })).flat()).toEqual([])
    if (random.chance(0.5)) cluster.report(random.pick([0.05, 0.5]))
    // The next change may arrive before a sweep, or in the middle of one.
    if (random.chance(0.5) && !pgmap.isCurrent && random.chance(0.3)) pgmap.work?.step()
    if (!random.chance(0.3)) continue
    expectSameTable(driver)
    expectSameHealth(driver)
  }
  const joined = new MapDriver(OPTIONS)
  for (const part of pgmap.exportMemoryParts()) joined.services.pgmap.importMemory(part)
  joined.services.osdmap.refresh(driver.store, driver.context)
  expect(joined.run('pg dump pgs').text.split('\n').slice(4)).toEqual(driver.run('pg dump pgs').text.split('\n').slice(4))
})

test('a progress event follows exactly the PGs that its epoch moved, although other epochs came before the sweep', () => {
  const driver = new MapDriver(OPTIONS)
  new RandomCluster(driver, new SimRandom(1, 'progress'))
  driver.advance(1000)
  driver.run('osd down 1')
  const before = driver.map
  driver.run('osd out 2')
  const { map } = driver
  driver.run('osd reweight 5 0.5')
  const upOf = (of: OSDMap, pg: Parameters<OSDMap['pgToUpActing']>[0]): string => String(of.pgToUpActing(pg).up.toSorted())
  const moved = pgsOf(map).filter((pg) => upOf(before, pg) !== upOf(map, pg))
  const { pgmap } = driver.services
  pgmap.views()
  const asked: string[] = []
  pgmap.progress.tick({ groups: () => [], sum: () => pgmap.sum(), view: (pg) => void asked.push(pgIdString(pg)) }, 0)
  expect(asked).toEqual(moved.map(pgIdString))
  expect(moved.length).toBeGreaterThan(50)
})

test('a summary waits for the map of its arrival, and a listing for the newest map', () => {
  const driver = new MapDriver(OPTIONS)
  new RandomCluster(driver, new SimRandom(1, 'readers'))
  const { pgmap } = driver.services
  const [summary, listing] = [pgmap.readiness('status'), pgmap.readiness('pg dump')]
  expect([summary?.(), listing?.(), pgmap.readiness('df')]).toEqual([false, false, undefined])
  driver.run('osd crush reweight osd.0 0.02')
  pgmap.work?.finish()
  expect([summary?.(), listing?.()]).toEqual([true, false])
  pgmap.work?.finish()
  expect(listing?.()).toBe(true)
})

test('every listed reader is a command', () => {
  const known = new Set(allCommands.map(({ prefix }) => prefix))
  expect([...SUMMARY_READERS, ...PG_READERS].filter((prefix) => !known.has(prefix))).toEqual([])
})

test('a sum is exact again after it has been beyond 2^53', () => {
  const sums = new RunningSums()
  const [huge, small] = [2 ** 62, 7].map((bytes) => new pb.PgStat({ bytes }) as PgReport)
  sums.replace(undefined, huge)
  sums.replace(undefined, small)
  sums.replace(huge, undefined)
  expect(RunningSums.total([sums]).bytes).toBe(7)
})
