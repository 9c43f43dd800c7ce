// A start waits for as long as it makes progress.
import { expect, test } from 'vitest'
import { retryOnTimeout, StartDeadline } from '../../../../cluster/startup/deadline.ts'
import { SepiolaError } from '../../../../src/base/mod.ts'

/** Returns the second at which the deadline passes, or undefined if it does not within ten minutes. */
function endOf(timeoutMs: number | undefined, stateAt: (second: number) => string, stepMs = 1000): number | undefined {
  let nowMs = 0
  const deadline = new StartDeadline(timeoutMs, () => nowMs)
  for (; nowMs < 600_000; nowMs += stepMs) {
    deadline.note(stateAt(nowMs / 1000))
    if (deadline.isOver) return nowMs / 1000
  }
  return undefined
}
const slowProgress = (second: number): string => String(Math.floor(second / 50))

test('only time without a new state counts, and an explicit timeout counts all time', () => {
  expect(endOf(undefined, slowProgress)).toBeUndefined()
  expect(endOf(undefined, () => 'stuck')).toBe(60)
  expect(endOf(undefined, (second) => String(second % 2))).toBe(61)
  expect(endOf(90_000, slowProgress)).toBe(90)
})

test('the time for which the process is suspended does not count', () => {
  expect(endOf(undefined, () => 'stuck', 100_000)).toBeUndefined()
})

test('a step is repeated after a timeout, but not after another error', async () => {
  const errors = [new SepiolaError('ETIMEDOUT', 'late'), new SepiolaError('ETIMEDOUT', 'late'), new SepiolaError('EIO', 'damaged')]
  const step = (): Promise<never> => Promise.reject(errors.shift())
  await expect(retryOnTimeout(step, () => false)).rejects.toThrow('late')
  await expect(retryOnTimeout(step, () => true)).rejects.toThrow('damaged')
})
