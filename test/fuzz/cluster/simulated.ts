// A simulated cluster with a key for the fuzzer, and a bystander whose data that key cannot reach.
import assert from 'node:assert/strict'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { entity, fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { formatKeyring } from '../../../src/msg/mod.ts'
import type { Harness } from '../engine/target.ts'

export const FUZZER = entity('client.fuzz')
export const KEY = new Uint8Array(16).fill(7)
const CAPS = { mon: 'allow rw', osd: 'allow * pool=data, allow * pool=ec', mds: 'allow *' }
/** Of virtual time: longer than the eviction of a client that holds capabilities. */
const PATIENCE_MS = 400_000
const SCRUB_MS = 5000

export type SimulatedCluster = Awaited<ReturnType<typeof startSimulated>>

export async function startSimulated({ log }: Harness, { osds = 1, hasFiles = false } = {}) {
  const cluster = new SimCluster({
    seed: 1,
    mons: 1,
    osds,
    mdss: hasFiles ? 1 : 0,
    store: 'memory',
    commitMs: 0.1,
    options: { osd_pool_default_size: Math.min(osds, 2), osd_pool_default_pg_num: 1, mon_allow_pool_delete: true },
    log: (_ms, process, _level, message, fields) => log.info(fields, `${process}: ${message}`),
  })
  const { world, violations } = cluster
  /** Advances virtual time until the work is done. @throws Error if a daemon has thrown or exited meanwhile. */
  async function run<T>(work: Promise<T>, maxMs = PATIENCE_MS): Promise<T> {
    let isDone = false
    const done = (): void => void (isDone = true)
    work.then(done, done)
    await world.run(() => isDone || violations.length > 0, maxMs)
    if (violations[0]) throw new Error(violations[0].what)
    return work
  }
  /** Advances virtual time until the condition holds, or for `ms` at most. */
  async function runUntil(condition: () => boolean, ms: number): Promise<void> {
    const end = world.nowMs + ms
    await world.scheduler.drive(() => condition() || violations.length > 0, end)
    if (violations[0]) throw new Error(violations[0].what)
  }

  await cluster.mkfs()
  cluster.startAll()
  const admin = await run(cluster.connect('client.admin'))
  const command = (args: Record<string, unknown>, data?: Uint8Array) => run(admin.monCommand(args, data))
  await command({ prefix: 'auth import' }, utf8(formatKeyring(new Map([[FUZZER, { key: KEY, caps: CAPS }]]))))
  for (const name of ['data', 'bystander']) await run(admin.createPool(name, { pgNum: 1 }))
  if (osds >= 3) {
    await command({ prefix: 'osd erasure-code-profile set', name: 'small', profile: ['k=2', 'm=1'] })
    await command({ prefix: 'osd pool create', pool: 'ec', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'small' })
  }
  if (hasFiles) {
    await command({ prefix: 'fs volume create', name: 'cephfs' })
    // Removing a sparse file rightly costs an operation for each object that it could have.
    await command({ prefix: 'fs set', fs_name: 'cephfs', var: 'max_file_size', val: `${1 << 28}` })
  }
  await runUntil(() => cluster.unconverged === undefined, PATIENCE_MS)
  await run(admin.waitForLatestOsdMap())
  const bystander = await run(admin.openPool('bystander'))
  const files = hasFiles ? await run(FileSystem.mount(admin)) : undefined
  const env = world.process(FUZZER)

  let probes = 0
  async function probe(): Promise<void> {
    const text = `probe ${++probes}`
    await run(bystander.writeFull('probe', utf8(text)))
    assert.equal(fromUtf8(await run(bystander.read('probe'))), text)
    await command({ prefix: 'status' })
    if (files) await run(files.mkdtemp('/probe').then((folder) => files.rmdir(folder)))
  }
  /** Every daemon must start again from what the inputs made it store, and the OSDs must be able to scrub it. */
  async function audit(): Promise<void> {
    for (const process of cluster.daemons) cluster.kill(process)
    cluster.startAll()
    await runUntil(() => cluster.unconverged === undefined, PATIENCE_MS)
    assert.equal(cluster.unconverged, undefined)
    await probe()
    await command({ prefix: 'osd deep-scrub', who: 'all' })
    await runUntil(() => false, SCRUB_MS)
    assert.doesNotMatch(fromUtf8((await command({ prefix: 'health', detail: 'detail' })).out), /inconsistent|damage/)
  }
  return {
    cluster,
    admin,
    files,
    /** Of the fuzzer's process. */
    env,
    run,
    runUntil,
    connect: () => run(Rados.connect({ monHosts: cluster.monHosts, name: FUZZER, key: KEY, log, timeoutMs: 0 }, { env })),
    checks: { probe, audit },
  }
}
