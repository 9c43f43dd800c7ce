// A request document with an unknown, repeated, misplaced or ill-typed element is refused and changes nothing. documents.test.ts
// checks that the samples contain every element of S3's service model.
import { hash } from 'node:crypto'
import * as minio from 'minio'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { lifecycleGet, lifecycleProcess } from '../../../../src/rgw/service/admin/lifecycle.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { operationRows } from '../../../support/s3-operations/mod.ts'
import { type Fields, StorageClass } from '../../../support/s3-operations/row.ts'
import { documentOf, mutantsOf } from '../document-mutants.ts'
import { credentials, type Fixture, startFixture } from '../harness.ts'
import { callsBy, implemented } from '../service-model.ts'
import { askSigned, sendSigned } from '../wire.ts'

let fixture: Fixture
let UploadId: string | undefined
const Bucket = 'strict'
beforeAll(async () => {
  fixture = await startFixture({ rgw: { buckets: ['logs'] } })
  await fixture.rgw.store.events.topics.put('news', 'tester', new Map())
  await fixture.s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
  await fixture.s3.putObject({ Bucket, Key: 'k', Body: 'x', StorageClass })
  UploadId = (await fixture.s3.createMultipartUpload({ Bucket, Key: 'k' })).UploadId
})
afterAll(() => fixture.stop())

const send = (method: string, path: string, body: string, by = sendSigned) =>
  by(fixture, method, path, { body, headers: { 'content-md5': hash('md5', body, 'base64') } })

/** The request that the SDK would send. */
async function requestOf(operation: string, input: Fields): Promise<{ method: string; path: string; body: string }> {
  let request = { method: '', path: '', query: {}, body: '' }
  const handle = (given: typeof request): never => {
    request = given
    throw new Error('recorded')
  }
  await callsBy(fixture.client({ requestHandler: { handle } }))(operation, input).catch(() => {})
  return { ...request, path: `${request.path}?${new URLSearchParams(request.query)}` }
}

const samples = Object.entries(operationRows).flatMap(([name, { documents }]) => (documents ? [[name, documents] as const] : []))

test('every operation that takes a document has a sample, except replication, which has tests of its own', () => {
  const lacking = implemented.filter(({ name, elements }) => elements.length > 0 && !operationRows[name]?.documents)
  expect(lacking.map(({ name }) => name)).toEqual(['PutBucketReplication'])
})

/** Values that S3 refuses with a code of their own. */
const ownCodes: readonly (readonly [mutant: RegExp, code: string])[] = [
  [/RetainUntilDate with the value/, 'InvalidArgument'],
  [/ScanRange\/\w+ with the value/, 'InvalidScanRange'],
  [/RequestProgress\/Enabled with the value/, 'InvalidRequestParameter'],
  [/^AccessControlPolicy/, 'MalformedACLError'],
]

test.each(samples)('%s refuses every mutant of its document', async (operation, documents) => {
  const { member } = documentOf(operation)
  // Select reads an empty option as its default.
  const tried = new Set(["SelectObjectContentRequest/RequestProgress/Enabled with the value ''"])
  // A lifecycle filter may have several tags.
  tried.add('LifecycleConfiguration/Rule/Filter with Tag twice')
  for (const document of documents) {
    const target = { Bucket: operation === 'CreateBucket' ? 'another' : Bucket, Key: 'k', Id: 'a', UploadId }
    const { method, path, body } = await requestOf(operation, { ...target, ...(member ? { [member]: document } : document) })
    const state = async () => {
      const { status, code, body } = await sendSigned(
        fixture,
        'GET',
        method === 'PUT' ? path.replace(/&?x-id=\w+/, '') : `/${Bucket}?versions`,
      )
      return status === 200 ? body : code
    }
    const before = await state()
    for (const [name, mutant] of mutantsOf(operation, body)) {
      if (tried.has(name)) continue
      tried.add(name)
      const expected = ownCodes.find(([pattern]) => pattern.test(name))?.[1] ?? 'MalformedXML'
      expect.soft((await send(method, path, mutant, askSigned)).code, name).toBe(expected)
    }
    expect(await state()).toBe(before)
    expect((await send(method, path, body)).code, body).toBeOneOf([undefined, ...(operationRows[operation]?.laterErrors ?? [])])
  }
  expect(tried.size).toBeGreaterThan(5)
})

