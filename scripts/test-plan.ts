// The test plan: the steps and files of `npm test`, `npm run test:long` and `npm run test:release`. Every test file belongs to a run.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Step {
  /** A script of package.json. */
  readonly script: string
  readonly description: string
  /** For a step that runs Vitest: its test files, or an empty list if the script chooses them. */
  readonly files?: readonly string[]
}

const root = join(import.meta.dirname, '..')

/** Folders whose tests start real processes (vitest.cluster.config.ts). */
const PROCESS_FOLDERS = /^test\/(cluster|clients|samples|browser)\//

/** The tests with real processes that `npm test` runs: each interface once, through the built program. */
const SHORT_PROCESS_TESTS: readonly string[] = [
  'test/cluster/librados.test.ts',
  'test/cluster/embedded.test.ts',
  'test/cluster/lifecycle.test.ts',
  'test/cluster/cephfs-programs.test.ts',
  'test/clients/stock-clients.test.ts',
  'test/clients/ceph-rados.test.ts',
]

/** The in-process files, by prefix, that only the long run includes: simulations with many seeds, and the costliest units. */
const LONG_IN_PROCESS_TESTS: readonly string[] = [
  'test/sim/regressions.test.ts',
  'test/sim/runs/',
  'test/sim/sim.test.ts',
  'test/unit/backup/bad-sectors.test.ts',
  'test/unit/backup/file-damage.test.ts',
  'test/unit/backup/file-snapshots.test.ts',
  'test/unit/backup/files.test.ts',
  'test/unit/backup/image-damage.test.ts',
  'test/unit/backup/images.test.ts',
  'test/unit/backup/inventory.test.ts',
  'test/unit/backup/pools.test.ts',
  'test/unit/backup/s3-damage.test.ts',
  'test/unit/backup/s3.test.ts',
  'test/unit/bench/scale.test.ts',
  'test/unit/cephfs/client/large.test.ts',
  'test/unit/cephfs/node/differential-',
  'test/unit/cephfs/node/glob.test.ts',
  'test/unit/cephfs/sftp/filesystem.test.ts',
  'test/unit/cephfs/sftp/server.test.ts',
  'test/unit/cli/completion.test.ts',
  'test/unit/cluster/provision/disks.test.ts',
  'test/unit/cluster/provision/recreate-file-systems.test.ts',
  'test/unit/cluster/snapshots/exact.test.ts',
  'test/unit/cluster/startup/missing-daemons.test.ts',
  'test/unit/cluster/thrash/run.test.ts',
  'test/unit/dashboard/lab/lessons.test.ts',
  'test/unit/datadir/foreign-files.test.ts',
  'test/unit/mds/core/client-replay.test.ts',
  'test/unit/mds/model.test.ts',
  'test/unit/mds/stress.test.ts',
  'test/unit/mds/take-over.test.ts',
  'test/unit/mgr/manager.test.ts',
  'test/unit/mgr/subvolumes.test.ts',
  'test/unit/migrate/clusters/bad-source.test.ts',
  'test/unit/migrate/clusters/copies.test.ts',
  'test/unit/migrate/clusters/differences.test.ts',
  'test/unit/migrate/clusters/files.test.ts',
  'test/unit/migrate/clusters/guards.test.ts',
  'test/unit/migrate/clusters/lookalikes.test.ts',
  'test/unit/migrate/clusters/pool-records.test.ts',
  'test/unit/migrate/migrate.test.ts',
  'test/unit/mon/disks.test.ts',
  'test/unit/mon/requests/resent-commands.test.ts',
  'test/unit/osd/copy/copy-from.test.ts',
  'test/unit/osd/daemon/blank.test.ts',
  'test/unit/osd/daemon/pg-num.test.ts',
  'test/unit/osd/daemon/replies.test.ts',
  'test/unit/osd/ops/large-omap.test.ts',
  'test/unit/osd/pg/random.test.ts',
  'test/unit/osd/scrub/scrub.test.ts',
  'test/unit/rgw/replication/resync.test.ts',
  'test/unit/rgw/replication/wrong-answers.test.ts',
  'test/unit/rbd/cluster.test.ts',
  'test/unit/rbd/corpus.test.ts',
  'test/unit/rbd/model.test.ts',
  'test/unit/rgw/bucket/crash.test.ts',
  'test/unit/rgw/bucket/gc-early.test.ts',
  'test/unit/rgw/bucket/versions-cost.test.ts',
  'test/unit/rgw/bucket/versions-crash.test.ts',
  'test/unit/rgw/common/memory.test.ts',
  'test/unit/rgw/http/interrupted.test.ts',
  'test/unit/rgw/iam/condition-keys.test.ts',
  'test/unit/rgw/iam/parameters.test.ts',
  'test/unit/rgw/minio/admin.test.ts',
  'test/unit/rgw/replication/',
  'test/unit/rgw/rights/outages.test.ts',
  'test/unit/rgw/s3/operations/parameters.test.ts',
  'test/unit/rgw/s3/operations/permissions.test.ts',
  'test/unit/rgw/s3/operations/signatures.test.ts',
  'test/unit/store/contract.test.ts',
  'test/unit/store/crash-cycles.test.ts',
  'test/unit/store/fsck.test.ts',
  'test/unit/store/full-disk.test.ts',
  'test/unit/store/power-loss.test.ts',
]

