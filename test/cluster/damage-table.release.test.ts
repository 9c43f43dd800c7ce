// The damage sweep's whole table on a real server: every kind of file with runs of bad, stale and misplaced sectors, and with worse damage.
import { expect, test } from 'vitest'
import { describeTrial } from '../damage/plan.ts'
import { sweep } from '../damage/sweep.ts'
import { hasProgram, program } from '../support/program.ts'

const canSweep = process.platform === 'linux' && (await hasProgram('cc'))
const TIMEOUT_MS = 3 * 3_600_000

test.skipIf(!canSweep).for(['stopped', 'killed'] as const)(
  'a run of sectors in any kind of file costs a server that was %s only the objects with data there',
  { timeout: TIMEOUT_MS },
  async (ending, { signal }) => {
    const results = await sweep({
      program,
      ending,
      signal,
      seed: 1,
      sectors: 0,
      select: (trials) => trials.filter(({ isOfTable }) => isOfTable),
    })
    const kindsWith = (how: string): Set<string> => new Set(results.flatMap((result) => (result.how === how ? result.kind : [])))
    for (const how of ['stale', 'misplaced']) {
      for (const kind of ['osd.0/block log', 'osd.0/block data', 'osd.0/db/N.log', 'mon.a/store.db/N.ldb'])
        expect(kindsWith(how)).toContain(`.sepiola/${kind}`)
    }
    expect(results.flatMap((result) => result.problems.map((problem) => `${describeTrial(result)}: ${problem}`))).toEqual([])
  },
)
