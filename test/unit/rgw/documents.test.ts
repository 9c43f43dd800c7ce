// Every element that S3's service model names in a request's document is kept or refused, never dropped. An element that a newer SDK adds fails here
// until it has a row.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { topicArn } from '../../../src/rgw/events/topics.ts'
import { type Call, expectKept, type Fields } from '../../support/s3-tour.ts'
import { type Fixture, refusal, startFixture } from './harness.ts'
import { callsBy, operations } from './service-model.ts'

const Tag = { Key: 'a', Value: 'b' }
const sizes = { ObjectSizeGreaterThan: 1, ObjectSizeLessThan: 9 }
const Day = new Date(Date.UTC(2099, 0))
const [Status, StorageClass] = ['Enabled', 'GLACIER']
const old = { NoncurrentDays: 2, NewerNoncurrentVersions: 1 }
const target = { TargetBucket: 'logs', TargetPrefix: 'in/' }
const retained = (DefaultRetention: Fields): Fields => ({
  ObjectLockEnabled: 'Enabled',
  Rule: { DefaultRetention: { Mode: 'GOVERNANCE', ...DefaultRetention } },
})

/** By what follows Put and Get: documents that come back as they were set. */
const kept: Record<string, readonly Fields[]> = {
  BucketAccelerateConfiguration: [{ Status }],
  BucketCors: [
    {
      CORSRules: [
        { ID: 'a', AllowedMethods: ['GET'], AllowedOrigins: ['*'], AllowedHeaders: ['*'], ExposeHeaders: ['ETag'], MaxAgeSeconds: 5 },
      ],
    },
  ],
  BucketEncryption: [
    {
      Rules: [
        {
          ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms', KMSMasterKeyID: 'k' },
          BucketKeyEnabled: true,
          BlockedEncryptionTypes: { EncryptionType: ['SSE-C'] },
        },
      ],
    },
  ],
  BucketLifecycleConfiguration: [
    { Prefix: 'a', Expiration: { ExpiredObjectDeleteMarker: true }, AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 } },
    { Filter: { And: { Prefix: 'a', Tags: [Tag], ...sizes } }, Expiration: { Date: Day }, Transitions: [{ Date: Day, StorageClass }] },
    { Filter: { Prefix: 'a', Tag, ...sizes }, Expiration: { Days: 2 }, Transitions: [{ Days: 1, StorageClass }] },
    { NoncurrentVersionExpiration: old, NoncurrentVersionTransitions: [{ ...old, StorageClass }] },
  ].map((rule) => ({ Rules: [{ ID: 'a', Status, ...rule }] })),
  BucketLogging: [{ SimplePrefix: {} }, { PartitionedPrefix: { PartitionDateSource: 'EventTime' } }].map((TargetObjectKeyFormat) => ({
    LoggingEnabled: { ...target, TargetObjectKeyFormat },
  })),
  BucketNotificationConfiguration: [
    {
      TopicConfigurations: [
        {
          Id: 'a',
          TopicArn: topicArn('news'),
          Events: ['s3:ObjectCreated:*'],
          Filter: { Key: { FilterRules: [{ Name: 'prefix', Value: 'a' }] } },
        },
      ],
    },
  ],
  BucketOwnershipControls: [{ Rules: [{ ObjectOwnership: 'ObjectWriter' }] }],
  BucketRequestPayment: [{ Payer: 'Requester' }],
  BucketTagging: [{ TagSet: [Tag] }],
  BucketVersioning: [{ Status }],
  BucketWebsite: [
    { RedirectAllRequestsTo: { HostName: 'a', Protocol: 'https' } },
    {
      IndexDocument: { Suffix: 'a' },
      ErrorDocument: { Key: 'b' },
      RoutingRules: [
        { Redirect: { HostName: 'a', HttpRedirectCode: '302', Protocol: 'http', ReplaceKeyWith: 'a' } },
        { Redirect: { ReplaceKeyPrefixWith: 'a' }, Condition: { HttpErrorCodeReturnedEquals: '404', KeyPrefixEquals: 'b' } },
      ],
    },
  ],
  ObjectLegalHold: [{ Status: 'ON' }],
  ObjectLockConfiguration: [retained({ Days: 1 }), retained({ Years: 1 })],
  ObjectRetention: [{ Mode: 'GOVERNANCE', RetainUntilDate: Day }],
  ObjectTagging: [{ TagSet: [Tag] }],
  PublicAccessBlock: [{ BlockPublicAcls: true, IgnorePublicAcls: true, BlockPublicPolicy: true, RestrictPublicBuckets: true }],
}

