import { expect, test } from 'vitest'
import { Rounds } from '../../bench/rounds.ts'
import type { Server } from '../../bench/side.ts'
import type { Work } from '../../bench/work.ts'

function twoSides(count: number) {
  const events: string[] = []
  const side = (name: Server['name']): Server => ({
    name,
    pids: new Map(),
    s3: undefined,
    resume: async () => void events.push(`wake ${name}`),
    pause: async () => {},
    end: async () => {},
  })
  const [ours, peer] = [side('sepiola'), side('seaweedfs')]
  const work: Work<Server> = {
    rows: ['a', 'b'],
    run: async ({ name }) => ({ a: { value: events.push(name) }, b: { value: 0 } }),
  }
  const rounds = new Rounds([ours, peer], { rounds: count, seconds: 1, keepSmall: false, wanted: (row) => row === 'a', note: () => {} })
  return { events, ours, work, rounds }
}

test('the side that worked last begins the next round, and only wanted rows are kept', async () => {
  const { events, work, rounds } = twoSides(2)
  await rounds.measure([work])
  expect(events).toEqual(['wake sepiola', 'sepiola', 'wake seaweedfs', 'seaweedfs', 'seaweedfs', 'wake sepiola', 'sepiola'])
  expect([...rounds.figures]).toEqual([['a', { sepiola: [{ value: 2 }, { value: 7 }], peer: [{ value: 4 }, { value: 5 }] }]])
})

test('work that writes gigabytes comes last', async () => {
  const { events, ours, work, rounds } = twoSides(1)
  const heavy: Work<Server> = { rows: ['a'], isHeavy: true, run: async () => ({ a: { value: events.push('heavy') } }) }
  await rounds.measure([heavy, work], [ours])
  expect(events).toEqual(['wake sepiola', 'sepiola', 'heavy'])
})

test('a peer is not woken for work that is ours alone', async () => {
  const { events, ours, work, rounds } = twoSides(2)
  await rounds.measure([work], [ours])
  expect(events).toEqual(['wake sepiola', 'sepiola', 'sepiola'])
})
