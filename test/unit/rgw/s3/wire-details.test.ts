// Details of the protocol on which particular clients depend.
import { hash } from 'node:crypto'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parseRequest } from '../../../../src/rgw/http/request.ts'
import { blankRuns, canonicalRequest, sign, signingKey, stringToSign } from '../../../../src/s3/signature.ts'
import { credentials, type Fixture, refusal, region, startFixture } from '../harness.ts'
import { headersOf, type SignedRequestArgs, sendRaw, sendSigned } from '../wire.ts'

const Bucket = 'wire'
const PUT_MAX = 200_000
/** The CRC-64/NVME of 123456789. */
const CHECK = Buffer.from('ae8b14860a799888', 'hex').toString('base64')
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture({ options: { rgw_max_put_size_bytes: PUT_MAX, rgw_obj_stripe_size_bytes: 64 << 10 } })
  await fixture.s3.createBucket({ Bucket })
})
afterAll(() => fixture.stop())

const send = (...args: SignedRequestArgs) => sendSigned(fixture, ...args)
const put = (key: string, body: string, headers = {}) => send('PUT', `/${Bucket}/${key}`, { body, headers })
const text = async (key: string) => (await send('GET', `/${Bucket}/${key}`)).body
const raw = (line: string, headers: Record<string, string>, body = '') =>
  sendRaw(
    fixture,
    Buffer.from(
      `${line} HTTP/1.1\r\n${Object.entries(headers)
        .map((pair) => `${pair.join(': ')}\r\n`)
        .join('')}\r\n${body}`,
    ),
  )
const begin = async (Key: string) => ({ Bucket, Key, UploadId: (await fixture.s3.createMultipartUpload({ Bucket, Key })).UploadId })

test('response headers are spelled as AWS spells them', async () => {
  await put('spelled', 'abc', { 'cache-control': 'no-cache', 'x-amz-meta-my-name': 'x' })
  const path = `/${Bucket}/spelled`
  const response = await raw(`GET ${path}`, headersOf(fixture, 'GET', path, { headers: { range: 'bytes=0-1' } }))
  expect(
    response
      .match(/^[\w-]+(?=: )/gm)
      ?.sort()
      .join(' '),
  ).toBe(
    'Accept-Ranges Cache-Control Connection Content-Length Content-Range Content-Type Date ETag Keep-Alive Last-Modified Server ' +
      'x-amz-id-2 x-amz-meta-my-name x-amz-request-id',
  )
})

test.each(blankRuns)('a signature is valid if its signer replaces %s with a space', async (blanks) => {
  const path = `/${Bucket}/blanks`
  const headers = headersOf(fixture, 'PUT', path, { headers: { 'x-amz-meta-a': 'a \t b  c\u202fd' } })
  const date = headers['x-amz-date'] ?? ''
  const scope = { date: date.slice(0, 8), region, service: 's3' }
  const head = parseRequest({ method: 'PUT', url: path, rawHeaders: Object.entries(headers).flat() }, [])
  const asSigned = { ...head, headers: new Map(head.headers).set('x-amz-meta-a', headers['x-amz-meta-a']?.replace(blanks, ' ') ?? '') }
  const names = /SignedHeaders=([^,]*)/.exec(headers['authorization'] ?? '')?.[1]?.split(';') ?? []
  const canonical = canonicalRequest(asSigned, names, headers['x-amz-content-sha256'] ?? '')
  const authorization =
    headers['authorization']?.slice(0, -64) + sign(signingKey(credentials.secretAccessKey, scope), stringToSign(date, scope, canonical))
  expect(await raw(`PUT ${path}`, { ...headers, authorization })).toMatch(/^HTTP\/1.1 200/)
  expect(await raw(`PUT ${path}`, { ...headers, authorization, 'x-amz-meta-a': 'ab c d' })).toContain('SignatureDoesNotMatch')
})

test('tabs in headers are stored and returned', async () => {
  await fixture.s3.putObject({ Bucket, Key: 'tab', Body: '', Metadata: { title: 'a\tb' }, ContentDisposition: 'inline;\tx=y' })
  expect(await fixture.s3.headObject({ Bucket, Key: 'tab' })).toMatchObject({
    Metadata: { title: 'a\tb' },
    ContentDisposition: 'inline;\tx=y',
  })
})

