// States of whole clusters: reset, snapshot and restore, in place and by a restart, in memory and in files.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { root, run, sepiola, sepiolaOk, UpCluster } from '../support/program.ts'
import { Cluster, ClusterState, FileSystem, Image, Rados, RBD } from '../support/shipped.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-states-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Without retries: a reset must not cost a client a request. */
const clientOf = (cluster: Cluster): S3 => new S3({ ...cluster.s3.client, maxAttempts: 1 })
const keysOf = async (s3: S3, Bucket: string) => (await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key) ?? []
const bucketsOf = async (s3: S3) => (await s3.listBuckets({})).Buckets?.map(({ Name }) => Name)
const textOf = async (s3: S3, Bucket: string, Key: string) => (await s3.getObject({ Bucket, Key })).Body?.transformToString()
const ask = async <T>(rados: Rados, args: Record<string, unknown>): Promise<T> =>
  JSON.parse(Buffer.from((await rados.monCommand({ ...args, format: 'json' })).out).toString()) as T
/** Changes when OSDs are restarted. */
const livesOf = (rados: Rados): string => JSON.stringify(rados.osdMap.osds.map(({ addr }) => addr))

describe('inside this process', () => {
  const zoe = { uid: 'zoe', accessKey: 'ZOE', secretKey: 'zoe-secret' }
  let cluster: Cluster
  let s3: S3
  let rados: Rados
  let fs: FileSystem
  beforeAll(async () => {
    cluster = await Cluster.start({ mds: 1, buckets: ['photos'], users: [zoe] })
    s3 = clientOf(cluster)
    rados = await cluster.connect()
    fs = await FileSystem.mount(rados)
  })
  beforeEach(() => cluster.reset())
  afterAll(async () => {
    await fs?.unmount()
    await cluster?.stop()
  })

  test('reset empties pools, buckets, files and users without a restart, and clients keep working', async () => {
    const [pools, lives] = [rados.listPools(), livesOf(rados)]
    await s3.putObject({ Bucket: 'photos', Key: 'cat', Body: 'miaow' })
    await s3.putBucketVersioning({ Bucket: 'photos', VersioningConfiguration: { Status: 'Enabled' } })
    await s3.createBucket({ Bucket: 'more' })
    await rados.createPool('data', { pgNum: 4 })
    await (await rados.openPool('data')).writeFull('a', Buffer.from('a'))
    await fs.mkdir('/home')
    const open = await fs.open('/home/open', 'w')
    await sepiolaOk(['user', 'create', '--dir', cluster.dir, '--uid=max', '--display-name=Max', '--access-key=MAX', '--secret-key=max'])
    const as = (accessKeyId: string, secretAccessKey: string) =>
      new S3({ ...cluster.s3.client, credentials: { accessKeyId, secretAccessKey } })
    await as('MAX', 'max').listBuckets({})
    await cluster.inject('rgw.a', { s3: [{ on: 'ListBuckets', status: 503 }] })

    await cluster.reset()
    expect(livesOf(rados)).toBe(lives)
    expect([await bucketsOf(s3), await keysOf(s3, 'photos'), await fs.readdir('/')]).toEqual([['photos'], [], []])
    expect((await s3.getBucketVersioning({ Bucket: 'photos' })).Status).toBeUndefined()
    expect(rados.listPools()).toEqual(pools)
    await expect(as('MAX', 'max').listBuckets({})).rejects.toMatchObject({ name: 'InvalidAccessKeyId' })
    await new S3(cluster.s3.users['zoe'] ?? {}).listBuckets({})
    await expect(open.writeFile('late').then(() => open.sync())).rejects.toMatchObject({ code: 'ESHUTDOWN' })
    expect((await cluster.status()).health.status).toBe('HEALTH_OK')
  })

  test('reset also undoes faults, settings and daemons, and a connection of another making follows', async () => {
    await using other = await Rados.connect({ dir: cluster.dir })
    await rados.createPool('data', { pgNum: 4 })
    await rados.monCommand({ prefix: 'auth get-or-create', entity: 'client.extra' })
    await rados.monCommand({ prefix: 'osd set', key: 'noout' })
    await cluster.addOsd()
    await other.waitForLatestOsdMap()
    await cluster.kill('osd.1')
    await cluster.pause('osd.2')
    await cluster.partition([['osd.0'], ['mon.a']])
    await cluster.inject('mds.a', { netDrop: true })

    await cluster.reset()
    expect(cluster.daemons().map(({ name, state }) => `${name} ${state}`)).toEqual(
      ['mon.a', 'osd.0', 'osd.1', 'osd.2', 'mds.a', 'rgw.a'].map((name) => `${name} running`),
    )
    expect((await cluster.status()).health.status).toBe('HEALTH_OK')
    expect((await rados.monCommand({ prefix: 'auth get', entity: 'client.extra' })).rc).toBe(-2)
    await other.createPool('anew', { pgNum: 4 })
    await (await other.openPool('anew')).writeFull('a', Buffer.from('a'))
    expect(other.listPools().map(({ name }) => name)).not.toContain('data')
    expect([await bucketsOf(s3), await fs.readdir('/')]).toEqual([['photos'], []])
  })

  test('a request that is still in flight does not reach the cluster that was reset', async () => {
    await cluster.inject('rgw.a', { s3: [{ on: 'PutObject', delayMs: 1500 }] })
    const late = s3.putObject({ Bucket: 'photos', Key: 'late', Body: 'x' }).catch((error: Error) => error)
    await keysOf(s3, 'photos')
    await cluster.reset()
    await late
    expect(await keysOf(s3, 'photos')).toEqual([])
  })

  test('restores in any order give what each state had, in every copy, also to an OSD that is refilled', async () => {
    const random = new SimRandom(19)
    await rados.createPool('data', { pgNum: 4 })
    const io = await rados.openPool('data')
    let model = new Map<string, string>()
    const states = [{ state: await cluster.snapshot(), model: new Map(model) }]
    for (let round = 0; round < 24; round++) {
      for (let n = random.below(12); n > 0; n--) {
        const [name, text] = [`o${random.below(20)}`, `${round}.${n};`]
        if (model.has(name) && random.below(4) === 0) await io.remove(name).then(() => model.delete(name))
        else {
          await io.operate(name, (op) => op.append(Buffer.from(text)).omapSet([[text, text]]))
          model.set(name, (model.get(name) ?? '') + text)
        }
      }
      if (random.below(3) === 0) states.push({ state: await cluster.snapshot(), model: new Map(model) })
      else {
        const chosen = states[random.below(states.length)] as (typeof states)[number]
        await cluster.restore(chosen.state)
        model = new Map(chosen.model)
      }
      // An OSD in memory comes back empty.
      if (round % 8 === 7) {
        const osd = `osd.${(round >> 3) % 3}`
        await cluster.kill(osd).then(() => cluster.start(osd))
        await io.append('touched', Buffer.from('.')).then(() => io.remove('touched'))
        await cluster.waitForClean()
      }
      const found = new Map<string, string>()
      for await (const { oid } of io.list()) {
        const text = Buffer.from(await io.read(oid)).toString()
        const [{ entries }] = await io.operateRead(oid, (op) => op.omapGet({ after: '', max: 1000 }))
        expect(entries.map(([key]) => key).sort()).toEqual([...new Set(text.match(/[^;]+;/g))].sort())
        found.set(oid, text)
      }
      expect(found, `round ${round}`).toEqual(model)
    }
    await rados.monCommand({ prefix: 'osd pool deep-scrub', who: ['data'] })
    type Stats = { pg_stats: { last_deep_scrub: string; version: string; state: string; stat_sum: { num_objects: number } }[] }
    const pgs = async () => (await ask<Stats>(rados, { prefix: 'pg ls-by-pool', poolstr: 'data' })).pg_stats
    await expect.poll(async () => (await pgs()).every((pg) => pg.last_deep_scrub === pg.version), { timeout: 60_000 }).toBe(true)
    expect((await pgs()).map(({ state }) => state)).toEqual(Array(4).fill('active+clean'))
    expect((await pgs()).reduce((sum, pg) => sum + pg.stat_sum.num_objects, 0)).toBe(model.size)
  })

  test('a state has objects, files, images and their snapshots, and its file opens as any kind of cluster, months later', async () => {
    await s3.putObject({ Bucket: 'photos', Key: 'ü/猫', Body: 'miaow' })
    await fs.writeFile('/notes', 'unsynced')
    await rados.createPool('rbd', { pgNum: 4 })
    const io = await rados.openPool('rbd')
    await RBD.create(io, 'disk', 64 << 20)
    const image = await Image.open(io, 'disk')
    await image.write(40 << 20, Buffer.from('before'))
    await image.createSnapshot('then')
    await image.write(40 << 20, Buffer.from('after!'))
    const state = await cluster.snapshot()
    await image.write(40 << 20, Buffer.from('later!'))
    await image.removeSnapshot('then')
    await fs.rm('/notes')

    const check = async (one: Cluster): Promise<void> => {
      await using own = await one.connect()
      await using files = await FileSystem.mount(own)
      const pool = await own.openPool('rbd')
      await using head = await Image.open(pool, 'disk')
      await using then = await Image.open(pool, 'disk', { snapshot: 'then' })
      const read = async (from: typeof head) => Buffer.from(await from.read(40 << 20, 6)).toString()
      expect([await textOf(clientOf(one), 'photos', 'ü/猫'), await files.readFile('/notes', 'utf8')]).toEqual(['miaow', 'unsynced'])
      expect([await read(then), await read(head)]).toEqual(['before', 'after!'])
      await head.write(0, Buffer.from('writable'))
    }
    await cluster.restore(state)
    await expect(image.write(40 << 20, Buffer.from('stale!')).then(() => image.flush())).rejects.toMatchObject({ code: 'ESHUTDOWN' })
    await check(cluster)

    const file = join(folder, 'a folder', 'all.state')
    await state.save(file)
    const warnings: string[] = []
    const later = () => Date.now() + 90 * 86_400_000
    await using inMemory = await Cluster.start({ from: file, now: later, onWarning: (text) => warnings.push(text) })
    await check(inMemory)
    await clientOf(inMemory).deleteObject({ Bucket: 'photos', Key: 'ü/猫' })
    await inMemory.reset()
    expect([await keysOf(clientOf(inMemory), 'photos'), warnings]).toEqual([['ü/猫'], []])
    await using inFiles = await Cluster.start({ from: await ClusterState.load(file), store: 'block' })
    await check(inFiles)
    await inMemory.restore(await inFiles.snapshot())
    await check(inMemory)
  })

  test('a file that is no state, or a damaged one, is refused by its cause and changes nothing', async () => {
    const good = join(folder, 'good.state')
    await (await cluster.snapshot()).save(good)
    await s3.putObject({ Bucket: 'photos', Key: 'kept', Body: 'x' })
    const bytes = readFileSync(good)
    const flipped = (at: number) => Buffer.from(bytes.map((byte, i) => (i === at ? byte ^ 0x10 : byte)))
    const cases: [Buffer | string, RegExp][] = [
      ['', /is not a cluster snapshot/],
      ['version https://git-lfs.github.com/spec/v1\n', /git lfs pull/],
      [bytes.subarray(0, bytes.length >> 1), /truncated/],
      [bytes.subarray(0, -4), /truncated/],
      [flipped(bytes.length >> 1), /damaged|truncated/],
      [flipped(bytes.length - 6), /damaged/],
      [Buffer.from(bytes.toString('latin1').replaceAll('\n', '\r\n'), 'latin1'), /Mark the file as binary/],
      [Buffer.concat([Buffer.from('sepiola state 2'), bytes.subarray(15)]), /format 2/],
    ]
    for (const [content, cause] of cases) {
      writeFileSync(join(folder, 'bad.state'), content)
      await expect(cluster.restore(join(folder, 'bad.state'))).rejects.toThrow(cause)
    }
    await expect(cluster.restore(join(folder, 'none'))).rejects.toMatchObject({ code: 'ENOENT' })
    await expect(cluster.restore(folder)).rejects.toThrow(/it is a directory/)
    await expect(cluster.restore(cluster.snapshot() as never)).rejects.toThrow(/await cluster.snapshot/)
    await expect(Cluster.start({ from: good, dir: cluster.dir })).rejects.toMatchObject({ code: 'EEXIST' })
    expect(await keysOf(s3, 'photos')).toEqual(['kept'])
  })
})

