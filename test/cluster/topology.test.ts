// A cluster of real processes with a topology: racks and hosts, an OSD added and removed under load, and a pool renamed under load.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'
import { sepiola, sepiolaOk } from '../support/program.ts'
import { Cluster, readTopology } from '../support/shipped.ts'

const PGS = 16
let dir: string
let cluster: Cluster
let rados: Rados
let io: IoCtx
const start = (): Promise<Cluster> =>
  Cluster.start({
    mode: 'processes',
    dir,
    mons: 1,
    rgw: 0,
    topology: readTopology(join(dir, '..', 'racks.json')),
    options: { bluestore_block_size_bytes: 32 << 20, osd_stats_interval_ms: 500 },
  })
beforeAll(async () => {
  const parent = mkdtempSync(join(tmpdir(), 'sepiola-'))
  dir = join(parent, 'cluster')
  const hosts = ['a', 'b', 'c'].map((rack) => ({ name: `${rack}1`, rack, osds: 1 }))
  writeFileSync(join(parent, 'racks.json'), JSON.stringify({ failureDomain: 'rack', hosts }))
  cluster = await start()
  rados = await cluster.connect()
  await rados.createPool('data', { pgNum: PGS })
  io = await rados.openPool('data')
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
  rmSync(join(dir, '..'), { recursive: true, force: true })
})
async function command<T>(args: Record<string, unknown>): Promise<T> {
  const { rc, outs, out } = await rados.monCommand({ ...args, format: 'json' })
  if (rc < 0) throw new Error(outs)
  return (out.length > 0 ? JSON.parse(new TextDecoder().decode(out)) : undefined) as T
}
const upSets = (): number[][] =>
  Array.from({ length: PGS }, (_, seed) => [...(rados.osdMap?.pgToUpActing({ pool: io.poolId, seed }).up ?? [])])
const content = (n: number): Uint8Array => new Uint8Array(20_000).fill(1 + (n % 200))

test('copies are kept apart by rack, and the tree shows racks and hosts', async () => {
  const { nodes } = await command<{ nodes: { name: string; type: string }[] }>({ prefix: 'osd tree' })
  expect(
    nodes
      .filter(({ type }) => type === 'rack')
      .map(({ name }) => name)
      .sort(),
  ).toEqual(['a', 'b', 'c'])
  expect(
    nodes
      .filter(({ type }) => type === 'host')
      .map(({ name }) => name)
      .sort(),
  ).toEqual(['a1', 'b1', 'c1'])
  for (const up of upSets()) expect([...up].sort()).toEqual([0, 1, 2])
  expect((await sepiola(['cluster', 'add-osd', '--dir', dir, '--host', 'a1', '--rack', 'b'])).stderr).toContain(
    'cannot place host a1 in rack b: the host already exists in rack a',
  )
})

test('an OSD comes and goes, and a pool gets another name, under a client that writes', async () => {
  let done = false
  let written = 0
  const writing = (async () => {
    for (; !done; written++) await io.writeFull(`object-${written % 100}`, content(written % 100))
  })()
  const before = upSets()
  const add = async (): Promise<string> => {
    const out = await sepiolaOk(['cluster', 'add-osd', '--dir', dir, '--host', 'b2', '--rack', 'b', '--format', 'json'])
    return (JSON.parse(out) as { id: string }).id
  }
  expect(await add()).toBe('osd.3')
  await command({ prefix: 'osd pool rename', srcpool: 'data', destpool: 'renamed' })
  await expect.poll(() => rados.osdMap?.isUp(3), { timeout: 20_000 }).toBe(true)
  const after = upSets()
  // Only copies in rack b have anywhere to go.
  after.forEach((up, i) => {
    expect(up.filter((osd) => !(before[i] as number[]).includes(osd)).every((osd) => osd === 3)).toBe(true)
  })
  const moved = after.filter((up) => up.includes(3)).length
  expect(moved).toBeGreaterThan(0)
  expect(moved).toBeLessThan(PGS)
  for (const up of after) expect(up.filter((osd) => osd === 1 || osd === 3)).toHaveLength(1)
  await expect.poll(async () => (await cluster.status()).health.status, { timeout: 30_000 }).toBe('HEALTH_OK')
  expect((await rados.monCommand({ prefix: 'osd safe-to-destroy', ids: ['3'] })).rc).toBe(-16)

  const purge = async (): Promise<void> => {
    await command({ prefix: 'osd out', ids: ['3'] })
    await expect.poll(async () => (await rados.monCommand({ prefix: 'osd safe-to-destroy', ids: ['3'] })).rc, { timeout: 30_000 }).toBe(0)
    await sepiolaOk(['cluster', 'kill', 'osd.3', '--signal', 'TERM', '--dir', dir])
    await expect.poll(() => rados.osdMap?.isUp(3), { timeout: 20_000 }).toBe(false)
    await command({ prefix: 'osd purge', id: '3', sure: '--yes-i-really-mean-it' })
  }
  await purge()
  // A new one takes its id and its place.
  expect(await add()).toBe('osd.3')
  await expect.poll(() => rados.osdMap?.isUp(3), { timeout: 20_000 }).toBe(true)
  await purge()
  done = true
  await writing
  expect(written).toBeGreaterThan(0)
  const again = await rados.openPool('renamed')
  for (let n = 0; n < Math.min(written, 100); n++) expect(Buffer.from(await again.read(`object-${n}`)).equals(content(n))).toBe(true)
  await expect(rados.openPool('data')).rejects.toMatchObject({ code: 'ENOENT' })
})

