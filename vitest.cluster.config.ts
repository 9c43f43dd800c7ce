import { defineConfig } from 'vitest/config'
import { bypassPyenvShims } from './test/support/bypass-pyenv.ts'
import { isLong } from './test/support/length.ts'
import { longestFirst } from './test/support/longest-first.ts'

const LONG = [
  'samples',
  'image',
  'upgrade',
  'up',
  'real-ceph/images',
  'real-ceph/gateway',
  'real-ceph/gateway-suite',
  'real-ceph/faults',
  'ceph-test',
  'pack',
  'thrash',
  'powercut',
  'linearizable',
  'embedded',
  'sync-under-kills',
  'nbd-guest',
  'kernel-rbd',
  'kernel-cephfs',
  'ceph-shared-images',
  'mds',
  'large-omap',
  'rbd',
  'aws-s3api',
  'snapshots',
]

// The tests that use real processes, stock clients or the manual's samples. They run against the output of `npm run build`.
// Several files run concurrently, because most of them spend more time waiting for daemons than computing.
export default defineConfig({
  test: {
    include: ['test/cluster/**/*.test.ts', 'test/clients/**/*.test.ts', 'test/samples/**/*.test.ts', 'test/browser/**/*.test.ts'],
    setupFiles: ['test/support/setup.ts'],
    env: { PATH: bypassPyenvShims(process.env['PATH'] ?? '') },
    testTimeout: 240_000,
    hookTimeout: 240_000,
    maxWorkers: isLong ? 4 : 3,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 45_000 } },
    // The summary prints only a failure's message, in which Chai would cut every value after 40 characters.
    chaiConfig: { truncateThreshold: 400 },
    pool: 'forks',
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: {
      sequencer: longestFirst(LONG),
    },
  },
})
