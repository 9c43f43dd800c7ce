// Scheduled scrubs: their timestamps survive restarts, and a busy machine postpones them.
import { expect, test } from 'vitest'
import { MachineLoad } from '../../../../src/osd/scrub/load.ts'
import { CID, cleanCluster, PG, TestCluster } from '../harness.ts'

const DAY_MS = 86_400_000

/** The disks survive, and the clock advances to the next morning. */
async function nextMorning(cluster: TestCluster, ids: readonly number[]): Promise<void> {
  // All OSDs lose power together, so none records that an interval has ended.
  for (const id of ids) cluster.kill(id)
  await cluster.world.run(DAY_MS)
  await cluster.startAll()
  await cluster.waitClean()
}

test('a cluster that runs for some minutes each morning is scrubbed, soon after a start', async () => {
  const cluster = await cleanCluster({ seed: 31 })
  await cluster.world.run(cluster.client().write('a', 'text'))
  await cluster.world.run(60_000)
  expect(cluster.mon.log).toEqual([])
  for (let day = 0; day < 2; day++) {
    await nextMorning(cluster, [0, 1, 2])
    await cluster.world.run(10_000)
  }
  expect(cluster.mon.log.some((line) => line.startsWith(CID) && line.endsWith('scrub ok'))).toBe(true)
  const { lastScrubMs } = cluster.primaryOf(PG)!.core.info.history.scrub
  await nextMorning(cluster, [2, 0, 1])
  expect(cluster.primaryOf(PG)!.core.info.history.scrub.lastScrubMs).toBeGreaterThanOrEqual(lastScrubMs)
})

test('scrubs wait while the load of each CPU is above the threshold, until their maximal interval', async () => {
  const options = { osd_scrub_min_interval_ms: 10_000, osd_scrub_max_interval_ms: 120_000, osd_scrub_interval_randomize_ratio: 0 }
  const cluster = new TestCluster(32, 3, options)
  const busy = (one: number): void => {
    for (const id of [0, 1, 2]) cluster.world.machine(`osd.${id}`).loadPerCpu = [one, 0.6, 0.6]
  }
  busy(0.6)
  await cluster.startAll()
  cluster.mon.createPool({ pgNum: 1, pgpNum: 1 })
  await cluster.waitClean()
  const lastMs = (): number => cluster.primaryOf(PG)!.core.info.history.scrub.lastScrubMs
  const first = lastMs()
  await cluster.world.run(60_000)
  expect(lastMs()).toBe(first)
  busy(0.4)
  await cluster.world.run(() => lastMs() > first, 5000)
  busy(9)
  const second = lastMs()
  await cluster.world.run(100_000)
  expect(lastMs()).toBe(second)
  await cluster.world.run(() => lastMs() > second, 30_000)
})

test("load is high above the threshold, unless it is below the day's average and falling, and never where none is known", () => {
  let now: readonly [number, number, number] | undefined = [2, 2, 2]
  const load = new MachineLoad(() => now)
  load.sample()
  expect([load.isHigh(0.5), load.isHigh(2.5)]).toEqual([true, false])
  now = [1, 1.5, 2]
  expect(load.isHigh(0.5)).toBe(false)
  now = [1, 1, 0.5]
  expect(load.isHigh(0.5)).toBe(true)
  now = undefined
  expect(load.isHigh(0)).toBe(false)
})
