// The advice for MON_DOWN sends the operator to a monitor's log, so the log must blame the disk only if the disk was slow.
import { expect, test } from 'vitest'
import type { Monitor } from '../../../src/mon/mod.ts'
import { started } from './sim-monitors.ts'

test.each([
  { syncMs: 3000, pauseMs: 0, warnings: 1 },
  { syncMs: 3000, pauseMs: 20_000, warnings: 1 },
  { syncMs: 300, pauseMs: 0, warnings: 0 },
  { syncMs: 300, pauseMs: 5000, warnings: 0 },
])('a pause during a sync does not count as a slow disk: %o', async ({ syncMs, pauseMs, warnings }) => {
  const cluster = await started(1)
  const { world } = cluster
  const wait = (ms: number) => world.run(world.sleep(ms), 2 * ms + 1000)
  await wait(5000)
  world.machine('mon.c').config.syncMs = [syncMs, syncMs]
  const change = (cluster.monitors.get('a') as Monitor).command({ prefix: 'config-key set', key: 'k', val: 'v' })
  await wait(150)
  world.pause('mon.c')
  await wait(pauseMs)
  world.resume('mon.c')
  await wait(20_000)
  await world.run(change)

  const blamed = cluster.warnings.filter((line) => line.includes('a slow disk'))
  expect(blamed.map((line) => line.split(':')[0])).toEqual(Array(warnings).fill('c'))
  expect(cluster.fatal).toEqual([])
})
