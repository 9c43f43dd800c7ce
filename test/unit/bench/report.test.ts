import { describe, expect, test } from 'vitest'
import { lineOf, median, outcomeOf, table, told } from '../../bench/report.ts'
import { type Row, rows, seaweedRows } from '../../bench/rows.ts'

const rate: Row = { name: 'a', what: 'writes', unit: 'op/s', better: 'higher', target: { ratio: 2 } }
const stall: Row = { name: 'b', what: 'a stall', unit: 's', better: 'lower', target: { value: 0.5 } }

test('scenarios have names of their own', () => {
  expect(new Set(rows.map(({ name }) => name)).size).toBe(rows.length)
})

test('beside SeaweedFS, PUT and GET of three sizes must be as fast, and no figure of Ceph stands in', () => {
  const names = ['4k', '1m', '8m'].flatMap((size) => [`s3-${size}-put`, `s3-${size}-get`])
  expect(seaweedRows.map(({ name, target, given }) => [name, target, given])).toEqual(names.map((name) => [name, { ratio: 1 }, undefined]))
})

test('a median is the middle, or between the two in the middle', () => {
  expect(median([9, 1, 3])).toBe(3)
  expect(median([9, 1, 3, 4])).toBe(3.5)
})

describe('targets', () => {
  test('a ratio is judged against the peer, measured or told', () => {
    const ours = outcomeOf([{ value: 300 }, { value: 100 }, { value: 200, osdUs: 7 }])
    expect(ours).toMatchObject({ median: 200, spread: [100, 300], rounds: 3, osdUs: 7 })
    expect(lineOf(rate, ours, told(100))).toMatchObject({ ratio: 2, met: true })
    expect(lineOf(rate, ours, told(101)).met).toBe(false)
    expect(lineOf(rate, ours, undefined).met).toBeUndefined()
  })
  test('a value is judged by itself', () => {
    expect(lineOf(stall, outcomeOf([{ value: 0.5 }]), undefined).met).toBe(true)
    expect(lineOf(stall, outcomeOf([{ value: 0.6 }]), told(9)).met).toBe(false)
  })
})

test('the table says what was measured and what was told', () => {
  const text = table(
    [lineOf(rate, outcomeOf([{ value: 1234.5, clientUs: 3 }]), told(1000)), lineOf(stall, outcomeOf([{ value: 0.25 }]), undefined)],
    'Ceph',
  )
  const cells = text.split('\n').map((line) => line.split('|').map((cell) => cell.trim()))
  expect(cells[0]?.slice(2, 5)).toEqual(['Sepiola', 'Ceph', 'Sepiola / Ceph'])
  expect(cells[2]).toEqual(['', 'writes', '1,235 op/s', '1,000 op/s (given)', '1.23', '>= 2', 'no', '? + ? + 3', '', ''])
  expect(cells[3]).toEqual(['', 'a stall', '0.25 s', '', '', '<= 0.5 s', 'yes', '', '', ''])
})
