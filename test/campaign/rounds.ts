// Runs searches in rounds until a budget is spent. Each round has its own seeds and its own order, so that short campaigns differ too.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { SimRandom } from '../../src/env/sim/random.ts'
import type { Search } from './searches.ts'

/** No search takes this many seeds, so the rounds do not overlap. */
const SEEDS_PER_ROUND = 10_000
const OUTPUT_LENGTH_MAX = 20_000

export interface Budget {
  readonly rounds: number
  readonly workers: number
  /** No search starts after this has returned true. The running searches finish, because a killed search would leave daemons behind. */
  isOver(): boolean
}

export interface Result {
  readonly name: string
  readonly firstSeed: number
  readonly passed: boolean
  /** The end of what the search printed. */
  readonly output: string
}

async function runSearch({ name, command }: Search, firstSeed: number): Promise<Result> {
  const { args, env } = command(firstSeed)
  const child = spawn(process.execPath, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output = (output + text).slice(-OUTPUT_LENGTH_MAX)))
  const [code] = await once(child, 'close')
  return { name, firstSeed, passed: code === 0, output }
}

export async function runRounds(
  searches: readonly Search[],
  seed: number,
  budget: Budget,
  report: (result: Result) => void,
): Promise<void> {
  function* turns(): Generator<[Search, number]> {
    for (let round = 0; round < budget.rounds; round++) {
      const firstSeed = seed + round * SEEDS_PER_ROUND
      for (const search of new SimRandom(firstSeed).shuffle([...searches])) {
        if (budget.isOver()) return
        yield [search, firstSeed]
      }
    }
  }
  const shared = turns()
  async function work(): Promise<void> {
    for (const [search, firstSeed] of shared) report(await runSearch(search, firstSeed))
  }
  await Promise.all(Array.from({ length: budget.workers }, work))
}
