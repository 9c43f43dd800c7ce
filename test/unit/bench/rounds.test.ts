import { expect, test } from 'vitest'
import { Figures } from '../../bench/figures.ts'
import { type RoundOptions, Rounds } from '../../bench/rounds.ts'
import type { Server, SideName } from '../../bench/sides/side.ts'
import type { Work } from '../../bench/works/work.ts'

function setUp(names: readonly SideName[], options: Partial<RoundOptions<Server>> = {}) {
  const events: string[] = []
  const idle = async (): Promise<void> => {}
  const sides = names.map((name) => {
    return { name, pids: new Map(), s3: undefined, resume: async () => void events.push(`wake ${name}`), pause: idle, end: idle }
  })
  const work: Work<Server> = { rows: ['a', 'b'], run: async ({ name }) => ({ a: { value: events.push(name) }, b: { value: 0 } }) }
  const figures = new Figures(() => {})
  const load = { seconds: 1, keys: 1000, keepSmall: false, wanted: (row: string) => row === 'a' }
  const rounds = new Rounds<Server>(sides, { ...load, rounds: 1, repeatsDisturbed: true, figures, note: () => {}, ...options })
  return { events, work, figures, rounds }
}

test('the side that worked last begins the next round, and only wanted rows are kept', async () => {
  const { events, work, figures, rounds } = setUp(['sepiola', 'ceph'], { rounds: 2 })
  await rounds.measure([work])
  expect(events).toEqual(['wake sepiola', 'sepiola', 'wake ceph', 'ceph', 'ceph', 'wake sepiola', 'sepiola'])
  expect([figures.of('a', 'sepiola'), figures.of('b', 'sepiola')]).toEqual([[{ value: 2 }, { value: 7 }], []])
})

test('each of three sides is first in one of three rounds, directly after the disk is measured', async () => {
  const { events, work, rounds } = setUp(['sepiola', 'minio', 'garage'], { rounds: 3, beforeRound: async () => void events.push('fio') })
  await rounds.measure([work])
  expect(events.filter((event) => !event.startsWith('wake')).join(' ')).toBe(
    'fio sepiola minio garage fio garage sepiola minio fio minio garage sepiola',
  )
})

test('a side is not woken for work that it skips', async () => {
  const { events, work, rounds } = setUp(['sepiola', 'minio'], { skipped: new Map([['minio', ['a']]]) })
  await rounds.measure([work])
  expect(events).toEqual(['wake sepiola', 'sepiola'])
})

test('work runs only on the sides to which it applies', async () => {
  const { events, work, rounds } = setUp(['sepiola', 'minio'])
  await rounds.measure([{ ...work, appliesTo: (side) => side === 'minio' }])
  expect(events).toEqual(['wake minio', 'minio'])
})

test('work that writes gigabytes comes last', async () => {
  const { events, work, rounds } = setUp(['sepiola'])
  const heavy: Work<Server> = { rows: ['a'], isHeavy: true, run: async () => ({ a: { value: events.push('heavy') } }) }
  await rounds.measure([heavy, work])
  expect(events).toEqual(['wake sepiola', 'sepiola', 'heavy'])
})

test('a failed turn is reported, and the other sides are still measured', async () => {
  const { work, figures, rounds } = setUp(['sepiola', 'minio'])
  await rounds.measure([
    { ...work, run: (side, load) => (side.name === 'sepiola' ? Promise.reject(new Error('no')) : work.run(side, load)) },
  ])
  expect(rounds.failures).toEqual(['sepiola failed in round 1 of a: Error: no'])
  expect([figures.of('a', 'sepiola').length, figures.of('a', 'minio').length]).toEqual([0, 1])
})

test.each([true, false])('a disturbed turn is repeated once, or not at all (%s)', async (repeatsDisturbed) => {
  const { figures, rounds } = setUp(['sepiola'], { repeatsDisturbed })
  let turns = 0
  await rounds.measure([{ rows: ['a'], run: async () => ({ a: { value: ++turns, foreignCores: 1 } }) }])
  expect(figures.of('a', 'sepiola')).toMatchObject([{ value: repeatsDisturbed ? 2 : 1 }])
})
