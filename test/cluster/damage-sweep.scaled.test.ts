// A sample of the damage sweep on a real server. `npm run tool -- damage` runs all of it.
import { expect, test } from 'vitest'
import type { Trial } from '../damage/plan.ts'
import { describeTrial, sweep } from '../damage/sweep.ts'
import { hasProgram, program } from '../support/program.ts'
import { sized } from '../support/size.ts'

const canSweep = process.platform === 'linux' && (await hasProgram('cc'))
const TRIALS = sized({ long: 12, release: 100 })

/** Two trials damage leased blocks: one with a read error, and one with wrong bytes. */
function sample(trials: Trial[]): Trial[] {
  const leased = [true, false].map((fails) => trials.find(({ isLeased, how }) => isLeased && (how === 'unreadable') === fails) as Trial)
  return [...new Set([...leased, ...trials])].slice(0, TRIALS)
}

test.skipIf(!canSweep).for(['stopped', 'killed'] as const)(
  'damage to a server that was %s costs only the objects that it touched',
  { timeout: 60_000 + TRIALS * 90_000 },
  async (ending, { signal }) => {
    const results = await sweep({
      program,
      ending,
      signal,
      seed: 1,
      sectors: 50,
      select: (trials, random) => sample(random.shuffle(trials)),
    })
    expect(results).toHaveLength(TRIALS)
    expect(results.slice(0, 2).map(({ lost }) => lost)).toEqual([1, 1])
    expect(results.flatMap((result) => result.problems.map((problem) => `${describeTrial(result)}: ${problem}`))).toEqual([])
  },
)
