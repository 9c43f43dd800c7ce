// The gateway's own tests (test/unit/rgw), with their objects on real Ceph, and on Sepiola through Ceph's protocol.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Rados } from '../../../src/librados/mod.ts'
import { describeNewestCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import { root, run, UpCluster } from '../../support/program.ts'
import { atLeast, sized } from '../../support/size.ts'

const FOLDER = 'test/unit/rgw'
const TIMEOUT_MS = sized({ long: 1_800_000, release: 7_200_000 })
/** Together, these files write every kind of record. */
const SELECTION = ['s3/s3', 'bucket/versions', 'events/events', 'iam/entities', 'lifecycle/lifecycle', 'usage/log', 'usage/sums'].map(
  (name) => `${name}.test.ts`,
)
/** These files test parsers, measure the gateway's memory, or repeat other files for other owners. */
const WITHOUT_STORAGE = /^(xml|signatures|select\/(formats|sql)|common\/memory|owners\/every-owner)/

const files = atLeast('release')
  ? readdirSync(join(root, FOLDER), { recursive: true, encoding: 'utf8' }).filter(
      (file) => file.endsWith('.test.ts') && !WITHOUT_STORAGE.test(file),
    )
  : SELECTION

async function runSuite(conf: string): Promise<void> {
  const env = { SEPIOLA_TEST_CEPH_CONF: conf, SEPIOLA_TEST_SIZE: undefined }
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=dot', '--maxWorkers=1', ...files.map((file) => `${FOLDER}/${file}`)]
  const { code, stdout, stderr } = await run(process.execPath, args, { cwd: root, env, timeoutMs: TIMEOUT_MS })
  expect(code, `${stdout.slice(-1000)}${stderr.slice(-20_000)}`).toBe(0)
  expect(stdout).toContain(`${files.length} passed`)
  await using rados = await Rados.connect({ conf, protocol: 'ceph' })
  expect(rados.listPools()).toContainEqual(expect.objectContaining({ name: expect.stringMatching(/^s3-tests-/) }))
}

describeNewestCeph('the gateway', (release) => {
  // The OSD refuses every call of an object class.
  const ceph = useCeph(release, { settings: { osd_class_load_list: 'none' } })

  test('passes its tests without any object class', { timeout: TIMEOUT_MS }, async () => {
    await runSuite(ceph().conf)
  })
})

test("the gateway passes its tests on Sepiola through Ceph's protocol", { timeout: TIMEOUT_MS }, async ({ onTestFinished }) => {
  const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--store', 'memory'])
  onTestFinished(() => cluster.stop())
  await runSuite(join(cluster.dir, 'ceph.conf'))
})
