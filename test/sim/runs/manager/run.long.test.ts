// The `manager` workload, with a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runManagerSeed } from './run.ts'

test.each([1, 2])('work that the manager has accepted is finished across changes of leader (seed %i)', async (seed) => {
  const { ok, report, operations } = await runManagerSeed(seed)
  if (!ok) throw new Error(`replay: npm run sim -- --workload manager --seed ${seed}\n${report}`)
  expect(operations['fs subvolume snapshot clone']).toBeGreaterThan(0)
})
