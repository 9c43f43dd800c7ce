// The placement of replicas as hosts are added and removed, according to the monitors' maps.
import { expect, test } from 'vitest'
import type { MachineDependencies } from '../../../../../src/mon/core/machines/dependencies.ts'
import { Records } from '../../../../../src/mon/core/machines/records.ts'
import { spreadReplicas } from '../../../../../src/mon/core/machines/replica-placement.ts'
import { MapDriver } from '../map-driver.ts'

/** A pool of each size, named by it, on hosts with so many OSDs. */
function hostsWith(counts: readonly number[], sizes: readonly number[], bytesOf = (_host: number): number => 2 ** 34) {
  const driver = new MapDriver()
  const records = new Records()
  records.set('charter', { charter: { store: 'block', size: 3, options: {} } })
  records.set('spread', { size: 3 })
  const hostOf = counts.flatMap((count, host) => new Array<number>(count).fill(host))
  for (const [osd, host] of hostOf.entries()) driver.boot(osd, { host: `h${host}`, totalBytes: bytesOf(host) })
  for (const size of sizes) {
    driver.run(`osd pool create size${size} 64`)
    driver.run(`osd pool set size${size} size ${size} --yes-i-really-mean-it`)
  }
  const spread = (): void => {
    spreadReplicas({ records, osdmap: driver.services.osdmap } as MachineDependencies, driver.context)
    driver.commit()
  }
  /** The ways in which the copies of a pool's PGs are shared out among hosts: "2+1". */
  const shares = (size: number): string[] => {
    const pgs = [...driver.map.pgsOfPool(driver.map.poolByName(`size${size}`)?.id ?? 0)]
    const shareOf = (up: readonly number[]): string =>
      [...Map.groupBy(new Set(up), (osd) => hostOf[osd]).values()]
        .map(({ length }) => length)
        .sort((a, b) => b - a)
        .join('+')
    return [...new Set(pgs.map((pg) => shareOf(driver.map.pgToUpActing(pg).up)))].sort()
  }
  spread()
  return { driver, spread, shares }
}

test.each([
  [[3], { 1: ['1'], 2: ['2'], 3: ['3'] }],
  [[3, 1], { 1: ['1'], 2: ['1+1'], 3: ['2+1'], 4: ['3+1'] }],
  [[3, 2], { 2: ['1+1'], 3: ['2+1'], 4: ['2+2'], 5: ['3+2'] }],
  [[3, 2, 2], { 1: ['1'], 2: ['1+1'], 3: ['1+1+1'], 4: ['2+2'], 5: ['2+2+1'] }],
  [[1, 1, 1, 1], { 3: ['1+1+1'], 4: ['1+1+1+1'] }],
])('on hosts with %j OSDs every pool has all its copies, and no host has them all', (counts, expected) => {
  const sizes = Object.keys(expected).map(Number)
  const { driver, spread, shares } = hostsWith(counts, sizes)
  expect(Object.fromEntries(sizes.map((size) => [size, shares(size)]))).toEqual(expected)
  const { epoch } = driver.map
  spread()
  expect(driver.map.epoch).toBe(epoch)
})

test('a host with a fiftieth of the space gets its copy of every PG', () => {
  expect(hostsWith([3, 3, 1], [3], (host) => (host === 2 ? 2 ** 36 : 2 ** 39)).shares(3)).toEqual(['1+1+1'])
})

test('copies come together again as hosts are drained, and rules that no pool needs go', () => {
  const { driver, spread, shares } = hostsWith([3, 1, 1], [2, 3])
  const drain = (osd: number): unknown[] => {
    driver.run(`osd crush reweight osd.${osd} 0`)
    spread()
    return [shares(2), shares(3), driver.json('osd crush rule ls')]
  }
  expect(drain(4)).toEqual([['1+1'], ['2+1'], ['replicated_rule', 'replicated_rule_size_2']])
  expect(drain(3)).toEqual([['2'], ['3'], ['replicated_rule']])
})

test('a pool with a custom rule keeps it', () => {
  const { driver, spread, shares } = hostsWith([3, 1, 1], [3])
  driver.run('osd crush rule create-replicated mine default osd')
  driver.run('osd pool set size3 crush_rule mine')
  spread()
  expect(shares(3)).toContain('2+1')
})

test('an upmap item is dropped if it puts all replicas on one of two hosts', () => {
  const { driver, shares } = hostsWith([3, 3], [3])
  for (const pg of [...driver.map.pgsOfPool(1)].slice(0, 4)) {
    const raw = driver.map.pgToRaw(pg)
    const third = [0, 1, 2, 3, 4, 5].find((osd) => !raw.includes(osd) && osd < 3 === (raw[0] as number) < 3)
    expect(driver.run(`osd pg-upmap-items 1.${pg.seed} ${raw[2]} ${third}`).rc).toBe(0)
  }
  expect([shares(3), driver.map.pgUpmapItems.size]).toEqual([['2+1'], 0])
})
