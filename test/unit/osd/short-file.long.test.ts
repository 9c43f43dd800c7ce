// An OSD whose block file has lost its end reports the loss or repairs it at its start, without waiting for a client or a scheduled scrub.
import { statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { fsckOsd } from '../../../src/osd/mod.ts'
import { logPlace, SUSPECTS_MAX } from '../../../src/store/mod.ts'

/** Writes objects, and cuts off all data after the log of osd.0. @returns the number of damaged objects. */
async function cutShort(cluster: Cluster, objects: number, bytes: number): Promise<number> {
  await using rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  const io = await rados.openPool('data')
  await Promise.all(Array.from({ length: objects }, (_, n) => io.writeFull(`object-${n}`, Buffer.alloc(bytes, `${n};`))))
  await cluster.stopDaemon('osd.0')
  const file = join(cluster.dir, 'osd.0/block')
  expect(statSync(file).size).toBeGreaterThan(logPlace().to)
  truncateSync(file, logPlace().to)
  return damagedObjects(cluster)
}
async function damagedObjects(cluster: Cluster): Promise<number> {
  const { errors } = await fsckOsd(createNodeEnv(), join(cluster.dir, 'osd.0'), false)
  return new Set(errors.map(({ object }) => object)).size
}
const checksOf = async (cluster: Cluster) => (await cluster.status()).health.checks

test.each([
  ['a few objects', 8, 1 << 20],
  ['more objects than the list of suspects holds', SUSPECTS_MAX + 400, 4096],
])('with one replica, the health error counts %s', async (_, objects, bytes) => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0, rgw: 0, store: 'block' })
  const damaged = await cutShort(cluster, objects, bytes)
  expect(damaged).toBeGreaterThan(objects * 0.75)
  await cluster.start('osd.0')
  await expect.poll(async () => (await checksOf(cluster))['OBJECT_UNREADABLE']?.summary.message).toBe(`${damaged} objects cannot be read`)
})

test('with three replicas, the others repair the objects', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 3, mds: 0, rgw: 0, store: 'block' })
  const damaged = await cutShort(cluster, 8, 1 << 20)
  expect(damaged).toBeGreaterThan(0)
  await cluster.start('osd.0')
  await using rados = await cluster.connect()
  const repaired = async (): Promise<number> => {
    const { out } = await rados.monCommand({ prefix: 'pg dump', format: 'json' })
    return JSON.parse(Buffer.from(out).toString()).pg_map.pg_stats_sum.stat_sum.num_objects_repaired
  }
  await expect.poll(repaired).toBe(damaged)
  await cluster.waitForClean()
  await cluster.stopDaemon('osd.0')
  expect(await damagedObjects(cluster)).toBe(0)
})

test.each([
  ['at its start', 0],
  ['before its log', logPlace().from],
  ['within its log', logPlace().from + 8192],
])('the repair of a file that is cut %s admits once that logged objects may be lost', async (_, size) => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0, rgw: 0, store: 'block' })
  await cutShort(cluster, 4, 1 << 20)
  truncateSync(join(cluster.dir, 'osd.0/block'), size)
  const repair = () => fsckOsd(createNodeEnv(), join(cluster.dir, 'osd.0'), true)
  expect((await repair()).isLossListIncomplete).toBe(true)
  expect((await repair()).errors.filter(({ kind }) => kind === 'log')).toEqual([])
})