/** The element is refused with all that is in it. */
const refused: readonly (readonly [operation: string, element: string, document: Fields])[] = [
  ['CreateBucket', 'Location', { Location: { Name: 'zone' } }],
  ['CreateBucket', 'Bucket', { Bucket: { Type: 'Directory' } }],
  ['PutBucketLogging', 'TargetGrants', { LoggingEnabled: { ...target, TargetGrants: [{ Permission: 'READ' }] } }],
  ['PutBucketNotificationConfiguration', 'QueueConfigurations', { QueueConfigurations: [{ QueueArn: 'q' }] }],
  ['PutBucketNotificationConfiguration', 'LambdaFunctionConfigurations', { LambdaFunctionConfigurations: [{ LambdaFunctionArn: 'f' }] }],
  ['PutBucketNotificationConfiguration', 'EventBridgeConfiguration', { EventBridgeConfiguration: {} }],
  ['PutBucketVersioning', 'MFADelete', { Status, MFADelete: 'Enabled' }],
  ['PutObjectLockConfiguration', 'DefaultEventHold', retained({ Days: 1, DefaultEventHold: { Days: 1 } })],
  ['PutObjectRetention', 'EventHold', { EventHold: 'ON' }],
  ['PutObjectRetention', 'EventHoldDuration', { EventHoldDuration: { Days: 1 } }],
  ['RestoreObject', 'Type', { Days: 1, Type: 'SELECT' }],
  ['RestoreObject', 'SelectParameters', { Days: 1, SelectParameters: {} }],
  ['RestoreObject', 'OutputLocation', { Days: 1, OutputLocation: {} }],
]

const ofAcls = /^(Owner\.(ID|DisplayName)|Grants\.(Permission|Grantee\.(Type|DisplayName|EmailAddress|ID|URI)))$/
/** Elements that no Get gives back as they were sent; the tests of their operations show what they do. */
const obeyed: Record<string, RegExp> = {
  CompleteMultipartUpload: /^Parts\.(ETag|PartNumber|Checksum(CRC32C?|CRC64NVME|SHA(1|256|512)|MD5|XXHASH(3|64|128)))$/,
  CreateBucket: /^(LocationConstraint|Tags\.(Key|Value))$/,
  DeleteObjects: /^(Quiet|Objects\.(Key|VersionId|ETag|LastModifiedTime|Size))$/,
  PutBucketAcl: ofAcls,
  PutObjectAcl: ofAcls,
  RestoreObject: /^(Days|Description|(GlacierJobParameters\.)?Tier)$/,
}
/** Operations that are refused whole, that keep their bytes unread, or whose options have tests of their own. */
const apart = /Abac|DefaultStorageClass|Metadata|Replication|UpdateObjectEncryption|Analytics|IntelligentTiering|Inventory|Metrics|Select/

let fixture: Fixture
const call: Call = (operation, input) =>
  callsBy(fixture.s3)(operation, { Bucket: 'documents', ...(/Object(?!LockConf)/.test(operation) ? { Key: 'k' } : {}), ...input })
beforeAll(async () => {
  fixture = await startFixture({ rgw: { buckets: ['logs'] } })
  await fixture.rgw.store.events.topics.put('news', 'tester', new Map())
  await call('CreateBucket', { ObjectLockEnabledForBucket: true })
  await call('PutObject', { Body: 'x', StorageClass })
})
afterAll(() => fixture.stop())

const memberOf = (operation: string): string => operations.find(({ name }) => name === operation)?.elements[0]?.split('.')[0] ?? ''
const has = (value: unknown, [name, ...rest]: readonly string[]): boolean =>
  name === undefined ? value !== undefined : [value ?? []].flat().some((one) => has((one as Fields)[name], rest))

test('each element of the model has a row', () => {
  const hasRow = (operation: string, path: readonly string[]): boolean =>
    has(kept[operation.replace(/^Put/, '')], path) ||
    refused.some(([name, element]) => name === operation && path.includes(element)) ||
    obeyed[operation]?.test(path.join('.')) === true
  const all = operations
    .filter(({ name }) => !apart.test(name))
    .flatMap(({ name, elements }) => elements.map((element) => ({ name, element })))
  expect(all.length).toBeGreaterThan(150)
  expect(all.filter(({ name, element }) => !hasRow(name, element.split('.').slice(1)))).toEqual([])
})

test.each(Object.entries(kept))('%s comes back as it was set', async (name, documents) => {
  for (const document of documents) await expectKept(call, name, memberOf(`Put${name}`), document)
})

test.each(refused)('%s refuses %s', async (operation, _element, document) => {
  expect((await refusal(call(operation, { [memberOf(operation)]: document }))).name).toBeOneOf(['NotImplemented', 'InvalidArgument'])
})

test('a bucket has the tags that it is made with', async () => {
  await call('CreateBucket', { Bucket: 'tagged', CreateBucketConfiguration: { Tags: [Tag] } })
  expect(await call('GetBucketTagging', { Bucket: 'tagged' })).toMatchObject({ TagSet: [Tag] })
})
