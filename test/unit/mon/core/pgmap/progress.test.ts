// Progress events after an OSD is marked in or out: the data to move, the progress and the estimated time remaining.
import { expect, test } from 'vitest'
import { createDefaultMap, createOrMove, encodeCrushMap } from '../../../../../src/crush/mod.ts'
import { OSDMap } from '../../../../../src/maps/mod.ts'
import { Progress, type ProgressSource, progressJson, progressLines } from '../../../../../src/mon/core/pgmap/progress.ts'

function mapOf(osds: number, out: readonly number[], epoch: number): OSDMap {
  const crush = createDefaultMap({ failureDomain: 'host' })
  for (let i = 0; i < osds; i++) createOrMove(crush, i, 0x10000, { root: 'default', host: `h${i}` })
  return OSDMap.fromPb({
    epoch,
    maxOsd: osds,
    osds: Array.from({ length: osds }, (_, id) => ({ id, exists: true, up: true, weight: out.includes(id) ? 0 : 0x10000 })),
    crush: encodeCrushMap(crush),
    pools: [{ id: 1, name: 'data', type: 1, size: 3, minSize: 2, crushRule: 0, pgNum: 8, pgpNum: 8, flags: 1 }],
  })
}
const viewsOf = (map: OSDMap, epoch: number, left: number, words: string[]): ProgressSource => ({
  groups: () => [{ states: new Set(words) }],
  sum: () => ({ degraded: 0, misplaced: left * [...map.pgsOfPool(1)].length }),
  view: () => ({ states: new Set(words), report: { reportedEpoch: epoch, degraded: 0, misplaced: left, objects: 100 } }),
})
function follow(progress: Progress, before: OSDMap | undefined, map: OSDMap): void {
  progress.mapChanged(before, map)
  for (const pg of map.pgsOfPool(1)) progress.mayHaveMoved(pg)
  progress.placedUpTo(map.epoch)
}

test('an OSD that is marked out or in: its PGs, from all to none, with the time that is left', () => {
  const [whole, less] = [mapOf(5, [], 10), mapOf(5, [3], 11)]
  const progress = new Progress()
  follow(progress, undefined, whole)
  follow(progress, whole, less)
  progress.tick(viewsOf(less, 10, 0, ['active', 'clean']), 1000)
  expect(progress.events).toHaveLength(1)
  expect(progress.events[0]?.progress).toBe(0)
  progress.tick(viewsOf(less, 11, 100, ['active', 'backfilling', 'remapped']), 2000)
  progress.tick(viewsOf(less, 11, 75, ['active', 'backfilling', 'remapped']), 11_000)
  const [event] = progress.events
  expect(event).toMatchObject({ message: 'Rebalancing after osd.3 marked out', progress: 0.25, elapsedMs: 10_000, remainingMs: 30_000 })
  expect(event && progressLines(event)).toEqual([
    'Rebalancing after osd.3 marked out (10s)',
    '  [=======.....................] (remaining: 30s)',
  ])
  expect(Object.values(progressJson(progress.events))).toMatchObject([{ progress: 0.25, add_to_ceph_s: true }])
  // In again: the other event takes its place.
  const back = mapOf(5, [], 12)
  follow(progress, less, back)
  expect(progress.events.map(({ message }) => message)).toEqual(['Rebalancing after osd.3 marked in'])
  progress.tick(viewsOf(back, 12, 0, ['active', 'clean']), 20_000)
  expect(progress.events).toEqual([])
})

test("recovery for another reason is the cluster's event while it is in progress", () => {
  const map = mapOf(5, [], 10)
  const progress = new Progress()
  progress.tick(viewsOf(map, 10, 0, ['active', 'clean']), 1000)
  expect(progress.events).toEqual([])
  progress.tick(viewsOf(map, 10, 40, ['active', 'recovering', 'degraded']), 2000)
  progress.tick(viewsOf(map, 10, 10, ['active', 'recovering', 'degraded']), 5000)
  expect(progress.events).toMatchObject([{ message: 'Global Recovery Event', progress: 0.75, remainingMs: 1000 }])
  progress.tick(viewsOf(map, 10, 10, ['active', 'undersized', 'degraded']), 6000)
  expect(progress.events).toEqual([])
})
