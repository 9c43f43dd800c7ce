// The leading monitor moves pg_num and pgp_num towards their targets.
import { describe, expect, it } from 'vitest'
import type { Pool } from '../../../../../src/maps/mod.ts'
import { type MapDriver, threeOsds } from '../map-driver.ts'

const EPERM = -1
const EINVAL = -22
const ERANGE = -34

function withPool(pgNum: number, options: Record<string, unknown> = {}): MapDriver {
  const driver = threeOsds(options)
  driver.run(`osd pool create data ${pgNum}`)
  return driver
}
const pool = (driver: MapDriver): Pool => driver.map.pools.get(1) as Pool
const report = (driver: MapDriver): void => driver.report(undefined, { lastActiveMs: driver.nowMs })
/** The primary of a PG that has stopped says how far it is. */
function say(driver: MapDriver, seed: number, fields: object = {}): void {
  const { map } = driver
  const { acting, actingPrimary: osd } = map.pgToUpActing({ pool: 1, seed })
  const body = {
    osd,
    epoch: map.epoch,
    pg: { pool: 1, seed },
    ready: true,
    interval: map.epoch,
    acting,
    version: { epoch: 3, version: 10 + seed },
  }
  driver.send('OsdPgReadyToMerge', { ...body, ...fields }, `osd.${osd}`)
}

