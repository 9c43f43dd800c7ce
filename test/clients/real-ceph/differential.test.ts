// The same generated operations give the same results on real Ceph as on Sepiola through Ceph's protocol, and none of them harms Ceph.
import { beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { differences } from '../../ceph-differential/compare.ts'
import { drawHistory, OPERATIONS_PER_HISTORY } from '../../ceph-differential/generate.ts'
import { runHistories, type Transcript } from '../../ceph-differential/run.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import { isRelease } from '../../support/length.ts'

/** SEPIOLA_TEST_SEEDS=FIRST-LAST runs other histories. */
const [first = 1, last = first] = (process.env['SEPIOLA_TEST_SEEDS'] ?? (isRelease ? '1-260' : '1-40')).split('-').map(Number)
const histories = Array.from({ length: last + 1 - first }, (_, i) => drawHistory(first + i))

async function runOnSepiola(): Promise<Transcript[]> {
  await using cluster = await Cluster.start({ osds: 1, rgw: 0 })
  await using rados = await cluster.connect({ protocol: 'ceph' })
  await rados.createPool('data', { pgNum: 1 })
  return await runHistories(await rados.openPool('data'), histories)
}
let onSepiola: Promise<Transcript[]> | undefined

describeEachCeph(`${histories.length * OPERATIONS_PER_HISTORY} generated operations`, (release) => {
  const ceph = useCeph(release, { store: 'bluestore', pools: ['data'] })
  let onCeph: Transcript[]
  beforeAll(async () => {
    await using rados = await Rados.connect({ conf: ceph().conf })
    onCeph = await ceph().unlessCrashed(runHistories(await rados.openPool('data'), histories))
  }, 1_200_000)

  test('have the results and effects that they have on Sepiola', { timeout: 1_200_000 }, async () => {
    onSepiola ??= runOnSepiola()
    const found = differences(histories, onCeph, await onSepiola)
    expect(found.length, found.slice(0, 12).join('\n')).toBe(0)
    // Most operations must reach the OSD, and every common outcome must occur.
    const results = onCeph.flat().map(([result]) => result)
    expect(results.filter((result) => result === 'refused').length).toBeLessThan(results.length / 4)
    expect(results).toEqual(expect.arrayContaining(['ENOENT', 'ECANCELED', 'EEXIST', 'ENODATA', 'ERANGE', 'EFBIG', 'EINVAL']))
  })

  test('leave every object readable, and a deep scrub finds no error', async () => {
    expect(onCeph.flat().filter((lines) => /EIO|ETIMEDOUT/.test(lines.join()))).toEqual([])
    expect(await ceph().deepScrub('1.0')).toEqual([])
  })
})
