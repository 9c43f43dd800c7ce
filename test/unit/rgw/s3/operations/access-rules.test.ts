// Access rules that depend on more than the operation: who began an upload, what an existing bucket allows, and how a request was signed.
import { CopyObjectCommand, PutObjectCommand, type S3 } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { Body, type Call, type Fields, inDays, Key } from '../../../../support/s3-operations/row.ts'
import { type Fields as FormFields, signedForm } from '../../../../support/signed-form.ts'
import { credentials, type Fixture, startFixture } from '../../harness.ts'
import { callsBy, implemented } from '../../service-model.ts'
import { sendSigned } from '../../wire.ts'
import { anonymousClient, exampleOf, newUser, outcomeOf } from './examples.ts'
import { arnOf, createRole, type Statement, sessionWith, setPolicy } from './policies.ts'

let fixture: Fixture
let bucket: string
let owner: Call
let guest: Call
let third: Call
let anonymous: Call
const as =
  (client: S3): Call =>
  (operation, input) =>
    callsBy(client)(operation, { Bucket: bucket, Key, ...input })
const policy = (...statements: Statement[]): Promise<void> => setPolicy(fixture, bucket, ...statements)
const retention = { ObjectLockMode: 'COMPLIANCE', ObjectLockRetainUntilDate: inDays(1) }

beforeAll(async () => {
  fixture = await startFixture()
  ;[owner, guest, third, anonymous] = [
    fixture.s3,
    await newUser(fixture, 'guest'),
    await newUser(fixture, 'third'),
    anonymousClient(fixture),
  ].map(as) as [Call, Call, Call, Call]
  await createRole(fixture)
})
afterAll(() => fixture.stop())
beforeEach(async () => {
  ;({ bucket } = await exampleOf(fixture, 'PutObject'))
})

async function post(fields: FormFields, signer = credentials): Promise<string> {
  const all = { key: Key, ...fields }
  const conditions = Object.keys(all).map((name) => ['starts-with', `$${name}`, ''])
  const form = new FormData()
  for (const [name, value] of Object.entries(signedForm({ ...signer, bucket }, conditions, all))) form.append(name, value)
  form.append('file', new Blob([Body]), 'a.txt')
  const response = await fetch(`${fixture.rgw.endpoint}/${bucket}`, { method: 'POST', body: form })
  return /<Code>(\w+)/.exec(await response.text())?.[1] ?? 'ok'
}

