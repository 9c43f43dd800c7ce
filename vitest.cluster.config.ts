import { defineConfig } from 'vitest/config'
import { longestFirst } from './test/support/longest-first.ts'
import { pastShims } from './test/support/past-shims.ts'

const LONG = [
  'samples',
  'up',
  'ceph-test',
  'pack',
  'thrash',
  'powercut',
  'linearizable',
  'embedded',
  'sync-under-kills',
  'nbd-guest',
  'ceph-shared-images',
  'mds',
  'large-omap',
  'rbd',
  'aws-s3api',
  'snapshots',
]

// Real processes, stock clients and the manual's samples, on what `npm run build` made. Three files at a time: most of them wait for daemons more than they compute.
export default defineConfig({
  test: {
    include: ['test/cluster/**/*.test.ts', 'test/clients/**/*.test.ts', 'test/samples/**/*.test.ts', 'test/browser/**/*.test.ts'],
    setupFiles: ['test/support/setup.ts'],
    env: { PATH: pastShims(process.env['PATH'] ?? '') },
    testTimeout: 240_000,
    hookTimeout: 120_000,
    maxWorkers: 3,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 45_000 } },
    pool: 'forks',
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: {
      sequencer: longestFirst(LONG),
    },
  },
})
