// The capacity of a PG's table of objects.
import { expect, test } from 'vitest'
import { ObjectTable } from '../../../src/osd/common/object-table.ts'

const oid = (n: number) => ({ hash: n, namespace: '', name: `object ${n}`, snap: 0 })

test.each([16, 64, 1024])('a table of %i objects evicts the oldest idle objects, and never a locked object', (capacity) => {
  const table = new ObjectTable(capacity)
  const locked = table.get(oid(0))
  locked.acquire(true, () => {})
  const idle = Array.from({ length: capacity }, (_, n) => table.get(oid(n + 1)))
  expect(table.get(oid(0))).toBe(locked)
  expect(table.get(oid(capacity / 2))).toBe(idle[capacity / 2 - 1])
  expect(table.get(oid(1))).not.toBe(idle[0])
})

test('states that are locked together all stay in the table, even beyond its capacity', () => {
  const table = new ObjectTable(16)
  const oids = Array.from({ length: 25 }, (_, n) => oid(n))
  const states = table.getAll(oids)
  for (const state of states) state.acquire(false, () => {})
  for (const state of states) expect(table.get(state.oid)).toBe(state)
})
