// Short forms of `npm run tool -- soak` and `npm run tool -- capacity`. They check every result, but neither costs nor levels.
import { expect, test } from 'vitest'
import { runCapacity } from '../endurance/capacity/run.ts'
import { runSoak } from '../endurance/soak/run.ts'

test.for(['server', 'cluster'] as const)('a %s loses nothing under load with kills, scrubs and scheduled backups', async (subject) => {
  const { counts } = await runSoak({ subject, minutes: 1, seed: 1 })
  expect(counts['kills']).toBeGreaterThan(0)
  expect(counts['objects read back']).toBeGreaterThan(0)
})

test('a server with a memory limit lists and returns every object of more buckets than a user may have by default', async () => {
  const steps: string[] = []
  await runCapacity({ objects: 3000, buckets: 1100, putMiB: 50, parts: 20 }, ({ step }) => steps.push(step))
  expect(steps.at(-1)).toBe('GET all 3,000')
})
