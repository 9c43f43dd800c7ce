// The logic under the CRUSH map, the cells of PGs and the healing of faults.
import { expect, test } from 'vitest'
import type { CrushNode, Daemon, Flow, Osd } from '../../../dashboard/contract/live.ts'
import { repairStepsOf } from '../../../dashboard/page/faults/repair-steps.ts'
import { conditionsIn } from '../../../dashboard/page/live/condition.ts'
import { ELSEWHERE, linksIn, pathTo, treeOf } from '../../../dashboard/page/map/tree.ts'
import { cellAfter, cellAt } from '../../../dashboard/page/pgs/grid.ts'
import { kindOf } from '../../../dashboard/page/pgs/kinds.ts'
import { BLANK } from '../../../dashboard/server/live/map-picture.ts'

const disk = { deviceClass: '', weight: 1, reweight: 1, flags: [], pgs: 0, usedBytes: 0, totalBytes: 0 }
const osd = (id: number, more?: Partial<Osd>): Osd => ({ id, isUp: true, isIn: true, ...disk, ...more })
const daemon = (name: string, state: Daemon['state'], ...faults: string[]): Daemon => ({
  name,
  kind: name.slice(0, 3) as Daemon['kind'],
  state,
  faults,
})
const flow = (from: number, to: number): Flow => ({ from, to, objectsPerSecond: 1, bytesPerSecond: 1 })

const left = [0, 1, 2, 3, 4]
const right = [5, 6, 7, 8, 9]
const crush: CrushNode[] = [
  { id: -1, name: 'default', type: 'root', weight: 10, children: [-3, -2] },
  { id: -2, name: 'h2', type: 'host', weight: 5, parent: -1, children: left },
  { id: -3, name: 'h10', type: 'host', weight: 5, parent: -1, children: right },
]
const osds = [...left, ...right].map((id) => osd(id, { parent: id < 5 ? -2 : -3 }))
const tree = treeOf({ crush, osds })

test('the map begins at the only root, or above it when an OSD has no place', () => {
  expect(tree.parts.map(({ bucket }) => bucket?.name)).toEqual(['h2', 'h10'])
  expect(pathTo(tree, 'h10').map(({ bucket }) => bucket?.name)).toEqual(['default', 'h10'])
  expect(pathTo(tree, 'absent')).toEqual([])
  expect(treeOf({ crush, osds: [...osds, osd(10)] })).toMatchObject({ bucket: undefined, own: [10], parts: [tree] })
})

test('few flows run between OSDs, many between their buckets, and those out of sight to one place', () => {
  expect(linksIn(tree, [flow(0, 5)])).toMatchObject([{ from: '0', to: '5' }])
  const many = left.flatMap((from) => right.map((to) => flow(from, to)))
  expect(linksIn(tree, many)).toEqual([{ from: '-2', to: '-3', objectsPerSecond: 25 }])
  expect(linksIn(tree.parts[0]!, [flow(0, 5), flow(0, 6), flow(7, 8)])).toEqual([{ from: '0', to: ELSEWHERE, objectsPerSecond: 2 }])
})

test.each([
  ['active+clean+snaptrim', 'clean'],
  ['stale+active+clean', 'unknown'],
  ['undersized+degraded+peered', 'inactive'],
  ['remapped+peering', 'peering'],
  ['active+clean+scrubbing+deep+inconsistent', 'damaged'],
  ['active+undersized+degraded+remapped+backfill_wait', 'degraded'],
  ['active+undersized+degraded+remapped+backfilling', 'recovering'],
  ['active+clean+remapped', 'misplaced'],
])('a PG that is %s is drawn as %s', (state, kind) => expect(kindOf(state)).toBe(kind))

test('neither keys nor the pointer leave the cells', () => {
  const grid = { count: 10, columns: 4, pitch: 10 }
  expect(['ArrowUp', 'ArrowDown', 'PageUp', 'Tab'].map((key) => cellAfter(grid, 7, key))).toEqual([3, 9, 0, undefined])
  expect([cellAt(grid, 15, 25), cellAt(grid, 25, 25), cellAt(grid, 40, 0)]).toEqual([9, undefined, undefined])
})

test("a daemon's machine is believed before the monitors' last word", () => {
  const daemons = [daemon('mon.a', 'running'), daemon('osd.0', 'dead')]
  const named = conditionsIn({ ...BLANK, daemons, osds: [osd(0), osd(1, { isIn: false })] })
  expect(Object.fromEntries(named)).toEqual({ 'mon.a': 'noQuorum', 'osd.0': 'down', 'osd.1': 'out' })
})

test('a disk fault is cleared before its daemon starts, and monitors start before they get commands', () => {
  const daemons = [daemon('mon.a', 'stopped'), daemon('osd.0', 'dead', 'disk-error')]
  expect(repairStepsOf({ ...BLANK, daemons, osds: [osd(0, { isIn: false })] }).map(({ words }) => words.join(' '))).toEqual([
    'cluster inject osd.0 clear disk-error',
    'cluster start mon.a',
    'cluster start osd.0',
    'osd in 0',
  ])
})
