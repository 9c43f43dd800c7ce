// When a daemon gives back the memory that its start took.
import { afterEach, expect, test, vi } from 'vitest'
import { shrinkAfterStart } from '../../../src/env/node/mod.ts'

afterEach(() => vi.useRealTimers())

/** The looks at which it shrinks, for a process that uses so much CPU before each. */
function shrinksAt(cpuMs: readonly number[], runtime: 'Node' | 'Bun' = 'Node'): number[] {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const looks: number[] = []
  let used = 5000
  let look = 0
  shrinkAfterStart(
    () => used,
    () => void looks.push(look),
    runtime,
  )
  for (const ms of cpuMs) {
    used += ms
    vi.advanceTimersToNextTimer()
    look++
  }
  return looks
}

test('it shrinks once, at the first rest', () => {
  expect(shrinksAt([600, 300, 20, 20, 20])).toEqual([2])
})
test('it shrinks neither under load nor in a pause of it', () => {
  expect(shrinksAt([450, 450, 900, 900, 900, 0, 0])).toEqual([])
})
test('it leaves the heap of another engine alone', () => {
  expect(shrinksAt([20, 20], 'Bun')).toEqual([])
})
