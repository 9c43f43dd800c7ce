import { defineConfig } from 'vitest/config'
import { longestFirst } from './test/support/longest-first.ts'

// Real processes, stock clients and the manual's samples, on what `npm run build` made. Three files at a time: most of them wait for daemons more than they compute.
export default defineConfig({
  test: {
    include: ['test/cluster/**/*.test.ts', 'test/clients/**/*.test.ts', 'test/samples/**/*.test.ts'],
    testTimeout: 240_000,
    hookTimeout: 120_000,
    maxWorkers: 3,
    pool: 'forks',
    sequence: {
      sequencer: longestFirst(['thrash', 'up', 'embedded', 'sync-under-kills', 'random-bytes', 'powercut', 'rbd', 'mds', 'nbd-guest']),
    },
  },
})
