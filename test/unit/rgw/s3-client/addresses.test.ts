// The client for remote S3 servers finds the region and the host of each bucket, and reads objects as they are stored.
import { expect, test } from 'vitest'
import { parseLocations } from '../../../../src/migrate/mod.ts'
import { bucketInHost, createBucket, listObjects, S3CredentialsError, type SignedRequest } from '../../../../src/s3/client/mod.ts'
import { answer, errorDocument } from '../../../support/wrong-answers.ts'
import { OBJECT, scripted } from './harness.ts'

const regionIn = ({ headers }: SignedRequest): string => headers['authorization']?.split('/')[2] ?? ''
const shown = (request: SignedRequest): string => `${request.origin}${request.target} ${regionIn(request)}`
const get = (bucket: string) => ({ method: 'GET', bucket, key: 'k' }) as const
const found = () => answer(200, 'data', OBJECT)

test.each([
  ['https://b-1.s3.eu-west-1.amazonaws.com', 'b-1 https://s3.eu-west-1.amazonaws.com'],
  ['https://my.s3.logs.s3.amazonaws.com', 'my.s3.logs https://s3.amazonaws.com'],
  ['https://old.s3-us-gov-west-1.amazonaws.com', 'old https://s3-us-gov-west-1.amazonaws.com'],
  ['https://six.s3.dualstack.cn-north-1.amazonaws.com.cn', 'six https://s3.dualstack.cn-north-1.amazonaws.com.cn'],
  ['https://one.storage.googleapis.com', 'one https://storage.googleapis.com'],
  ['https://one.s3.us-west-004.backblazeb2.com', 'one https://s3.us-west-004.backblazeb2.com'],
  ['https://one.nyc3.digitaloceanspaces.com', 'one https://nyc3.digitaloceanspaces.com'],
  ['https://one.fsn1.your-objectstorage.com', 'one https://fsn1.your-objectstorage.com'],
  ['https://one.s3.wasabisys.com', 'one https://s3.wasabisys.com'],
  ['https://one.two.s3.eu-central-1.wasabisys.com', 'one.two https://s3.eu-central-1.wasabisys.com'],
  ['https://one.0123abcd.r2.cloudflarestorage.com', 'one https://0123abcd.r2.cloudflarestorage.com'],
  ['https://one.0123abcd.eu.r2.cloudflarestorage.com', 'one https://0123abcd.eu.r2.cloudflarestorage.com'],
  ['https://fsn1.your-objectstorage.com', undefined],
  ['https://s3.eu-central-1.wasabisys.com', undefined],
  ['https://0123abcd.r2.cloudflarestorage.com', undefined],
  ['https://0123abcd.eu.r2.cloudflarestorage.com', undefined],
  ['https://s3.eu-west-1.amazonaws.com', undefined],
  ['https://s3.us-west-004.backblazeb2.com', undefined],
  ['https://s3.oss-cn-hangzhou.aliyuncs.com', undefined],
  ['https://bucket.vpce-1a2b.s3.us-east-1.vpce.amazonaws.com', undefined],
  ['https://ec2-1-2-3-4.eu-west-1.compute.amazonaws.com', undefined],
  ['https://minio.s3.example.com', undefined],
  ['https://one.s3.notamazonaws.com', undefined],
])('the host of %s names the bucket and server %s', (url, expected) => {
  const hosted = bucketInHost(new URL(url))
  expect(hosted && `${hosted.bucket} ${hosted.origin}`).toBe(expected)
})

test('a listing that fails with NoSuchKey says that the host names the bucket, and does not count as absence', async () => {
  const { client } = scripted(() => answer(404, errorDocument('NoSuchKey')), { url: 'https://one.s3.example.com' })
  await expect(Array.fromAsync(listObjects(client, 'backups', ''))).rejects.toMatchObject({
    code: 'EINVAL',
    message: expect.stringContaining('write the URL as https://s3.example.com/one/backups'),
  })
})

test('the path after a virtual host is a prefix', () => {
  expect(parseLocations('https://one.s3.amazonaws.com/a/b', 's3://').from).toMatchObject({ bucket: 'one', prefix: 'a/b' })
})

