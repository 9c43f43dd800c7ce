// The `unreadable` workload, with several seeds for each kind of pool. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runUnreadableSeed } from './unreadable.ts'

test('the health is an error exactly while objects are known to be unreadable, despite crashes', async () => {
  const kinds = new Set<string>()
  for (let seed = 0; seed < 12; seed++) {
    const { ok, report, faultCounts, operations } = await runUnreadableSeed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload unreadable --seed ${seed}\n${report}`)
    for (const kind of Object.keys({ ...faultCounts, ...operations })) kinds.add(kind)
  }
  expect([...kinds].sort()).toEqual(['change', 'crash', 'data', 'omap', 'overwrite', 'read', 'remove', 'scan', 'touch'])
})
