// Valid request documents that together contain every element of S3's service model, in the SDK's form.
import { InventoryOptionalField } from '@aws-sdk/client-s3'
import { topicArn } from '../../../src/rgw/workers/events/topics.ts'
import type { Fields } from '../../support/s3-tour.ts'

export const Tag = { Key: 'a', Value: 'b' }
const sizes = { ObjectSizeGreaterThan: 1, ObjectSizeLessThan: 9 }
const Day = new Date(Date.UTC(2099, 0))
const Status = 'Enabled'
export const StorageClass = 'GLACIER'
const old = { NoncurrentDays: 2, NewerNoncurrentVersions: 1 }
const target = { TargetBucket: 'logs', TargetPrefix: 'in/' }
const retained = (DefaultRetention: Fields): Fields => ({
  ObjectLockEnabled: 'Enabled',
  Rule: { DefaultRetention: { Mode: 'GOVERNANCE', ...DefaultRetention } },
})

/** By what follows Put and Get: documents that come back as they were set. */
export const kept: Record<string, readonly Fields[]> = {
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
    { Filter: { Prefix: 'a' }, Expiration: { Days: 2 }, Transitions: [{ Days: 1, StorageClass }] },
    ...[{ Tag }, { ObjectSizeGreaterThan: 1 }, { ObjectSizeLessThan: 9 }].map((Filter) => ({ Filter, Expiration: { Days: 2 } })),
    { Filter: {}, NoncurrentVersionExpiration: old, NoncurrentVersionTransitions: [{ ...old, StorageClass }] },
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
  BucketVersioning: [{ Status }, { Status, MFADelete: 'Disabled' }],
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
export const refused: readonly (readonly [operation: string, element: string, document: Fields])[] = [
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

const filters = (more: Fields = {}): Fields[] => [{ Prefix: 'a' }, { Tag }, { And: { Prefix: 'a', Tags: [Tag], ...more } }]
const report = { Bucket: 'arn:aws:s3:::logs', Format: 'CSV', Prefix: 'a' }
const AccessPointArn = 'arn:aws:s3:us-east-1:123456789012:accesspoint/a'

/** Like `kept`, for the settings of which a bucket has many. Each has the id `a`. */
export const keptById: Record<string, readonly Fields[]> = {
  BucketAnalyticsConfiguration: filters().map((Filter) => ({
    Id: 'a',
    Filter,
    StorageClassAnalysis: {
      DataExport: { OutputSchemaVersion: 'V_1', Destination: { S3BucketDestination: { ...report, BucketAccountId: '1' } } },
    },
  })),
  BucketIntelligentTieringConfiguration: filters().map((Filter) => ({
    Id: 'a',
    Filter,
    Status,
    Tierings: [{ Days: 90, AccessTier: 'ARCHIVE_ACCESS' }],
  })),
  BucketInventoryConfiguration: [{ SSES3: {} }, { SSEKMS: { KeyId: 'k' } }].map((Encryption) => ({
    Id: 'a',
    IsEnabled: true,
    IncludedObjectVersions: 'All',
    Schedule: { Frequency: 'Daily' },
    Filter: { Prefix: 'a' },
    OptionalFields: Object.values(InventoryOptionalField).slice(0, 'SSES3' in Encryption ? 1 : undefined),
    Destination: { S3BucketDestination: { ...report, AccountId: '1', Encryption } },
  })),
  BucketMetricsConfiguration: [...filters({ AccessPointArn }), { AccessPointArn }].map((Filter) => ({ Id: 'a', Filter })),
}