/** Stores a document as earlier releases did, which checked less. */
const store = (bucket: string, name: string, document: string) =>
  fixture.rgw.store.buckets.update(bucket, (current) => withSetting(current, name, Buffer.from(document)))

describe('a lifecycle rule that is not exactly understood', () => {
  const expire = '<Expiration><Days>1</Days></Expiration>'
  const tag = '<Tag><Key>a</Key><Value>b</Value></Tag>'
  const rule = (id: string, content: string) => `<Rule><ID>${id}</ID><Status>Enabled</Status>${content}</Rule>`
  const configuration = (content: string) => `<LifecycleConfiguration>${content}</LifecycleConfiguration>`
  const invalid = [
    `<Filter><Prefix>tmp/</Prefix><And><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></And></Filter>${expire}`,
    `<Filter>${tag}<And><Prefix>keep/</Prefix></And></Filter>${expire}`,
    `<Filter><Prefix>keep/</Prefix><Prefix>tmp/</Prefix></Filter>${expire}`,
    `<Filter><Prefix>keep/</Prefix><Suffix>.tmp</Suffix></Filter>${expire}`,
    `<filter><Prefix>tmp/</Prefix></filter>${expire}`,
    `${tag}${expire}`,
    `<Filter><prefix>tmp/</prefix></Filter>${expire}`,
    `<Filter>tmp/</Filter>${expire}`,
    `<Filter prefix="tmp/"/>${expire}`,
    `<Filter><And/></Filter>${expire}`,
    `<Filter><And><And><Prefix>tmp/</Prefix></And></And></Filter>${expire}`,
    `<Filter><Prefix><Value>tmp/</Value></Prefix></Filter>${expire}`,
    `<Filter/>${tag}${expire}`,
    '<Filter/><Expiration><Days>1</Days><Prefix>tmp/</Prefix></Expiration>',
    '<Filter/><Expiration><Date>01/02/2001</Date></Expiration>',
    '<Filter/><Expiration><Date>30 Feb 2001 GMT</Date></Expiration>',
  ]

  test.each([...invalid.entries()])('is refused, and does not run if it is stored: %i %s', async (n, content) => {
    const Bucket = `rules-${n}`
    await fixture.s3.createBucket({ Bucket })
    for (const Key of ['keep/a', 'old/a']) await fixture.s3.putObject({ Bucket, Key, Body: 'data' })
    const document = configuration(rule('bad', content) + rule('good', `<Prefix>old/</Prefix>${expire}`))
    expect((await send('PUT', `/${Bucket}?lifecycle`, document)).code).toBe('MalformedXML')
    await store(Bucket, 'lifecycle', document)
    const reported = { invalid_rules: [{ id: 'bad', error: expect.any(String) }] }
    expect(await lifecycleProcess(fixture.rgw.store, Bucket, '2099-01-01')).toMatchObject([{ objects: 1, ...reported }])
    expect(await lifecycleGet(fixture.rgw.store, Bucket)).toMatchObject({ rule_map: [{ id: 'good' }], ...reported })
    expect((await fixture.s3.headObject({ Bucket, Key: 'keep/a' })).Expiration).toBeUndefined()
    expect((await sendSigned(fixture, 'GET', `/${Bucket}?lifecycle`)).body).toBe(document)
  })

  test('stops all stored rules if it is outside any rule', async () => {
    await fixture.s3.createBucket({ Bucket: 'outside' })
    await fixture.s3.putObject({ Bucket: 'outside', Key: 'k', Body: 'data' })
    await store('outside', 'lifecycle', configuration(`<Prefix>tmp/</Prefix>${rule('all', `<Filter/>${expire}`)}`))
    expect(await lifecycleProcess(fixture.rgw.store, 'outside', '2099-01-01')).toMatchObject([{ objects: 0, invalid_rules: [{ id: '*' }] }])
  })
})

