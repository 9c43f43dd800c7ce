// The actions that policies are evaluated for (service authorization reference): the S3 actions on buckets and objects, and the IAM, STS
// and SNS actions that the gateway implements.
import type { Pattern } from './pattern.ts'

const objects =
  'AbortMultipartUpload BypassGovernanceRetention DeleteObject DeleteObjectTagging DeleteObjectVersion DeleteObjectVersionTagging GetObject ' +
  'GetObjectAcl GetObjectAttributes GetObjectLegalHold GetObjectRetention GetObjectTagging GetObjectTorrent GetObjectVersion GetObjectVersionAcl ' +
  'GetObjectVersionAttributes GetObjectVersionForReplication GetObjectVersionTagging GetObjectVersionTorrent InitiateReplication ' +
  'ListMultipartUploadParts ObjectOwnerOverrideToBucketOwner PutObject PutObjectAcl PutObjectLegalHold PutObjectRetention PutObjectTagging ' +
  'PutObjectVersionAcl PutObjectVersionTagging ReplicateDelete ReplicateObject ReplicateTags RestoreObject UpdateObjectEncryption'
const buckets =
  'CreateBucket CreateBucketMetadataTableConfiguration DeleteBucket DeleteBucketMetadataTableConfiguration DeleteBucketPolicy ' +
  'DeleteBucketWebsite DeleteReplicationConfiguration ListAllMyBuckets ListBucket ListBucketMultipartUploads ListBucketVersions CreateSession ' +
  'GetBucketPolicyStatus GetBucketMetadataTableConfiguration TagResource UntagResource ListTagsForResource'
/** Each of these has a Get action and a Put action. */
const settings =
  'AccelerateConfiguration AnalyticsConfiguration BucketAbac BucketAcl BucketCORS BucketLocation BucketLogging BucketNotification ' +
  'BucketObjectLockConfiguration BucketOwnershipControls BucketPolicy BucketPublicAccessBlock BucketRequestPayment BucketTagging ' +
  'BucketVersioning BucketWebsite EncryptionConfiguration IntelligentTieringConfiguration InventoryConfiguration LifecycleConfiguration ' +
  'MetricsConfiguration ReplicationConfiguration'

export const knownActions: readonly string[] = [
  ...`${objects} ${buckets}`.split(' '),
  ...settings.split(' ').flatMap((name) => [`Get${name}`, `Put${name}`]),
].map((name) => `s3:${name}`)
const lower = knownActions.map((name) => name.toLowerCase())

/** Whether a lower-case pattern matches at least one S3 action. */
export const isKnownAction = (pattern: Pattern): boolean => lower.some((name) => pattern.matches(name))

const of = (service: string, names: string): string[] => names.split(' ').map((name) => `${service}:${name}`)
/** Actions that exist for users and for roles. */
const ofIdentities =
  'Create# Get# Update# Delete# List#s Tag# Untag# List#Tags Put#Policy Get#Policy Delete#Policy List#Policies Attach#Policy Detach#Policy ' +
  'ListAttached#Policies'

export const iamActions: readonly string[] = [
  ...of('iam', ofIdentities.replaceAll('#', 'User')),
  ...of('iam', ofIdentities.replaceAll('#', 'Role')),
  ...of('iam', 'UpdateAssumeRolePolicy CreateAccessKey ListAccessKeys UpdateAccessKey DeleteAccessKey'),
  ...of('iam', 'Create# Get# Delete# List#s Tag#'.replaceAll('#', 'OpenIDConnectProvider')),
]
export const snsActions: readonly string[] = of('sns', 'CreateTopic ListTopics GetTopic GetTopicAttributes SetTopicAttributes DeleteTopic')

/** The actions that each kind of policy is evaluated for. */
export const evaluatedActions: Readonly<Record<'bucket' | 'identity' | 'trust', readonly string[]>> = {
  bucket: knownActions,
  identity: [...knownActions, ...iamActions, ...snsActions, 'sts:AssumeRole', 'sts:TagSession', 'sts:GetSessionToken'],
  trust: ['sts:AssumeRole', 'sts:AssumeRoleWithWebIdentity', 'sts:TagSession'],
}
