// Server-side encryption: the data that clients receive, the data stored in RADOS, and denied reads.
import { createHash, randomBytes } from 'node:crypto'
import {
  CompleteMultipartUploadCommand,
  CopyObjectCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteBucketEncryptionCommand,
  GetBucketEncryptionCommand,
  GetObjectCommand,
  HeadObjectCommand,
  PutBucketEncryptionCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  UploadPartCommand,
  UploadPartCopyCommand,
} from '@aws-sdk/client-s3'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester, testIf } from '../owners/tester.ts'

const Bucket = 'secrets'
const STRIPE = 64 << 10
let fixture: Fixture
// Each test has its own pools, because searching them reads everything that they hold.
beforeEach(async () => {
  fixture = await startFixture({ options: { rgw_obj_stripe_size_bytes: STRIPE } })
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterEach(() => fixture.stop())

const customer = (letter: string) => {
  const key = Buffer.alloc(32, letter)
  return {
    SSECustomerAlgorithm: 'AES256',
    SSECustomerKey: key.toString('base64'),
    SSECustomerKeyMD5: createHash('md5').update(key).digest('base64'),
  }
}
const source = (letter: string) => {
  const { SSECustomerAlgorithm, SSECustomerKey, SSECustomerKeyMD5 } = customer(letter)
  return {
    CopySourceSSECustomerAlgorithm: SSECustomerAlgorithm,
    CopySourceSSECustomerKey: SSECustomerKey,
    CopySourceSSECustomerKeyMD5: SSECustomerKeyMD5,
  }
}
type About = Partial<PutObjectCommandInput>
const put = (Key: string, Body: Uint8Array, about: About = {}) => fixture.s3.send(new PutObjectCommand({ Bucket, Key, Body, ...about }))
const get = async (Key: string, about: About = {}, Range?: string) => {
  const { Body, ...answer } = await fixture.s3.send(
    new GetObjectCommand({ Bucket, Key, ...(about as object), ...(Range ? { Range } : {}) }),
  )
  return { ...answer, bytes: Buffer.from((await Body?.transformToByteArray()) ?? []) }
}
/** Whether a text is in any object of the data's pool. */
const isInPool = async (text: string): Promise<boolean> => {
  const io = await fixture.rados.openPool('default.rgw.buckets.data')
  for await (const { oid } of io.list()) if (Buffer.from(await io.read(oid)).includes(text)) return true
  return false
}

const modes: [string, About, About, object][] = [
  ['a key of the gateway', { ServerSideEncryption: 'AES256' }, {}, { ServerSideEncryption: 'AES256' }],
  [
    'a key with a name',
    { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'payroll', SSEKMSEncryptionContext: Buffer.from('{"a":"b"}').toString('base64') },
    {},
    { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'payroll' },
  ],
  ["a client's key", customer('k'), customer('k'), { SSECustomerAlgorithm: 'AES256', SSECustomerKeyMD5: customer('k').SSECustomerKeyMD5 }],
]

describe.each(modes)('%s', (name, write, read, shown) => {
  const secret = `very secret: ${name}`
  test.each([0, 5, STRIPE, STRIPE + 1, 3 * STRIPE + 77])('hides %i bytes, and returns every range of them', async (size) => {
    const data = Buffer.concat([Buffer.from(secret), randomBytes(size)]).subarray(0, size)
    expect(await put('k', data, write)).toMatchObject({ ...shown, ETag: `"${createHash('md5').update(data).digest('hex')}"` })
    const whole = await get('k', read)
    expect(whole).toMatchObject(shown)
    expect(whole.bytes.equals(data)).toBe(true)
    for (const [from, to] of [
      [0, 1],
      [1, 17],
      [15, 33],
      [STRIPE - 3, STRIPE + 5],
      [STRIPE + 9, size],
    ] as const) {
      if (to > size || from >= to) continue
      expect((await get('k', read, `bytes=${from}-${to - 1}`)).bytes.equals(data.subarray(from, to)), `${from}-${to}`).toBe(true)
    }
    expect(await isInPool(secret)).toBe(false)
  })

  // This costly test is repeated only for the testers that need a policy.
  testIf(tester.isAdmin || !tester.isRoot)('holds for parts, copied ones too, and for copies', async () => {
    const parts = [Buffer.alloc(5 << 20, `${secret} a`), Buffer.alloc(5 << 20, `${secret} b`), Buffer.from(secret)]
    const { UploadId } = await fixture.s3.send(new CreateMultipartUploadCommand({ Bucket, Key: 'parts', ...(write as object) }))
    await put('copied', parts[1] as Buffer, customer('s'))
    const { SSECustomerAlgorithm, SSECustomerKey, SSECustomerKeyMD5 } = read
    const own = SSECustomerKey ? { SSECustomerAlgorithm, SSECustomerKey, SSECustomerKeyMD5 } : {}
    const place = { Bucket, Key: 'parts', UploadId, ...own }
    const etags = [
      (await fixture.s3.send(new UploadPartCommand({ ...place, PartNumber: 1, Body: parts[0] }))).ETag,
      (await fixture.s3.send(new UploadPartCopyCommand({ ...place, PartNumber: 2, CopySource: `${Bucket}/copied`, ...source('s') })))
        .CopyPartResult?.ETag,
      (await fixture.s3.send(new UploadPartCommand({ ...place, PartNumber: 3, Body: parts[2] }))).ETag,
    ]
    const Parts = etags.map((ETag, n) => ({ ETag, PartNumber: n + 1 }))
    await fixture.s3.send(new CompleteMultipartUploadCommand({ ...place, MultipartUpload: { Parts } }))
    const data = Buffer.concat(parts)
    expect((await get('parts', read)).bytes.equals(data)).toBe(true)
    const middle = (5 << 20) - 7
    expect((await get('parts', read, `bytes=${middle}-${middle + 40}`)).bytes.equals(data.subarray(middle, middle + 41))).toBe(true)
    expect(await isInPool(secret)).toBe(false)
    const from = { CopySource: `${Bucket}/parts`, ...(SSECustomerKey ? source('k') : {}) }
    await fixture.s3.send(new CopyObjectCommand({ Bucket, Key: 'other', ...from, ...customer('z') }))
    expect((await get('other', customer('z'))).bytes.equals(data)).toBe(true)
    expect(await isInPool(secret)).toBe(false)
    await fixture.s3.send(new CopyObjectCommand({ Bucket, Key: 'plain', ...from }))
    expect((await get('plain')).bytes.equals(data)).toBe(true)
    await fixture.s3.send(new CopyObjectCommand({ Bucket, Key: 'plain', CopySource: `${Bucket}/plain`, ServerSideEncryption: 'AES256' }))
    expect((await get('plain')).bytes.equals(data)).toBe(true)
  })
})

test('a bucket encrypts what comes without a word of it, by its default', async () => {
  const set = (rule: object) =>
    fixture.s3.send(new PutBucketEncryptionCommand({ Bucket, ServerSideEncryptionConfiguration: { Rules: [rule] } }))
  const asked = () => fixture.s3.send(new GetBucketEncryptionCommand({ Bucket }))
  expect((await refusal(asked())).name).toBe('ServerSideEncryptionConfigurationNotFoundError')
  await set({ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms', KMSMasterKeyID: 'own' }, BucketKeyEnabled: true })
  expect((await asked()).ServerSideEncryptionConfiguration?.Rules?.[0]?.BucketKeyEnabled).toBe(true)
  expect(await put('by-default', Buffer.from('x'))).toMatchObject({
    ServerSideEncryption: 'aws:kms',
    SSEKMSKeyId: 'own',
    BucketKeyEnabled: true,
  })
  expect(await put('by-word', Buffer.from('x'), { ServerSideEncryption: 'AES256' })).toMatchObject({ ServerSideEncryption: 'AES256' })
  await fixture.s3.send(new DeleteBucketEncryptionCommand({ Bucket }))
  expect((await put('by-default', Buffer.from('x'))).ServerSideEncryption).toBeUndefined()
})

test('wrong keys, missing keys and keys too many are refused, and the object stays', async () => {
  await put('mine', Buffer.from('x'), customer('k'))
  const cases: [() => Promise<unknown>, string][] = [
    [() => get('mine'), 'InvalidRequest'],
    [() => get('mine', customer('w')), 'InvalidRequest'],
    [() => put('mine', Buffer.from('y'), { ...customer('k'), SSECustomerKey: 'c2hvcnQ=' }), 'InvalidArgument'],
    [() => put('mine', Buffer.from('y'), { ...customer('k'), SSECustomerAlgorithm: 'AES' }), 'InvalidEncryptionAlgorithmError'],
    [() => put('mine', Buffer.from('y'), { ...customer('k'), ServerSideEncryption: 'AES256' }), 'InvalidArgument'],
    [() => put('mine', Buffer.from('y'), { SSEKMSKeyId: 'payroll' }), 'InvalidArgument'],
    [() => put('mine', Buffer.from('y'), { ServerSideEncryption: 'aws:nothing' as 'aws:kms' }), 'InvalidArgument'],
  ]
  for (const [answer, name] of cases) expect(await refusal(answer())).toEqual({ name, status: 400 })
  expect((await refusal(fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'mine' })))).status).toBe(400)
  expect((await get('mine', customer('k'))).bytes.toString()).toBe('x')
  await put('open', Buffer.from('x'))
  expect((await refusal(get('open', customer('k')))).name).toBe('InvalidRequest')
})

test('another gateway, and the next one, read what this one has encrypted', async () => {
  await put('for-all', Buffer.from('hello'), { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'shared' })
  const other = await startFixture({ rados: fixture.rados.another() })
  try {
    const { Body } = await other.s3.send(new GetObjectCommand({ Bucket, Key: 'for-all' }))
    expect(await Body?.transformToString()).toBe('hello')
  } finally {
    await other.stop()
  }
})

describe.each([false, true])('a copy onto itself, with versions: %s', (isVersioned) => {
  const states = {
    none: {},
    AES256: { ServerSideEncryption: 'AES256' },
    'aws:kms': { ServerSideEncryption: 'aws:kms' },
    'SSE-C': customer('k'),
  } as const
  const names = Object.keys(states) as (keyof typeof states)[]

  test.each([undefined, 'AES256'] as const)('is refused only if neither side is encrypted, with the default %s', async (standard) => {
    const { s3 } = fixture
    const pairs = names.flatMap((from) => names.map((to) => ({ from, to, Key: `${from} to ${to}` })))
    if (isVersioned) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    for (const { from, Key } of pairs) await put(Key, Buffer.from(Key), states[from])
    const Rules = [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: standard } }]
    if (standard) await s3.putBucketEncryption({ Bucket, ServerSideEncryptionConfiguration: { Rules } })
    for (const { from, to, Key } of pairs) {
      const CopySource = encodeURI(`${Bucket}/${Key}`)
      const copying = s3.copyObject({ Bucket, Key, CopySource, ...(from === 'SSE-C' ? source('k') : {}), ...states[to] })
      const expected = to === 'none' ? (standard ?? to) : to
      if (from === 'none' && expected === 'none') expect(await refusal(copying)).toEqual({ name: 'InvalidRequest', status: 400 })
      else await copying
      const read = await get(Key, to === 'SSE-C' ? customer('k') : {})
      expect([String(read.bytes), read.SSECustomerAlgorithm ? 'SSE-C' : (read.ServerSideEncryption ?? 'none')]).toEqual([Key, expected])
    }
  })
})
