// Commands on whole pools, and on whether monitors and MDSs may be stopped.
import { describe, expect, it } from 'vitest'
import type { MapDriver } from '../map-driver.ts'
import { threeOsds } from '../map-driver.ts'

function withPools(): MapDriver {
  const driver = threeOsds()
  driver.run('osd pool create a 8')
  driver.run('osd pool create b 64')
  return driver
}
const GIB = 2 ** 30

describe('pg_autoscale_mode', () => {
  it('is on, and shown wherever the pool is', () => {
    const driver = withPools()
    expect(driver.run('osd pool get a pg_autoscale_mode').text).toBe('pg_autoscale_mode: on')
    expect(driver.run('osd pool set a pg_autoscale_mode warn')).toMatchObject({ rc: 0, outs: 'set pool 1 pg_autoscale_mode to warn' })
    expect(driver.run('osd pool get a pg_autoscale_mode').text).toBe('pg_autoscale_mode: warn')
    expect(driver.run('osd pool ls detail').text).toMatch(/'a' .* autoscale_mode warn last_change .* stripe_width 0\n/)
    expect(driver.json<unknown>('osd pool ls detail')).toMatchObject([
      { pg_autoscale_mode: 'warn', options: {} },
      { pg_autoscale_mode: 'on' },
    ])
    expect(driver.run('osd pool set a pg_autoscale_mode maybe')).toMatchObject({ rc: -22 })
  })
  it('warns, or moves pg_num when the pool is at rest', () => {
    const driver = withPools()
    const pgNums = (): number[] => [...driver.map.pools.values()].map(({ pgNumTarget }) => pgNumTarget)
    const fields = { objects: 1, bytes: 0, lastActiveMs: driver.nowMs }
    driver.run('osd pool set a pg_autoscale_mode warn')
    driver.report(undefined, fields)
    driver.advance(1000)
    expect(pgNums()).toEqual([8, 64])
    expect(driver.run('health detail').text).toContain('Pool a has 8 placement groups, should have 32')
    driver.run('osd pool set a pg_autoscale_mode on')
    driver.report((seed) => ['active', ...(seed === 3 ? ['degraded'] : ['clean'])], fields)
    driver.advance(1000)
    expect(pgNums()).toEqual([8, 64])
    driver.report(undefined, fields)
    driver.advance(1000)
    expect(pgNums()).toEqual([32, 64])
    driver.run('osd pool set b pg_autoscale_mode on')
    driver.run('osd pool set b nopgchange true')
    for (let n = 0; n < 3; n++) {
      driver.report(undefined, fields)
      driver.advance(1000)
    }
    expect(pgNums()).toEqual([32, 64])
  })
})

describe('the hints for the autoscaler', () => {
  it.each<[flags: string, pgNum: number]>([
    ['8', 8],
    ['8 --bulk', 128],
    ['8 --bulk --pg-num-max 64', 64],
    ['8 --bulk --autoscale-mode off', 8],
    ['--pg-num-min 64', 64],
    ['--pg-num-max 4', 4],
    ['8 --target-size-bytes 5G', 64],
    ['8 --target-size-ratio 0.2', 128],
    ['128', 128],
    ['128 --autoscale-mode on', 32],
    ['128 --autoscale-mode on --pg-num-min 8', 8],
  ])('an empty pool created with %s gets %i PGs', (flags, pgNum) => {
    const driver = threeOsds()
    expect(driver.run(`osd pool create a ${flags}`).rc).toBe(0)
    driver.report(undefined, { lastActiveMs: driver.nowMs })
    driver.advance(1000)
    expect(driver.map.poolByName('a')?.pgNumTarget).toBe(pgNum)
  })
  it('are shown, removed by 0, and refused if they are invalid or contradict each other', () => {
    const driver = threeOsds()
    driver.run('osd pool create a 8 --bulk --pg-num-min 4 --pg-num-max 16')
    expect(driver.json('osd pool get a all')).toMatchObject({ bulk: true, pg_num_min: 4, pg_num_max: 16 })
    expect(driver.run('osd pool ls detail').text).toMatch(/flags hashpspool,bulk stripe_width 0 pg_num_min 4 pg_num_max 16/)
    const bad = [
      'pg_num 2',
      'pg_num 32',
      'pg_num_min 32',
      'bulk maybe',
      'target_size_bytes 1X',
      'target_size_bytes 9P',
      'target_size_ratio -1',
    ]
    for (const words of bad) expect(driver.run(`osd pool set a ${words}`).rc, words).toBe(-22)
    expect(driver.run('osd pool create b 8 --pg-num-min 16').rc).toBe(-22)
    for (const name of ['bulk', 'pg_num_min', 'pg_num_max']) driver.run(`osd pool set a ${name} 0`)
    expect(driver.map.poolByName('a')?.options).toEqual({})
  })
})

