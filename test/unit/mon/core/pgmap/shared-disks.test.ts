// Three OSDs on one disk share that disk's capacity.
import { expect, it } from 'vitest'
import { type MapDriver, threeOsds } from '../map-driver.ts'

const GIB = 2 ** 30
interface Disk {
  readonly fileSystem?: string
  readonly used: number
  /** Left in the store's own file. */
  readonly own?: number
  readonly claim: number
  readonly free?: number
}
/** In GiB. */
function told(disks: readonly Disk[]): MapDriver {
  const driver = threeOsds()
  driver.report()
  disks.forEach(({ fileSystem = '', used, own = 0, claim, free = claim }, osd) => {
    const osdStat = {
      osd,
      totalBytes: (used + own + claim) * GIB,
      usedBytes: used * GIB,
      availBytes: (own + claim) * GIB,
      seq: 1e6,
      fileSystem,
      fileSystemFreeBytes: free * GIB,
      fileSystemClaimBytes: claim * GIB,
    }
    driver.send('PgStats', { osd, epoch: driver.map.epoch, osdStat, seq: 1e6 }, `osd.${osd}`)
  })
  return driver
}
interface Df {
  readonly stats: { readonly total_bytes: number; readonly total_avail_bytes: number; readonly total_used_bytes: number }
  readonly pools: readonly { readonly stats: { readonly max_avail: number } }[]
}
const df = (driver: MapDriver): number[] => {
  const { stats, pools } = driver.json<Df>('df')
  return [stats.total_bytes, stats.total_avail_bytes, stats.total_used_bytes, pools[0]?.stats.max_avail ?? 0].map(
    (n) => Math.round((10 * n) / GIB) / 10,
  )
}

it.each<[string, Disk[], total: number, avail: number, used: number]>([
  ['one disk for all', [0, 1, 2].map(() => ({ fileSystem: 'a:1', used: 1, claim: 50 })), 53, 50, 3],
  ['one disk each', [1, 2, 3].map((dev) => ({ fileSystem: `a:${dev}`, used: 1, claim: 50 })), 153, 150, 3],
  ['the same number on other machines', ['a', 'b', 'c'].map((host) => ({ fileSystem: `${host}:1`, used: 1, claim: 50 })), 153, 150, 3],
  ['nothing is known of them', [0, 1, 2].map(() => ({ used: 1, claim: 50 })), 153, 150, 3],
  ['stores smaller than the disk', [0, 1, 2].map(() => ({ fileSystem: 'a:1', used: 1, claim: 10, free: 50 })), 33, 30, 3],
  ['room in their own files', [0, 1, 2].map(() => ({ fileSystem: 'a:1', used: 1, own: 4, claim: 50 })), 65, 62, 3],
])('%s', (_name, disks, total, avail, used) => {
  const driver = told(disks)
  driver.run('osd pool create data 8')
  expect(df(driver).slice(0, 3)).toEqual([total, avail, used])
  expect(driver.run('status').text).toContain(`${used} GiB used, ${avail} GiB / ${total} GiB avail`)
  const { summary } = driver.json<{ summary: { total_kb: number; total_kb_avail: number } }>('osd df')
  expect([summary.total_kb, summary.total_kb_avail]).toEqual([total << 20, avail << 20])
})

it('a pool can take what the disk has, once for each copy', () => {
  const together = told([0, 1, 2].map(() => ({ fileSystem: 'a:1', used: 0, claim: 60 })))
  const apart = told([0, 1, 2].map((dev) => ({ fileSystem: `a:${dev}`, used: 0, claim: 60 })))
  for (const driver of [together, apart]) driver.run('osd pool create data 8')
  // Up to the full ratio, 0.95, with three copies.
  expect([df(together)[3], df(apart)[3]]).toEqual([19, 57])
})
