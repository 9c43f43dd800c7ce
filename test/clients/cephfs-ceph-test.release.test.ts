// The subset of Ceph's own test programs for libcephfs that fits into the test suite. `npm run tool -- ceph-test` runs all of them.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { judge } from '../ceph-test/judge.ts'
import { cephfsTables } from '../ceph-test/tables/cephfs.ts'
import { lacks, unpacked } from '../support/ceph-programs.ts'
import { UpCluster } from '../support/program.ts'
import { SOUND_OSDS } from '../support/size.ts'

describe.skipIf(await lacks(unpacked('ceph_test_libcephfs')))("Ceph's tests of libcephfs end as their tables say", () => {
  let cluster: UpCluster
  beforeAll(async () => {
    cluster = await UpCluster.start(['--mons', '1', ...SOUND_OSDS, '--rgw', '0', '--mds', '1'])
  })
  afterAll(() => cluster?.stop())

  test.each(cephfsTables)('$name', async (table) => {
    const only = [table.inSuite ?? [], table.inReleaseRun || []].flat()
    const { passed, surprises } = await judge(cluster.dir, table, { only, patienceMs: 300_000 })
    expect(surprises).toEqual([])
    expect(passed).toBeGreaterThan(0)
  })
})
