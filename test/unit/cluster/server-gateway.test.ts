// A server's gateway whose OSD starts slowly. Requests wait for an OSD that only has to boot, and are refused if a command is needed.

import { expect, test, vi } from 'vitest'
import { ServerGateway } from '../../../cluster/daemons/server-gateway.ts'
import { newNotice, noteFailure } from '../../../cluster/daemons/server-notice.ts'
import { silentLogger } from '../../../src/base/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { SINGLE_THREAD } from '../../../src/rgw/common/threads/mod.ts'
import type { Front } from '../../../src/rgw/mod.ts'
import { MapDriver } from '../mon/core/map-driver.ts'

function bootAndStop(driver: MapDriver): MapDriver {
  driver.boot(0)
  driver.run('osd down 0')
  return driver
}

test.each<[state: string, cause: string, isRefused: boolean, prepare: (driver: MapDriver) => unknown]>([
  ['is not in the map yet', 'the first OSD is down', false, () => {}],
  ['has never booted', 'osd.0 is down', false, (driver) => driver.run('osd create')],
  ['was stopped', 'osd.0 is down', false, bootAndStop],
  ['was marked out by the monitor', 'osd.0 is down', false, (driver) => bootAndStop(driver).advance(10_000)],
  ['was marked out by a command', 'osd.0 is out', true, (driver) => bootAndStop(driver).run('osd out 0')],
  ['was purged', 'the cluster has no OSD', true, (driver) => bootAndStop(driver).run('osd purge 0 --yes-i-really-mean-it')],
])('if the OSD %s, the cause is that %s', async (_state, cause, isRefused, prepare) => {
  const driver = new MapDriver({ osd_pool_default_size: 1, mon_osd_down_out_interval_ms: 3000 })
  driver.run('osd pool create default.rgw.meta 1')
  driver.run('osd pool application enable default.rgw.meta rgw')
  prepare(driver)
  const world = new SimWorld({ seed: 1 })
  const refuse = vi.fn()
  const front = { gate: { refuse }, threads: SINGLE_THREAD } as unknown as Front
  const starting = ServerGateway.start({
    dir: '/data',
    timers: world.process('rgw.a').timers,
    log: silentLogger,
    front,
    notice: newNotice(),
    entity: 'client.rgw.a',
    givenUp: undefined,
    start: (onConnected) => new Promise(() => onConnected({ osdMap: driver.map, addr: '127.0.0.1:0/1' } as Rados)),
  })
  await world.run(starting)
  expect(front.cause).toContain(cause)
  expect(refuse.mock.calls.length > 0).toBe(isRefused)
})

test.each([
  ['is only slow, is not reported for 14 s', false, 14_000],
  ['has failed to start, is reported after 2 s', true, 1500],
])('an OSD that %s', async (_, hasFailed, silentMs) => {
  const driver = new MapDriver({ osd_pool_default_size: 1 })
  driver.run('osd pool create default.rgw.meta 1')
  driver.run('osd pool application enable default.rgw.meta rgw')
  bootAndStop(driver)
  const world = new SimWorld({ seed: 1 })
  const warn = vi.fn()
  const notice = newNotice()
  if (hasFailed) noteFailure(notice)
  void ServerGateway.start({
    dir: '/data',
    timers: world.process('rgw.a').timers,
    log: { ...silentLogger, warn },
    front: { threads: SINGLE_THREAD } as unknown as Front,
    notice,
    entity: 'client.rgw.a',
    givenUp: undefined,
    start: (onConnected) => new Promise(() => onConnected({ osdMap: driver.map, addr: '127.0.0.1:0/1' } as Rados)),
  })
  await world.run(silentMs)
  expect(warn).not.toHaveBeenCalled()
  await world.run(1500)
  expect(warn).toHaveBeenCalledExactlyOnceWith({}, expect.stringContaining('osd.0 is down'))
})
