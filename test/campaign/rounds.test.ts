// A campaign's rounds, with searches that only print their seed.
import { expect, test } from 'vitest'
import { parseSeeds } from '../support/seeds.ts'
import { type Result, runRounds } from './rounds.ts'
import type { Search } from './searches.ts'

const searchOf = (name: string, code: number): Search => ({
  name,
  command: (firstSeed) => ({ args: ['-e', `console.log(process.env.SEED); process.exit(${code})`], env: { SEED: String(firstSeed) } }),
})
const SEARCHES = [searchOf('finds nothing', 0), searchOf('finds a fault', 1)]

test('each round runs every search once with new seeds, also after a failure', async () => {
  const results: Result[] = []
  await runRounds(SEARCHES, 7, { rounds: 2, workers: 2, isOver: () => false }, (result) => results.push(result))
  expect(results.map(({ name, firstSeed, passed, output }) => `${name} ${firstSeed} ${passed} ${output.trim()}`).sort()).toEqual([
    'finds a fault 10007 false 10007',
    'finds a fault 7 false 7',
    'finds nothing 10007 true 10007',
    'finds nothing 7 true 7',
  ])
})

test('no search starts after the budget is spent', async () => {
  const results: Result[] = []
  const budget = { rounds: Number.POSITIVE_INFINITY, workers: 1, isOver: () => results.length === 3 }
  await runRounds(SEARCHES, 7, budget, (result) => results.push(result))
  expect(results).toHaveLength(3)
})

test('seeds to replay are single numbers and ranges', () => {
  expect(parseSeeds('0,7-9,4')).toEqual([0, 7, 8, 9, 4])
  for (const text of ['many', '9-7', '1,', '-1', '1.5']) expect(() => parseSeeds(text)).toThrow('is not a list of seeds')
})