describe('a writer', () => {
  test.each<[string, Fields, Fields]>([
    ['s3:if-none-match', { IfNoneMatch: '"other"' }, { IfNoneMatch: '*', Key: 'new' }],
    [
      's3:x-amz-server-side-encryption-aws-kms-key-id',
      { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: '' },
      { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'a' },
    ],
  ])('cannot meet a demand for %s with a value that has no effect', async (key, idle, effective) => {
    await policy({ Action: 's3:*' }, { Effect: 'Deny', Action: 's3:PutObject', Condition: { Null: { [key]: 'true' } } })
    expect(await outcomeOf(guest('PutObject', { Body, ...idle }))).toBe('AccessDenied')
    expect(await outcomeOf(guest('PutObject', { Body, ...effective }))).toBe('ok')
  })
  test("is authorized before a form's tags are parsed", async () => {
    expect(await post({ tagging: '<' }, { accessKeyId: 'guest', secretAccessKey: 'guest' })).toBe('AccessDenied')
    expect(await post({ tagging: '<' })).toBe('MalformedXML')
  })
  test('cannot lock its own objects or remove versions by an ACL, signed or not', async () => {
    await owner('PutBucketAcl', { ACL: 'public-read-write' })
    for (const writer of [guest, anonymous]) {
      const { VersionId } = await writer('PutObject', { Body })
      const attempts: [string, Fields][] = [
        ['PutObject', { Body, ...retention }],
        ['PutObjectRetention', { Retention: { Mode: 'COMPLIANCE', RetainUntilDate: inDays(1) } }],
        ['PutObjectLegalHold', { LegalHold: { Status: 'ON' } }],
        ['DeleteObject', { VersionId }],
        ['DeleteObjects', { Delete: { Objects: [{ Key, VersionId }] } }],
      ]
      for (const [operation, input] of attempts) expect(await outcomeOf(writer(operation, input)), operation).toBe('AccessDenied')
    }
  })
  test('needs the same actions for a form as for a PUT', async () => {
    const signer = { accessKeyId: 'guest', secretAccessKey: 'guest' }
    const options: [string, FormFields][] = [
      ['s3:PutObjectAcl', { acl: 'public-read' }],
      ['s3:PutObjectTagging', { tagging: '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>' }],
      ['s3:PutObjectLegalHold', { 'x-amz-object-lock-legal-hold': 'ON' }],
      ['s3:PutObjectRetention', { 'x-amz-object-lock-mode': 'GOVERNANCE', 'x-amz-object-lock-retain-until-date': inDays(1).toISOString() }],
    ]
    for (const [action, fields] of options) {
      await policy({ Action: 's3:PutObject' })
      expect(await post(fields, signer), action).toBe('AccessDenied')
      await policy({ Action: ['s3:PutObject', action] })
      expect(await post(fields, signer), action).toBe('ok')
    }
  })
  test("needs no s3:PutObjectAcl for an ACL that names only itself and the bucket's owner, unless that is denied", async () => {
    for (const acl of [{ ACL: 'private' }, { ACL: 'bucket-owner-full-control' }, { GrantFullControl: 'id=tester' }]) {
      await policy({ Action: 's3:PutObject' })
      expect(await outcomeOf(guest('PutObject', { Body, ...acl }))).toBe('ok')
      await policy({ Action: 's3:PutObject' }, { Effect: 'Deny', Action: 's3:PutObjectAcl' })
      expect(await outcomeOf(guest('PutObject', { Body, ...acl }))).toBe('AccessDenied')
    }
  })
  test('cannot meet a condition on tags with a header that the copy ignores', async () => {
    await owner('PutObject', { Key: 'source', Body })
    await policy(
      { Action: ['s3:GetObject', 's3:PutObjectTagging'] },
      { Action: 's3:PutObject', Condition: { StringEquals: { 's3:RequestObjectTag/a': 'b' } } },
    )
    const copy = (TaggingDirective: string) =>
      outcomeOf(guest('CopyObject', { CopySource: `${bucket}/source`, Tagging: 'a=b', TaggingDirective }))
    expect([await copy('COPY'), await copy('REPLACE')]).toEqual(['AccessDenied', 'ok'])
  })
  test('cannot avoid a condition on the metadata directive by writing it in lower case', async () => {
    await owner('PutObject', { Key: 'source', Body })
    await policy(
      { Action: 's3:*' },
      { Effect: 'Deny', Action: 's3:PutObject', Condition: { StringEquals: { 's3:x-amz-metadata-directive': 'REPLACE' } } },
    )
    expect(await outcomeOf(guest('CopyObject', { CopySource: `${bucket}/source`, MetadataDirective: 'replace' }))).toBe('AccessDenied')
  })
  test('cannot read tags that it is denied by copying the object', async () => {
    await owner('PutObject', { Key: 'source', Body, Tagging: 'a=b' })
    await policy({ Action: 's3:*' }, { Effect: 'Deny', Action: 's3:GetObjectTagging', Resource: arnOf(bucket, 'source') })
    const copy = (TaggingDirective: string) => outcomeOf(guest('CopyObject', { CopySource: `${bucket}/source`, TaggingDirective }))
    expect([await copy('COPY'), await copy('REPLACE')]).toEqual(['AccessDenied', 'ok'])
  })
})

test.each(['GetObject', 'HeadObject'])('%s shows the lock and the number of tags only to callers that may read them', async (operation) => {
  await owner('PutObject', { Body, Tagging: 'a=b', ObjectLockLegalHoldStatus: 'ON', ...retention })
  const shownBy = {
    GetObjectTagging: ['TagCount'],
    GetObjectLegalHold: ['ObjectLockLegalHoldStatus'],
    GetObjectRetention: Object.keys(retention),
  }
  for (const [action, members] of Object.entries(shownBy)) {
    await policy({ Action: ['s3:GetObject', `s3:${action}`] })
    const output = await guest(operation)
    expect(
      Object.values(shownBy)
        .flat()
        .filter((member) => output[member] !== undefined),
    ).toEqual(members)
  }
})

