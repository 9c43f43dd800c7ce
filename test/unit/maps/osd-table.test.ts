import { expect, test } from 'vitest'
import type { OsdInfo } from '../../../src/maps/mod.ts'
import { OsdTable } from '../../../src/maps/osd-table.ts'

const isSame = (all: readonly OsdInfo[], array: readonly (OsdInfo | undefined)[]): boolean => {
  const there = array.filter((info) => info !== undefined)
  return all.length === there.length && all.every((info, i) => info === there[i])
}
const osd = (id: number, weight = 0): OsdInfo => ({ id, weight }) as OsdInfo

test('a table is as an array that is copied for every change, and tells what differs', () => {
  let random = 1
  const below = (n: number): number => (random = (random * 48_271) % 0x7fffffff) % n
  let [table, array]: [OsdTable, (OsdInfo | undefined)[]] = [OsdTable.empty, []]
  for (let round = 0; round < 200; round++) {
    const length = round % 10 === 0 ? below(3000) : array.length
    const changes = Array.from({ length: length === 0 ? 0 : below(4) }, () => {
      const id = below(length)
      return [id, below(4) === 0 ? undefined : osd(id, round)] as const
    })
    const next = Array.from({ length }, (_, id) => array[id])
    for (const [id, info] of changes) next[id] = info
    const later = table.with(length, changes)
    expect(later.length).toBe(length)
    expect(isSame(later.all(), next)).toBe(true)
    for (const [id] of changes) expect(later.get(id)).toBe(next[id])
    const ids = Array.from({ length: Math.max(length, array.length) }, (_, id) => id)
    expect(later.changedFrom(table)).toEqual(ids.filter((id) => next[id] !== array[id]))
    // The one before is what it was.
    expect(isSame(table.all(), array)).toBe(true)
    ;[table, array] = [later, next]
  }
})

test('no address beyond either end is included', () => {
  const table = OsdTable.empty.with(40, [[39, osd(39)]])
  expect([-1, 40, 1000, Number.NaN].map((id) => table.get(id))).toEqual([undefined, undefined, undefined, undefined])
  expect(table.with(39, []).with(40, []).all()).toEqual([])
})
