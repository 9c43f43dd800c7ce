import { expect, test } from 'vitest'
import { Figures, type Source } from '../../bench/figures.ts'
import { cpuTable, lineOf, median, pageTable, table } from '../../bench/report.ts'
import { clusterRows, type Row, serverRows } from '../../bench/rows.ts'

const rate: Row = { name: 'a', what: 'Writes', unit: 'op/s', target: 2, disk: 'write' }
const memory: Row = { name: 'b', what: 'Memory', unit: 'MiB', target: 0.7, targetPeer: 'minio' }
const peers = ['minio', 'garage'] as const

function line(row: Row, values: Partial<Record<Source, number[]>>) {
  const figures = new Figures(() => {})
  for (const [source, list] of Object.entries(values)) for (const value of list) figures.add(row.name, source as Source, { value })
  return lineOf(row, figures, peers)
}
const cellsOf = (text: string): string[][] =>
  text.split('\n').map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )

test('the scenarios of a table have distinct names', () => {
  for (const rows of [serverRows, clusterRows]) expect(new Set(rows.map(({ name }) => name)).size).toBe(rows.length)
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

test('CPU times are shown for the processes that were measured', () => {
  const figures = new Figures(() => {})
  figures.add('a', 'sepiola', { value: 1, osdUs: 7, othersUs: 5, clientUs: 3 })
  figures.add('a', 'ceph', { value: 1, clientUs: 4 })
  expect(cellsOf(cpuTable([lineOf(rate, figures, ['ceph'])], ['ceph']))[3]).toEqual(['Writes', 'OSDs 7, others 5, client 3', 'client 4'])
})
