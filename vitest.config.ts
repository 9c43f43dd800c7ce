import { defineConfig } from 'vitest/config'
import { LongestFirst } from './test/runner/order.ts'
import { runsOf, testFiles, usesBuild } from './test/runner/places.ts'
import { bypassPyenvShims } from './test/support/bypass-pyenv.ts'
import { SIZES, size, sized } from './test/support/size.ts'

/** Each file is in exactly one project, so `npx vitest run FILE` runs any file once. */
function projectOf(file: string): string {
  const runs = runsOf(file)
  return `${runs.includes(size) ? size : runs[0]}-${usesBuild(file) ? 'build' : 'source'}`
}

const filesByProject = Map.groupBy(testFiles(), projectOf)
/** Linux gives each detached daemon as large a share of the CPU as all workers together, so a test can be many times slower in a run. */
const timeoutMs = sized({ short: 240_000, long: 600_000, release: 1_800_000 })
const common = {
  setupFiles: ['test/support/setup.ts'],
  env: { PATH: bypassPyenvShims(process.env['PATH'] ?? '') },
  testTimeout: timeoutMs,
  hookTimeout: timeoutMs,
  // The default of one second is too short for a busy machine.
  expect: { poll: { timeout: 45_000 } },
  // The summary prints only a failure's message, in which Chai would cut every value after 40 characters.
  chaiConfig: { truncateThreshold: 400 },
  pool: 'forks',
  // Node loads the sources directly. Under Vite's module runner, every use of an import would call a getter.
  experimental: { viteModuleRunner: false, nodeLoader: false },
}
const project = (name: string, isolate: boolean) => ({ test: { ...common, name, isolate, include: filesByProject.get(name) ?? [] } })

export default defineConfig({
  test: {
    // The tests of the sources share a process and its loaded modules, because reloading them would take a third of the time.
    projects: SIZES.flatMap((run) => [project(`${run}-source`, false), project(`${run}-build`, true)]),
    // There are more workers than two cores, because many files wait for daemons, timers and disks.
    maxWorkers: sized({ short: 3, long: 4, release: 3 }),
    sequence: { sequencer: LongestFirst },
    slowTestThreshold: 10_000,
  },
})