describe('text that no header can hold', () => {
  const cors = (content: string) =>
    `<CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin>${content}</CORSRule></CORSConfiguration>`
  const kms = (id: string) =>
    `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>${id}</KMSMasterKeyID></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`
  const redirect = (content: string) =>
    `<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument><RoutingRules><RoutingRule><Redirect>${content}</Redirect></RoutingRule></RoutingRules></WebsiteConfiguration>`

  test.each(['a&#10;b', 'a&#13;b', 'a&#0;b', 'a&#127;b', '密钥', 'a'.repeat(3000)].entries().toArray())(
    'is refused when it is set: %i',
    async (_n, text) => {
      const within = (name: string) => `<${name}>${text}</${name}>`
      const documents = [
        ['encryption', kms(text)],
        ...['ExposeHeader', 'AllowedHeader', 'AllowedOrigin'].map((name) => ['cors', cors(within(name))]),
        ['website', `<WebsiteConfiguration><RedirectAllRequestsTo>${within('HostName')}</RedirectAllRequestsTo></WebsiteConfiguration>`],
        // Keys may be in any script: a redirect percent-encodes them.
        ...['HostName', ...(text === '密钥' ? [] : ['ReplaceKeyWith', 'ReplaceKeyPrefixWith'])].map((name) => [
          'website',
          redirect(within(name)),
        ]),
      ]
      for (const [name, document = ''] of documents)
        expect((await send('PUT', `/${Bucket}?${name}`, document)).code, document).toBe('InvalidArgument')
    },
  )

  test('does not fail requests if it is stored', async () => {
    await fixture.s3.createBucket({ Bucket: 'stored' })
    await store('stored', 'encryption', kms('alias/密'))
    await store('stored', 'cors', cors('<ExposeHeader>a&#10;b</ExposeHeader><ExposeHeader>ETag</ExposeHeader><Unknown>&nbsp;</Unknown>'))
    await fixture.s3.putObject({ Bucket: 'stored', Key: 'k', Body: 'data' })
    expect(await sendSigned(fixture, 'GET', '/stored/k', { headers: { origin: 'http://example.test' } })).toMatchObject({
      body: 'data',
      headers: { 'x-amz-server-side-encryption-aws-kms-key-id': 'alias/%E5%AF%86', 'access-control-expose-headers': 'ETag' },
    })
  })
})

test("the documents of MinIO's client, which builds its own XML, are accepted", async () => {
  const { hostname, port } = new URL(fixture.rgw.endpoint)
  const { accessKeyId: accessKey, secretAccessKey: secretKey } = credentials
  const client = new minio.Client({ endPoint: hostname, port: Number(port), useSSL: false, accessKey, secretKey })
  await client.makeBucket('minio', 'us-east-1', { ObjectLocking: true })
  await client.setBucketVersioning('minio', { Status: 'Enabled' })
  await client.setBucketTagging('minio', { a: 'b', empty: '' })
  await client.setBucketEncryption('minio')
  await client.setBucketLifecycle('minio', { Rule: [{ ID: 'a', Status: 'Enabled', Filter: { Prefix: '' }, Expiration: { Days: 9 } }] })
  await client.removeAllBucketNotification('minio')
  await client.putObject('minio', 'k', 'data')
  await client.setObjectLockConfig('minio', {
    mode: minio.RETENTION_MODES.GOVERNANCE,
    unit: minio.RETENTION_VALIDITY_UNITS.DAYS,
    validity: 1,
  })
  await client.setObjectTagging('minio', 'k', { a: 'b' })
  await client.setObjectLegalHold('minio', 'k', { status: minio.LEGAL_HOLD_STATUS.DISABLED })
  const retainUntilDate = new Date(Date.now() + 86_400_000).toISOString()
  await client.putObjectRetention('minio', 'k', { versionId: '', mode: minio.RETENTION_MODES.GOVERNANCE, retainUntilDate })
  expect(await client.removeObjects('minio', [{ name: 'k' }, { name: 'other' }])).toEqual([])
})
