// The gateway threads that the latest requests call for.
import { expect, test } from 'vitest'
import { Demand } from '../../../../src/rgw/common/threads/demand.ts'
import { newTallies, sharedTally } from '../../../../src/rgw/common/threads/tally.ts'

const RUNNING = 8

test.each([
  // Connections, bytes, whether they are PUTs, the threads without the OSD, and the threads if the first has the OSD.
  [16, 1 << 20, true, [0, 8], [0, 8]],
  [16, 4096, false, [0, 3], [1, 4]],
  [16, 4096, true, [0, 1], [1, 2]],
  [33, 4096, true, [0, 3], [1, 4]],
  [3, 4096, false, [0, 3], [1, 4]],
  [2, 4096, false, [0, 2], [0, 1]],
  [1, 64 << 10, false, [0, 1], [0, 1]],
  [1, 1 << 20, false, [0, 1], [1, 2]],
])('%i connections with %i bytes (PUT: %s) want the threads %j or %j, until a large transfer begins', (count, bytes, isPut, ...ranges) => {
  for (const hasOsdOnFirst of [false, true]) {
    const shared = { tallies: newTallies(), smallThreads: 3, hasOsdOnFirst }
    const [first, second] = [new Demand(shared), new Demand(shared)]
    for (const name of ['connections', 'active'] as const) sharedTally(shared.tallies, name).add(count)
    first.begin(1 << 20)
    for (let n = 0; n < 1000; n++) first.note(bytes, isPut)
    const [start, end] = ranges[Number(hasOsdOnFirst)] ?? []
    expect(second.among(RUNNING)).toEqual({ start, end })
    expect(second.among(1)).toEqual({ start: 0, end: 1 })
    expect(second.forNew(RUNNING)).toEqual({ start: hasOsdOnFirst && end !== RUNNING ? 1 : 0, end: RUNNING })
    expect(second.forNew(1)).toEqual({ start: 0, end: 1 })
    second.begin(1 << 20)
    first.note(bytes, isPut)
    const wanted = first.among(RUNNING)
    expect(wanted.end - wanted.start).toBe(Math.min(count, RUNNING))
    expect(wanted.start).toBe(hasOsdOnFirst && count < RUNNING ? 1 : 0)
  }
})
