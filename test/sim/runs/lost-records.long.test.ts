// The `lostrecords` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runLostRecordsSeed } from './lost-records.ts'

const SEEDS = [4, 7, 8]

test('no read is wrong and no data is lost while OSDs lose records one after another', async () => {
  let noticed = 0
  for (const seed of SEEDS) {
    const result = await runLostRecordsSeed(seed)
    if (!result.ok) throw new Error(`replay: npm run sim -- --workload lostrecords --seed ${seed}\n${result.report}`)
    noticed += result.operations['noticed'] ?? 0
  }
  expect(noticed).toBeGreaterThan(0)
})
