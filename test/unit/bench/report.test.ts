import { expect, test } from 'vitest'
import { Figures, type Source } from '../../bench/figures.ts'
import { costTable, lineOf, median, pageTable, table } from '../../bench/report.ts'
import { clusterRows, everydayRows, type Row, serverRows } from '../../bench/rows.ts'

const rate: Row = { name: 'a', what: 'Writes', unit: 'op/s', target: 2, disk: 'write' }
const memory: Row = { name: 'b', what: 'Memory', unit: 'MiB', target: 0.7, targetPeer: 'minio' }
const peers = ['minio', 'garage'] as const

function line(row: Row, values: Record<Source, number[]>, others: readonly string[] = peers) {
  const figures = new Figures(() => {})
  for (const [source, list] of Object.entries(values)) for (const value of list) figures.add(row.name, source, { value })
  return lineOf(row, figures, others)
}
const cellsOf = (text: string): string[][] =>
  text.split('\n').map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )

test('the scenarios of a table have distinct names', () => {
  for (const rows of [serverRows, everydayRows, clusterRows]) expect(new Set(rows.map(({ name }) => name)).size).toBe(rows.length)
})

test('a median is the middle, or between the two in the middle', () => {
  expect(median([9, 1, 3])).toBe(3)
  expect(median([9, 1, 3, 4])).toBe(3.5)
})

test('a rate is compared with the fastest peer, and never with fio', () => {
  expect(line(rate, { sepiola: [300, 100, 200], minio: [50], garage: [100], fio: [900] })).toMatchObject({ ratio: 2, met: true })
  expect(line(rate, { sepiola: [200], minio: [101], garage: [100] }).met).toBe(false)
})

test('memory is compared with the smallest peer, and judged against the peer that its target names', () => {
  expect(line(memory, { sepiola: [70], minio: [100], garage: [35] })).toMatchObject({ ratio: 2, met: true })
  expect(line(memory, { sepiola: [71], minio: [100] }).met).toBe(false)
  expect(line(memory, { sepiola: [70], garage: [35] }).met).toBeUndefined()
})

test("a limit judges Sepiola's own figure, and a figure of zero has no ratio to it", () => {
  const space: Row = { name: 'c', what: 'Space', unit: 'MiB', limit: 10 }
  expect(line(space, { sepiola: [10], minio: [0] })).toMatchObject({ ratio: undefined, met: true })
  expect(line(space, { sepiola: [11], minio: [1000] }).met).toBe(false)
})

test('what was not measured stays empty', () => {
  expect(cellsOf(table([line(rate, { sepiola: [1234.5] })], peers))[2]).toEqual(['Writes', '1,235 op/s', '', '', '', '', '>= 2', ''])
})

test("the manual's table has ranges and fio, but no targets", () => {
  const lines = [line(rate, { sepiola: [3, 1, 2], minio: [4], fio: [500] }), line(memory, { sepiola: [70], garage: [35] })]
  expect(pageTable(lines, peers).split('\n')).toEqual([
    '| Measurement | Sepiola | MinIO | Garage | Ratio to the best peer | `fio` |',
    '|---|---|---|---|---|---|',
    '| Writes | 2 op/s (1-3) | 4 op/s | | 0.50 | 500 MiB/s |',
    '| Memory | 70 MiB | | 35 MiB | 2.00 | |',
    '',
  ])
})

test('a release and a custom side each have a ratio, and no target refers to them', () => {
  const others = ['9d14cb47', 'minio', 'other']
  const one = line(rate, { sepiola: [200], '9d14cb47': [250], minio: [100], other: [400] }, others)
  const [head, , body] = cellsOf(table([one], others))
  expect(head?.slice(5, 8)).toEqual(['Ratio to 9d14cb47', 'Ratio to MinIO', 'Ratio to other'])
  expect(body?.slice(5)).toEqual(['0.80', '2.00', '0.50', '', '>= 2', 'yes'])
})

test("the rate of a new server is divided by the same side's warm rate, if that was measured", () => {
  const figures = new Figures(() => {})
  for (const value of [100, 200, 900]) figures.add('warm', 'sepiola', { value })
  for (const side of ['sepiola', 'minio']) figures.add('a', side, { value: 80 })
  const cold = lineOf({ ...rate, warmRow: 'warm' }, figures, peers)
  expect(cellsOf(table([cold], peers))[2]?.slice(1, 3)).toEqual(['80 op/s, 0.40 of warm', '80 op/s'])
})

test('costs are shown for the processes that were measured, and a traced turn contributes only its system calls', () => {
  const figures = new Figures(() => {})
  figures.add('a', 'sepiola', { value: 9, osdUs: 7, othersUs: 5, clientUs: 3, faults: 0 })
  figures.addTraced('a', 'sepiola', { value: 1, osdUs: 70, faults: 50, calls: 6 })
  figures.add('a', 'ceph', { value: 1, clientUs: 4 })
  expect(cellsOf(costTable([lineOf(rate, figures, ['ceph'])], ['ceph'])).slice(3, 5)).toEqual([
    ['Writes', 'Sepiola', '9 op/s', '12', '7', '0', '6', '3'],
    ['Writes', 'Ceph', '1 op/s', '', '', '', '', '4'],
  ])
})
