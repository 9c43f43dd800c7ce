import { defineConfig } from 'vitest/config'
import { longestFirst } from './test/support/longest-first.ts'

// The tests that run inside the test process: units, contracts and simulation. vitest.cluster.config.ts configures the others.
// Test files share a process and its loaded modules, because reloading the sources for each file would take a third of the total time.
export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/cluster/**', 'test/clients/**', 'test/samples/**', 'test/browser/**'],
    setupFiles: ['test/support/setup.ts'],
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // One worker more than the two cores, because some files wait for timers and disks.
    maxWorkers: 3,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 45_000 } },
    // The summary prints only a failure's message, in which Chai would cut every value after 40 characters.
    chaiConfig: { truncateThreshold: 400 },
    pool: 'forks',
    isolate: false,
    // Node loads the sources directly. Under Vite's module runner, every use of an import would call a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: {
      sequencer: longestFirst(['regressions', 'sim/sim', 'runs/cephfs', 'runs/rbd', 'runs/s3', 'runs/space', 'runs/lost-pgs', 'main-ways']),
    },
  },
})
