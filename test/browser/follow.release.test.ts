// The data path through each interface of a real cluster: the server's lookups, and what the dashboard shows while OSDs are killed.
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { DataPath, Lookup, ObjectPosition, Placement, Suggestion, Timing } from '../../dashboard/contract/follow.ts'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { type CliIo, main } from '../../src/cli/mod.ts'
import { Cluster } from '../../src/entry/library.ts'
import type { Rados } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { type ApiCaller, apiCaller, barriers, hasChromium, launchBrowser, MARKUP, type Visit, visit } from '../support/dashboard.ts'

const MIB = 2 ** 20
const AWKWARD = `${MARKUP} %41#+7`
let cluster: Cluster
let rados: Rados
let s3: S3
let api: ApiCaller

beforeAll(async () => {
  cluster = await Cluster.start({ osds: 4, mds: 1, store: 'block', buckets: ['photos'], dashboard: true })
  rados = await cluster.connect()
  s3 = new S3(cluster.s3)
  api = await apiCaller(cluster.dashboard)
  await rados.createPool('data', { pgNum: 3 })
  await rados.createPool('rbd', { pgNum: 1, application: 'rbd' })
  await rados.monCommand({ prefix: 'osd pool create', pool: 'coded', pg_num: 1, pool_type: 'erasure' })
})
afterAll(() => cluster.stop())

