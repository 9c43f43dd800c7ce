// The `lostpgs` workload, with one seed for each of its variants. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runLostPgsSeed } from './lost-pgs.ts'

test('a PG with lost records becomes active only if an OSD has all acknowledged writes', async () => {
  const kinds = new Set<string>()
  for (const seed of [5, 6, 7, 8]) {
    const { ok, report, faultCounts } = await runLostPgsSeed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload lostpgs --seed ${seed}\n${report}`)
    for (const kind of ['one', 'two', 'latest', 'only']) if (faultCounts[kind]) kinds.add(kind)
  }
  expect(kinds.size).toBe(4)
})
