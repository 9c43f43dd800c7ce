// The actions that policies are evaluated for (service authorization reference): the S3 actions on buckets and objects, and the IAM, STS
// and SNS actions that the gateway implements.
import { LISTEN_TO_ALL, LISTEN_TO_BUCKET, minioAdminActions } from './minio-actions.ts'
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
/** The S3 actions whose resource is an object. */
export const objectActions: ReadonlySet<string> = new Set(objects.split(' ').map((name) => `s3:${name}`))
const lower = [...knownActions, LISTEN_TO_BUCKET].map((name) => name.toLowerCase())

/** Whether a lower-case pattern matches at least one S3 action. */
export const isKnownAction = (pattern: Pattern): boolean => lower.some((name) => pattern.matches(name))

const of = (service: string, names: string): string[] => names.split(' ').map((name) => `${service}:${name}`)
/** The IAM actions with these names for each type, which replaces the '#'. */
const forEach = (types: string, names: string): string[] => types.split(' ').flatMap((type) => of('iam', names.replaceAll('#', type)))

export const iamActions: readonly string[] = [
  ...forEach('User Role Group', 'Create# Get# Update# Delete# List#s'),
  ...forEach('User Role Group', 'Put#Policy Get#Policy Delete#Policy List#Policies Attach#Policy Detach#Policy ListAttached#Policies'),
  ...forEach('User Role Policy OpenIDConnectProvider', 'Tag# Untag# List#Tags'),
  ...forEach('User Role', 'Put#PermissionsBoundary Delete#PermissionsBoundary'),
  ...forEach('AccessKey', 'Create# List#s Update# Delete#'),
  ...forEach('Policy', 'Create# Get# Delete# ListPolicies ListEntitiesFor#'),
  ...forEach('PolicyVersion', 'Create# Get# Delete# List#s SetDefault#'),
  ...forEach('OpenIDConnectProvider', 'Create# Get# Delete# List#s AddClientIDTo# RemoveClientIDFrom# Update#Thumbprint'),
  ...of('iam', 'AddUserToGroup RemoveUserFromGroup ListGroupsForUser UpdateAssumeRolePolicy UpdateRoleDescription GetAccountSummary'),
  ...of('iam', 'ListInstanceProfilesForRole ListMFADevices ListVirtualMFADevices ListSSHPublicKeys ListSigningCertificates'),
  ...of('iam', 'ListServiceSpecificCredentials GetLoginProfile DeleteLoginProfile ListAccountAliases'),
]
/** The actions on an existing topic. sns:Publish has no operation: a caller needs it to name the topic in a bucket's notification. */
export const topicActions: readonly string[] = of(
  'sns',
  'GetTopic GetTopicAttributes SetTopicAttributes DeleteTopic Publish TagResource UntagResource ListTagsForResource',
)
export const snsActions: readonly string[] = [...of('sns', 'CreateTopic ListTopics'), ...topicActions]

/** The actions that each kind of policy is evaluated for. */
export const evaluatedActions: Readonly<Record<'bucket' | 'identity' | 'trust' | 'topic', readonly string[]>> = {
  bucket: [...knownActions, LISTEN_TO_BUCKET],
  identity: [
    ...knownActions,
    LISTEN_TO_BUCKET,
    LISTEN_TO_ALL,
    ...minioAdminActions,
    ...iamActions,
    ...snsActions,
    'sts:AssumeRole',
    'sts:AssumeRoleWithWebIdentity',
    'sts:TagSession',
    'sts:GetSessionToken',
  ],
  topic: topicActions,
  trust: ['sts:AssumeRole', 'sts:AssumeRoleWithWebIdentity', 'sts:TagSession'],
}
