import { expect, test } from 'vitest'
import { Levels } from './levels.ts'

function isLevel(valueAt: (progress: number) => number, end = 1): boolean | undefined {
  const levels = new Levels()
  for (let progress = 0; progress < end; progress += 0.01) levels.add('server', 'memory (MiB)', progress, valueAt(progress))
  return levels.verdicts()[0]?.isLevel
}

test('growth in the first half, and a short peak in the second, count as level', () => {
  expect(isLevel((progress) => 400 * Math.min(progress, 0.5))).toBe(true)
  expect(isLevel((progress) => (progress > 0.95 ? 900 : 200))).toBe(true)
})

test('steady growth, and a process that was gone in the last quarter, do not count as level', () => {
  expect(isLevel((progress) => 100 + 200 * progress)).toBe(false)
  expect(isLevel(() => 200, 0.7)).toBe(false)
})
