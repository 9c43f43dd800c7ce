// Runs ceph_test_rados during `sepiola thrash`: random operations on a replicated and an erasure-coded pool, each checked against its
// model.
import { setTimeout as pause } from 'node:timers/promises'
import { CephPrograms, unpacked } from '../support/ceph-programs.ts'
import { sepiola, sepiolaOk } from '../support/program.ts'

export const MODEL_CLUSTER_ARGS = ['--osds', '4', '--mds', '0']

const SHAPE = '--max-ops 100000000 --objects 24 --max-in-flight 12 --size 200000 --min-stride-size 20000 --max-stride-size 40000'
const ANYWHERE = {
  read: 20,
  append: 10,
  append_excl: 4,
  delete: 6,
  snap_create: 1,
  snap_remove: 1,
  rollback: 6,
  setattr: 4,
  rmattr: 4,
  copy_from: 6,
}
/** No `watch`: its watchers never answer, so that each notify waits for minutes. */
const POOLS = {
  copies: { flags: ['--balance-reads'], weights: { ...ANYWHERE, write: 10, write_excl: 4, writesame: 4 } },
  shards: { flags: ['--ec-pool', '--no-omap', '--pool-snaps'], weights: ANYWHERE },
}
/** Its output is a line for each step of each operation: only the end is kept. */
const LAST_LINES = 'set -o pipefail; timeout -s KILL "$@" 2>&1 | tail -n 200'

export interface ModelRun {
  readonly faults: number
  /** By pool. */
  readonly operations: Readonly<Record<string, number>>
}

/** Meanwhile the PGs of both pools are split and merged. @throws where either program finds fault. */
export async function modelBesideThrash(dir: string, seconds: number): Promise<ModelRun> {
  const ceph = new CephPrograms(dir)
  const patience = seconds + 300
  const timeoutMs = (patience + 10) * 1000
  await sepiolaOk(['osd', 'pool', 'create', 'copies', '4', '--dir', dir])
  await sepiolaOk(['osd', 'erasure-code-profile', 'set', 'model', 'k=2', 'm=2', 'crush-failure-domain=osd', '--dir', dir])
  await ceph.ok('ceph', 'osd', 'pool', 'create', 'shards', '4', '4', 'erasure', 'model')

  const models = Object.entries(POOLS).map(async ([pool, { flags, weights }]) => {
    const ops = Object.entries(weights).flatMap(([op, weight]) => ['--op', op, `${weight}`])
    const args = [...flags, '--pool', pool, '--max-seconds', `${seconds}`, ...SHAPE.split(' '), ...ops]
    const { code, stdout } = await ceph.run('bash', ['-c', LAST_LINES, 'bash', `${patience}`, unpacked('ceph_test_rados'), ...args], {
      timeoutMs,
    })
    if (code !== 0 || !/^0 errors/m.test(stdout)) throw new Error(`ceph_test_rados ${args.join(' ')} ended with ${code}:\n${stdout}`)
    return [pool, Math.max(...[...stdout.matchAll(/^(\d+): /gm)].map(([, number]) => Number(number)))] as const
  })
  const reshape = async (): Promise<void> => {
    for (const pgs of ['7', '5']) {
      await pause((seconds * 1000) / 4)
      for (const pool of Object.keys(POOLS)) await ceph.ok('ceph', 'osd', 'pool', 'set', pool, 'pg_num', pgs)
    }
  }
  const thrash = async (): Promise<number> => {
    const { code, stdout, stderr } = await sepiola(['thrash', '--minutes', `${seconds / 60}`, '--json', '--dir', dir], { timeoutMs })
    if (code !== 0) throw new Error(`sepiola thrash ended with ${code}: ${stderr}\n${stdout}`)
    return (JSON.parse(stdout) as { faults: unknown[] }).faults.length
  }
  const faults = thrash()
  for (const ended of await Promise.allSettled([...models, faults, reshape()])) if (ended.status === 'rejected') throw ended.reason
  return { faults: await faults, operations: Object.fromEntries(await Promise.all(models)) }
}
