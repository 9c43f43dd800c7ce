// The failure detector before its own OSD is up. The OSD may have no map yet, and reports no failures.
import { expect, test } from 'vitest'
import { Options } from '../../../../src/base/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import type { OSDMap } from '../../../../src/maps/mod.ts'
import type { MonLink } from '../../../../src/osd/daemon/mon-link.ts'
import { FailureDetector } from '../../../../src/osd/daemon/peers/failure-detector.ts'
import type { DiskSpace } from '../../../../src/osd/disk/disk-space.ts'

test('an OSD that has no map yet neither watches nor reports others, even if they refuse its connections', () => {
  const told: string[] = []
  const watch = new FailureDetector({
    env: new SimWorld({ seed: 1 }).process('osd.0'),
    options: new Options(),
    whoami: 0,
    get map(): OSDMap {
      throw new Error('an OSD without a map')
    },
    epoch: 0,
    isActive: false,
    pgs: new Map(),
    disk: { left: undefined } as DiskSpace,
    guard: (run) => run(),
    send: (_osd, type) => told.push(type),
  })
  watch.start({ send: (type: string) => told.push(type), forget: () => {} } as unknown as MonLink)
  watch.refused(1)
  watch.heard(1)
  watch.update()
  expect(watch.watched).toEqual([])
  expect(told).toEqual([])
  watch.stop()
})
