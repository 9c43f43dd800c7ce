// The schema of every XML document that S3 requests carry, by its root element. A schema gives the structure and the types. Rules that
// have an error code of their own, such as ranges and combinations, are checked by the operation that reads the document.

import { localName, malformed } from '../../../s3/xml/element.ts'
import { S3Error } from '../../common/errors.ts'
import {
  anyTime,
  boolean,
  choice,
  headerText,
  httpTime,
  integer,
  many,
  oneOf,
  required,
  type Schema,
  structure,
  text,
  unsupported,
  urlText,
} from './schema.ts'

const texts = (...names: readonly string[]): Record<string, Schema> => Object.fromEntries(names.map((name) => [name, text]))
const empty = structure({})
const tag = structure({ Key: required(text), Value: required(text) })
const tagList = structure({ Tag: many(tag) })

const granteeTypes: Readonly<Record<string, string>> = { ID: 'CanonicalUser', URI: 'Group', EmailAddress: 'AmazonCustomerByEmail' }
const granteeMembers = structure(texts('DisplayName', ...Object.keys(granteeTypes)), 'type')
/** A grantee is identified in exactly one way, which its `xsi:type` names. */
const grantee: Schema = (element, path) => {
  granteeMembers(element, path)
  const [identifier, other] = element.children.filter(({ name, text }) => name !== 'DisplayName' && text.trim() !== '')
  if (!identifier || other) throw malformed(`${path} must contain exactly one of ID, URI and EmailAddress.`)
  const type = element.attributes.find(({ name }) => localName(name) === 'type')?.value
  const expected = granteeTypes[identifier.name]
  if (type !== undefined && type !== expected) throw malformed(`${path} contains ${identifier.name}, so its type must be ${expected}.`)
}
const grants = structure({ Grant: many(structure({ Grantee: required(grantee), Permission: required(text) })) })
const aclMembers = structure({ Owner: structure(texts('ID', 'DisplayName')), AccessControlList: grants })
/** ACLs have an error code of their own. */
const acl: Schema = (element, path) => {
  try {
    aclMembers(element, path)
  } catch (error) {
    throw error instanceof S3Error && error.code === 'MalformedXML' ? new S3Error('MalformedACLError', error.message) : error
  }
}

const sizes = { ObjectSizeGreaterThan: integer, ObjectSizeLessThan: integer }
const noncurrent = { NoncurrentDays: integer, NewerNoncurrentVersions: integer }
const conditions = { Prefix: text, Tag: many(tag), ...sizes }
const filterMembers = structure({ ...conditions, And: structure(conditions) })
/** Several conditions mean all of them, with or without And. Conditions beside And are refused, because Ceph's gateway ignores them. */
const lifecycleFilter: Schema = (element, path) => {
  filterMembers(element, path)
  const beside = element.one('And') && element.children.find(({ name }) => name !== 'And')
  if (beside) throw malformed(`${path} contains ${beside.name} beside And. Move it into And.`)
}
export const lifecycleRule = structure({
  ...texts('ID', 'Status', 'Prefix'),
  Filter: lifecycleFilter,
  Expiration: structure({ Date: anyTime, Days: integer, ExpiredObjectDeleteMarker: boolean }),
  Transition: many(structure({ Date: anyTime, Days: integer, StorageClass: text })),
  NoncurrentVersionExpiration: structure(noncurrent),
  NoncurrentVersionTransition: many(structure({ ...noncurrent, StorageClass: text })),
  AbortIncompleteMultipartUpload: structure({ DaysAfterInitiation: integer }),
})

const filterRules = structure({ FilterRule: many(structure(texts('Name', 'Value'))) })
/** S3Metadata and S3Tags are Ceph's extensions. */
const eventFilter = structure({ S3Key: filterRules, S3Metadata: filterRules, S3Tags: filterRules })
const eventTarget = (arn: string) => many(structure({ ...texts('Id', arn), Event: many(text), Filter: eventFilter }))

const objectFilter = (more: Record<string, Schema> = {}): Schema =>
  choice({ Prefix: text, Tag: tag, ...more, And: structure({ Prefix: text, Tag: many(tag), ...more }) })
const reportDestination = (members: Parameters<typeof structure>[0]) =>
  required(structure({ S3BucketDestination: required(structure({ Bucket: required(text), Prefix: text, ...members })) }))