test('a plus sign in a copy source is a space, or itself if no such object exists', async () => {
  for (const key of ['a%20b', 'a%2Bb', 'c%2B%2B']) await put(key, key)
  const copied = async (source: string) => {
    await send('DELETE', `/${Bucket}/copy`)
    return (await put('copy', '', { 'x-amz-copy-source': `${Bucket}%2F${source}` })).code ?? text('copy')
  }
  expect([await copied('a+b'), await copied('a%2Bb'), await copied('c++'), await copied('d+')]).toEqual([
    'a%20b',
    'a%2Bb',
    'c%2B%2B',
    'NoSuchKey',
  ])
  const upload = await begin('copy')
  const part = await fixture.s3.uploadPartCopy({ ...upload, PartNumber: 1, CopySource: `${Bucket}/a+b` })
  expect(part.CopyPartResult?.ETag).toBe(`"${hash('md5', 'a%20b')}"`)
  const Condition = { StringEquals: { 's3:x-amz-copy-source': [`${Bucket}/a b`, `${Bucket}/c++`] } }
  const Statement = { Effect: 'Deny', Principal: '*', Action: 's3:PutObject', Resource: `arn:aws:s3:::${Bucket}/copy`, Condition }
  await fixture.s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Statement }) })
  expect([await copied('a+b'), await copied('c++')]).toEqual(['AccessDenied', 'AccessDenied'])
})

test('x-amz-* parameters apply as headers, however the request is signed', async () => {
  const open = { Sid: 'Same', Effect: 'Allow', Principal: '*', Action: 's3:PutObject', Resource: `arn:aws:s3:::${Bucket}/query` }
  await fixture.s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Statement: [open, open] }) })
  for (const anonymous of [false, true]) {
    await send('PUT', `/${Bucket}/query?x-amz-meta-by=${anonymous}&X-Amz-Storage-Class=STANDARD_IA`, { anonymous })
    expect(await fixture.s3.headObject({ Bucket, Key: 'query' })).toMatchObject({
      Metadata: { by: `${anonymous}` },
      StorageClass: 'STANDARD_IA',
    })
  }
  expect((await send('PUT', `/${Bucket}/query?x-amz-acl=public-read`, { anonymous: true })).code).toBe('AccessDenied')
})

test('response-* parameters are sent in ISO 8859-1, and refused if it cannot carry them', async () => {
  await put('named', '')
  for (const name of ['content-disposition', 'content-type', 'cache-control', 'content-language', 'expires']) {
    const get = (value: string) => send('GET', `/${Bucket}/named?response-${name}=${encodeURIComponent(value)}`)
    expect([(await get('caf\u00e9')).headers[name], (await get('a\u2013b')).code]).toEqual(['caf\u00e9', 'InvalidArgument'])
  }
})

test('a control character in a document must be a reference', async () => {
  await put('a%10b', 'x')
  const remove = (key: string) => {
    const body = `<Delete><Object><Key>${key}</Key></Object></Delete>`
    return send('POST', `/${Bucket}?delete`, { body, headers: { 'content-md5': hash('md5', body, 'base64') } })
  }
  expect([(await remove('a\x10b')).code, await text('a%10b')]).toEqual(['MalformedXML', 'x'])
  expect((await remove('a&#x10;b')).body).toContain('<Deleted><Key>a&#x10;b</Key>')
})

test('an object that arrives without a checksum gets a CRC64NVME', async () => {
  const s3 = fixture.client({ requestChecksumCalculation: 'WHEN_REQUIRED' })
  await put('whole', '123456789')
  const upload = await begin('parts')
  const { ETag, ChecksumCRC64NVME } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: '123456789' })
  expect([ChecksumCRC64NVME, (await s3.listParts(upload)).Parts?.[0]?.ChecksumCRC64NVME]).toEqual([undefined, undefined])
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  await s3.copyObject({ Bucket, Key: 'copied', CopySource: `${Bucket}/parts` })
  for (const Key of ['whole', 'parts', 'copied'])
    expect(await s3.headObject({ Bucket, Key, ChecksumMode: 'ENABLED' }), Key).toMatchObject({
      ChecksumCRC64NVME: CHECK,
      ChecksumType: 'FULL_OBJECT',
    })
})