/** The costliest files, which do not fit into the budget of `.ci/run`. They run before each release. */
const RELEASE_TESTS: readonly string[] = [
  'test/browser/lab.test.ts',
  'test/clients/backup.test.ts',
  'test/clients/ceph-drivers.test.ts',
  'test/clients/ceph-shared-images.test.ts',
  'test/clients/ceph-test.test.ts',
  'test/clients/cephfs-ceph-test.test.ts',
  'test/clients/examples-other-languages.test.ts',
  'test/clients/image-mc.test.ts',
  'test/clients/mc.test.ts',
  'test/clients/migrate.test.ts',
  'test/clients/nbd-guest.test.ts',
  'test/clients/real-ceph/boundaries.test.ts',
  'test/clients/real-ceph/commands.test.ts',
  'test/clients/real-ceph/migrate.test.ts',
  'test/clients/real-ceph/snapshots.test.ts',
  'test/clients/s3-access.test.ts',
  'test/cluster/environments.test.ts',
  'test/cluster/grow.test.ts',
  'test/cluster/image.test.ts',
  'test/cluster/large-omap.test.ts',
  'test/cluster/stalled-directory.test.ts',
  'test/cluster/streams.test.ts',
  'test/cluster/sync-under-kills.test.ts',
  'test/sim/regressions.test.ts',
]

/** Returns the names that a file imports from test/support/length.ts. They make it do more in a later run, so it is in that run too. */
const lengthImports = (file: string): string =>
  /\{([^{}]*)\} from '[./]*support\/length\.ts'/.exec(readFileSync(join(root, file), 'utf8'))?.[1] ?? ''
const hasLongForm = (file: string): boolean => lengthImports(file).includes('isLong')
const hasReleaseForm = (file: string): boolean => /isRelease|SOUND_OSDS|sampled/.test(lengthImports(file))

export const testFiles = (): string[] =>
  readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((file) => `test/${file.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.ts') && !file.startsWith('test/rules/'))
    .sort()

const usesProcesses = (file: string): boolean => PROCESS_FOLDERS.test(file)
const isInShortRun = (file: string): boolean =>
  usesProcesses(file) ? SHORT_PROCESS_TESTS.includes(file) : !LONG_IN_PROCESS_TESTS.some((path) => file.startsWith(path))

const build: Step = { script: 'build', description: 'builds the program and the package' }

export function shortRun(): Step[] {
  const files = testFiles().filter((file) => !usesProcesses(file) && isInShortRun(file))
  return [
    { script: 'gen:check', description: 'checks that generated code is current' },
    { script: 'typecheck', description: 'checks types' },
    { script: 'lint', description: 'checks style and formatting' },
    { script: 'check:rules', description: 'checks imports, links and the other rules', files: [] },
    build,
    { script: 'test:inside', description: 'units, contracts, fuzzing and simulated clusters', files },
    { script: 'test:cluster', description: 'clusters of real processes, with stock clients where installed', files: SHORT_PROCESS_TESTS },
  ]
}

export function longRun(): Step[] {
  const files = testFiles().filter((file) => (!isInShortRun(file) || hasLongForm(file)) && !RELEASE_TESTS.includes(file))
  return [
    build,
    {
      script: 'test:inside',
      description: 'simulations and property tests with more seeds',
      files: files.filter((file) => !usesProcesses(file)),
    },
    {
      script: 'test:cluster',
      description: "real processes under faults, power cuts, stock clients, the manual's samples and the dashboard",
      files: files.filter(usesProcesses),
    },
  ]
}

export function releaseRun(): Step[] {
  const files = testFiles().filter((file) => RELEASE_TESTS.includes(file) || hasReleaseForm(file))
  return [
    { script: 'check:rules', description: 'analyses every regular expression again', files: [] },
    build,
    {
      script: 'test:inside',
      description: 'simulated seeds that have failed, and fuzzing and property tests at their full size',
      files: files.filter((file) => !usesProcesses(file)),
    },
    {
      script: 'test:cluster',
      description: "the container image, Ceph's test programs, a Linux guest, the laboratory, and faults at their full size",
      files: files.filter(usesProcesses),
    },
  ]
}
