// Vitest's settings. vitest.config.ts has them for `npx vitest run FILE`, and main.ts for the runs and their variants.
import { join } from 'node:path'
import type { TestUserConfig } from 'vitest/node'
import type { Size } from '../support/size.ts'
import { root } from './places.ts'
import { variables } from './variables.ts'

/** Linux gives each detached daemon as large a share of the CPU as all workers together, so a test can be many times slower in a run. */
const TIMEOUT_MS: Record<Size, number> = { short: 240_000, long: 600_000, release: 1_800_000, campaign: 7_200_000 }

/** The settings of a whole run. */
export const RUN_SETTINGS = {
  // There are more workers than two cores, because many files wait for daemons, timers and disks.
  maxWorkers: 4,
  // AWS's SDK gives this advice for every empty object.
  onConsoleLog: (text) => !text.startsWith('Are you using a Stream of unknown length'),
  slowTestThreshold: 10_000,
} satisfies TestUserConfig

/** The settings of files that share their workers. `timeouts` is the run whose time limits apply. */
export const workerSettings = (timeouts: Size, env: Readonly<Record<string, string>> = {}) =>
  ({
    include: ['test/**/*.test.ts'],
    setupFiles: [join(root, 'test/support/setup.ts')],
    env: { ...variables, ...env },
    testTimeout: TIMEOUT_MS[timeouts],
    hookTimeout: TIMEOUT_MS[timeouts],
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 45_000 } },
    // The summary prints only a failure's message, in which Chai would cut every value after 40 characters.
    chaiConfig: { truncateThreshold: 400 },
    pool: 'forks',
    // Files share a worker and its modules, because loading and optimising them again would take a third of the time.
    isolate: false,
    // Many tests provoke the product's warnings, which would look like failures of the run.
    execArgv: ['--min-semi-space-size=32', '--disable-warning=SepiolaWarning'],
    // Node loads the sources directly. Under Vite's module runner, every use of an import would call a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  }) satisfies TestUserConfig
