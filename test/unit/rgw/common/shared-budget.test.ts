// One memory budget for several threads. The threads' budgets run on the test's thread, and communicate only through their shared memory.
import { expect, test, vi } from 'vitest'
import type { Env } from '../../../../src/env/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { BudgetTable, endSharedBudget } from '../../../../src/rgw/common/budget-table.ts'
import { MemoryBudget, newSharedBudget } from '../../../../src/rgw/common/memory-budget.ts'

const MIB = 1 << 20

function twoThreads(maxBytes: number) {
  let now = 0
  const ticks = new Set<() => void>()
  const every: Env['timers']['every'] = (_ms, tick) => {
    ticks.add(tick)
    return { cancel: () => void ticks.delete(tick) }
  }
  const env = { clock: { now: () => now, monotonic: () => now }, timers: { ...createNodeEnv().timers, every } }
  const pass = async (ms: number): Promise<void> => {
    now += ms
    for (const tick of ticks) tick()
    await new Promise((resolve) => setImmediate(resolve))
  }
  const buffer = newSharedBudget(2)
  const budgetOf = (thread: number): MemoryBudget => new MemoryBudget(env, maxBytes, { buffer, thread })
  return { a: budgetOf(0), b: budgetOf(1), pass, ticks }
}

test('requests get the memory that another thread frees in the order of their arrival, without a timer', async () => {
  const { a, b, pass, ticks } = twoThreads(4 * MIB)
  const order: number[] = []
  await Promise.all(
    [a, a, b, a, b, b, a].map(async (budget, n) => {
      using account = budget.open()
      await account.reserve(3 * MIB)
      expect([a.usedBytes, b.usedBytes]).toEqual([3 * MIB, 3 * MIB])
      order.push(n)
    }),
  )
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6])
  await pass(25)
  expect([a.freeBytes, b.freeBytes, ticks.size]).toEqual([4 * MIB, 4 * MIB, 0])
})

test("a stalled client sheds for another thread's transfer, and is evicted for another thread's waiting request", async () => {
  const { a, b, pass, ticks } = twoThreads(4 * MIB)
  const stalled = a.open()
  const [shed, evict] = [vi.fn(), vi.fn(() => stalled.close())]
  await stalled.reserve(4 * MIB)
  stalled.watch({ sinceMs: 0, shed, eviction: { account: stalled, evict } })
  await pass(10_000)
  b.reclaim()
  await expect.poll(() => shed).toHaveBeenCalled()
  const waiting = b.open().reserve(MIB)
  await pass(25)
  await expect.poll(() => ticks.size).toBe(2)
  expect(evict).not.toHaveBeenCalled()
  await pass(500)
  await waiting
  expect(evict).toHaveBeenCalledOnce()
})

test("requests of different threads that wait for each other's memory all finish", async () => {
  const { a, b, pass } = twoThreads(8 * MIB)
  const requests = [a, b].map(async (budget) => {
    using account = budget.open()
    await account.reserve(3.5 * MIB)
    await account.reserve(1.25 * MIB)
  })
  for (let n = 0; n < 3; n++) await pass(25)
  await Promise.all(requests)
  expect(a.usedBytes).toBe(0)
})

test('no thread waits on a budget that has ended', async () => {
  const buffer = newSharedBudget(3)
  const onWake = vi.fn()
  const [first] = [0, 1, 2].map((thread) => new BudgetTable({ buffer, thread }, onWake))
  first?.wakeOthers()
  await expect.poll(() => onWake).toHaveBeenCalledTimes(2)
  endSharedBudget(buffer)
  const cells = new Int32Array(buffer)
  // Each thread clears its own cell when it wakes, which leaves only the mark of the end.
  await expect.poll(() => cells.filter((cell) => cell !== 0).length).toBe(1)
  expect(cells.filter((_, index) => Atomics.notify(cells, index) > 0)).toHaveLength(0)
  expect(onWake).toHaveBeenCalledTimes(2)
})
