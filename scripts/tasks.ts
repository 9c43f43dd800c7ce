// The named tasks behind `npm run check`, `gen`, `bench` and `tool`. scripts/run.ts runs them.

export interface Task {
  readonly about: string
  /** Commands with words separated by spaces. The last command also gets the user's arguments. */
  readonly commands: readonly string[]
}

export interface Group {
  /** The task that runs if no name is given, or 'all'. Without a default, the group lists its tasks. */
  readonly byDefault?: string
  readonly tasks: Readonly<Record<string, Task>>
}

const task = (about: string, ...commands: string[]): Task => ({ about, commands })
const onBuild = (about: string, file: string): Task => task(about, 'npm run --silent build', `node ${file}`)

const generators = {
  wasm: task('the WebAssembly of assembly/', 'node scripts/gen-wasm.ts'),
  options: task('the reference of options', 'node scripts/gen-options.ts'),
  commands: task('the reference of commands', 'node scripts/gen-commands.ts'),
  'setup-schema': task('the JSON Schema of a setup file', 'node scripts/gen-setup-schema.ts'),
  'ceph-differences': task('the page of differences from Ceph', 'node scripts/gen-ceph-differences.ts'),
}

const check: Group = {
  byDefault: 'all',
  tasks: {
    generated: task('generated files are current', ...Object.values(generators).map(({ commands }) => `${commands[0]} --check`)),
    types: task(
      'the sources and the tests have no type errors',
      'tsc -p tsconfig.json --incremental --tsBuildInfoFile node_modules/.cache/types.json',
      'tsc -p dashboard/page --incremental --tsBuildInfoFile node_modules/.cache/page-types.json',
    ),
    lint: task('style and formatting', 'biome check .'),
    unused: task('no file, export or dependency is unused', 'knip --no-progress'),
  },
}

const gen: Group = {
  byDefault: 'all',
  tasks: {
    ...generators,
    regex: task('the list of linear regular expressions', 'node test/rules/regex/record.ts'),
    api: onBuild('the API reference', 'scripts/gen-api.ts'),
  },
}

const bench: Group = {
  byDefault: 'compare',
  tasks: {
    compare: onBuild("a server or a cluster, alone or beside its peers; see 'npm run bench -- compare --help'", 'test/bench/main.ts'),
    start: onBuild("a server's start", 'test/bench/server-start.ts'),
    commands: onBuild('the start of short commands, beside the previous release', 'test/bench/commands.ts'),
    restart: onBuild('the start of a server with a million objects, beside the previous release', 'test/bench/restart.ts'),
    idle: onBuild('a server without requests, beside the previous release', 'test/bench/idle.ts'),
    fixtures: onBuild("an embedded cluster's start, reset and snapshots", 'test/bench/fixtures/main.ts'),
    protection: onBuild('the cost of the protection against bad sectors', 'test/bench/protection.ts'),
    'request-log': onBuild('the CPU time that the request log adds to small requests', 'test/bench/request-log.ts'),
    large: onBuild('an object of 5 GiB', 'test/bench/large-object.ts'),
    churn: onBuild("a server's disk space while its objects are replaced", 'test/bench/churn.ts'),
    bucket: onBuild('buckets with many keys', 'test/bench/big-bucket.ts'),
    directory: onBuild('a directory with a million files', 'test/bench/big-directory.ts'),
    'slow-clients': onBuild("a gateway's memory with 1,000 slow clients", 'test/bench/slow-clients.ts'),
    backup: onBuild('backups and restores', 'test/bench/backup.ts'),
    migrate: onBuild('a migration from MinIO', 'test/bench/migrate.ts'),
    replication: onBuild('bucket replication', 'test/bench/replication.ts'),
    'ceph-client': onBuild("Sepiola's librados beside Ceph's, on real Ceph", 'test/bench/ceph-client.ts'),
    's3-on-ceph': onBuild('the gateway beside radosgw, on real Ceph', 'test/bench/s3-on-ceph.ts'),
    page: onBuild('the cost of an open dashboard', 'test/bench/dashboard/open-page.ts'),
    draw: onBuild("the dashboard's frame rate on a large cluster", 'test/bench/dashboard/large-cluster.ts'),
    listings: onBuild("the dashboard's long listings", 'test/bench/dashboard/long-listings.ts'),
    store: task('the object store alone', 'node test/bench/store.ts'),
    messenger: task('the messenger alone', 'node test/bench/messenger.ts'),
    crush: task('one placement among 1,000 OSDs', 'node test/bench/crush.ts'),
    scale: task('simulated clusters of 10 to 10,000 OSDs', 'node test/bench/scale/main.ts'),
    profile: task("an OSD's time for each stage of an operation", 'node --env-file=test/bench/profile.env test/bench/profile.ts'),
  },
}

const tool: Group = {
  tasks: {
    campaign: onBuild('searches for failures with new seeds, for an hour', 'test/campaign/main.ts'),
    fuzz: task('fuzzes every parser', 'node test/fuzz/main.ts'),
    mutants: task('inserts known bugs, and checks that the simulator finds them', 'node test/sim/mutants/main.ts'),
    powercut: onBuild('cuts the power of real clusters, and checks every acknowledged write', 'test/powercut/main.ts'),
    damage: onBuild("damages a server's files and sectors, and checks what is lost", 'test/damage/main.ts'),
    links: onBuild('measures three machines in network namespaces under faults of their links; needs root', 'test/links/main.ts'),
    soak: onBuild(
      'runs a server or a cluster for an hour with load and kills, or for a week on the movable clock',
      'test/endurance/soak/main.ts',
    ),
    capacity: onBuild('fills a server with a million objects and the largest uploads', 'test/endurance/capacity/main.ts'),
    'backup-sweep': onBuild('runs the backup commands against a server that answers wrongly', 'test/backup-sweep/main.ts'),
    reboot: onBuild('reboots a Linux guest that runs the service; needs root and .ci/install-service-guest', 'test/reboot/main.ts'),
    nodes: onBuild('tests the packed package on Node 22, 24 and 26', 'scripts/test-nodes.ts'),
    platforms: onBuild('tests the program on Bun, Deno and Node for Windows', 'test/platforms/main.ts'),
    'ceph-test': onBuild("runs Ceph's own test programs against a cluster", 'test/ceph-test/main.ts'),
    'ceph-shapes': onBuild('compares every command with real Ceph', 'test/ceph-shapes/main.ts'),
    vectors: task("compares placement with a folder of Ceph's output", 'node scripts/verify-vectors.ts'),
    'service-models': task("imports AWS's service models from botocore", 'node scripts/gen-service-models.ts'),
    'record-release': task("records a release's interfaces", 'node test/api/record-release.ts'),
    boards: onBuild("runs the queries of Ceph's Grafana dashboards against Prometheus", 'test/bench/dashboard/boards.ts'),
    lab: task('serves the laboratory, and rebuilds it after each change', 'node scripts/lab.ts'),
    'lab-traces': onBuild('checks that Chromium and Node run each seed identically', 'test/browser/lab-traces.ts'),
    pictures: onBuild('takes the screenshots of the README and the manual, or only the named ones', 'scripts/pictures.ts'),
  },
}

export const GROUPS: Readonly<Record<string, Group>> = { check, gen, bench, tool }
