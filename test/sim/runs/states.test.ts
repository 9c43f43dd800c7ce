// Clusters that go back to their states, a seed each. A failure prints the line that replays it.
import { expect, test } from 'vitest'
import { runStatesSeed } from './states.ts'

test('a client reads what each restored state had, and all copies agree, whatever OSDs forget afterwards', async () => {
  const done = { inPlace: 0, restarts: 0 }
  for (const seed of [1, 2, 3]) {
    const { ok, report, operations } = await runStatesSeed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload states --seed ${seed}\n${report}`)
    done.inPlace += operations['inPlace'] ?? 0
    done.restarts += operations['restarts'] ?? 0
  }
  expect(Math.min(done.inPlace, done.restarts)).toBeGreaterThan(0)
})
