// The check that finds a write of a metadata server that should have been fenced.
import { expect, test } from 'vitest'
import { unfenced } from './fencing.ts'

test('a write of an earlier holder is reported only if it follows a write of its successor', () => {
  const incarnations = new Map([
    [7, 1],
    [8, 2],
    [9, 3],
  ])
  const log = (...instances: number[]) => instances.map((instance) => ({ client: 'mds.a', instance }))
  const judge = (...instances: number[]) => unfenced(log(...instances), (instance) => incarnations.get(instance))?.instance
  expect(judge(7, 7, 8, 100, 8, 9)).toBeUndefined()
  expect(judge(7, 8, 7, 9)).toBe(7)
  expect(judge(9, 8)).toBe(8)
  expect(judge()).toBeUndefined()
})