test('daemons in processes are reset to new stores, and keep their memory over a snapshot', async () => {
  await using cluster = await Cluster.start({ mode: 'processes', store: 'memory', mons: 1, osds: 1, buckets: ['photos'] })
  const s3 = clientOf(cluster)
  await using rados = await cluster.connect()
  await s3.putObject({ Bucket: 'photos', Key: 'cat', Body: 'miaow' })
  await rados.createPool('data', { pgNum: 1 })
  const state = await cluster.snapshot()
  expect(await keysOf(s3, 'photos')).toEqual(['cat'])
  await cluster.reset()
  expect([await keysOf(s3, 'photos'), rados.listPools().some(({ name }) => name === 'data')]).toEqual([[], false])
  await cluster.restore(state)
  expect([await keysOf(s3, 'photos'), rados.listPools().some(({ name }) => name === 'data')]).toEqual([['cat'], true])
})

test('the command line saves a running cluster, puts it back, and makes another of the file', async () => {
  const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--size', '1', '--mds', '0', '--rgw', '0', '--no-dashboard'])
  const file = join(folder, 'up.state')
  try {
    await using rados = await Rados.connect({ dir: cluster.dir })
    await rados.createPool('data', { pgNum: 2 })
    const io = await rados.openPool('data')
    await io.writeFull('a', Buffer.from('then'))
    await cluster.ok('cluster', 'snapshot', file)
    await io.writeFull('a', Buffer.from('later'))
    expect(await cluster.run('cluster', 'restore', join(cluster.dir, 'keyring'))).toMatchObject({
      code: 1,
      stderr: /is not a cluster snapshot/,
    })
    expect(await cluster.run('cluster', 'snapshot', join(cluster.dir, 'keyring'))).toMatchObject({ code: 2 })
    await cluster.ok('cluster', 'restore', file)
    expect(Buffer.from(await io.read('a')).toString()).toBe('then')
  } finally {
    await cluster.stop()
  }
  const dir = join(folder, 'another')
  expect((await sepiola(['cluster', 'restore', file, '--dir', dir])).stderr).toMatch(/start the cluster with 'sepiola up --dir .*'/)
  await using another = await Cluster.start({ dir })
  await using rados = await another.connect()
  expect(Buffer.from(await (await rados.openPool('data')).read('a')).toString()).toBe('then')
})

test('a state file of format 1 opens, as does one made today of a cluster of format 1', async () => {
  const [dir, today] = [join(folder, 'old'), join(folder, 'old.state')]
  mkdirSync(dir)
  await run('tar', ['-xzf', join(root, 'test/corpus/cluster-format-1.tar.gz'), '-C', dir])
  await sepiolaOk(['cluster', 'snapshot', today, '--dir', dir])
  for (const from of [join(root, 'test/corpus/cluster-format-1.state'), today]) {
    await using cluster = await Cluster.start({ from })
    await using rados = await cluster.connect()
    expect(Buffer.from(await (await rados.openPool('data')).read('greeting')).toString()).toBe('hello\n')
  }
})
