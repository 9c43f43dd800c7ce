// Health names a monitor whose own file system is full, whichever monitor is asked.
import { expect, test } from 'vitest'
import { fromUtf8 } from '../../../src/base/mod.ts'
import type { Monitor } from '../../../src/mon/mod.ts'
import { names, SimMonitors } from './sim-monitors.ts'

test('health follows the free space of a monitor', async () => {
  const cluster = new SimMonitors(1)
  const { world } = cluster
  await cluster.mkfs()
  let freeBytes = 2 ** 40
  await world.run(Promise.all(names.map((name) => cluster.start(name, name === 'c' ? () => freeBytes : undefined))))
  const reported = async (): Promise<string[]> => {
    await world.run(world.sleep(15_000), 60_000)
    const { out } = await world.run((cluster.monitors.get('b') as Monitor).command({ prefix: 'health', detail: 'detail' }))
    return fromUtf8(out)
      .split('\n')
      .filter((line) => /MON_DISK|avail$/.test(line))
      .map((line) => line.trim())
  }
  expect(await reported()).toEqual([])
  freeBytes = 3 << 20
  expect(await reported()).toEqual(['[WRN] MON_DISK_LOW: mon c is low on available space', 'mon.c has 3 MiB avail'])
  freeBytes = 2 ** 40
  expect(await reported()).toEqual([])
  freeBytes = 0
  expect(await reported()).toEqual(['[ERR] MON_DISK_CRIT: mon c is very low on available space', 'mon.c has 0 B avail'])
  world.kill('mon.c')
  expect(await reported()).toEqual([])
  expect(cluster.fatal).toEqual([])
})
