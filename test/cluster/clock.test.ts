// The clock of an in-process cluster and everything that depends on it, advanced manually and by Vitest's fake timers.
import { get } from 'node:http'
import { text } from 'node:stream/consumers'
import { GetObjectCommand, S3 } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { Cluster, FileSystem, Rados } from '../support/shipped.ts'

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]
const Bucket = 'photos'

let cluster: Cluster
let s3: S3
let rados: Rados
beforeAll(async () => {
  cluster = await Cluster.start({ mons: 3, mds: 1, buckets: [Bucket], options: { osd_pool_default_pg_num: 2 } })
  s3 = new S3({ ...cluster.s3.client, maxAttempts: 1 })
  rados = await cluster.connect()
})
afterEach(async () => {
  vi.useRealTimers()
  await cluster.reset()
})
afterAll(() => cluster?.stop())

/** Not by fetch, which waits for timers itself. */
const download = (url: string): Promise<string> =>
  new Promise((resolve, reject) => get(url, (body) => resolve(text(body))).on('error', reject))
const pool = async () => rados.createPool('data').then(() => rados.openPool('data'))

describe.each(['advance', 'fake timers'])('with %s', (how) => {
  const begin = (): void => void (how === 'advance' || vi.useFakeTimers())
  const pass = async (ms: number): Promise<void> => (how === 'advance' ? cluster.clock.advance(ms) : void vi.advanceTimersByTime(ms))

  test('signed URLs, retention and locks end at their time, and lifecycle rules are carried out', async () => {
    begin()
    const Rules = [{ ID: 'old', Status: 'Enabled' as const, Filter: { Prefix: 'tmp/' }, Expiration: { Days: 30 } }]
    await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
    await s3.putObject({ Bucket, Key: 'tmp/a', Body: 'a' })
    const url = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'tmp/a' }), { expiresIn: 3600 })
    await s3.createBucket({ Bucket: 'vault', ObjectLockEnabledForBucket: true })
    const retention = { ObjectLockMode: 'COMPLIANCE' as const, ObjectLockRetainUntilDate: new Date(cluster.clock.now() + 7 * DAY) }
    const { VersionId } = await s3.putObject({ Bucket: 'vault', Key: 'a', Body: 'a', ...retention })
    const io = await pool()
    await io.lockExclusive('a', 'lock', { cookie: 'first', durationMs: HOUR })

    await pass(50 * MINUTE)
    expect(await download(url)).toBe('a')
    await expect(io.lockExclusive('a', 'lock', { cookie: 'second' })).rejects.toMatchObject({ code: 'EBUSY' })
    await pass(11 * MINUTE)
    expect(await download(url)).toMatch(/Request has expired/)
    await io.lockExclusive('a', 'lock', { cookie: 'second' })

    await expect(s3.deleteObject({ Bucket: 'vault', Key: 'a', VersionId })).rejects.toMatchObject({ name: 'AccessDenied' })
    await pass(29 * DAY)
    await s3.deleteObject({ Bucket: 'vault', Key: 'a', VersionId })
    expect((await s3.listObjectsV2({ Bucket })).KeyCount).toBe(1)
    await pass(2 * DAY)
    expect((await s3.listObjectsV2({ Bucket })).KeyCount).toBe(0)
    expect((await cluster.status()).health.status).toBe('HEALTH_OK')
  })
})

test('who lives on the clock keeps watch and session through a month; who is silent loses them', async () => {
  const io = await pool()
  await io.writeFull('a', Buffer.from('a'))
  const errors: Error[] = []
  await using _watch = await io.watch('a', { onNotify: () => {}, onError: (error) => errors.push(error) })
  await using fs = await FileSystem.mount(rados)
  await using file = await fs.open('/open', 'w')
  // It has the machine's clock, on which hardly any time passes.
  await using silent = await Rados.connect({ dir: cluster.dir })
  await using theirs = await FileSystem.mount(silent)
  await (await silent.openPool('data')).watch('a', { onNotify: () => {}, onError: () => {} })

  await cluster.clock.advance(30 * DAY)
  expect((await io.listWatchers('a')).map(({ addr }) => addr.split('/')[1])).toEqual([rados.addr.split('/')[1]])
  await file.writeFile('still open').then(() => file.sync())
  await expect(theirs.mkdir('/late')).rejects.toMatchObject({ code: 'ESHUTDOWN' })
  expect(errors).toEqual([])
})

test('a right that was taken away ends with its ticket', async () => {
  await (await pool()).writeFull('a', Buffer.from('a'))
  const caps = (osd: string) => ({ entity: 'client.app', caps: ['mon', 'allow r', 'osd', osd] })
  const key = Buffer.from((await rados.monCommand({ prefix: 'auth get-or-create-key', ...caps('allow rw') })).out).toString()
  await using app = await Rados.connect({ monHosts: cluster.monHosts, name: 'client.app', key })
  const io = await app.openPool('data')
  await io.append('a', Buffer.from('b'))
  await rados.monCommand({ prefix: 'auth caps', ...caps('allow r') })
  await io.append('a', Buffer.from('c'))
  await cluster.clock.advance(2 * HOUR)
  await expect(io.append('a', Buffer.from('d'))).rejects.toMatchObject({ code: 'EPERM' })
})

test('an OSD that is paused is missed within the time that passes, and marked out after ten minutes more', async () => {
  await cluster.pause('osd.1')
  await cluster.clock.advance(MINUTE)
  await expect.poll(async () => (await cluster.status()).osdmap.num_up_osds, { timeout: 20_000 }).toBe(2)
  await cluster.clock.advance(11 * MINUTE)
  await expect.poll(async () => (await cluster.status()).osdmap.num_in_osds, { timeout: 20_000 }).toBe(2)
})

test('a state keeps how far the clock was moved, and reset puts it back', async () => {
  await cluster.clock.set(new Date('2040-02-29T12:00:00Z'))
  await s3.putObject({ Bucket, Key: 'a', Body: 'a' })
  expect((await s3.headObject({ Bucket, Key: 'a' })).LastModified?.toISOString()).toMatch(/^2040-02-29T12/)
  const state = await cluster.snapshot()
  await cluster.reset()
  expect(new Date(cluster.clock.now()).getUTCFullYear()).toBeLessThan(2040)
  await cluster.restore(state)
  expect(new Date(cluster.clock.now()).toISOString()).toMatch(/^2040-02-29T12/)
  for (const wrong of [-1, Number.NaN, Number.POSITIVE_INFINITY, '1h'])
    await expect(cluster.clock.advance(wrong as number)).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(cluster.clock.set(new Date('no date'))).rejects.toMatchObject({ code: 'EINVAL' })
})

test('a cluster starts, recovers, resets and stops while all timers stand still, in another year', async () => {
  vi.useFakeTimers({ now: new Date('2001-01-01T00:00:00Z') })
  await using frozen = await Cluster.start({ buckets: [Bucket] })
  const client = new S3(frozen.s3.client)
  await client.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await frozen.kill('osd.0')
  for (const Body of ['first', 'second']) await client.putObject({ Bucket, Key: 'a', Body })
  await frozen.start('osd.0')
  await frozen.waitForClean()
  const { Body, LastModified } = await client.getObject({ Bucket, Key: 'a' })
  expect([await Body?.transformToString(), LastModified?.toISOString()]).toEqual(['second', '2001-01-01T00:00:00.000Z'])
  await frozen.reset()
  expect((await client.listObjectVersions({ Bucket })).Versions).toBeUndefined()
})
