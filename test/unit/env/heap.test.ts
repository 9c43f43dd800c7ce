// The release of the heap memory that a daemon used during startup and load.
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import { afterEach, expect, test, vi } from 'vitest'
import { limitBufferGarbage, shrinkAtRest } from '../../../src/env/node/mod.ts'

function fakeIntervals(): void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  vi.spyOn(timers, 'setInterval').mockImplementation(globalThis.setInterval)
  syncBuiltinESMExports()
}
afterEach(() => {
  vi.restoreAllMocks()
  vi.useRealTimers()
  syncBuiltinESMExports()
})

/** The looks at which it shrinks, for a process that uses so much CPU before each. */
function shrinksAt(cpuMs: readonly number[], runtime: 'Node' | 'Bun' = 'Node'): number[] {
  fakeIntervals()
  const looks: number[] = []
  let used = 5000
  let look = 0
  shrinkAtRest(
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
test('after work it shrinks once 100 seconds have been quiet, and not again before more work', () => {
  const rest = (looks: number): number[] => Array(looks).fill(5)
  expect(shrinksAt([20, 2000, 2000, ...rest(49), 900, ...rest(200), 4000, ...rest(50)])).toEqual([0, 102, 303])
})
test('it leaves the heap of another engine alone', () => {
  expect(shrinksAt([20, 20], 'Bun')).toEqual([])
})

test('buffers are collected only above the limit, and again only after more have been added', () => {
  fakeIntervals()
  const collectedAt: number[] = []
  let mib = 0
  const collect = (): void => {
    collectedAt.push(mib)
    mib = 190
  }
  limitBufferGarbage(200 << 20, 48 << 20, () => mib << 20, collect)
  for (const next of [100, 200, 201, 230, 240, 10, 201]) {
    mib = next
    vi.advanceTimersToNextTimer()
  }
  expect(collectedAt).toEqual([201, 240, 201])
})