test('conditions on the version and on the ETag apply to each entry of DeleteObjects', async () => {
  const { VersionId, ETag } = await owner('PutObject', { Body })
  const remove = (entry: Fields) => outcomeOf(guest('DeleteObjects', { Delete: { Objects: [{ Key, ...entry }] } }))
  await policy(
    { Action: 's3:*' },
    { Effect: 'Deny', Action: 's3:DeleteObjectVersion', Condition: { StringEquals: { 's3:VersionId': VersionId } } },
  )
  expect(await remove({ VersionId })).toBe('AccessDenied')
  await policy({ Action: 's3:GetObject' }, { Action: 's3:DeleteObject', Condition: { Null: { 's3:if-match': 'false' } } })
  expect([await remove({}), await remove({ ETag })]).toEqual(['AccessDenied', 'ok'])
})

describe('a multipart upload', () => {
  const begin = async (caller: Call, input: Fields = {}): Promise<Fields> => ({
    UploadId: (await caller('CreateMultipartUpload', input))['UploadId'],
  })
  const manage = async (caller: Call, upload: Fields): Promise<string[]> => [
    await outcomeOf(caller('ListParts', upload)),
    await outcomeOf(caller('AbortMultipartUpload', upload)),
  ]

  test.each(['ObjectWriter', 'BucketOwnerEnforced'])(
    "is managed by its initiator and the bucket's owner, under %s",
    async (ObjectOwnership) => {
      await owner('PutBucketOwnershipControls', { OwnershipControls: { Rules: [{ ObjectOwnership }] } })
      await policy({ Action: 's3:PutObject', Principal: '*' })
      const upload = await begin(guest)
      expect(await guest('ListParts', upload)).toMatchObject({ Initiator: { ID: 'guest' } })
      for (const other of [third, anonymous]) expect(await manage(other, upload)).toEqual(['AccessDenied', 'AccessDenied'])
      expect(await manage(guest, upload)).toEqual(['ok', 'ok'])
      expect(await manage(guest, upload)).toEqual(['NoSuchUpload', 'NoSuchUpload'])
      expect(await manage(owner, await begin(guest))).toEqual(['ok', 'ok'])
      expect(await manage(anonymous, await begin(anonymous))).toEqual(['AccessDenied', 'AccessDenied'])
    },
  )
  test("takes another user's parts by a policy, but not by an ACL", async () => {
    await owner('PutBucketAcl', { ACL: 'public-read-write' })
    const addPart = (caller: Call, upload: Fields) => outcomeOf(caller('UploadPart', { ...upload, PartNumber: 1, Body }))
    for (const caller of [guest, anonymous]) {
      const upload = await begin(caller)
      const { ETag } = await caller('UploadPart', { ...upload, PartNumber: 1, Body })
      await caller('CompleteMultipartUpload', { ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
    }
    for (const upload of [await begin(owner), await begin(third)]) {
      const { ETag } = await owner('UploadPart', { ...upload, PartNumber: 1, Body })
      const parts = { ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } }
      for (const other of [guest, anonymous]) {
        expect(await addPart(other, upload)).toBe('AccessDenied')
        expect(await outcomeOf(other('CompleteMultipartUpload', parts))).toBe('AccessDenied')
      }
    }
    await policy({ Action: 's3:PutObject' })
    expect(await addPart(guest, await begin(owner))).toBe('ok')
  })
  test('is not managed by an initiator that is denied, and its absence is hidden from strangers', async () => {
    await policy({ Action: 's3:PutObject' }, { Effect: 'Deny', Action: ['s3:AbortMultipartUpload', 's3:ListMultipartUploadParts'] })
    expect(await manage(guest, await begin(guest))).toEqual(['AccessDenied', 'AccessDenied'])
    expect(await manage(third, { UploadId: '0'.repeat(24) })).toEqual(['AccessDenied', 'AccessDenied'])
  })

  test.each<[string, string, Fields]>([
    ['s3:x-amz-server-side-encryption', 'AES256', { ServerSideEncryption: 'AES256' }],
    ['s3:x-amz-server-side-encryption-aws-kms-key-id', 'alias/a', { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'alias/a' }],
    ['s3:x-amz-acl', 'bucket-owner-full-control', { ACL: 'bucket-owner-full-control' }],
    ['s3:x-amz-storage-class', 'STANDARD_IA', { StorageClass: 'STANDARD_IA' }],
    ['s3:RequestObjectTag/a', 'b', { Tagging: 'a=b' }],
  ])('meets a condition on %s with the headers that it began with', async (key, value, input) => {
    await owner('PutObject', { Key: 'source', Body })
    await policy({ Action: 's3:*' })
    const earlier = await begin(guest)
    await policy({ Action: 's3:*' }, { Effect: 'Deny', Action: 's3:PutObject', Condition: { StringNotEquals: { [key]: value } } })
    const upload = await begin(guest, input)
    await guest('UploadPartCopy', { ...upload, PartNumber: 2, CopySource: `${bucket}/source` })
    const { ETag } = await guest('UploadPart', { ...upload, PartNumber: 1, Body })
    const complete = () => outcomeOf(guest('CompleteMultipartUpload', { ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } }))
    expect([await complete(), await complete()]).toEqual(['ok', 'ok'])
    // A header on the part changes nothing about the object, so it does not meet the condition.
    const headers = key.startsWith('s3:x-amz-') ? { [key.slice('s3:'.length)]: value } : { 'x-amz-tagging': 'a=b' }
    const path = `/${bucket}/${Key}?partNumber=1&uploadId=${earlier['UploadId']}`
    expect((await sendSigned(fixture, 'PUT', path, { accessKey: 'guest', secret: 'guest', body: Body, headers })).code).toBe('AccessDenied')
  })
})

