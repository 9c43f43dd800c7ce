// Periodic timers share their wake-ups, and polls run only while there is work.
import assert from 'node:assert'
import { expect, test } from 'vitest'
import { delayToNextTick, Worker } from '../../../src/env/mod.ts'
import { SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'

test('periodic timers meet on the grid from any start, and no period is late or much too short', () => {
  const random = new SimRandom(1)
  for (const intervalMs of [500, 1000, 1500, 5000, 60_000])
    for (let start = 0; start < 100; start++) {
      let nowMs = random.float() * 10_000
      for (let run = 0; run < 60; run++) {
        const delayMs = delayToNextTick(nowMs, intervalMs)
        assert(delayMs <= intervalMs + 2 && delayMs >= intervalMs - 25)
        // The system's timer is up to a millisecond early, or a few milliseconds late.
        nowMs += delayMs - 1 + 4 * random.float()
      }
      assert((nowMs + 1) % (intervalMs % 1000 === 0 ? 1000 : 500) <= 4, `${intervalMs} ms ends at ${nowMs}`)
    }
  expect([0, 1, 250, 533].map((ms) => delayToNextTick(123, ms))).toEqual([0, 1, 250, 533])
})

test('a poller has no timer without work, and none after it has stopped', async () => {
  const world = new SimWorld({ seed: 1 })
  let work = 0
  let looks = 0
  const hasWork = (): boolean => ++looks > 0 && work > 0
  const poller = new Worker(world.process('poller'), () => void work--)
  const wakeWith = async (given: number): Promise<[number, number]> => {
    work = given
    looks = 0
    poller.repeat(100, { hasWork })
    await world.run(10_000)
    return [work, looks]
  }
  expect([await wakeWith(0), await wakeWith(3), await wakeWith(1)]).toEqual([
    [0, 1],
    [0, 5],
    [0, 3],
  ])
  await poller.stop()
  expect(await wakeWith(3)).toEqual([3, 0])
})
