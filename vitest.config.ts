import { defineConfig } from 'vitest/config'
import { longestFirst } from './test/support/longest-first.ts'

// What runs inside the test process: units, contracts, simulation. Real processes and stock clients: vitest.cluster.config.ts.
// Files share their process, and what it has loaded: loading the sources anew for each took a third of the time.
export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/cluster/**', 'test/clients/**', 'test/samples/**', 'test/browser/**'],
    setupFiles: ['test/support/setup.ts'],
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // One more than two cores: some files wait for timers and disks.
    maxWorkers: 3,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 45_000 } },
    pool: 'forks',
    isolate: false,
    // Node loads the sources itself: under Vite's runner every use of an import is the call of a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: {
      sequencer: longestFirst(['regressions', 'sim/sim', 'runs/cephfs', 'runs/rbd', 'runs/s3', 'runs/space', 'runs/lost-pgs', 'main-ways']),
    },
  },
})