describe('creating an existing bucket again', () => {
  const isPublic = async (): Promise<boolean> => (await outcomeOf(anonymous('ListObjectsV2'))) === 'ok'
  const again = (input: Fields, caller = owner): Promise<string> => outcomeOf(caller('CreateBucket', input))

  test('replaces its ACL', async () => {
    expect([await again({ ACL: 'public-read' }), await isPublic(), await again({}), await isPublic()]).toEqual(['ok', true, 'ok', false])
  })
  test.each<[string, () => Promise<unknown>, string]>([
    ['BlockPublicAcls', () => owner('PutPublicAccessBlock', { PublicAccessBlockConfiguration: { BlockPublicAcls: true } }), 'AccessDenied'],
    ['a Deny of s3:PutBucketAcl', () => policy({ Effect: 'Deny', Principal: '*', Action: 's3:PutBucketAcl' }), 'AccessDenied'],
    [
      'BucketOwnerEnforced',
      () => owner('PutBucketOwnershipControls', { OwnershipControls: { Rules: [{ ObjectOwnership: 'BucketOwnerEnforced' }] } }),
      'AccessControlListNotSupported',
    ],
  ])('respects %s', async (_guard, set, code) => {
    await set()
    for (const acl of [{ ACL: 'public-read' }, { GrantRead: 'uri=http://acs.amazonaws.com/groups/global/AllUsers' }])
      expect(await again(acl)).toBe(code)
    expect([await isPublic(), await again({})]).toEqual([false, 'ok'])
  })
  test('does not reset the ACL for a caller that may only create buckets', async () => {
    await owner('PutBucketAcl', { ACL: 'public-read' })
    const creator = as(await sessionWith(fixture, { Action: 's3:CreateBucket' }))
    expect([await again({}, creator), await isPublic()]).toEqual(['BucketAlreadyOwnedByYou', true])
  })
})

test('conditions see the version and the age of the signature on a form', async () => {
  const deny = (Condition: object) => policy({ Effect: 'Deny', Principal: '*', Action: 's3:PutObject', Condition })
  await deny({ StringNotEquals: { 's3:signatureversion': 'AWS4-HMAC-SHA256' } })
  expect(await post({})).toBe('ok')
  await deny({ NumericGreaterThanEquals: { 's3:signatureAge': 0 } })
  expect(await post({})).toBe('AccessDenied')
})

describe('grant headers', () => {
  const put = async (value: string) =>
    (await sendSigned(fixture, 'PUT', `/${bucket}/${Key}`, { headers: { 'x-amz-grant-read': value } })).code ?? 'ok'
  const addresses = (count: number): string => new Array(count).fill('emailAddress=guest@example.org').join(', ')

  test('hold at most 100 grants, whose addresses cost one scan of the users', async () => {
    const scans = vi.spyOn(fixture.rgw.store.users, 'ls')
    expect([await put(addresses(100)), await put(addresses(101)), scans.mock.calls.length]).toEqual(['ok', 'MalformedACLError', 1])
    scans.mockRestore()
  })
  test('are refused unless all of the text is understood', async () => {
    for (const value of [`id=guest,${' '.repeat(30_000)}x`, 'id=guest id=third', 'x id=guest', 'id="guest', ','])
      expect(await put(value), value.slice(0, 20)).toBe('InvalidArgument')
  })
})

