// The `fulldisk` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { sized } from '../../support/size.ts'
import { runFullDiskSeed } from './full-disk.ts'

test.for(sized({ long: [1, 2, 6], release: [1, 2, 3, 4, 5, 6, 7, 8] }))('seed %i fills, deletes and fills again', async (seed) => {
  const result = await runFullDiskSeed(seed)
  if (!result.ok) throw new Error(`replay: npm run sim -- --workload fulldisk --seed ${seed}\n${result.report}`)
  expect(result.operations['refused']).toBeGreaterThan(0)
})
