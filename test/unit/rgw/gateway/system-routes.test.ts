// Every path of the server itself, for every kind of caller: its answer is the same with and without buckets that have public objects there.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'
import { Admin, keysOf } from '../minio/harness.ts'
import { type SignedRequestArgs, sendSigned } from '../wire.ts'

const PATHS = [
  ...['live', 'ready', 'cluster', 'cluster/read', 'machine', 'cluster?maintenance=true'].map((route) => `/minio/health/${route}`),
  ...['admin/v3/info', 'admin/v3/groups', 'admin/v3/list-canned-policies', 'kms/v1/status'].map((route) => `/minio/${route}`),
  ...'user bucket usage account info ratelimit config metadata metadata/user metadata/bucket.instance'
    .split(' ')
    .map((one) => `/admin/${one}`),
  ...['/info', '/swift/info', '/auth', '/auth/v1.0', '/swift/v1/AUTH_tester/absent/a'],
]
const CALLERS: Record<string, SignedRequestArgs[2]> = { anonymous: { anonymous: true }, operator: {}, member: keysOf('member') }
/** A signed request for these paths is an S3 request, whether or not the bucket exists. */
const isUnsignedOnly = (path: string): boolean => !/^\/(admin|minio\/(admin|kms))\//.test(path)
const cases = PATHS.flatMap((path) => (isUnsignedOnly(path) ? ['anonymous'] : Object.keys(CALLERS)).map((caller) => ({ path, caller })))
const STRANGER = keysOf('stranger')
const CONTENT = 'of the bucket'

let fixture: Fixture
const answerTo = async (path: string, caller: string) => {
  const { status, headers } = await sendSigned(fixture, 'GET', path, CALLERS[caller])
  return { status, type: headers['content-type'], etag: headers['etag'] }
}
const objectPaths = PATHS.filter((path) => path.lastIndexOf('/') > 0 && !path.includes('?'))
const before = new Map<string, unknown>()

beforeAll(async () => {
  fixture = await startFixture({
    rgw: { users: [{ uid: 'stranger', displayName: 'S', accessKey: 'stranger', secretKey: STRANGER.secret }] },
  })
  await new Admin(fixture).addUser('member', { Effect: 'Allow', Action: 's3:*', Resource: 'arn:aws:s3:::*' })
  for (const { path, caller } of cases) before.set(`${caller} ${path}`, await answerTo(path, caller))
})
afterAll(() => fixture.stop())

test.each(['minio', 'admin'])("a user cannot create a bucket named %s in its administrators' account", async (name) => {
  expect((await sendSigned(fixture, 'PUT', `/${name}`, keysOf('member'))).body).toContain('Only a root user can create')
})

test('another account can create such buckets, and store and read every key', async () => {
  const open = { ...STRANGER, headers: { 'x-amz-acl': 'public-read' } }
  for (const bucket of new Set(PATHS.map((path) => path.split('/')[1])))
    expect((await sendSigned(fixture, 'PUT', `/${bucket}`, open)).status).toBe(200)
  for (const path of [...objectPaths, '/minio/a.txt', '/admin/metadata/a.json']) {
    expect((await sendSigned(fixture, 'PUT', path, { ...open, body: CONTENT })).status, path).toBe(200)
    expect((await sendSigned(fixture, 'GET', path, STRANGER)).body, path).toBe(CONTENT)
  }
})

test.each(cases)('$path gives the $caller caller the same answer as before', async ({ path, caller }) => {
  expect(await answerTo(path, caller)).toEqual(before.get(`${caller} ${path}`))
})

test.each(['/minio/a.txt', '/admin/metadata/a.json', '/admin/metadata/a.json?id=1'])('%s stays public', async (path) => {
  expect((await sendSigned(fixture, 'GET', path, { anonymous: true })).body).toBe(CONTENT)
})