const inventoryField = oneOf(
  'BucketKeyStatus',
  'ChecksumAlgorithm',
  'ETag',
  'EncryptionStatus',
  'IntelligentTieringAccessTier',
  'IntelligentTieringReferenceDate',
  'IsMultipartUploaded',
  'LastModifiedDate',
  'LifecycleExpirationDate',
  'ObjectAccessControlList',
  'ObjectLockEventHoldDuration',
  'ObjectLockEventHoldStatus',
  'ObjectLockLegalHoldStatus',
  'ObjectLockMode',
  'ObjectLockRetainUntilDate',
  'ObjectOwner',
  'ReplicationStatus',
  'Size',
  'StorageClass',
)

const status = { Status: required(oneOf('Enabled', 'Disabled')) }
const minutes = structure({ Minutes: integer })
const replicationRule = structure({
  ...status,
  ...texts('ID', 'Prefix'),
  Priority: integer,
  Filter: objectFilter(),
  DeleteMarkerReplication: structure({ Status: oneOf('Enabled', 'Disabled') }),
  ExistingObjectReplication: structure(status),
  SourceSelectionCriteria: structure({ SseKmsEncryptedObjects: structure(status), ReplicaModifications: structure(status) }),
  // MinIO's extension.
  DeleteReplication: structure(status),
  Destination: required(
    structure({
      Bucket: required(text),
      Account: headerText,
      StorageClass: text,
      AccessControlTranslation: structure({ Owner: required(oneOf('Destination')) }),
      EncryptionConfiguration: structure({ ReplicaKmsKeyID: headerText }),
      Metrics: structure({ ...status, EventThreshold: minutes }),
      ReplicationTime: structure({ ...status, Time: required(minutes) }),
    }),
  ),
})

const checksums = ['CRC32', 'CRC32C', 'CRC64NVME', 'SHA1', 'SHA256', 'SHA512', 'MD5', 'XXHASH64', 'XXHASH3', 'XXHASH128']
const restoreTier = oneOf('Standard', 'Bulk', 'Expedited')

const csvDialect = texts('RecordDelimiter', 'FieldDelimiter', 'QuoteCharacter', 'QuoteEscapeCharacter')
/** S3 Select has an error code for nearly every value, so all values are text here. */
const select = structure({
  ...texts('Expression', 'ExpressionType'),
  RequestProgress: structure(texts('Enabled')),
  ScanRange: structure(texts('Start', 'End')),
  InputSerialization: structure({
    CompressionType: text,
    CSV: structure({ ...csvDialect, ...texts('FileHeaderInfo', 'Comments', 'AllowQuotedRecordDelimiter') }),
    JSON: structure(texts('Type')),
    Parquet: empty,
  }),
  OutputSerialization: structure({
    CSV: structure({ ...csvDialect, QuoteFields: text }),
    JSON: structure(texts('RecordDelimiter')),
    Parquet: empty,
  }),
})