describe('osd pool autoscale-status', () => {
  it('proposes PGs by what pools hold, and nothing where it is near enough', () => {
    const driver = withPools()
    driver.run('osd pool set a pg_autoscale_mode off')
    driver.run('osd pool set b pg_autoscale_mode off')
    // 30 GiB of disks; pool a holds half of them with its three copies.
    const { pgmap } = driver.services
    driver.report(undefined, { objects: 1, bytes: 0 })
    const before = driver.json<unknown>('osd pool autoscale-status')
    expect(before).toMatchObject([
      { pool_name: 'a', pg_num_target: 8, pg_num_final: 32, would_adjust: true, pg_autoscale_mode: 'off', subtree_capacity: 30 * GIB },
      { pool_name: 'b', pg_num_target: 64, pg_num_final: 32, would_adjust: false },
    ])
    driver.report((seed) => ['active', 'clean', ...(seed > 7 ? ['snaptrim'] : [])], { objects: 1, bytes: (5 * GIB) / 72 })
    expect(pgmap.poolSum(2).bytes).toBeGreaterThan(4 * GIB)
    const after = driver.json<{ pg_num_final: number; capacity_ratio: number }[]>('osd pool autoscale-status')
    // 64 of 72 parts of 15 GiB are 0.444 of the disks: that share of 300 PG copies, in three copies each, makes 44.
    expect(after[1]).toMatchObject({ capacity_ratio: expect.closeTo(0.444, 2), pg_num_ideal: 44, pg_num_final: 32 })
    expect(driver.run('osd pool autoscale-status').text.split('\n')[1]).toMatch(/^a +.* 8 +32 +off +False/)
  })
})

describe('df', () => {
  it('counts data and omap as stored, and tells them apart when asked for detail', () => {
    const driver = threeOsds()
    driver.run('osd pool create a 2')
    driver.report(undefined, { objects: 1, copies: 3, bytes: 1000, omapBytes: 24, omapKeys: 2 })
    const { pools } = driver.json<{ pools: { stats: object }[] }>('df detail')
    expect(pools[0]?.stats).toMatchObject({
      ...{ stored: 2048, stored_data: 2000, stored_omap: 48 },
      ...{ bytes_used: 6144, data_bytes_used: 6000, omap_bytes_used: 144 },
    })
    const [heads, row] = driver.run('df detail').text.split('\n').slice(-2)
    expect(heads).toMatch(/^POOL +ID +PGS +STORED +\(DATA\) +\(OMAP\) +OBJECTS +USED +\(DATA\) +\(OMAP\) +%USED/)
    expect(row).toMatch(/^a +1 +2 +2 KiB +2\.0 KiB +48 B +2 +6 KiB +5\.9 KiB +144 B/)
    const lines = driver.run('pg ls').text.split('\n')
    expect(lines[1]).toMatch(/^1\.0 .* 1000 +24 +2 /)
    expect(lines.at(-1)).toMatch(/^\* NOTE: Omap statistics are gathered during deep scrub/)
  })
})

describe('osd pool scrub', () => {
  it('asks each primary for its PGs of the pools alone', () => {
    const driver = withPools()
    const { send = [], outs } = driver.run('osd pool deep-scrub a')
    expect(outs).toBe('pool(s) a instructed to deep-scrub')
    const asked = send.flatMap(({ to, body }) => (body as { pgs: { pool: number; seed: number }[] }).pgs.map((pg) => ({ to, ...pg })))
    expect(asked.map(({ seed }) => seed).sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
    for (const { to, pool, seed } of asked) {
      expect(pool).toBe(1)
      expect(to).toBe(`osd.${driver.map.pgToUpActing({ pool, seed } as never).actingPrimary}`)
    }
    expect(driver.run('osd pool scrub nope').rc).toBe(-2)
  })
})

describe('ok-to-stop', () => {
  it('asks for a majority of monitors', () => {
    const driver = threeOsds()
    expect(driver.run('mon ok-to-stop b')).toMatchObject({ rc: 0, outs: 'quorum should be preserved (a,c) after stopping [b]' })
    expect(driver.run('mon ok-to-stop a b').rc).toBe(-16)
    driver.quorum = ['a', 'c']
    expect(driver.run('mon ok-to-stop b').rc).toBe(0)
    expect(driver.run('mon ok-to-stop c').rc).toBe(-16)
    expect(driver.run('mon ok-to-stop z').rc).toBe(-2)
  })
  it('asks for a standby in the place of each MDS that serves', () => {
    const driver = withPools()
    const boot = (name: string, gid: number): object[] =>
      driver.send(
        'MdsBeacon',
        { gid, name, addr: { host: '127.0.0.1', port: 7000 + gid, nonce: 1 }, radosAddr: `127.0.0.1:0/${gid}`, state: 'up:boot', seq: 1 },
        `mds.${name}`,
      )
    driver.run('fs new files a b')
    boot('x', 1)
    expect(driver.run('mds ok-to-stop x').rc).toBe(-16)
    boot('y', 2)
    expect(driver.run('mds ok-to-stop x')).toMatchObject({ rc: 0, outs: 'should be safe to stop mds.x' })
    expect(driver.run('mds ok-to-stop y').rc).toBe(0)
    expect(driver.run('mds ok-to-stop x y').rc).toBe(-16)
    expect(driver.run('mds ok-to-stop z').rc).toBe(-2)
  })
})

describe('small questions', () => {
  it('osd info, rules by class, progress', () => {
    const driver = withPools()
    expect(driver.run('osd info 1').text).toMatch(/^osd\.1 up {3}in {2}weight 1 /)
    expect(driver.json('osd info 1')).toMatchObject({ osd: 1, up: 1, in: 1 })
    expect(driver.run('osd info').text.split('\n')).toHaveLength(3)
    expect(driver.run('osd info 7').rc).toBe(-2)
    driver.run('osd crush rule create-replicated slow default osd hdd')
    expect(driver.json('osd crush rule ls-by-class hdd')).toEqual(['slow'])
    expect(driver.run('osd crush rule ls-by-class ssd').rc).toBe(-2)
    expect(driver.run('progress').text).toBe('Nothing in progress')
  })
})