async function call<T>(route: string, query: object): Promise<T> {
  const [method = '', path] = route.split(' ')
  const response = await api(`follow/${path}?${new URLSearchParams({ patienceMs: '30000', ...query })}`, { method })
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`)
  return (await response.json()) as T
}
const wayOf = async (name: string, more = {}): Promise<DataPath> => (await call<Lookup>('GET way', { name, ...more })).way as DataPath
const spotOf = ({ objects }: DataPath): ObjectPosition => objects.findLast(({ hasByte }) => hasByte)?.spot as ObjectPosition
const textAt = async (way: DataPath): Promise<string> =>
  String.fromCharCode(...((await call<Timing>('POST read', spotOf(way))).bytes ?? []))
const suggested = async (typed: string) => (await call<Suggestion[]>('GET suggestions', { typed })).map(({ name }) => name)

/** What `sepiola locate` prints of a name's first object. */
async function located(name: string): Promise<{ oid: string; hash: string; pgid: string; acting: number[] }> {
  let printed = ''
  const out = (text: unknown): void => void (printed += text)
  const io = { out, err: out, progress() {}, signal: new AbortController().signal, format: 'json' } as unknown as CliIo
  await main(['--dir', cluster.dir, 'locate', name], {}, () => io)
  return JSON.parse(printed).objects[0]
}

describe('the server', () => {
  test('finds a byte in a part of an upload, and in an older version', async () => {
    const key = { Bucket: 'photos', Key: 'film' }
    await s3.putBucketVersioning({ ...key, VersioningConfiguration: { Status: 'Enabled' } })
    const { VersionId } = await s3.putObject({ ...key, Body: 'older' })
    const { UploadId } = await s3.createMultipartUpload(key)
    const { ETag } = await s3.uploadPart({ ...key, UploadId, PartNumber: 1, Body: 'a part' })
    await s3.completeMultipartUpload({ ...key, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
    const older = `s3://photos/film?versionId=${VersionId}`
    expect(await suggested('s3://photos/film')).toEqual(['s3://photos/film', older])
    expect(await textAt(await wayOf('s3://photos/film+2'))).toBe('part')
    expect(await textAt(await wayOf(older))).toBe('older')
  })

  test("finds a byte far into a striped clone in its parent's snapshot", async () => {
    const [io, byte] = [await rados.openPool('rbd'), 2 ** 33 + 70_000]
    await RBD.create(io, 'base', 2 ** 34, { stripeUnit: 65_536, stripeCount: 3 })
    const base = await Image.open(io, 'base')
    await base.write(byte, Buffer.from('then'))
    await base.createSnapshot('s')
    await base.write(byte, Buffer.from('now!'))
    await base.close()
    await RBD.clone(io, 'base', 's', io, 'child', { cloneFormat: 2 })
    const way = await wayOf('rbd:child', { byte })
    expect(way.objects.filter(({ hasByte }) => hasByte)).toMatchObject([
      { isAbsent: true },
      { isAbsent: false, parent: expect.any(String) },
    ])
    expect(await textAt(way)).toBe('then')
    expect((await wayOf(way.name, { byte: way.later })).earlier).toBe((way.later as number) - 1)
    expect(await suggested('rbd:rbd/base@')).toEqual(['rbd:rbd/base@s'])
  })

  test.each(['data', 'coded'])('names the places at which the disks of pool %s have the byte', async (pool) => {
    const byte = 45_100
    await (await rados.openPool(pool)).writeFull('large', Buffer.alloc(MIB / 4, '.').fill('!', byte, byte + 1))
    const { copies, erasure } = await call<Placement>('GET placement', spotOf(await wayOf(`rados:${pool}/large`, { byte })))
    let found = ''
    for (const { osd, diskOffset } of copies.filter(({ shard }) => shard === erasure?.shard)) {
      const disk = await open(join(cluster.dir, `osd.${osd}`, 'block'))
      found += (await disk.read(Buffer.alloc(1), 0, 1, diskOffset)).buffer
      await disk.close()
    }
    expect(found).toBe(pool === 'coded' ? '!' : '!!!')
  })

  test.each(['data', 'coded'])('times a write on the same OSDs, and leaves pool %s as it was', async (pool) => {
    const io = await rados.openPool(pool)
    await io.writeFull('mine', Buffer.from('mine'))
    await io.snapCreate('before')
    const look = () => Promise.all([io.stat('mine'), io.listSnaps('mine'), Array.fromAsync(io.list({ allNamespaces: true }))])
    const before = await look()
    const { stages, probe } = await call<Timing>('POST write', { pool, oid: 'mine' })
    expect(new Set(stages.flatMap(({ what, osd }) => (what === 'commit' ? [osd] : [])))).toEqual(new Set(rados.locate(pool, 'mine').acting))
    expect(probe?.isRemoved).toBe(true)
    expect(await look()).toEqual(before)
  })

  test("tells CRUSH's choice from an upmap's", async () => {
    const place = () => call<Placement>('GET placement', { pool: '.rgw.root', oid: 'any' })
    const { raw, pg } = await place()
    const other = [0, 1, 2, 3].find((osd) => !raw.includes(osd)) as number
    expect(await rados.monCommand({ prefix: 'osd pg-upmap-items', pgid: pg, id: [raw[2], other].map(String) })).toMatchObject({ rc: 0 })
    await expect.poll(place, { timeout: 30_000 }).toMatchObject({ raw, upmapped: raw.with(2, other), up: raw.with(2, other) })
    await rados.monCommand({ prefix: 'osd rm-pg-upmap-items', pgid: pg })
  })

  test.each([
    [{ name: 'photos/film' }, /^400 .*needs a prefix: /],
    [{ name: 's3://photos/none' }, /^404 .*object 'none' does not exist in bucket 'photos'/],
    [{ name: 'rados:data/none', byte: 1 }, /^400 .*beyond the end/],
    [{ name: 'rados:data/none', byte: -1 }, /^400 .*non-negative integer/],
  ])('refuses %j', (query, why) => expect(call('GET way', query)).rejects.toThrow(why))
})

