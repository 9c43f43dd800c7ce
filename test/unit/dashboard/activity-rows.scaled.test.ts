// The rows of the activity view.
import { expect, test } from 'vitest'
import type { ActivityRow } from '../../../dashboard/contract/activity.ts'
import { pageOf } from '../../../dashboard/server/activity/rows.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import type { ActivityEvent, ActivityGap } from '../../../src/rgw/workers/activity/events.ts'
import { seedsFor } from '../../support/seeds.ts'

type Item = ActivityEvent | ActivityGap
const deletion = (timeMs: number, key: string, more = {}): Item => ({
  timeMs,
  kind: 'deletion',
  api: 's3',
  operation: 'DeleteObject',
  effect: 'deleted',
  bucket: 'b',
  key,
  versionId: 'v',
  ...more,
})

async function* before(items: readonly Item[], second = Number.POSITIVE_INFINITY): AsyncGenerator<Item> {
  yield* items.filter(({ timeMs }) => timeMs < second * 1000)
}

test("one user's deletions in quick succession are one row, with their common folder and their first time", async () => {
  const items = [
    deletion(9000, 'a/b/1'),
    deletion(8000, 'x', { user: 'other', versionId: 'null' }),
    deletion(7000, 'a/bc/2'),
    deletion(1000, 'a/3'),
  ]
  expect((await pageOf(before(items))).rows).toMatchObject([
    { count: 2, folder: 'a/', timeMs: 9000, firstMs: 7000, isRestorable: true },
    { count: 1, user: 'other', isRestorable: false },
    { count: 1, keys: ['a/3'] },
  ])
})

test('the gaps of a flood are one row with their sum', async () => {
  const gaps = [3000, 2000, 1000].map((timeMs): Item => ({ timeMs, kind: 'gap', cause: 'dropped', stream: 'failures', lost: 5 }))
  expect((await pageOf(before(gaps))).rows).toEqual([{ ...gaps[0], lost: 15 }])
})

test.for(seedsFor({ short: 10 }))('the pages count every event exactly once (seed %i)', async (seed) => {
  const random = new SimRandom(seed, 'rows')
  let timeMs = 1e9
  const items = Array.from({ length: 3000 }, () =>
    deletion((timeMs -= random.pick([0, 1, 700, 6000])), 'a', { user: String(random.below(9)) }),
  )
  const rows: ActivityRow[] = []
  let cursor: number | undefined
  do {
    const page = await pageOf(before(items, cursor))
    rows.push(...(page.rows as ActivityRow[]))
    cursor = page.cursor
  } while (cursor !== undefined)
  expect(rows.reduce((sum, { count }) => sum + count, 0)).toBe(items.length)
})
