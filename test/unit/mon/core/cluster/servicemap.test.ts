import { expect, test } from 'vitest'
import { ServiceMapService } from '../../../../../src/mon/core/cluster/servicemap.ts'
import type { DaemonMessage, MonContext } from '../../../../../src/mon/core/common/service.ts'

test('a silent service is forgotten, and a new incarnation of it is registered again', () => {
  const map = new ServiceMapService()
  let monotonicMs = 0
  const context = (): MonContext => ({ nowMs: 1000 + monotonicMs, monotonicMs }) as MonContext
  const say = (daemon: string, gid: number): void => {
    const body = { service: 'nfs', daemon, gid, addr: '', startMs: 5, metadata: {}, status: {}, stopping: false }
    map.handle({ type: 'ServiceBeacon', body, data: new Uint8Array(0), from: 'client.x' } as unknown as DaemonMessage, context())
  }
  const summary = (): string | undefined => map.lines()[0]?.summary
  say('a', 1)
  say('b', 2)
  expect(summary()).toBe('2 daemons active')
  const { epoch } = map.json() as { epoch: number }
  monotonicMs = 10_000
  say('a', 1)
  expect(map.json()).toMatchObject({ epoch })
  monotonicMs = 16_000
  map.tick(context())
  expect(summary()).toBe('1 daemon active')
  say('a', 3)
  expect(map.json()).toMatchObject({
    epoch: epoch + 2,
    services: { nfs: { daemons: { 3: { start_epoch: epoch + 2, start_stamp: expect.any(String) } } } },
  })
  monotonicMs = 60_000
  map.tick(context())
  expect(map.lines()).toEqual([])
})
