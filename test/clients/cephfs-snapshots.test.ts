// Generated histories with links, renames and nested snapshots, from two libcephfs clients and Sepiola's own.
import { expect, onTestFinished, test } from 'vitest'
import { FILES_CLUSTER_ARGS, lacksPythonCephfs, takeOver } from '../support/ceph-files.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { libcephfsActor, sepiolaActor } from '../support/file-actors.ts'
import { isRelease } from '../support/length.ts'
import { UpCluster } from '../support/program.ts'
import { runHistories, seedsToRun } from '../support/snapshot-histories/run.ts'

const seeds = seedsToRun(isRelease ? 2000 : 20)
const isMissing = await lacksPythonCephfs()

test.skipIf(isMissing || !process.env['SEPIOLA_TEST_HISTORIES'])(
  `no snapshot changes in ${seeds.length} histories`,
  { timeout: 600_000 + 2000 * seeds.length },
  async () => {
    const cluster = await UpCluster.start(FILES_CLUSTER_ARGS, commandsInside)
    onTestFinished(() => cluster.stop())
    const actors = [libcephfsActor(cluster, 'libcephfs 1'), libcephfsActor(cluster, 'libcephfs 2'), await sepiolaActor(cluster.dir)]
    let mounts = 0
    const mount = async () => (mounts++ % 2 === 0 ? libcephfsActor(cluster, 'a new libcephfs') : sepiolaActor(cluster.dir, 'a new sepiola'))
    const reports = await runHistories({ actors, mount, failOver: () => takeOver(cluster) }, seeds)
    expect(reports.length, reports.join('\n')).toBe(0)
    for (const actor of actors) await actor[Symbol.asyncDispose]()
  },
)
