// Ceph's libcephfs on Sepiola's file system: fixed scenarios, and random steps and histories of snapshots beside Sepiola's own client.
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { answeredWithin } from '../support/answered.ts'
import { FILES_CLUSTER_ARGS, lacksPythonCephfs, takeOver } from '../support/ceph-files.ts'
import { CephPrograms, PYTHON } from '../support/ceph-programs.ts'
import { clusterReport } from '../support/cluster-report.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { libcephfsActor, sepiolaActor } from '../support/file-actors.ts'
import { run, UpCluster } from '../support/program.ts'
import { seedsFor } from '../support/seeds.ts'
import { SharedTree } from '../support/shared-tree.ts'
import { sized } from '../support/size.ts'
import { runHistories } from '../support/snapshot-histories/run.ts'

const STEPS = sized({ long: 600, release: 1500, campaign: 10_000 })
const SEED = seedsFor({ long: 1 })[0] as number
/** The MDS fails in another way for each 50 seeds, and the first 150 have every way. */
const HISTORIES = seedsFor({ long: 6, release: 150, campaign: 2000 })
const TAKEOVER_EVERY = Math.min(500, Math.ceil(STEPS / 3))
/** libcephfs breaks a connection on one of this many socket operations. */
const FAILURE_EVERY = 400
/** Stands for never. libcephfs 16 reads the setting twice, and divides by zero if it becomes 0 in between. */
const NO_FAILURES = 2_000_000_000
const STEP_MS_MAX = 120_000

const TOUR = join(import.meta.dirname, 'programs/cephfs-tour.py')
const isMissing = await lacksPythonCephfs()
const scenarios = isMissing ? ['a scenario'] : (await run(PYTHON, [TOUR])).stdout.trim().split('\n')

const limited = (work: Promise<void>): Promise<void> => answeredWithin(STEP_MS_MAX, 'the step received no answer', work)

describe.skipIf(isMissing)('libcephfs', () => {
  let cluster: UpCluster
  const start = async (): Promise<void> => {
    cluster = await UpCluster.start(FILES_CLUSTER_ARGS, commandsInside)
  }
  beforeAll(start)
  // A failed test leaves its clients mounted, and perhaps an MDS that does not answer, so the next test gets a new cluster.
  afterEach(async ({ task }) => {
    const [error] = task.result?.errors ?? []
    if (!error) return
    error.message += `\n${await clusterReport(cluster.dir)}`
    await cluster.stop()
    await start()
  })
  afterAll(() => cluster?.stop())

  test.each(scenarios)('%s', async (name) => {
    const { code, stderr } = await new CephPrograms(cluster.dir).run(PYTHON, [TOUR, name])
    expect(code, stderr).toBe(0)
  })

  const title = `two clients and Sepiola's own agree with a model for ${STEPS} steps, through takeovers and broken connections`
  test(title, { timeout: 240_000 + 200 * STEPS }, async () => {
    const [first, second] = [libcephfsActor(cluster, 'libcephfs 1'), libcephfsActor(cluster, 'libcephfs 2')]
    const own = await sepiolaActor(cluster.dir)
    const tree = new SharedTree('/model', SEED, [first, second, own])
    await tree.create()
    for (const { configure } of [first, second]) await configure('ms_inject_socket_failures', FAILURE_EVERY)
    try {
      for (let step = 1; step <= STEPS; step++) {
        if (step % TAKEOVER_EVERY !== 0) await limited(tree.step())
        else {
          await takeOver(cluster, () => limited(tree.step()))
          tree.note('the active MDS is killed')
        }
      }
      await limited(tree.finish())
    } catch (cause) {
      throw new Error(`seed ${SEED} failed after these steps:\n${tree.trail}`, { cause })
    }
    for (const { configure } of [first, second]) await configure('ms_inject_socket_failures', NO_FAILURES)
    for (const actor of [first, second, own]) await actor[Symbol.asyncDispose]()
    expect(Math.min(tree.counts['read'] ?? 0, tree.counts['write'] ?? 0)).toBeGreaterThan(STEPS / 20)
  })

  test(`no snapshot changes in ${HISTORIES.length} histories`, { timeout: 600_000 + 2000 * HISTORIES.length }, async () => {
    const actors = [libcephfsActor(cluster, 'libcephfs 1'), libcephfsActor(cluster, 'libcephfs 2'), await sepiolaActor(cluster.dir)]
    let mounts = 0
    const mount = async () => (mounts++ % 2 === 0 ? libcephfsActor(cluster, 'a new libcephfs') : sepiolaActor(cluster.dir, 'a new sepiola'))
    const reports = await runHistories({ actors, mount, failOver: () => takeOver(cluster) }, HISTORIES)
    expect(reports.length, reports.join('\n')).toBe(0)
    for (const actor of actors) await actor[Symbol.asyncDispose]()
  })
})
