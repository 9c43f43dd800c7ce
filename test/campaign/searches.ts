// The searches of a campaign: every workload of the simulator, every scaled test file and every variant, each with new seeds.
import { testFiles } from '../runner/places.ts'
import { unitsOf } from '../runner/plan.ts'
import { VARIANTS } from '../runner/variants.ts'
import { allWorkloads } from '../sim/job.ts'

export interface Search {
  readonly name: string
  /** Returns the arguments of `node`, and its variables, for the seeds from `firstSeed`. */
  command(firstSeed: number): { readonly args: readonly string[]; readonly env?: Readonly<Record<string, string>> }
}

/** A few minutes of simulation. */
const SIMULATED_SEEDS = 50

export const SEARCHES: readonly Search[] = [
  ...allWorkloads.map((workload) => ({
    name: `the workload ${workload}`,
    command: (firstSeed: number) => ({
      args: ['test/sim/main.ts', '--quiet', `--workload=${workload}`, `--seeds=${SIMULATED_SEEDS}`, `--from=${firstSeed}`],
    }),
  })),
  ...unitsOf('campaign', 'campaign', testFiles(), VARIANTS).map(({ name }) => ({
    name,
    command: (firstSeed: number) => ({
      args: ['test/runner/main.ts', 'campaign', name],
      env: { SEPIOLA_TEST_FIRST_SEED: String(firstSeed) },
    }),
  })),
]
