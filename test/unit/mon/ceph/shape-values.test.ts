// The values behind Ceph's keys. shapes.long.test.ts checks only keys and types.
import { expect, test } from 'vitest'
import { EMPTY_BYTES, fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { ownArguments } from '../../../../src/mon/ceph/commands/arguments.ts'
import { cephReply } from '../../../../src/mon/ceph/commands/shapes/reply.ts'
import { startSepiola } from '../../../ceph-shapes/sepiola.ts'
import { threeOsds } from '../core/map-driver.ts'

function cluster() {
  const driver = threeOsds()
  driver.run('osd pool create a 4')
  /** Returns the output that a client of Ceph gets. */
  const ceph = (prefix: string, more: object = {}) => {
    const args = ownArguments({ prefix, format: 'json', ...more })
    const { rc, outs, text } = driver.run(args, EMPTY_BYTES, true)
    return JSON.parse(fromUtf8(cephReply(args, { rc, outs, out: utf8(text) }).out) || 'null')
  }
  return { driver, ceph }
}

test('the sums of pools and of the cluster add up the counters of their PGs', () => {
  const { driver, ceph } = cluster()
  driver.report(undefined, { bytes: 10, reads: 2, writeBytes: 1536, logSize: 5, scrub: { shallowErrors: 1, deepErrors: 2 } })
  const sums = { stat_sum: { num_bytes: 40, num_read: 8, num_write_kb: 6, num_scrub_errors: 12 }, log_size: 20, acting: 12 }
  expect(ceph('pg dump').pg_map).toMatchObject({ pg_stats_sum: sums, pool_stats: [sums] })
  expect(ceph('pg dump', { dumpcontents: ['pools'] })).toEqual({ pg_ready: true, pool_stats: ceph('pg dump').pg_map.pool_stats })
  expect(ceph('pg stat').pg_summary.num_bytes).toBe(40)
})

test('lists that are empty in a healthy cluster have the elements of Ceph', () => {
  const { driver, ceph } = cluster()
  driver.report(undefined, { blockedBy: ['2'] })
  expect(ceph('osd blocked-by').osd_blocked_by.osd_blocked_by_infos).toEqual([{ id: 2, num_blocked: 4 }])
  const osd = driver.map.pgToUpActing({ pool: 1, seed: 0 }).acting[1]
  driver.run('osd pg-temp 1.0 2 1 0')
  driver.run(`osd primary-temp 1.0 ${osd}`)
  expect(ceph('osd dump').primary_temp).toEqual([{ pgid: '1.0', osd }])
  expect(driver.json('osd dump')['primary_temp']).toEqual({ '1.0': osd })
})

test('checksum types and weights have the numbers of Ceph', () => {
  const { driver, ceph } = cluster()
  driver.run('osd pool set a csum_type crc32c')
  expect(ceph('osd pool ls', { detail: 'detail' })[0].options).toEqual({ csum_type: 4 })
  ceph('osd reweightn', { weights: '{"0": "32768", "1":"65536"}' })
  expect(driver.map.osds.map(({ weight }) => weight)).toEqual([0x8000, 0x10000, 0x10000])
})

test('the tunables name the features that clients need', () => {
  const { driver, ceph } = cluster()
  expect(ceph('osd crush show-tunables')).toMatchObject({ optimal_tunables: 1, minimum_required_version: 'jewel', has_v2_rules: 0 })
  driver.run('osd crush tunables legacy')
  driver.run('osd crush rule create-erasure coded')
  const legacy = { legacy_tunables: 1, require_feature_tunables: 0, has_v2_rules: 1, has_v4_buckets: 1, minimum_required_version: 'hammer' }
  expect(ceph('osd crush show-tunables')).toMatchObject(legacy)
})

test("`fs status` counts a file system's clients and cached inodes", async () => {
  await using sepiola = await startSepiola()
  await using rados = await sepiola.connect()
  await using fs = await FileSystem.mount(rados)
  for (const name of ['a', 'b', 'c']) await fs.mkdir(`/${name}`)
  const counts = async () => {
    const { clients, mdsmap } = JSON.parse(fromUtf8((await rados.monCommand({ prefix: 'fs status', format: 'json' })).out))
    return [clients, mdsmap[0].inos > 3]
  }
  await expect.poll(counts).toEqual([[{ fs: 'cephfs', clients: 1 }], true])
})
