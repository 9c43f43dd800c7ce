// The pacing of recovery under client load, on virtual time.
import { expect, test } from 'vitest'
import { Options } from '../../../../src/base/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import { RecoveryPace } from '../../../../src/osd/recovery/pace.ts'

function paced(options: Record<string, unknown> = {}) {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd.0')
  const state = { woken: 0 }
  const pace = new RecoveryPace(env, new Options({ osd_recovery_max_active: 8, ...options }), () => state.woken++)
  /** Operations one after the other, each of so long, for so long. */
  const clients = async (tookMs: number, forMs: number): Promise<void> => {
    for (const end = world.nowMs + forMs; world.nowMs < end; ) {
      const done = pace.timed(() => {})
      await world.run(tookMs)
      done()
    }
  }
  return { world, pace, clients, state }
}

test('full speed while clients are idle, one object at a time when they come, more while they do not suffer', async () => {
  const { world, pace, clients, state } = paced()
  expect(pace.slots).toBe(8)
  await clients(2, 500)
  expect(pace.quietMs).toBeCloseTo(2, 1)
  pace.underWay(1)
  expect(pace.slots).toBe(1)
  await clients(2.5, 2000)
  expect(pace.slots).toBe(8)
  expect(state.woken).toBeGreaterThan(0)
  await world.run(300)
  expect(pace.slots).toBe(8)
})

test('it gives way when operations take twice as long, with pauses at last, and comes back', async () => {
  const { world, pace, clients } = paced()
  await clients(2, 1000)
  pace.underWay(1)
  await clients(2, 2000)
  expect(pace.slots).toBe(8)
  await clients(9, 1000)
  expect(pace.slots).toBe(1)
  pace.underWay(2)
  pace.underWay(1)
  expect(pace.slots).toBe(0)
  await world.run(25)
  expect(pace.slots).toBe(1)
  // What is slow under recovery is no measure of the quiet.
  expect(pace.quietMs).toBeLessThan(2.5)
  await clients(2, 4000)
  expect(pace.slots).toBe(8)
})

test('clients that are not heard for half a second may be waiting for another OSD', async () => {
  const { world, pace, clients } = paced()
  await clients(2, 1000)
  pace.underWay(1)
  await clients(9, 1000)
  expect(pace.slots).toBe(1)
  await world.run(600)
  expect(pace.slots).toBe(1)
  await world.run(600)
  expect(pace.slots).toBe(8)
})

test('an OSD that starts beside active clients first learns what their operations take without recovery', async () => {
  const { pace, clients, state } = paced()
  pace.underWay(6)
  await clients(30, 300)
  expect(pace.quietMs).toBeUndefined()
  expect(pace.slots).toBe(0)
  pace.underWay(0)
  await clients(2, 200)
  expect(pace.quietMs).toBeCloseTo(2, 1)
  expect(pace.slots).toBe(1)
  expect(state.woken).toBeGreaterThan(0)
})

test('too few operations to learn from hold recovery back for a moment only', async () => {
  const { world, pace, state } = paced()
  pace.timed(() => {})
  expect(pace.slots).toBe(0)
  await world.run(501)
  expect(state.woken).toBe(1)
  expect(pace.slots).toBe(1)
})

test('osd_recovery_sleep_ms: one at a time, with that pause', async () => {
  const { world, pace, state } = paced({ osd_recovery_sleep_ms: 100 })
  expect(pace.slots).toBe(1)
  pace.underWay(1)
  pace.underWay(0)
  expect(pace.slots).toBe(0)
  await world.run(101)
  expect(state.woken).toBe(1)
  expect(pace.slots).toBe(1)
})

test('clients that wait are not idle: the operations that they held back follow immediately', async () => {
  const { world, pace, clients } = paced()
  await clients(2, 1000)
  const done = pace.timed(() => {})
  await world.run(260)
  expect(pace.slots).toBeLessThan(3)
  // An operation that waits forever does not block recovery forever.
  await world.run(5000)
  for (let i = 0; i < 10; i++) {
    await world.run(101)
    pace.slots
  }
  expect(pace.slots).toBe(8)
  done()
  done()
  await world.run(300)
  expect(pace.slots).toBe(8)
})