describe.skipIf(!hasChromium)('the view', () => {
  let browser: Browser
  let seen: Visit
  beforeAll(async () => {
    browser = await launchBrowser()
    seen = await visit(browser, cluster.dashboard, { reducedMotion: 'reduce' })
  })
  afterAll(() => browser.close())
  const shows = (where: string, hasText: string | RegExp) => seen.page.locator(where, { hasText }).first().waitFor()
  const click = (name: string, within = 'main') => seen.page.locator(within).getByRole('button', { name, exact: true }).click()
  const card = (osd: number | undefined): string => `.follow-osd[aria-label="osd.${osd}"]`

  async function agrees(name: string): Promise<number[]> {
    const { oid, hash, pgid, acting } = await located(name)
    for (const text of [oid, hash, `PG ${pgid}`]) await shows('.follow-summary', text)
    await shows('[data-set=acting] code', `[${acting.join(', ')}]`)
    for (const [i, osd] of acting.entries()) await shows('.follow-descents', `Replica ${i + 1}: osd.${osd} ✓`)
    return acting
  }

  test('creates a sample for each interface, and shows the path that locate prints', async () => {
    await seen.show('follow')
    await click('Create a sample for each interface')
    await shows('.follow-interfaces a', 'rbd:')
    for (const name of ['s3://follow-sample/hello.txt+4M', 'cephfs:/follow-sample/hello.txt+8M', 'rbd:rbd/follow-sample+8M']) {
      await seen.show('follow', { name })
      await agrees(name)
      await shows('#follow-times', 'Hello, Sepiola!')
      if (!name.startsWith('s3')) await shows('.follow-absent', 'hole: reads as zeros')
    }
  })

  test('suggests names, and keeps their markup as text', async () => {
    const fs = await FileSystem.mount(rados)
    await fs.writeFile(`/${AWKWARD}`, '<img src=x>')
    await fs.unmount()
    await click('File')
    await click(`cephfs:/${AWKWARD}`)
    await shows('#follow-lookup', `“${AWKWARD}”`)
    await shows('#follow-times', '<img src=x>')
    expect(seen.problems).toEqual([])
  })

  test('marks what a kill changes, draws an inactive PG, and applies min_size and size', async () => {
    const name = `rados:data/${AWKWARD}`
    const io = await rados.openPool('data')
    await io.writeFull(AWKWARD, Buffer.from('kept'))
    await seen.show('follow', { name })
    const [first, second] = await agrees(name)
    await click('Kill', card(first))
    await click('Kill', 'dialog')
    await shows(`${card(second)}[data-role=primary]`, 'was replica')
    await shows('#follow-osds', '2 of 3 OSDs are serving')

    await seen.page.getByRole('slider', { name: 'min_size' }).press('End')
    await shows('#follow-copies', 'Preview')
    expect(await rados.getPool('data', 'min_size')).toBe(2)
    await click('Apply')
    await click('Apply', 'dialog')
    await shows('#follow-osds', 'The PG is inactive')
    await shows('#follow-copies tr[aria-current]', /blocked.*blocked.*safe/)
    const stuck = (query: object) => expect.poll(() => call('GET way', { ...query, patienceMs: 500 }), { timeout: 30_000 })
    await Promise.all([
      stuck({ name }).toMatchObject({ way: { name }, stuck: { at: { oid: AWKWARD } } }),
      expect(call('POST write', { pool: 'data', oid: AWKWARD, patienceMs: 100 })).rejects.toThrow(/^504/),
      expect(barriers(seen.page)).resolves.toEqual([]),
    ])

    await click('Mark out', card(first))
    await click('Mark out', 'dialog')
    await shows('.follow-descents', `osd.${first} ✕ · new`)
    await shows('#follow-osds', '3 of 3 OSDs are serving')
    await shows('.follow-osd', /new.*Has the object/)
    const namespaces = async () => (await Array.fromAsync(io.list({ allNamespaces: true }))).map(({ namespace }) => namespace).join('')
    await expect.poll(namespaces, { timeout: 30_000 }).toBe('')

    await seen.page.getByRole('slider', { name: 'N = size' }).press('Home')
    await click('Apply')
    await click('Apply', 'dialog')
    await shows('#follow-osds', '1 of 1 OSDs are serving')
    expect(seen.problems).toEqual([])
  })
})
