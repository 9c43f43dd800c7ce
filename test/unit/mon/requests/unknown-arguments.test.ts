// An argument that a monitor command does not have is refused or logged.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { errorCodeOf } from '../../../../src/base/mod.ts'
import { boot } from '../../../sim/scenario.ts'

test('a change is refused with dry_run or a misspelled argument, and any other unknown argument is logged once', async () => {
  const lines: string[] = []
  const log = (...line: unknown[]): void => void lines.push(JSON.stringify(line))
  const cluster = new SimCluster({ seed: 1, mons: 1, osds: 1, store: 'memory', commitMs: 1, options: { osd_pool_default_size: 1 }, log })
  await cluster.mkfs()
  await boot(cluster, 'nothing', async () => {})
  const rados = await cluster.world.run(cluster.connect('client.test'))
  const create = async (more: object): Promise<string> => {
    const { rc, outs } = await cluster.world.run(rados.monCommand({ prefix: 'osd pool create', pool: 'data', ...more }))
    return rc < 0 ? `${errorCodeOf(rc)}: ${outs}` : outs
  }
  expect(await create({ dry_run: true })).toBe("EINVAL: 'osd pool create' has no argument 'dry_run', and cannot do a dry run")
  expect(await create({ pgNum: 4 })).toBe("EINVAL: 'osd pool create' has no argument 'pgNum'; did you mean 'pg_num'?")
  expect(await create({ pg_num: 1, bulk: true, colour: 'red' })).toBe("pool 'data' created")
  await create({ colour: 'red' })
  expect(lines.filter((line) => line.includes('ignores an unknown argument'))).toEqual([expect.stringContaining('colour')])
})