export const documentSchemas = {
  AccelerateConfiguration: structure({ Status: text }),
  AccessControlPolicy: acl,
  AnalyticsConfiguration: structure({
    Id: required(text),
    Filter: objectFilter(),
    StorageClassAnalysis: required(
      structure({
        DataExport: structure({
          OutputSchemaVersion: required(oneOf('V_1')),
          Destination: reportDestination({ Format: required(oneOf('CSV')), BucketAccountId: text }),
        }),
      }),
    ),
  }),
  BucketLoggingStatus: structure({
    LoggingEnabled: structure({
      ...texts('TargetBucket', 'TargetPrefix'),
      TargetGrants: structure({ Grant: many(unsupported) }),
      TargetObjectKeyFormat: choice({ SimplePrefix: empty, PartitionedPrefix: structure({ PartitionDateSource: text }) }),
      // Ceph's extensions.
      LoggingType: text,
      ObjectRollTime: integer,
      RecordsBatchSize: integer,
      Filter: structure({ S3Key: filterRules, S3Metadata: unsupported, S3Tags: unsupported }),
    }),
  }),
  CompleteMultipartUpload: structure({
    // Programs send back the entries of ListParts, whose ETag already identifies the data that Size and LastModified describe.
    Part: many(
      structure({ PartNumber: integer, Size: integer, ...texts('ETag', 'LastModified', ...checksums.map((name) => `Checksum${name}`)) }),
    ),
  }),
  CORSConfiguration: structure({
    CORSRule: many(
      structure({
        ID: text,
        AllowedMethod: many(text),
        AllowedOrigin: many(headerText),
        AllowedHeader: many(headerText),
        ExposeHeader: many(headerText),
        MaxAgeSeconds: integer,
      }),
    ),
  }),
  CreateBucketConfiguration: structure({ LocationConstraint: text, Tags: tagList, Location: unsupported, Bucket: unsupported }),
  Delete: structure({
    Quiet: boolean,
    Object: many(structure({ ...texts('Key', 'VersionId', 'ETag'), LastModifiedTime: httpTime, Size: integer })),
  }),
  IntelligentTieringConfiguration: structure({
    Id: required(text),
    Status: required(oneOf('Enabled', 'Disabled')),
    Filter: objectFilter(),
    Tiering: required(many(structure({ Days: required(integer), AccessTier: required(oneOf('ARCHIVE_ACCESS', 'DEEP_ARCHIVE_ACCESS')) }))),
  }),
  InventoryConfiguration: structure({
    Id: required(text),
    IsEnabled: required(boolean),
    IncludedObjectVersions: required(oneOf('All', 'Current')),
    Schedule: required(structure({ Frequency: required(oneOf('Daily', 'Weekly')) })),
    Filter: structure({ Prefix: required(text) }),
    OptionalFields: structure({ Field: many(inventoryField) }),
    Destination: reportDestination({
      Format: required(oneOf('CSV', 'ORC', 'Parquet')),
      AccountId: text,
      Encryption: choice({ 'SSE-S3': empty, 'SSE-KMS': structure({ KeyId: required(text) }) }),
    }),
  }),
  LegalHold: structure({ Status: text }),
  LifecycleConfiguration: structure({ Rule: many(lifecycleRule) }),
  MetricsConfiguration: structure({ Id: required(text), Filter: objectFilter({ AccessPointArn: text }) }),
  NotificationConfiguration: structure({
    TopicConfiguration: eventTarget('Topic'),
    QueueConfiguration: eventTarget('Queue'),
    CloudFunctionConfiguration: eventTarget('CloudFunction'),
    EventBridgeConfiguration: empty,
  }),
  ObjectLockConfiguration: structure({
    ObjectLockEnabled: text,
    Rule: structure({ DefaultRetention: structure({ Mode: text, Days: integer, Years: integer, DefaultEventHold: unsupported }) }),
  }),
  OwnershipControls: structure({ Rule: structure({ ObjectOwnership: text }) }),
  PublicAccessBlockConfiguration: structure({
    BlockPublicAcls: boolean,
    IgnorePublicAcls: boolean,
    BlockPublicPolicy: boolean,
    RestrictPublicBuckets: boolean,
  }),
  ReplicationConfiguration: structure({ Role: text, Rule: required(many(replicationRule)) }),
  RequestPaymentConfiguration: structure({ Payer: text }),
  RestoreRequest: structure({
    Days: integer,
    Description: text,
    Tier: restoreTier,
    GlacierJobParameters: structure({ Tier: restoreTier }),
    Type: unsupported,
    SelectParameters: unsupported,
    OutputLocation: unsupported,
  }),
  Retention: structure({ ...texts('Mode', 'RetainUntilDate'), EventHold: unsupported, EventHoldDuration: unsupported }),
  SelectObjectContentRequest: select,
  SelectRequest: select,
  ServerSideEncryptionConfiguration: structure({
    Rule: structure({
      ApplyServerSideEncryptionByDefault: structure({ SSEAlgorithm: text, KMSMasterKeyID: headerText }),
      BucketKeyEnabled: boolean,
      BlockedEncryptionTypes: structure({ EncryptionType: many(oneOf('NONE', 'SSE-C')) }),
    }),
  }),
  Tagging: structure({ TagSet: tagList }),
  VersioningConfiguration: structure({ Status: text, MfaDelete: oneOf('Enabled', 'Disabled') }),
  WebsiteConfiguration: structure({
    IndexDocument: structure({ Suffix: text }),
    ErrorDocument: structure({ Key: text }),
    RedirectAllRequestsTo: structure({ HostName: headerText, Protocol: text }),
    RoutingRules: structure({
      RoutingRule: many(
        structure({
          Condition: structure(texts('KeyPrefixEquals', 'HttpErrorCodeReturnedEquals')),
          Redirect: structure({
            ...texts('Protocol', 'HttpRedirectCode'),
            HostName: headerText,
            ReplaceKeyWith: urlText,
            ReplaceKeyPrefixWith: urlText,
          }),
        }),
      ),
    }),
  }),
} satisfies Record<string, Schema>

export type DocumentRoot = keyof typeof documentSchemas
