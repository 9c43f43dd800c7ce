// Every header and query parameter in the service model has an observable effect on every operation that lists it, or is refused.
// A parameter that the model gains fails here until it has a probe.
import { createHash } from 'node:crypto'
import type { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { checksumAlgorithms } from '../../../../../src/rgw/common/checksum/mod.ts'
import { type Example, operationRows } from '../../../../support/s3-operations/mod.ts'
import { checksumOf } from '../../../../support/s3-operations/objects.ts'
import { Body, type Fields, inDays, Key, type Preparation, SOURCE } from '../../../../support/s3-operations/row.ts'
import { type Fixture, startFixture } from '../../harness.ts'
import { callsBy, implemented } from '../../service-model.ts'
import { exampleOf, newUser, outcomeOf } from './examples.ts'
import { setPolicy } from './policies.ts'

let fixture: Fixture
let guest: S3
beforeAll(async () => {
  fixture = await startFixture()
  guest = await newUser(fixture, 'guest')
  await fixture.rgw.users.modify('tester', { maxBuckets: 0 })
})
afterAll(() => fixture.stop())

interface Trial extends Example {
  /** The member of the input that is probed. */
  readonly member: string
  run(more?: Fields): Promise<Fields>
  outcome(more?: Fields): Promise<string>
  /** Runs an operation that creates an object, and completes it if it is an upload. @param withKey input that SSE-C needs. */
  create(more: Fields, withKey?: Fields): Promise<void>
}
type Probe = ((trial: Trial) => Promise<void>) & Preparation

const needing = (preparation: Preparation, probe: Probe): Probe => Object.assign((trial: Trial) => probe(trial), preparation)
const creates = ({ name }: Trial): boolean => ['PutObject', 'CopyObject', 'CreateMultipartUpload'].includes(name)
const REPLACE = { MetadataDirective: 'REPLACE', TaggingDirective: 'REPLACE' }
const ETag = `"${createHash('md5').update(Body).digest('hex')}"`

const refused =
  (value: unknown, code: string): Probe =>
  async ({ member, outcome }) =>
    expect(await outcome({ [member]: value })).toBe(code)
/** A precondition: the first value fails it, the second meets it. */
const guards =
  (failing: unknown, holding: unknown, code = /^(PreconditionFailed|412)$/): Probe =>
  async ({ member, outcome }) => {
    expect(await outcome({ [member]: failing })).toMatch(code)
    expect(await outcome({ [member]: holding })).toBe('ok')
  }
const answers =
  (value: unknown, expected: Fields): Probe =>
  async ({ member, run }) =>
    expect(await run({ [member]: value })).toMatchObject(expected)
/** The value comes back from HeadObject under the same name. */
const stored =
  (value: unknown, more: Fields = {}): Probe =>
  async ({ member, create, owner }) => {
    await create({ ...REPLACE, ...more, [member]: value })
    expect((await owner('HeadObject', { Key }))[member]).toEqual(value)
  }
const overrides =
  (value: unknown): Probe =>
  (trial) =>
    answers(value, { [trial.member.slice('Response'.length)]: value })(trial)

const grants =
  (value: string, Permission: string): Probe =>
  async (trial) => {
    const input = { ACL: undefined, [trial.member]: value }
    await (creates(trial) ? trial.create(input) : trial.run(input))
    const { Grants } = await (trial.name.includes('Bucket') ? trial.owner('GetBucketAcl') : trial.owner('GetObjectAcl', { Key }))
    const Grantee = expect.objectContaining(value === 'id=guest' ? { ID: 'guest' } : { Type: 'Group' })
    expect(Grants).toContainEqual({ Grantee, Permission })
  }

const keyOf = (letter: string, prefix = ''): Fields => ({
  [`${prefix}SSECustomerAlgorithm`]: 'AES256',
  [`${prefix}SSECustomerKey`]: letter.repeat(32),
})
const customerKey = needing({ object: keyOf('a') }, async (trial) => {
  if (creates(trial)) {
    await trial.create(keyOf('a'), keyOf('a'))
    expect(await outcomeOf(trial.owner('GetObject', { Key, ...keyOf('b') }))).toBe('InvalidRequest')
    expect(await trial.owner('GetObject', { Key, ...keyOf('a') })).toMatchObject({ Body })
  } else
    expect([await trial.outcome(keyOf('b')), await trial.outcome(keyOf('a'))]).toEqual([expect.stringMatching(/InvalidRequest|400/), 'ok'])
})
const sourceKey = needing({ source: keyOf('a') }, async ({ outcome }) =>
  expect([await outcome(keyOf('b', 'CopySource')), await outcome(keyOf('a', 'CopySource'))]).toEqual(['InvalidRequest', 'ok']),
)
const KMS = { ServerSideEncryption: 'aws:kms' }
const retention = { ObjectLockMode: 'COMPLIANCE', ObjectLockRetainUntilDate: inDays(3) }

function checksum(algorithm: (typeof checksumAlgorithms)[number]): Probe {
  const of = (data: string | Uint8Array): string => checksumOf(algorithm, data)
  return needing({ object: { ChecksumAlgorithm: algorithm } }, (trial) => {
    const isComposite = trial.name === 'CompleteMultipartUpload' && algorithm !== 'CRC64NVME'
    const whole = (data: string): string => (isComposite ? `${of(Buffer.from(of(data), 'base64'))}-1` : of(data))
    return guards(whole('other'), whole(Body), /^BadDigest$/)(trial)
  })
}

/** Fills the bucket with a/1, a/2 and "b c", as objects or uploads. */
async function fill({ name, owner }: Trial): Promise<Fields[]> {
  const made: Fields[] = []
  for (const key of ['a/1', 'a/2', 'b c'])
    made.push(await owner(name === 'ListMultipartUploads' ? 'CreateMultipartUpload' : 'PutObject', { Key: key }))
  return made
}
const entriesOf = (output: Fields): Fields[] => (output['Contents'] ?? output['Versions'] ?? output['Uploads'] ?? []) as Fields[]
const lists =
  (value: unknown, keys: string[]): Probe =>
  async (trial) => {
    await fill(trial)
    expect(entriesOf(await trial.run({ [trial.member]: value })).map((entry) => entry['Key'])).toEqual(keys)
  }
/** The marker continues within one key. */
const continuesKey =
  (operation: string, id: string): Probe =>
  async ({ owner, run, member }) => {
    for (let n = 0; n < 2; n++) await owner(operation, { Key })
    const [first, second] = entriesOf(await run())
    expect(entriesOf(await run({ KeyMarker: Key, [member]: first?.[id] }))).toEqual([second])
  }
const bucketNames = async ({ run }: Trial, more: Fields): Promise<unknown[]> =>
  ((await run(more))['Buckets'] as Fields[]).map(({ Name }) => Name)

/** Gives the upload a second part, or replaces the object by one with two parts. */
async function twoParts({ name, owner, input }: Trial): Promise<void> {
  if (name === 'ListParts') return void (await owner('UploadPart', { ...input, PartNumber: 2, Body: 'ab' }))
  const upload = { Key, UploadId: (await owner('CreateMultipartUpload', { Key }))['UploadId'] }
  const Parts: Fields[] = []
  for (const [n, data] of [new Uint8Array(5 << 20), 'ab'].entries())
    Parts.push({ PartNumber: n + 1, ETag: (await owner('UploadPart', { ...upload, PartNumber: n + 1, Body: data }))['ETag'] })
  await owner('CompleteMultipartUpload', { ...upload, MultipartUpload: { Parts } })
}
const pagesParts =
  (value: unknown, PartNumber: number): Probe =>
  async (trial) => {
    await twoParts(trial)
    const output = await trial.run({ ObjectAttributes: ['ObjectParts'], [trial.member]: value })
    expect(output['ObjectParts'] ?? output).toMatchObject({ Parts: [{ PartNumber }] })
  }
const partsOf = async ({ owner, input }: Trial): Promise<unknown> =>
  (await owner('ListParts', { Key, UploadId: input['UploadId'] }))['Parts']

const probes: Record<string, Probe> = {
  // Who asks, and whose bucket is meant
  ExpectedBucketOwner: guards('guest', 'tester', /^AccessDenied$/),
  ExpectedSourceBucketOwner: guards('guest', 'tester', /^AccessDenied$/),
  RequestPayer: async ({ name, bucket, input, owner }) => {
    await owner('PutBucketRequestPayment', { RequestPaymentConfiguration: { Payer: 'Requester' } })
    await setPolicy(fixture, bucket, { Action: 's3:*' })
    const outcome = (more: Fields): Promise<string> => outcomeOf(callsBy(guest)(name, { ...input, ...more }))
    expect([await outcome({}), await outcome({ RequestPayer: 'requester' })]).toEqual(['AccessDenied', 'ok'])
  },
  ACL: grants('public-read', 'READ'),
  GrantRead: grants('id=guest', 'READ'),
  GrantWrite: grants('id=guest', 'WRITE'),
  GrantReadACP: grants('id=guest', 'READ_ACP'),
  GrantWriteACP: grants('id=guest', 'WRITE_ACP'),
  GrantFullControl: grants('id=guest', 'FULL_CONTROL'),

  // What the operation works on
  Id: async ({ name, outcome }) =>
    expect(await outcome({ Id: 'other' })).toBe(name.startsWith('Put') ? 'InvalidArgument' : 'NoSuchConfiguration'),
  UploadId: refused('0'.repeat(24), 'NoSuchUpload'),
  VersionId: async ({ owner, outcome, versionId }) => {
    // Behind a delete marker, only the version's id leads to the object.
    await owner('DeleteObject', { Key })
    expect(await outcome({ VersionId: versionId })).toBe('ok')
  },
  'DeleteObject VersionId': async ({ owner, run, versionId }) => {
    await run({ VersionId: versionId })
    expect(await owner('ListObjectVersions')).not.toHaveProperty('Versions')
  },
  PartNumber: async (trial) => {
    if (trial.name.startsWith('Upload')) {
      await trial.run({ PartNumber: 7 })
      expect(await partsOf(trial)).toMatchObject([{ PartNumber: 7 }])
      return
    }
    await twoParts(trial)
    expect(await trial.run({ PartNumber: 2 })).toMatchObject({ ContentLength: 2 })
  },
  Range: answers('bytes=1-2', { ContentRange: 'bytes 1-2/5' }),
  CopySource: async ({ bucket, outcome }) => expect(await outcome({ CopySource: `${bucket}/missing` })).toBe('NoSuchKey'),
  CopySourceRange: async (trial) => {
    await trial.run({ CopySourceRange: 'bytes=1-2' })
    expect(await partsOf(trial)).toMatchObject([{ Size: 2 }])
  },

  // Preconditions
  IfMatch: async (trial) => {
    await trial.owner('PutObject', { Key, Body })
    await guards('"other"', ETag)(trial)
  },
  IfNoneMatch: async (trial) => {
    await trial.owner('PutObject', { Key, Body })
    await guards('*', '"other"', /^(PreconditionFailed|304)$/)(trial)
  },
  IfModifiedSince: guards(inDays(1), inDays(-1), /^304$/),
  IfUnmodifiedSince: guards(inDays(-1), inDays(1)),
  IfMatchSize: guards(4, 5),
  IfMatchLastModifiedTime: async (trial) => guards(inDays(-1), (await trial.owner('HeadObject', { Key }))['LastModified'])(trial),
  IfMatchInitiatedTime: async (trial) => guards(inDays(-1), entriesOf(await trial.owner('ListMultipartUploads'))[0]?.['Initiated'])(trial),
  CopySourceIfMatch: guards('"other"', ETag),
  CopySourceIfNoneMatch: guards(ETag, '"other"'),
  CopySourceIfModifiedSince: guards(inDays(1), inDays(-1)),
  CopySourceIfUnmodifiedSince: guards(inDays(-1), inDays(1)),
  MpuObjectSize: guards(4, 5, /^InvalidRequest$/),

  // Integrity
  ContentLength: refused(6 * 2 ** 30, 'EntityTooLarge'),
  ContentMD5: refused(createHash('md5').update('other').digest('base64'), 'BadDigest'),
  ...Object.fromEntries(checksumAlgorithms.map((algorithm) => [`Checksum${algorithm}`, checksum(algorithm)])),
  ChecksumAlgorithm: async (trial) => {
    const { name, input, create, owner } = trial
    if (name === 'CopyObject' || name === 'CreateMultipartUpload') {
      await create({ ChecksumAlgorithm: 'SHA1' }, { ChecksumAlgorithm: 'SHA1' })
      expect(await owner('HeadObject', { Key, ChecksumMode: 'ENABLED' })).toHaveProperty('ChecksumSHA1')
      return
    }
    const outcome = (checksum: string | undefined): Promise<string> =>
      outcomeOf(callsBy(fixture.s3, { headers: { 'x-amz-checksum-sha1': checksum } })(name, { ...input, ChecksumAlgorithm: 'SHA1' }))
    expect([await outcome(undefined), await outcome(`${'A'.repeat(27)}=`)]).toEqual(['InvalidRequest', 'BadDigest'])
  },
  'CreateMultipartUpload ChecksumType': async ({ run, owner }) => {
    await run({ ChecksumAlgorithm: 'CRC32', ChecksumType: 'FULL_OBJECT' })
    expect(entriesOf(await owner('ListMultipartUploads'))).toMatchObject([{ ChecksumType: 'FULL_OBJECT' }])
  },
  ChecksumType: needing({ object: { ChecksumAlgorithm: 'CRC32' } }, guards('FULL_OBJECT', 'COMPOSITE', /^BadDigest$/)),
  ChecksumMode: answers('ENABLED', { ChecksumCRC32: expect.any(String) }),

  // What a new object keeps
  CacheControl: stored('no-store'),
  ContentDisposition: stored('attachment'),
  ContentEncoding: stored('identity'),
  ContentLanguage: stored('nl'),
  ContentType: stored('text/csv'),
  Expires: stored(inDays(1)),
  StorageClass: stored('STANDARD_IA'),
  WebsiteRedirectLocation: stored('/elsewhere'),
  Tagging: async ({ create, owner }) => {
    await create({ ...REPLACE, Tagging: 'a=b' })
    expect(await owner('GetObjectTagging', { Key })).toMatchObject({ TagSet: [{ Key: 'a', Value: 'b' }] })
  },
  MetadataDirective: needing({ source: { ContentLanguage: 'nl' } }, async ({ run, owner }) => {
    for (const [MetadataDirective, ContentLanguage] of Object.entries({ COPY: 'nl', REPLACE: 'fi' })) {
      await run({ MetadataDirective, ContentLanguage: 'fi' })
      expect(await owner('HeadObject', { Key })).toMatchObject({ ContentLanguage })
    }
  }),
  TaggingDirective: needing({ source: { Tagging: `of=${SOURCE}` } }, async ({ run, owner }) => {
    for (const [TaggingDirective, Value] of Object.entries({ COPY: SOURCE, REPLACE: 'request' })) {
      await run({ TaggingDirective, Tagging: 'of=request' })
      expect(await owner('GetObjectTagging', { Key })).toMatchObject({ TagSet: [{ Value }] })
    }
  }),

  // Encryption
  ServerSideEncryption: stored('AES256'),
  SSEKMSKeyId: stored('alias/other', KMS),
  BucketKeyEnabled: stored(true, KMS),
  SSEKMSEncryptionContext: async ({ create, bucket }) => {
    const context = btoa('{"a":"b"}')
    await create({ ...KMS, SSEKMSEncryptionContext: context })
    const { buckets, objects } = fixture.rgw.store
    expect((await objects.peek(await buckets.get(bucket), Key))?.crypt?.context).toBe(context)
  },
  SSECustomerAlgorithm: customerKey,
  SSECustomerKey: customerKey,
  SSECustomerKeyMD5: customerKey,
  CopySourceSSECustomerAlgorithm: sourceKey,
  CopySourceSSECustomerKey: sourceKey,
  CopySourceSSECustomerKeyMD5: sourceKey,

  // Object Lock
  ObjectLockMode: stored(retention.ObjectLockMode, retention),
  ObjectLockRetainUntilDate: stored(retention.ObjectLockRetainUntilDate, retention),
  ObjectLockLegalHoldStatus: stored('ON'),
  BypassGovernanceRetention: needing(
    { object: { ...retention, ObjectLockMode: 'GOVERNANCE' } },
    async ({ outcome, versionId: VersionId }) => {
      const outcomeWith = (bypass: boolean) =>
        outcome({ VersionId, Delete: { Objects: [{ Key, VersionId }] }, BypassGovernanceRetention: bypass })
      expect([await outcomeWith(false), await outcomeWith(true)]).toEqual(['AccessDenied', 'ok'])
    },
  ),
  // The token is a permission to enable Object Lock on an existing bucket. Every bucket has that permission.
  'PutBucketReplication Token': async ({ outcome }) => expect(await outcome({ Token: 'any' })).toBe('ok'),
  Token: async ({ run, owner }) => {
    const ObjectLockConfiguration = { ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention: { Mode: 'GOVERNANCE', Days: 1 } } }
    await run({ Token: 'any', ObjectLockConfiguration })
    expect(await owner('GetObjectLockConfiguration')).toMatchObject({ ObjectLockConfiguration })
  },

  // What the response contains
  ResponseCacheControl: overrides('no-store'),
  ResponseContentDisposition: overrides('attachment'),
  ResponseContentEncoding: overrides('identity'),
  ResponseContentLanguage: overrides('nl'),
  ResponseContentType: overrides('text/csv'),
  ResponseExpires: overrides(inDays(1)),
  ObjectAttributes: async ({ run }) => {
    const output = await run({ ObjectAttributes: ['ETag'] })
    expect([output['ETag'], output['ObjectSize']]).toEqual([ETag.slice(1, -1), undefined])
  },

  // Listings
  Prefix: lists('b', ['b c']),
  Delimiter: lists('/', ['b c']),
  EncodingType: lists('url', ['a/1', 'a/2', 'b%20c']),
  MaxKeys: lists(1, ['a/1']),
  MaxUploads: lists(1, ['a/1']),
  Marker: lists('a/2', ['b c']),
  KeyMarker: lists('a/2', ['b c']),
  StartAfter: lists('a/2', ['b c']),
  VersionIdMarker: continuesKey('PutObject', 'VersionId'),
  UploadIdMarker: continuesKey('CreateMultipartUpload', 'UploadId'),
  MaxParts: pagesParts(1, 1),
  PartNumberMarker: pagesParts('1', 2),
  FetchOwner: async (trial) => {
    await fill(trial)
    const ownerWith = async (FetchOwner: boolean) => entriesOf(await trial.run({ FetchOwner }))[0]?.['Owner']
    expect([await ownerWith(false), await ownerWith(true)]).toMatchObject([undefined, { ID: 'tester' }])
  },
  OptionalObjectAttributes: async ({ owner, run }) => {
    await owner('PutObject', { Key, Body, StorageClass: 'GLACIER' })
    await owner('RestoreObject', { Key, RestoreRequest: { Days: 1 } })
    expect(entriesOf(await run({ OptionalObjectAttributes: ['RestoreStatus'] }))).toMatchObject([
      { RestoreStatus: { IsRestoreInProgress: false } },
    ])
  },
  'ListObjectsV2 ContinuationToken': async (trial) => {
    await fill(trial)
    const ContinuationToken = (await trial.run({ MaxKeys: 2 }))['NextContinuationToken']
    expect(entriesOf(await trial.run({ ContinuationToken }))).toMatchObject([{ Key: 'b c' }])
  },
  // Of named configurations, whose pages are long. All listings have one form of token, so a short listing of objects provides it.
  ContinuationToken: async ({ name, owner, run }) => {
    const kind = name.slice('ListBucket'.length, -'Configurations'.length)
    const [document] = operationRows[`PutBucket${kind}Configuration`]?.documents ?? []
    await owner(`PutBucket${kind}Configuration`, { Id: 'two', [`${kind}Configuration`]: { ...document, Id: 'two' } })
    for (const key of ['one', 'two']) await owner('PutObject', { Key: key })
    const ContinuationToken = (await owner('ListObjectsV2', { MaxKeys: 1 }))['NextContinuationToken']
    expect(await run({ ContinuationToken })).toMatchObject({ [`${kind}ConfigurationList`]: [{ Id: 'two' }] })
  },
  'ListBuckets Prefix': async (trial) => expect(await bucketNames(trial, { Prefix: trial.bucket })).toEqual([trial.bucket]),
  'ListBuckets ContinuationToken': async (trial) => {
    await trial.owner('CreateBucket', { Bucket: `${trial.bucket}-next` })
    const { ContinuationToken } = await trial.run({ Prefix: trial.bucket, MaxBuckets: 1 })
    expect(await bucketNames(trial, { Prefix: trial.bucket, ContinuationToken })).toEqual([`${trial.bucket}-next`])
  },
  MaxBuckets: async (trial) => {
    await trial.owner('CreateBucket', { Bucket: `${trial.bucket}-next` })
    expect(await bucketNames(trial, { MaxBuckets: 1 })).toHaveLength(1)
  },
  BucketRegion: async (trial) => {
    await trial.owner('CreateBucket', { Bucket: 'irish', CreateBucketConfiguration: { LocationConstraint: 'eu-west-1' } })
    expect(await bucketNames(trial, { BucketRegion: 'eu-west-1' })).toEqual(['irish'])
  },

  // Settings of buckets
  ObjectLockEnabledForBucket: async ({ run, owner }) => {
    await run({ ObjectLockEnabledForBucket: true })
    expect(await owner('GetObjectLockConfiguration')).toMatchObject({ ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled' } })
  },
  ObjectOwnership: async ({ run, owner }) => {
    const rule = { ObjectOwnership: 'BucketOwnerEnforced' }
    await run(rule)
    expect(await owner('GetBucketOwnershipControls')).toMatchObject({ OwnershipControls: { Rules: [rule] } })
  },
  ConfirmRemoveSelfBucketAccess: async ({ bucket, run, owner }) => {
    const Policy = JSON.stringify({ Statement: { Effect: 'Deny', Principal: '*', Action: 's3:*', Resource: `arn:aws:s3:::${bucket}` } })
    await run({ Policy, ConfirmRemoveSelfBucketAccess: true })
    expect(await outcomeOf(owner('DeleteBucketPolicy'))).toBe('AccessDenied')
  },
  SkipDestinationValidation: async ({ outcome }) => {
    const NotificationConfiguration = {
      TopicConfigurations: [{ TopicArn: 'arn:aws:sns:us-east-1::missing', Events: ['s3:ObjectCreated:*'] }],
    }
    const outcomeWith = (SkipDestinationValidation: boolean) => outcome({ NotificationConfiguration, SkipDestinationValidation })
    expect([await outcomeWith(false), await outcomeWith(true)]).toEqual(['InvalidArgument', 'ok'])
  },
  TransitionDefaultMinimumObjectSize: async ({ member, run, owner }) => {
    await run({ [member]: 'varies_by_storage_class' })
    expect(await owner('GetBucketLifecycleConfiguration')).toMatchObject({ [member]: 'varies_by_storage_class' })
  },

  // Not implemented
  AnnotationDirective: refused('REPLACE', 'NotImplemented'),
  BucketNamespace: refused('account-regional', 'NotImplemented'),
  'PutBucketVersioning MFA': refused('serial 123456', 'NotImplemented'),
  // No bucket has MFA Delete, so a deletion needs no code.
  MFA: async ({ outcome }) => expect(await outcome({ MFA: 'serial 123456' })).toBe('ok'),
  ObjectLockEventHold: refused('ON', 'NotImplemented'),
  ObjectLockEventHoldDurationDays: refused(1, 'NotImplemented'),
  ObjectLockEventHoldDurationYears: refused(1, 'NotImplemented'),
  WriteOffsetBytes: refused(0, 'NotImplemented'),
}

const probeOf = (name: string, member: string): Probe | undefined => probes[`${name} ${member}`] ?? probes[member]
const pairs = implemented.flatMap(({ name, asks }) => asks.map(({ member }) => ({ name, member })))

test('every parameter of the service model has a probe, and every probe has a parameter', () => {
  expect(pairs.filter(({ name, member }) => !probeOf(name, member))).toEqual([])
  expect(Object.keys(probes).filter((key) => !pairs.some(({ name, member }) => key === member || key === `${name} ${member}`))).toEqual([])
})

test.each(pairs)('$name with $member', async ({ name, member }) => {
  const probe = probeOf(name, member) as Probe
  const example = await exampleOf(fixture, name, probe)
  const run: Trial['run'] = (more) => callsBy(fixture.s3)(name, { ...example.input, ...more })
  const create: Trial['create'] = async (more, withKey) => {
    const { UploadId } = await run(more)
    if (UploadId === undefined) return
    const { ETag, ChecksumSHA1 } = await example.owner('UploadPart', { Key, UploadId, PartNumber: 1, Body, ...withKey })
    await example.owner('CompleteMultipartUpload', { Key, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag, ChecksumSHA1 }] } })
  }
  await probe({ ...example, member, run, create, outcome: (more) => outcomeOf(run(more)) })
})