describe('a presigned URL of the SDK', () => {
  const presign = (command: object) => getSignedUrl(fixture.s3, command as PutObjectCommand)

  test('applies the headers that the SDK has moved into it', async () => {
    const input = {
      Bucket: bucket,
      Key,
      ACL: 'public-read',
      Tagging: 'a=b',
      StorageClass: 'STANDARD_IA',
      ObjectLockLegalHoldStatus: 'ON',
    } as const
    expect((await fetch(await presign(new PutObjectCommand(input)), { method: 'PUT', body: Body })).status).toBe(200)
    expect(await owner('HeadObject')).toMatchObject({ TagCount: 1, StorageClass: 'STANDARD_IA', ObjectLockLegalHoldStatus: 'ON' })
    expect(await anonymous('GetObject')).toMatchObject({ Body })
  })
  test('for a copy makes that copy, and no upload', async () => {
    await owner('PutObject', { Key: 'source', Body })
    await fetch(await presign(new CopyObjectCommand({ Bucket: bucket, Key, CopySource: `${bucket}/source` })), {
      method: 'PUT',
      body: 'other',
    })
    expect(await owner('GetObject')).toMatchObject({ Body })
  })
  test('accepts only the content whose checksum the signer named', async () => {
    const ChecksumSHA256 = Buffer.from(await crypto.subtle.digest('SHA-256', Buffer.from(Body))).toString('base64')
    const url = await presign(new PutObjectCommand({ Bucket: bucket, Key, ChecksumSHA256 }))
    const put = async (body: string) => (await fetch(url, { method: 'PUT', body })).status
    expect([await put('other'), await put(Body)]).toEqual([400, 200])
  })
})

test.each(['?VersionId=null', '?UploadId=1', '?Tagging', '?partNumber=1'])('%s does not run as a plain PUT or DELETE', async (query) => {
  await owner('PutObject', { Body })
  for (const method of ['PUT', 'DELETE'])
    expect((await sendSigned(fixture, method, `/${bucket}/${Key}${query}`)).code).toBe('InvalidArgument')
  expect(await owner('GetObject')).toMatchObject({ Body })
})

describe('text that no header can hold', () => {
  const headers = [
    ...(implemented.find(({ name }) => name === 'PutObject')?.asks ?? []).flatMap(({ header }) => header ?? []),
    'x-amz-meta-a',
  ]
  const others = (header: string): FormFields =>
    header.endsWith('-key-id') || header.endsWith('-context') ? { 'x-amz-server-side-encryption': 'aws:kms' } : {}
  /** A form cannot set these. */
  const notFields = ['content-length', 'if-match', 'if-none-match']

  test.each(headers.filter((header) => !notFields.includes(header)))('in %s is refused, or is returned by every read', async (header) => {
    expect(await post({ ...others(header), [header]: '/a\r\nb: c' })).toBe('InvalidArgument')
    const outcome = await post({ ...others(header), [header]: '/密钥' })
    expect(outcome).not.toBe('InternalError')
    expect(await outcomeOf(owner('GetObject'))).toBe(outcome === 'ok' ? 'ok' : 'NoSuchKey')
  })
})

test.each(['2040-01-01T00:00:00Z', '2040-01-01T24:00:00.0001Z'])('a limit on the days of a retention applies to %s', async (until) => {
  const Condition = { NumericGreaterThan: { 's3:object-lock-remaining-retention-days': '10' } }
  await policy({ Effect: 'Deny', Principal: '*', Action: 's3:PutObjectRetention', Condition })
  expect(await post({ 'x-amz-object-lock-mode': 'COMPLIANCE', 'x-amz-object-lock-retain-until-date': until })).toBe('AccessDenied')
})

test('HeadBucket hides the totals from a caller that may list only a prefix', async () => {
  await policy({ Action: 's3:ListBucket', Condition: { StringLike: { 's3:prefix': 'guest*' } } })
  const path = `/${bucket}?prefix=guest&read-stats=true`
  const replies = [
    await sendSigned(fixture, 'HEAD', path),
    await sendSigned(fixture, 'HEAD', path, { accessKey: 'guest', secret: 'guest' }),
  ]
  expect(replies.map(({ status, headers }) => [status, 'x-rgw-object-count' in headers])).toEqual([
    [200, true],
    [200, false],
  ])
})
