// The number of gateway threads that the latest requests call for.
import { expect, test } from 'vitest'
import { Demand } from '../../../../src/rgw/common/threads/demand.ts'
import { newTallies, sharedTally } from '../../../../src/rgw/common/threads/tally.ts'

test.each([
  [16, 1 << 20, true, 16],
  [16, 4096, false, 3],
  [2, 4096, false, 2],
  [16, 4096, true, 1],
  [33, 4096, true, 3],
])('%i connections with %i bytes (PUT: %s) want %i threads, until a large transfer begins', (connections, bytes, isPut, threads) => {
  const shared = { tallies: newTallies(), smallThreads: 3 }
  const [first, second] = [new Demand(shared), new Demand(shared)]
  sharedTally(shared.tallies, 'connections').add(connections)
  first.begin(1 << 20)
  for (let n = 0; n < 1000; n++) first.note(bytes, isPut)
  expect(second.threads).toBe(threads)
  second.begin(1 << 20)
  first.note(bytes, isPut)
  expect(first.threads).toBe(connections)
})
