// Copies, moves, deletions and archives of a selection through the dashboard's API. The gateway copies at most 8 MiB in one request.
import { hash, randomBytes } from 'node:crypto'
import { S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { BatchProgress, PreparedArchive } from '../../../dashboard/contract/browse.ts'
import { Gateways, type S3Request } from '../../../dashboard/server/s3/gateways.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'
import { hasZipReaders, unzipped } from '../../support/zip.ts'

const LARGE = randomBytes((8 << 20) + 5)
const ODD = '名 +%41#?versionId=1'
let cluster: Cluster
let s3: S3
let owner: ApiCaller
let guest: ApiCaller
let Bucket: string
let count = 0

beforeAll(async () => {
  const users = ['owner', 'guest'].map((uid) => ({ uid, accessKey: uid, secretKey: `secret-of-${uid}` }))
  cluster = await Cluster.start({ osds: 1, store: 'memory', users, dashboard: true, options: { rgw_max_put_size_bytes: 8 << 20 } })
  s3 = new S3(cluster.s3.users['owner']!)
  owner = await apiCaller({ url: cluster.dashboard.url, ...users[0]! })
  guest = await apiCaller({ url: cluster.dashboard.url, ...users[1]! })
  await s3.createBucket({ Bucket: 'other' })
})
beforeEach(async () => {
  Bucket = `bucket-${count++}`
  await s3.createBucket({ Bucket })
})
afterAll(async () => {
  s3?.destroy()
  await cluster?.stop()
})

type Query = Record<string, string>
const put = (Key: string, Body: string | Buffer, more = {}) => new Upload({ client: s3, params: { Bucket, Key, Body, ...more } }).done()
/** Each object contains its first name. */
const fill = (...keys: string[]) => Promise.all(keys.map((key) => put(key, key.endsWith('/') ? '' : key)))
const read = async (Key: string) => (await s3.getObject({ Bucket, Key })).Body?.transformToString()
async function contents(): Promise<Query> {
  const { Contents = [] } = await s3.listObjectsV2({ Bucket })
  return Object.fromEntries(await Promise.all(Contents.map(async ({ Key = '' }) => [Key, await read(Key)])))
}
const post = (route: string, names: unknown, query: Query = {}, caller = owner) =>
  caller(`browse/buckets/${route}?${new URLSearchParams({ bucket: Bucket, toBucket: Bucket, ...query })}`, {
    method: 'POST',
    body: JSON.stringify({ names }),
  })
async function batch(action: string, names: unknown, query?: Query, caller = owner): Promise<BatchProgress> {
  return JSON.parse((await (await post('batch', names, { action, ...query }, caller)).text()).split('data: ').at(-1)!)
}
function allowGuest(paths: Query): Promise<unknown> {
  const Principal = { AWS: 'arn:aws:iam:::user/guest' }
  const Statement = Object.entries(paths).map(([action, path]) => ({
    Effect: 'Allow',
    Principal,
    Action: `s3:${action}`,
    Resource: `arn:aws:s3:::${Bucket}${path}`,
  }))
  return s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
}
/** Lets another client act just before each of the dashboard's requests. */
function beforeRequests(interfere: (request: S3Request) => unknown): void {
  const { until } = Gateways.prototype
  const spy = vi.spyOn(Gateways.prototype, 'until').mockImplementation(function (this: Gateways, ...args) {
    return async (request) => {
      await interfere(request)
      return until.apply(this, args)(request)
    }
  })
  onTestFinished(() => spy.mockRestore())
}

describe.for([
  { way: 'at once', body: Buffer.from('small') },
  { way: 'in parts', body: LARGE },
])('an object that is moved $way', ({ way, body }) => {
  test('keeps its bytes, metadata, tags, storage class and encryption', async () => {
    const kept = {
      ContentType: 'text/x-odd',
      CacheControl: 'max-age=5',
      Metadata: { colour: '=?UTF-8?B?6Imy?=' },
      StorageClass: 'STANDARD_IA',
      ServerSideEncryption: 'aws:kms',
    }
    await put(ODD, body, { ...kept, ContentDisposition: body === LARGE ? 'inline; filename=é' : 'inline', Tagging: '%E8%89%B2=a%20b%2B' })
    const { ContentDisposition } = await s3.headObject({ Bucket, Key: ODD })
    expect(await batch('move', [ODD], { toBucket: 'other', toPrefix: `${way}/` })).toMatchObject({
      problems: [],
      done: 1,
      bytes: body.length,
    })
    const target = { Bucket: 'other', Key: `${way}/${ODD}` }
    const { Body, ...copy } = await s3.getObject(target)
    expect(body.equals(await Body!.transformToByteArray())).toBe(true)
    expect(copy).toMatchObject({ ...kept, ContentDisposition })
    expect((await s3.getObjectTagging(target)).TagSet).toEqual([{ Key: '色', Value: 'a b+' }])
    expect(await contents()).toEqual({})
  })

  test('does not replace a target that appears meanwhile, and stays where it was', async () => {
    await put('a', body)
    beforeRequests(({ method }) => method === 'PUT' && put('b', 'theirs'))
    expect(await batch('move', ['a'], { toName: 'b' })).toMatchObject({ done: 0, failed: 1 })
    expect([await read('b'), (await s3.headObject({ Bucket, Key: 'a' })).ContentLength]).toEqual(['theirs', body.length])
    await expect.poll(async () => (await s3.listMultipartUploads({ Bucket })).Uploads).toBeUndefined()
  })
})

test('a move keeps a source that was overwritten after its copy', async () => {
  await fill('a')
  beforeRequests(({ method }) => method === 'DELETE' && put('a', 'newer'))
  expect((await batch('move', ['a'], { toName: 'b' })).problems).toEqual([{ key: 'a', reason: expect.stringContaining('has changed') }])
  expect(await contents()).toEqual({ a: 'newer', b: 'a' })
})

test.each([
  [500, { done: 1, failed: 1, problems: [{ key: 'a' }] }],
  [503, { failed: 0, error: expect.stringContaining('SlowDown') }],
])('a move keeps an object whose copy fails with status %d, and stops only for an outage', async (status, result) => {
  await fill('a', 'b')
  await cluster.inject('rgw.a', { s3: [{ on: `CopyObject ${Bucket}/to/a`, status }] })
  onTestFinished(() => cluster.inject('rgw.a', {}))
  expect(await batch('move', ['a', 'b'], { toPrefix: 'to/' })).toMatchObject(result)
  expect(await read('a')).toBe('a')
})

test('a move merges folders, and replaces an object only when asked to', async () => {
  await fill('a/', 'a/1', 'a/2', 'ab', 'b/', 'b/2')
  expect(await batch('move', ['a/'], { toName: 'b/' })).toMatchObject({ done: 2, skipped: 1, problems: [{ key: 'a/2' }] })
  expect(await contents()).toEqual({ 'a/2': 'a/2', ab: 'ab', 'b/': '', 'b/1': 'a/1', 'b/2': 'b/2' })
  await batch('move', ['a/'], { toName: 'b/', replace: 'true' })
  expect(await contents()).toEqual({ ab: 'ab', 'b/': '', 'b/1': 'a/1', 'b/2': 'a/2' })
})

test('a move to the parent folder never replaces one of its own sources', async () => {
  await fill('x/', 'x/z', 'x/x/z')
  expect(await batch('move', 'all', { prefix: 'x/', replace: 'true' })).toMatchObject({ done: 1, failed: 1 })
  expect(await contents()).toEqual({ z: 'x/z', 'x/': '', 'x/x/z': 'x/x/z' })
})

test('a move into itself, or with an invalid selection, changes nothing', async () => {
  await fill('a/1', 'b')
  const refused: [unknown, Query][] = [
    [['b'], {}],
    [['b'], { toBucket: `:${Bucket}` }],
    [['b', 'a/'], { toPrefix: 'a/inner/' }],
    ['all', { toPrefix: 'c/' }],
    [['b', 'a/'], { toName: 'c' }],
    [['a/'], { toName: 'c' }],
    [['b'], { toPrefix: 'c' }],
    [['b'], { toBucket: 'other/c' }],
    ['all', { action: 'delete', prefix: 'a' }],
    ...[undefined, [], [''], ['a/1'], [1]].map((names): [unknown, Query] => [names, { action: 'delete' }]),
  ]
  for (const [names, query] of refused)
    expect((await post('batch', names, { action: 'move', replace: 'true', ...query })).status, JSON.stringify([names, query])).toBe(400)
  expect(await contents()).toEqual({ 'a/1': 'a/1', b: 'b' })
})

test("each action has only the signed-in user's permissions", async () => {
  await fill('open', 'secret')
  const usage = () => guest(`browse/buckets/usage?bucket=${Bucket}`)
  expect((await usage()).status).toBe(403)
  expect((await batch('delete', 'all', {}, guest)).error).toContain('AccessDenied')
  await allowGuest({ ListBucket: '', GetObject: '/open', PutObject: '/inbox/*' })
  expect(await (await usage()).json()).toEqual({ objects: 2, size: 10 })
  expect(await batch('delete', 'all', {}, guest)).toMatchObject({ done: 0, failed: 2 })
  expect(await batch('copy', ['open'], { toBucket: 'other' }, guest)).toMatchObject({ done: 0, failed: 1 })
  expect(await batch('move', ['open', 'secret'], { toPrefix: 'inbox/' }, guest)).toMatchObject({ done: 0, failed: 2 })
  expect((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key)).toEqual(['inbox/open', 'open', 'secret'])
  expect((await post('archive', ['secret'], {}, guest)).status).toBe(403)
})

describe('an archive', () => {
  const prepare = async (...call: [names: unknown, query: Query, caller: ApiCaller]) =>
    `browse/buckets/archive?id=${((await (await post('archive', ...call)).json()) as PreparedArchive).id}`

  test.skipIf(!hasZipReaders)('has the selected objects and folders, and goes only to the user who prepared it', async () => {
    await Promise.all([fill('p/a/empty/', 'p/a/名', 'p/ab'), put('p/large', LARGE)])
    await owner(`browse/buckets/content?bucket=${Bucket}&key=p/a/../../up`, { method: 'PUT', body: 'up' })
    const path = await prepare(['a/', 'large'], { prefix: 'p/' }, owner)
    expect((await guest(path)).status).toBe(404)
    expect(await unzipped((await owner(path)).body!)).toEqual({
      'a/._/._/up': 'up',
      'a/empty/': '',
      'a/名': 'p/a/名',
      large: hash('md5', LARGE),
    })
  })

  test.for<[string, () => Promise<unknown>]>([
    ['changed', () => put('b', 'B')],
    ['deleted', () => s3.deleteObject({ Bucket, Key: 'b' })],
    ['denied', () => allowGuest({ GetObject: '/a' })],
  ])('fails as a download if an object is %s', async ([, interfere]) => {
    await Promise.all([fill('a', 'b'), allowGuest({ ListBucket: '', GetObject: '/*' })])
    const path = await prepare('all', {}, guest)
    await interfere()
    await expect(guest(path).then((response) => response.arrayBuffer())).rejects.toThrow()
  })
})