describe('pg_num', () => {
  it('gets smaller for new pools of Ceph’s clients as the OSDs fill, so that dozens fit', () => {
    const driver = threeOsds({})
    for (let n = 0; n < 40; n++) driver.run(`osd pool create p${n}`, undefined, true)
    expect([1, 8, 9, 40].map((id) => driver.map.pools.get(id)?.pgNum)).toEqual([32, 32, 16, 1])
  })

  it.each([
    ['pg_num 0', ERANGE],
    ['pg_num 70000', ERANGE],
    ['pg_num x', EINVAL],
    ['pg_num 4096', ERANGE], // mon_max_pg_per_osd
    ['pgp_num 9', EINVAL],
    ['pgp_num 0', EINVAL],
  ])('is refused out of bounds: %s', (change, rc) => {
    const driver = withPool(8)
    expect(driver.run(`osd pool set data ${change}`)).toMatchObject({ rc, outs: expect.stringMatching(/./) as string })
    expect(pool(driver)).toMatchObject({ pgNum: 8, pgNumTarget: 8, pgpNum: 8, pgpNumTarget: 8 })
  })
  it('is not changed where the pool says so', () => {
    const driver = withPool(8)
    driver.run('osd pool set data nopgchange true')
    for (const change of ['pg_num 16', 'pgp_num 4']) {
      expect(driver.run(`osd pool set data ${change}`)).toMatchObject({ rc: EPERM, outs: expect.stringContaining('nopgchange') as string })
    }
  })
  it('grows immediately when all PGs have existed, and pgp_num follows in steps while data is in its place', () => {
    const driver = withPool(8)
    expect(driver.run('osd pool set data pg_num 32')).toMatchObject({ rc: 0, outs: 'set pool 1 pg_num to 32' })
    expect(pool(driver)).toMatchObject({ pgNum: 8, pgNumTarget: 32, pgpNumTarget: 32 })
    expect(driver.run('osd pool ls detail').text).toContain('pg_num 8 pgp_num 8 pg_num_target 32 pgp_num_target 32')
    report(driver)
    driver.advance(1000)
    expect(pool(driver)).toMatchObject({ pgNum: 32, pgNumPending: 32, pgpNum: 8, pgNumEpoch: driver.map.epoch })
    // What was reported before the split says nothing of what there is now.
    driver.advance(5000)
    expect(pool(driver).pgpNum).toBe(8)
    for (const expected of [9, 10, 11]) {
      report(driver)
      driver.advance(1000)
      expect(pool(driver).pgpNum).toBe(expected) // 0.05 of 32
    }
    driver.report(undefined, { objects: 100, copies: 300, misplaced: 30 })
    driver.advance(3000)
    expect(pool(driver).pgpNum).toBe(11)
    driver.options.set('target_max_misplaced_ratio', 1)
    report(driver)
    driver.advance(2000)
    expect(pool(driver)).toMatchObject({ pgpNum: 32, pgpNumTarget: 32 })
    expect(driver.run('osd pool ls detail').text).not.toContain('target')
  })
  it('leaves pgp_num alone where that has been set otherwise', () => {
    const driver = withPool(8)
    driver.run('osd pool set data pgp_num 4')
    report(driver)
    driver.run('osd pool set data pg_num 16')
    expect(pool(driver)).toMatchObject({ pgNum: 16, pgNumTarget: 16, pgpNumTarget: 4 })
    driver.run('osd pool set data pg_num 2')
    expect(pool(driver)).toMatchObject({ pgNumTarget: 2, pgpNumTarget: 2 })
  })
  it('shrinks when both sides of every merge stand still where the map has them', () => {
    const driver = withPool(8, { target_max_misplaced_ratio: 1 })
    report(driver)
    driver.run('osd pool set data pg_num 3')
    for (let i = 0; i < 3; i++) {
      report(driver)
      driver.advance(1000)
    }
    // pgp_num first; then a round down to half.
    expect(pool(driver)).toMatchObject({ pgNum: 8, pgpNum: 3, pgNumPending: 4 })
    driver.send('OsdPgTemp', { osd: 0, epoch: driver.map.epoch, pgTemp: [] })
    for (const seed of [4, 5, 6, 7, 0, 1, 2]) say(driver, seed)
    // Reports from an earlier interval or from another OSD are ignored.
    say(driver, 3, { interval: pool(driver).pgNumEpoch - 1 })
    say(driver, 3, { osd: 9 })
    say(driver, 3, { acting: [9] })
    expect(pool(driver).pgNum).toBe(8)
    say(driver, 3)
    expect(pool(driver)).toMatchObject({ pgNum: 4, pgNumPending: 4, pgNumTarget: 3 })
    expect(pool(driver).merges).toHaveLength(4)
    expect(pool(driver).merges[1]).toEqual({
      source: 5,
      target: 1,
      sourceVersion: { epoch: 3, version: 15 },
      targetVersion: { epoch: 3, version: 11 },
    })
    expect(driver.json<{ pools: { last_pg_merge_meta: object }[] }>('osd dump').pools[0]?.last_pg_merge_meta).toMatchObject({
      source_pgid: '1.4',
      source_version: "3'14",
    })
    report(driver)
    driver.advance(1000)
    expect(pool(driver).pgNumPending).toBe(3)
    for (const seed of [3, 1]) say(driver, seed)
    expect(pool(driver)).toMatchObject({ pgNum: 3, pgNumTarget: 3, pgpNum: 3 })
  })
  it('takes a round back that is not ready, and tries again later', () => {
    const driver = withPool(2, { target_max_misplaced_ratio: 1 })
    const begin = (ms: number): void => {
      for (let i = 0; i < ms / 1000; i++) {
        report(driver)
        driver.advance(1000)
      }
    }
    report(driver)
    driver.run('osd pool set data pg_num 1')
    begin(2000)
    expect(pool(driver).pgNumPending).toBe(1)
    say(driver, 0)
    say(driver, 1, { ready: false })
    expect(pool(driver)).toMatchObject({ pgNum: 2, pgNumPending: 2, pgNumTarget: 1 })
    begin(2000)
    expect(pool(driver).pgNumPending).toBe(2)
    begin(5000)
    expect(pool(driver).pgNumPending).toBe(1)
    // No OSD reports anything.
    driver.advance(20_000)
    expect(driver.log.filter((line) => line.includes('postponed'))).toHaveLength(2)
    // To grow instead ends it too.
    begin(7000)
    expect(pool(driver).pgNumPending).toBe(1)
    driver.run('osd pool set data pg_num 4')
    begin(3000)
    expect(pool(driver)).toMatchObject({ pgNum: 4, pgNumPending: 4 })
  })
  it('keeps what a snapshot left until PGs as they are now have said that it is gone', () => {
    const driver = withPool(2)
    driver.run('osd pool selfmanaged-snap create data')
    driver.run({ prefix: 'osd pool selfmanaged-snap rm', pool: 'data', snapid: 1 })
    report(driver)
    driver.run('osd pool set data pg_num 4')
    driver.report(undefined, { purgedSnaps: [1, 1], reportedEpoch: driver.map.epoch - 1 })
    driver.advance(2000)
    expect(pool(driver).removedSnaps).toEqual([1, 1])
    driver.report(undefined, { purgedSnaps: [1, 1] })
    driver.advance(2000)
    expect(pool(driver).removedSnaps).toEqual([])
  })
})