test('an upload that has ended can be aborted, but an ID that was never issued for the key cannot', async () => {
  const { s3 } = fixture
  const [aborted, completed] = [await begin('ended'), await begin('ended')]
  const { ETag } = await s3.uploadPart({ ...completed, PartNumber: 1, Body: 'abc' })
  await s3.completeMultipartUpload({ ...completed, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  for (const upload of [aborted, aborted, completed]) await s3.abortMultipartUpload(upload)
  expect(await text('ended')).toBe('abc')
  for (const other of [{ Key: 'other' }, { UploadId: '0'.repeat(24) }, { UploadId: '1' }])
    expect((await refusal(s3.abortMultipartUpload({ ...aborted, ...other }))).name).toBe('NoSuchUpload')
})

test('a write returns its encryption context with the ARN', async () => {
  const { s3 } = fixture
  const asked = { Bucket, ServerSideEncryption: 'aws:kms', SSEKMSEncryptionContext: btoa('{"a":"b"}') } as const
  const responses = [
    await s3.putObject({ ...asked, Key: 'kms', Body: '' }),
    await s3.copyObject({ ...asked, Key: 'kms', CopySource: `${Bucket}/kms` }),
    await s3.createMultipartUpload({ ...asked, Key: 'kms', BucketKeyEnabled: true }),
  ]
  expect(responses.map((one) => JSON.parse(atob(one.SSEKMSEncryptionContext ?? '')))).toEqual(
    ['wire/kms', 'wire/kms', 'wire'].map((name) => ({ a: 'b', 'aws:s3:arn': `arn:aws:s3:::${name}` })),
  )
})

test('a legal hold is reported as OFF only if a client has set that', async () => {
  const { s3 } = fixture
  const object = { Bucket: 'held', Key: 'a' }
  const hold = async () => (await s3.headObject(object)).ObjectLockLegalHoldStatus
  await s3.createBucket({ Bucket: 'held', ObjectLockEnabledForBucket: true })
  await s3.putObject({ ...object, Body: '', ObjectLockMode: 'GOVERNANCE', ObjectLockRetainUntilDate: new Date(Date.now() + 3_600_000) })
  expect(await hold()).toBeUndefined()
  for (const Status of ['ON', 'OFF', 'ON'] as const) {
    await s3.putObjectLegalHold({ ...object, LegalHold: { Status } })
    expect(await hold()).toBe(Status)
  }
  await s3.putObject({ ...object, Body: '', ObjectLockLegalHoldStatus: 'OFF' })
  expect(await hold()).toBe('OFF')
})

test('objects, parts and documents may have no declared length, within the usual limits', async () => {
  const chunked = (path: string, body: string) =>
    send('PUT', `/${Bucket}${path}`, { body, headers: { 'content-length': '', 'transfer-encoding': 'chunked' } })
  for (const size of [0, 3, PUT_MAX]) {
    const body = 'x'.repeat(size)
    const upload = await begin('in-parts')
    const { etag } = (await chunked(`/in-parts?partNumber=1&uploadId=${upload.UploadId}`, body)).headers
    await fixture.s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag: String(etag) }] } })
    await chunked('/streamed', body)
    expect([(await text('streamed')) === body, (await text('in-parts')) === body]).toEqual([true, true])
  }
  expect((await chunked('/streamed', 'x'.repeat(PUT_MAX + 1))).code).toBe('EntityTooLarge')
  expect((await chunked('?tagging', '<Tagging><TagSet/></Tagging>')).code).toBeUndefined()
})

test("Ceph's responses that harm no client of AWS", async () => {
  const { s3 } = fixture
  await s3.createBucket({ Bucket: 'ceph', CreateBucketConfiguration: { LocationConstraint: 'default' as 'EU' } })
  expect((await s3.getBucketLocation({ Bucket: 'ceph' })).LocationConstraint).toBe('default')
  expect((await s3.headBucket({ Bucket: 'ceph' })).BucketRegion).toBe(region)
  expect((await send('HEAD', '/ceph/a')).headers['x-amz-delete-marker']).toBe('false')
  await send('PUT', '/ceph/a', { body: 'abc', headers: { 'x-amz-storage-class': 'GLACIER' } })
  expect([(await send('GET', '/ceph/a?torrent')).code, (await send('GET', '/ceph/a?torrent', { anonymous: true })).code]).toEqual([
    'NoSuchKey',
    'AccessDenied',
  ])
  const Transitions = [
    { Days: 1, StorageClass: 'STANDARD_IA' as const },
    { Days: 2, StorageClass: 'STANDARD' as 'GLACIER' },
  ]
  await s3.putBucketLifecycleConfiguration({
    Bucket: 'ceph',
    LifecycleConfiguration: { Rules: [{ Status: 'Enabled', Filter: {}, Transitions }] },
  })
  const { buckets, lifecycle } = fixture.rgw.store
  const moved = async () => (await lifecycle.process(await buckets.get('ceph'), Date.now() + 5 * 86_400_000)).moved
  expect([await moved(), await moved()]).toEqual([1, 0])
  const { body, headers } = await send('GET', '/ceph/a')
  expect([body, headers['x-amz-storage-class']]).toEqual(['abc', undefined])
})

const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'))
test.skipIf(!hasIpv6).each(['127.0.0.1', '::1', 'localhost'])(
  'a gateway on %s serves both loopback addresses until it stops',
  async (host) => {
    const own = await startFixture({ rgw: { host } })
    const { port } = new URL(own.rgw.endpoint)
    const idle = connect(Number(port), '::1').on('error', () => {})
    const closed = new Promise((resolve) => idle.on('close', resolve).resume())
    try {
      for (const address of ['127.0.0.1', '[::1]']) await own.client({ endpoint: `http://${address}:${port}` }).listBuckets({})
    } finally {
      await own.stop()
    }
    await closed
  },
)
