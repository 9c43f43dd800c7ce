import { defineConfig } from 'vitest/config'
import { LongestFirst } from './test/runner/order.ts'
import { runsOf, testFiles } from './test/runner/places.ts'
import { variables } from './test/runner/variables.ts'
import { SIZES, type Size, size } from './test/support/size.ts'

/** Each file is in exactly one project, so `npx vitest run FILE` runs any file once. */
const filesByRun = Map.groupBy(testFiles(), (file) => (runsOf(file).includes(size) ? size : runsOf(file)[0]))
/** Linux gives each detached daemon as large a share of the CPU as all workers together, so a test can be many times slower in a run. */
const TIMEOUT_MS = { short: 240_000, long: 600_000, release: 1_800_000 }
const common = {
  setupFiles: ['test/support/setup.ts'],
  env: variables,
  // The default of one second is too short for a busy machine.
  expect: { poll: { timeout: 45_000 } },
  // The summary prints only a failure's message, in which Chai would cut every value after 40 characters.
  chaiConfig: { truncateThreshold: 400 },
  pool: 'forks',
  // Files share a worker and its modules, because loading and optimising them again would take a third of the time.
  isolate: false,
  execArgv: ['--min-semi-space-size=32'],
  // Node loads the sources directly. Under Vite's module runner, every use of an import would call a getter.
  experimental: { viteModuleRunner: false, nodeLoader: false },
}

function project(name: Size) {
  const timeoutMs = Math.max(TIMEOUT_MS[name], TIMEOUT_MS[size])
  return { test: { ...common, name, include: filesByRun.get(name) ?? [], testTimeout: timeoutMs, hookTimeout: timeoutMs } }
}

export default defineConfig({
  test: {
    projects: SIZES.map(project),
    // There are more workers than two cores, because many files wait for daemons, timers and disks.
    maxWorkers: 3,
    sequence: { sequencer: LongestFirst },
    // AWS's SDK gives this advice for every empty object.
    onConsoleLog: (text) => !text.startsWith('Are you using a Stream of unknown length'),
    slowTestThreshold: 10_000,
  },
})
