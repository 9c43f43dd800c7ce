// The `states` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runStatesSeed } from './states.ts'

test('a client reads the contents of each restored state, and all replicas agree, even if OSDs lose data afterwards', async () => {
  const done = { inPlace: 0, restarts: 0 }
  for (const seed of [1, 2, 3]) {
    const { ok, report, operations } = await runStatesSeed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload states --seed ${seed}\n${report}`)
    done.inPlace += operations['inPlace'] ?? 0
    done.restarts += operations['restarts'] ?? 0
  }
  expect(Math.min(done.inPlace, done.restarts)).toBeGreaterThan(0)
})
