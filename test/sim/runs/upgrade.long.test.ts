// The `upgrade` workload, with a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runUpgradeSeed } from './upgrade.ts'

test.each([1, 2])('the format rises only when every daemon supports it, and then keeps older ones out (seed %i)', async (seed) => {
  const { ok, report, faultCounts } = await runUpgradeSeed(seed)
  if (!ok) throw new Error(`replay: npm run sim -- --workload upgrade --seed ${seed}\n${report}`)
  expect(faultCounts['refused']).toBeGreaterThan(0)
})
