// A valid request for each S3 operation that takes an XML document, with as many of its elements as can occur together.
import { xmlOf } from '../mutate/xml.ts'
import { ETAG } from './gateway.ts'
import { type Request, request } from './request.ts'

const Tag = [
  { Key: 'team', Value: 'blue' },
  { Key: 'tier', Value: '1' },
]
const Filter = { And: { Prefix: 'k', Tag } }
const grantee = (type: string): string => `Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="${type}"`
const Grant = [
  { [grantee('CanonicalUser')]: { ID: 'admin', DisplayName: 'admin' }, Permission: 'FULL_CONTROL' },
  { [grantee('Group')]: { URI: 'http://acs.amazonaws.com/groups/global/AllUsers' }, Permission: 'READ' },
]
const acl = { AccessControlPolicy: { Owner: { ID: 'admin' }, AccessControlList: { Grant } } }
const rule = (ID: string, more: object) => ({ ID, Status: 'Enabled', ...more })
const DATE = '2099-01-01T00:00:00.000Z'
const encryption = (ApplyServerSideEncryptionByDefault: object) => ({
  ServerSideEncryptionConfiguration: { Rule: { ApplyServerSideEncryptionByDefault, BucketKeyEnabled: false } },
})

const documents: [line: string, document: object][] = [
  ['PUT /BUCKET-new', { CreateBucketConfiguration: { LocationConstraint: 'us-east-1' } }],
  ['PUT /BUCKET?versioning', { VersioningConfiguration: { Status: 'Enabled', MfaDelete: 'Disabled' } }],
  ['PUT /BUCKET?acl', acl],
  ['PUT /BUCKET/key?acl', acl],
  [
    'POST /BUCKET?delete',
    {
      Delete: {
        Object: [
          { Key: 'key', VersionId: 'VERSIONID' },
          { Key: 'other', ETag: ETAG },
        ],
        Quiet: false,
      },
    },
  ],
  [
    'PUT /BUCKET?lifecycle',
    {
      LifecycleConfiguration: {
        Rule: [
          rule('a', {
            Filter: { And: { Prefix: 'k', ObjectSizeGreaterThan: 1, ObjectSizeLessThan: 5000 } },
            Expiration: { Days: 90 },
            Transition: { Days: 30, StorageClass: 'GLACIER' },
          }),
          rule('b', { Filter, Expiration: { Date: DATE } }),
        ],
      },
    },
  ],
  [
    'PUT /BUCKET?lifecycle',
    {
      LifecycleConfiguration: {
        Rule: rule('c', {
          Filter: { Prefix: '' },
          Expiration: { ExpiredObjectDeleteMarker: true },
          NoncurrentVersionTransition: { NoncurrentDays: 30, StorageClass: 'GLACIER' },
          NoncurrentVersionExpiration: { NoncurrentDays: 60, NewerNoncurrentVersions: 2 },
          AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
        }),
      },
    },
  ],
  ['PUT /BUCKET?lifecycle', { LifecycleConfiguration: { Rule: { Prefix: '', Status: 'Enabled', Expiration: { Days: 1 } } } }],
  [
    'PUT /BUCKET?cors',
    {
      CORSConfiguration: {
        CORSRule: {
          ID: 'a',
          AllowedOrigin: ['http://*.example', '*'],
          AllowedMethod: ['GET', 'PUT'],
          AllowedHeader: 'x-*',
          ExposeHeader: 'ETag',
          MaxAgeSeconds: 60,
        },
      },
    },
  ],
  ['PUT /BUCKET?encryption', encryption({ SSEAlgorithm: 'AES256' })],
  ['PUT /BUCKET?encryption', encryption({ SSEAlgorithm: 'aws:kms', KMSMasterKeyID: 'alias/mine' })],
  ['PUT /BUCKET?tagging', { Tagging: { TagSet: { Tag } } }],
  ['PUT /BUCKET/key?tagging', { Tagging: { TagSet: { Tag } } }],
  [
    'PUT /BUCKET?website',
    {
      WebsiteConfiguration: {
        IndexDocument: { Suffix: 'key' },
        ErrorDocument: { Key: 'key' },
        RoutingRules: {
          RoutingRule: [
            {
              Condition: { KeyPrefixEquals: 'old/' },
              Redirect: { HostName: 'site.example', Protocol: 'https', ReplaceKeyPrefixWith: 'new/', HttpRedirectCode: 302 },
            },
            { Condition: { HttpErrorCodeReturnedEquals: 403 }, Redirect: { ReplaceKeyWith: 'key' } },
          ],
        },
      },
    },
  ],
  ['PUT /BUCKET?website', { WebsiteConfiguration: { RedirectAllRequestsTo: { HostName: 'site.example', Protocol: 'http' } } }],
  ['PUT /BUCKET?ownershipControls', { OwnershipControls: { Rule: { ObjectOwnership: 'BucketOwnerPreferred' } } }],
  [
    'PUT /BUCKET?publicAccessBlock',
    {
      PublicAccessBlockConfiguration: {
        BlockPublicAcls: true,
        IgnorePublicAcls: false,
        BlockPublicPolicy: true,
        RestrictPublicBuckets: false,
      },
    },
  ],
  [
    'PUT /BUCKET?object-lock',
    { ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention: { Mode: 'GOVERNANCE', Days: 1 } } } },
  ],
  [
    'PUT /BUCKET?object-lock',
    { ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention: { Mode: 'COMPLIANCE', Years: 1 } } } },
  ],
  ['PUT /BUCKET/key?retention', { Retention: { Mode: 'GOVERNANCE', RetainUntilDate: DATE } }],
  ['PUT /BUCKET/key?legal-hold', { LegalHold: { Status: 'ON' } }],
  [
    'PUT /BUCKET?logging',
    {
      BucketLoggingStatus: {
        LoggingEnabled: {
          TargetBucket: 'second',
          TargetPrefix: 'logs/',
          TargetObjectKeyFormat: { PartitionedPrefix: { PartitionDateSource: 'EventTime' } },
        },
      },
    },
  ],
  [
    'PUT /BUCKET?notification',
    {
      NotificationConfiguration: {
        TopicConfiguration: {
          Id: 'a',
          Topic: 'arn:aws:sns:default::topic',
          Event: ['s3:ObjectCreated:*', 's3:ObjectRemoved:Delete'],
          Filter: {
            S3Key: {
              FilterRule: [
                { Name: 'prefix', Value: 'k' },
                { Name: 'suffix', Value: 'y' },
              ],
            },
          },
        },
      },
    },
  ],
  [
    'POST /BUCKET/key?select&select-type=2',
    {
      SelectRequest: {
        Expression: 'SELECT * FROM S3Object',
        ExpressionType: 'SQL',
        InputSerialization: { CSV: {} },
        OutputSerialization: { JSON: { RecordDelimiter: ',' } },
      },
    },
  ],
  ['PUT /BUCKET?accelerate', { AccelerateConfiguration: { Status: 'Enabled' } }],
  ['PUT /BUCKET?requestPayment', { RequestPaymentConfiguration: { Payer: 'Requester' } }],
  [
    'PUT /BUCKET?replication',
    {
      ReplicationConfiguration: {
        Role: '',
        Rule: {
          Status: 'Disabled',
          Priority: 1,
          Filter,
          DeleteMarkerReplication: { Status: 'Disabled' },
          Destination: { Bucket: 'arn:aws:s3:::second' },
        },
      },
    },
  ],
  ['PUT /BUCKET?analytics&id=a', { AnalyticsConfiguration: { Id: 'a', Filter, StorageClassAnalysis: {} } }],
  ['PUT /BUCKET?metrics&id=a', { MetricsConfiguration: { Id: 'a', Filter } }],
  [
    'PUT /BUCKET?intelligent-tiering&id=a',
    { IntelligentTieringConfiguration: { Id: 'a', Filter, Status: 'Enabled', Tiering: { AccessTier: 'ARCHIVE_ACCESS', Days: 90 } } },
  ],
  [
    'PUT /BUCKET?inventory&id=a',
    {
      InventoryConfiguration: {
        Id: 'a',
        Destination: { S3BucketDestination: { Bucket: 'arn:aws:s3:::second', Format: 'CSV' } },
        IsEnabled: true,
        IncludedObjectVersions: 'All',
        OptionalFields: { Field: ['Size', 'ETag'] },
        Schedule: { Frequency: 'Daily' },
      },
    },
  ],
  ['POST /BUCKET/archived?restore', { RestoreRequest: { Days: 1, GlacierJobParameters: { Tier: 'Standard' } } }],
  ['POST /BUCKET/parts?uploadId=UPLOADID', { CompleteMultipartUpload: { Part: { PartNumber: 1, ETag: ETAG } } }],
  [
    'POST /BUCKET/key?select&select-type=2',
    {
      SelectObjectContentRequest: {
        Expression: 'SELECT * FROM S3Object',
        ExpressionType: 'SQL',
        RequestProgress: { Enabled: true },
        InputSerialization: {
          CompressionType: 'NONE',
          CSV: { FileHeaderInfo: 'USE', Comments: '#', FieldDelimiter: ',', QuoteCharacter: '"' },
        },
        OutputSerialization: { CSV: { QuoteFields: 'ALWAYS', QuoteEscapeCharacter: '\\', RecordDelimiter: ';' } },
        ScanRange: { Start: 0, End: 100 },
      },
    },
  ],
]

export const documentSamples: readonly Request[] = documents.map(([line, document]) => request(line, {}, xmlOf(document)))