test.each([
  ['301 with a header', answer.bind(null, 301, errorDocument('PermanentRedirect'), { 'x-amz-bucket-region': 'eu-west-1' })],
  [
    '301 with an endpoint',
    answer.bind(null, 301, errorDocument('PermanentRedirect', '<Endpoint>far.s3-eu-west-1.amazonaws.com</Endpoint>')),
  ],
  ['307', answer.bind(null, 307, '', { location: 'https://far.s3.eu-west-1.amazonaws.com/k' })],
  ['400', answer.bind(null, 400, errorDocument('AuthorizationHeaderMalformed', '<Region>eu-west-1</Region>'))],
  [
    '400 with a message',
    answer.bind(
      null,
      400,
      '<Error><Code>Illegal</Code><Message>The eu-west-1 location constraint is incompatible for it</Message></Error>',
    ),
  ],
])("after AWS's %s, only that bucket moves to its region", async (_name, redirect) => {
  const { client, sent } = scripted(
    (request) => (request.target === '/far/k' && regionIn(request) !== 'eu-west-1' ? redirect() : found()),
    {
      url: 'https://s3.us-west-2.amazonaws.com',
      defaultRegion: 'ap-south-1',
    },
  )
  for (const bucket of ['far', 'near', 'far']) await client.sendOnce(get(bucket))
  const [far, home] = ['https://s3.eu-west-1.amazonaws.com/far/k eu-west-1', 'https://s3.us-west-2.amazonaws.com']
  expect(sent.map(shown)).toEqual([`${home}/far/k us-west-2`, far, `${home}/near/k us-west-2`, far])
  expect([client.origin, client.regionOf('far'), client.regionOf('new')]).toEqual([home, 'eu-west-1', 'us-west-2'])
})

test.each(['https://s3.amazonaws.com', 'https://server'])('a redirect from %s never chooses the host', async (url) => {
  for (const headers of [
    { location: 'https://other.invalid/one/k' },
    { location: 'https://s3.eu-west-1.amazonaws.com.other.invalid/one/k' },
    { 'x-amz-bucket-region': 'other.invalid/' },
    { 'x-amz-bucket-region': 'compute-1' },
  ] as Record<string, string>[]) {
    const { client, sent } = scripted(() => answer(307, '', headers), { url })
    await expect(client.send(get('one'))).rejects.toThrow('was redirected with status 307')
    expect(new Set(sent.map(({ origin }) => origin))).toEqual(new Set([url]))
  }
})

test("a server's region is learned even from a HEAD, unless the user has named another", async () => {
  const respond = (request: SignedRequest) =>
    regionIn(request) === 'garage'
      ? found()
      : answer(400, request.method === 'HEAD' ? '' : errorDocument('AuthorizationHeaderMalformed', '<Region>garage</Region>'))
  const { client } = scripted(respond, { defaultRegion: 'eu-west-1' })
  await client.sendOnce({ ...get('one'), method: 'HEAD' })
  expect(client.regionOf('new')).toBe('garage')
  await expect(scripted(respond, { region: 'eu-west-1' }).client.send(get('one'))).rejects.toBeInstanceOf(S3CredentialsError)
})

test("a new bucket is in the client's region, unless that is only AWS_REGION and the server lacks it", async () => {
  const create = async (accepted: string, endpoint: Parameters<typeof scripted>[1]) => {
    const constraintIn = ({ body }: SignedRequest): string => String(body).split(/<\/?LocationConstraint>/)[1] ?? ''
    const { client } = scripted(
      (request) => (constraintIn(request) === accepted ? answer(200) : answer(400, errorDocument('InvalidLocationConstraint'))),
      endpoint,
    )
    await createBucket(client, { bucket: 'new' })
  }
  await create('eu-west-1', { defaultRegion: 'eu-west-1' })
  await create('', { defaultRegion: 'eu-west-1' })
  await expect(create('', { region: 'eu-west-1' })).rejects.toThrow('InvalidLocationConstraint')
  await expect(create('', { url: 'https://s3.eu-west-1.amazonaws.com' })).rejects.toThrow('InvalidLocationConstraint')
})

test('a bucket moves into the host if the user or the server asks for that, and if its name is a label', async () => {
  const refusing = scripted(({ origin }) =>
    origin === 'http://server' ? answer(403, errorDocument('SecondLevelDomainForbidden')) : found(),
  )
  await refusing.client.sendOnce(get('one'))
  expect(refusing.sent.map(shown)).toEqual(['http://server/one/k us-east-1', 'http://one.server/k us-east-1'])
  const { client, sent } = scripted(found, { url: 'https://server:9000', virtualHosted: true })
  for (const bucket of ['one', 'a.b', 'x@y/z']) await client.send(get(bucket))
  expect(sent.map(({ headers, target }) => headers['host'] + target)).toEqual([
    'one.server:9000/k',
    'server:9000/a.b/k',
    'server:9000/x%40y%2Fz/k',
  ])
})

test('an object is read as it is stored, whether the server unpacks it or a proxy packs it', async () => {
  const serving = (plain: string, gzip: string) =>
    scripted(
      ({ headers }) => (headers['accept-encoding'] ? answer(200, 'packed', { etag: gzip }) : answer(200, 'unpacked', { etag: plain })),
      {
        requesterPays: true,
      },
    )
  const google = serving('W/"1"', '"1"')
  expect(String((await google.client.send(get('one'))).body)).toBe('packed')
  expect(google.sent[1]?.headers['authorization']).toContain('SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-request-payer,')
  for (const etag of ['"1"', 'W/"1"']) expect(String((await serving(etag, 'W/"1"').client.send(get('one'))).body)).toBe('unpacked')
})
