// The files of a running OSD are removed or replaced. It must refuse writes, name the cause in the health, and keep serving reads.
import fs from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import type { IoCtx } from '../../../src/librados/mod.ts'

const patience = { timeout: 60_000, interval: 100 }
const data = Buffer.alloc(200_000, 'data')
let cluster: Cluster
let io: IoCtx
const refusal = async (): Promise<string> => JSON.stringify((await cluster.status()).health.checks['WRITES_REFUSED'] ?? '')

beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0, rgw: 0, store: 'block' })
  const rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 1 })
  io = await rados.openPool('data')
  await io.writeFull('kept', data)
})
afterAll(() => cluster.stop())

test.each([
  ['block', 'removed'],
  ['block', 'replaced'],
  ['db', 'removed'],
  ['db', 'replaced'],
])('while %s is %s, writes are refused and reads continue', async (name, how) => {
  const path = join(cluster.dir, 'osd.0', name)
  const aside = join(cluster.dir, 'aside')
  fs.renameSync(path, aside)
  if (how === 'replaced') fs.cpSync(aside, path, { recursive: true })
  await expect.poll(refusal, patience).toContain("a store's file is gone")
  await expect(io.writeFull('new', data)).rejects.toMatchObject({ code: 'EROFS' })
  await expect(io.remove('kept')).rejects.toMatchObject({ code: 'EROFS' })
  expect(data.equals(await io.read('kept'))).toBe(true)
  fs.rmSync(path, { recursive: true, force: true })
  fs.renameSync(aside, path)
  await expect.poll(refusal, patience).toBe('""')
  await io.writeFull('new', data)
})

test('an OSD whose file is gone gives way to complete replicas, and serves reads again when a PG needs it', async () => {
  await using three = await Cluster.start({ mons: 1, osds: 3, mds: 0, rgw: 0, store: 'block' })
  await using rados = await three.connect()
  await rados.createPool('data', { pgNum: 2 })
  const pool = await rados.openPool('data')
  await three.waitForClean()
  const health = async (): Promise<string> => Buffer.from((await rados.monCommand({ prefix: 'health', detail: 'detail' })).out).toString()
  const [block, aside] = [join(three.dir, 'osd.0', 'block'), join(three.dir, 'aside')]
  fs.renameSync(block, aside)
  await expect.poll(health, patience).toMatch(/osd.0 .* is down: .*block" was removed or replaced/)
  await pool.writeFull('new', data)

  await three.stopDaemon('osd.1')
  await expect.poll(health, patience).toContain("a store's file is gone")
  expect(data.equals(await pool.read('new'))).toBe(true)
  fs.renameSync(aside, block)
  await three.start('osd.1')
  await expect.poll(health, patience).toBe('HEALTH_OK')
})
