// Tenants: each has its own bucket names, and reaches another tenant's buckets as TENANT:BUCKET.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, must, outcome, policy, type Signer, send, textOf, textsOf } from '../iam/harness.ts'
import { addUser, setPolicy } from './harness.ts'

let fixture: Fixture
let red: Signer
let blue: Signer
let plain: Signer

beforeAll(async () => {
  fixture = await startFixture()
  ;[red, blue, plain] = [await addUser(fixture, 'red$ann'), await addUser(fixture, 'blue$ann'), await addUser(fixture, 'ann')]
  for (const [body, by] of Object.entries({ red, blue, plain })) {
    await must(send(fixture, by, 'PUT', '/data'))
    await must(send(fixture, by, 'PUT', '/data/a', { body }))
  }
})
afterAll(() => fixture.stop())

const read = async (by: Signer, path: string): Promise<string> => {
  const { code, body } = await send(fixture, by, 'GET', path.replace(':', '%3A'))
  return code ?? body
}

test("a bucket's name refers to the sender's tenant, and no response shows the stored name", async () => {
  expect(await Promise.all([red, blue, plain].map((by) => read(by, '/data/a')))).toEqual(['red', 'blue', 'plain'])
  expect([await read(red, '/red:data/a'), await read(plain, '/:data/a')]).toEqual(['red', 'plain'])
  const upload = await send(fixture, red, 'POST', '/data/big?uploads')
  const paths = ['/', '/?prefix=da', '/data', '/data?list-type=2', '/data?versions', '/data?uploads', '/data?policy', '/missing']
  const replies = await Promise.all(
    [...paths, `/data/big?uploadId=${textOf(upload, 'UploadId')}`].map((path) => send(fixture, red, 'GET', path)),
  )
  for (const reply of [upload, ...replies]) {
    expect(['Name', 'Bucket', 'BucketName'].flatMap((name) => textsOf(reply, name)).filter(Boolean)).toEqual([
      expect.stringMatching(/^(data|missing)$/),
    ])
  }
})

test("another tenant's bucket needs its own grant, whatever the sender's policies allow", async () => {
  for (const uid of ['blue$ann', 'ann']) await setPolicy(fixture, uid, allow('s3:*'))
  expect([await read(blue, '/red:data/a'), await read(blue, '/:data/a'), await read(plain, '/red:data/a')]).toEqual(
    Array(3).fill('AccessDenied'),
  )
  expect(outcome(await send(fixture, blue, 'PUT', '/red%3Anew'))).toBe('AccessDenied')
  for (const resource of ['arn:aws:s3:::data/*', 'arn:aws:s3::red:data/*']) {
    const body = policy({ ...allow('s3:GetObject', resource), Principal: { AWS: 'arn:aws:iam::blue:user/ann' } })
    await must(send(fixture, red, 'PUT', '/data?policy', { body }))
    expect([await read(blue, '/red:data/a'), await read(plain, '/red:data/a')]).toEqual(['red', 'AccessDenied'])
  }
  await must(send(fixture, blue, 'PUT', '/data/copy', { headers: { 'x-amz-copy-source': 'red:data/a' } }))
  expect(await read(blue, '/data/copy')).toBe('red')
})

test('naming the tenant does not evade a Deny on the source of a copy', async () => {
  await setPolicy(fixture, 'ann', {
    ...allow('s3:PutObject'),
    Effect: 'Deny',
    Condition: { StringLike: { 's3:x-amz-copy-source': 'data/*' } },
  })
  expect(outcome(await send(fixture, plain, 'PUT', '/data/b', { headers: { 'x-amz-copy-source': ':data/a' } }))).toBe('AccessDenied')
})

test("access logs go to the target in the source's tenant", async () => {
  for (const by of [red, plain]) await must(send(fixture, by, 'PUT', '/logs'))
  const body =
    '<BucketLoggingStatus><LoggingEnabled><TargetBucket>logs</TargetBucket><TargetPrefix/></LoggingEnabled></BucketLoggingStatus>'
  await must(send(fixture, red, 'PUT', '/data?logging', { body }))
  await read(red, '/data/a')
  const key = textOf(await must(send(fixture, red, 'POST', '/data?logging')), 'FlushedLoggingObject')
  expect(await read(red, `/logs/${key}`)).toContain(' red:data ')
  expect(await read(plain, `/logs/${key}`)).toBe('NoSuchKey')
})

test("a Swift account has its tenant's containers, and a container with a colon stays reachable", async () => {
  const { users, store, endpoint } = fixture.rgw
  await users.update('red$ann', (user) => ({ ...user, subusers: [{ name: 'swift', value: 'full' }] }))
  await users.setSwiftKey('red$ann', 'swift', 'secret')
  const signedIn = await fetch(`${endpoint}/auth`, { headers: { 'x-auth-user': 'red$ann:swift', 'x-auth-key': 'secret' } })
  const headers = { 'x-auth-token': signedIn.headers.get('x-auth-token') ?? '' }
  const swift = (path: string, method = 'GET') => fetch(`${signedIn.headers.get('x-storage-url')}${path}`, { headers, method })
  expect((await swift('/photos', 'PUT')).status).toBe(201)
  expect([await (await swift('/data/a')).text(), await (await swift('?prefix=p')).text()]).toEqual(['red', 'photos\n'])
  expect((await store.buckets.names()).filter((name) => name.endsWith('photos'))).toEqual(['red/photos'])
  await store.buckets.create('old:name', 'ann', 0)
  expect(await read(plain, '/old:name/a')).toBe('NoSuchKey')
})
