// The subset of Ceph's own test programs that fits into the test suite. `npm run tool -- ceph-test` runs all of them.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { CLUSTER_ARGS, judge } from '../ceph-test/judge.ts'
import { MODEL_CLUSTER_ARGS, modelBesideThrash } from '../ceph-test/model.ts'
import { tables } from '../ceph-test/tables/mod.ts'
import { lacks, unpacked } from '../support/ceph-programs.ts'
import { UpCluster } from '../support/program.ts'

const isMissing = await lacks('ceph', unpacked('ceph_test_rados'))

describe.skipIf(isMissing)("Ceph's tests end as their tables say", () => {
  let cluster: UpCluster
  beforeAll(async () => {
    cluster = await UpCluster.start(CLUSTER_ARGS)
  })
  afterAll(() => cluster?.stop())

  test.each(tables.filter(({ inSuite, usesFiles }) => inSuite && !usesFiles))('$name', async (table) => {
    const only = [table.inSuite ?? [], table.inReleaseRun || []].flat()
    const { passed, surprises } = await judge(cluster.dir, table, { only, patienceMs: 300_000 })
    expect(surprises).toEqual([])
    expect(passed).toBeGreaterThan(0)
  })
})

describe.skipIf(isMissing)('ceph_test_rados', () => {
  test('finds no fault beside sepiola thrash', async ({ onTestFinished }) => {
    const cluster = await UpCluster.start(MODEL_CLUSTER_ARGS)
    onTestFinished(() => cluster.stop())
    const { faults, operations } = await modelBesideThrash(cluster.dir, 12)
    expect(Math.min(faults, ...Object.values(operations))).toBeGreaterThan(0)
  })
})