test('small disks that are written full refuse writes, serve reads and removals, and take writes again', async () => {
  const pool = await rados.openPool('renamed')
  const kept: number[] = []
  const hasCheck = async (code: string): Promise<boolean> => code in (await cluster.status()).health.checks
  const big = (n: number): Uint8Array => new Uint8Array(500_000).fill(1 + (n % 250))
  let next = 0
  const fill = async (): Promise<string> => {
    for (;;) {
      const n = next++
      try {
        await pool.writeFull(`big-${n}`, big(n))
        kept.push(n)
      } catch (error) {
        return (error as { code: string }).code
      }
    }
  }
  expect(await Promise.all([fill(), fill(), fill(), fill()])).toEqual(['ENOSPC', 'ENOSPC', 'ENOSPC', 'ENOSPC'])
  expect(kept.length).toBeGreaterThan(30)
  // Writes in flight reserve the most space that they may need, so some space may be left at the end.
  const filled = async (): Promise<boolean> => (await fill()) === 'ENOSPC' && hasCheck('OSD_FULL')
  await expect.poll(filled, { timeout: 20_000, interval: 300 }).toBe(true)
  await expect.poll(() => hasCheck('POOL_FULL'), { timeout: 20_000 }).toBe(true)
  for (const n of kept) expect(Buffer.from(await pool.read(`big-${n}`)).equals(big(n))).toBe(true)
  // What may be tried all the same stops short of the end of the disk.
  const trying = pool.withFullTry()
  let tried = 0
  for (; tried < 100; tried++)
    if (
      await trying.writeFull(`try-${tried}`, big(tried)).then(
        () => false,
        () => true,
      )
    )
      break
  expect(tried).toBeLessThan(20)
  for (let n = 0; n < tried; n++) await pool.remove(`try-${n}`)
  for (const n of kept.splice(0, kept.length / 2)) await pool.remove(`big-${n}`)
  await expect
    .poll(
      () =>
        pool.writeFull('after', big(1)).then(
          () => true,
          () => false,
        ),
      { timeout: 20_000 },
    )
    .toBe(true)
  for (const n of kept) expect(Buffer.from(await pool.read(`big-${n}`)).equals(big(n))).toBe(true)
  for (const n of kept) await pool.remove(`big-${n}`)
  expect(cluster.daemons().every(({ state }) => state === 'running' || state === 'stopped')).toBe(true)
})

test('what is there is started again; the purged OSD is not', async () => {
  await rados.close()
  await cluster.stop()
  cluster = await start()
  rados = await cluster.connect()
  expect(cluster.daemons().map(({ name }) => name)).toEqual(['mon.a', 'osd.0', 'osd.1', 'osd.2'])
  const pool = await rados.openPool('renamed')
  expect(Buffer.from(await pool.read('object-0')).equals(content(0))).toBe(true)
  const dump = await command<{ osds: { osd: number }[] }>({ prefix: 'osd dump' })
  expect(dump.osds.map(({ osd }) => osd)).toEqual([0, 1, 2])
  const metadata = await command<Record<string, string>>({ prefix: 'osd metadata', id: '0' })
  expect(metadata).toMatchObject({ id: 0, osd_objectstore: 'bluestore', hostname: expect.any(String), kernel_version: expect.any(String) })
})
