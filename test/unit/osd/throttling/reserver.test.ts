// The reserver: granting and preempting slots by priority, and the priority of a PG's recovery.
import { expect, test } from 'vitest'
import { priorityOf } from '../../../../src/osd/recovery/priority.ts'
import { Reserver } from '../../../../src/osd/throttling/reserver.ts'

function reserver(max: number) {
  const state = { max, events: [] as string[] }
  const slots = new Reserver(() => state.max)
  const ask = (name: string, priority: number, fixed = false) =>
    slots.request(priority, () => state.events.push(`+${name}`), fixed ? undefined : () => state.events.push(`-${name}`))
  return { state, slots, ask }
}

test('slots go by priority, then in order of asking', () => {
  const { state, slots, ask } = reserver(1)
  const a = ask('a', 10)
  ask('b', 5)
  ask('c', 10)
  ask('d', 10)
  expect(state.events).toEqual(['+a'])
  a.cancel()
  expect(state.events).toEqual(['+a', '+c'])
  expect([slots.held, slots.waiting]).toEqual([1, 2])
})

test('a higher priority takes the slot of the lowest and latest', () => {
  const { state, ask } = reserver(2)
  ask('a', 5)
  ask('b', 5)
  ask('c', 6)
  expect(state.events).toEqual(['+a', '+b', '-b', '+c'])
  ask('d', 5)
  expect(state.events).toHaveLength(4)
})

test('a reservation that cannot be preempted stays', () => {
  const { state, ask } = reserver(1)
  const a = ask('a', 1, true)
  ask('b', 9)
  expect(state.events).toEqual(['+a'])
  a.cancel()
  expect(state.events).toEqual(['+a', '+b'])
})

test('a changed priority or bound takes effect immediately', () => {
  const { state, slots, ask } = reserver(1)
  ask('a', 5)
  const b = ask('b', 1)
  b.setPriority(9)
  expect(state.events).toEqual(['+a', '-a', '+b'])
  ask('c', 3)
  state.max = 2
  slots.reconsider()
  expect(state.events.at(-1)).toBe('+c')
  state.max = 1
  slots.reconsider()
  expect(state.events.at(-1)).toBe('-c')
})

test('a preempted holder may request again immediately', () => {
  const events: string[] = []
  const slots = new Reserver(() => 1)
  const again = (): void => {
    slots.request(
      1,
      () => events.push('low'),
      () => {
        events.push('put off')
        again()
      },
    )
  }
  again()
  const high = slots.request(2, () => events.push('high'))
  expect(events).toEqual(['low', 'put off', 'high'])
  high.cancel()
  expect(events.at(-1)).toBe('low')
})

test("priorities are Ceph's", () => {
  const pg = { forced: false, size: 3, minSize: 2, acting: 3, poolPriority: 0 }
  expect(priorityOf({ ...pg, kind: 'recovery' })).toBe(180)
  expect(priorityOf({ ...pg, kind: 'backfill' })).toBe(100)
  expect(priorityOf({ ...pg, kind: 'backfill', acting: 2 })).toBe(141)
  expect(priorityOf({ ...pg, kind: 'recovery', acting: 1 })).toBe(221)
  expect(priorityOf({ ...pg, kind: 'recovery', poolPriority: 5 })).toBe(185)
  expect(priorityOf({ ...pg, kind: 'recovery', poolPriority: -99 })).toBe(170)
  expect(priorityOf({ ...pg, kind: 'recovery', forced: true })).toBe(255)
  expect(priorityOf({ ...pg, kind: 'backfill', forced: true })).toBe(254)
})
