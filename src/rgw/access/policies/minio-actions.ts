// The policy actions that MinIO has added to AWS's (MinIO's manual, "Access Management").

const of = (service: string, names: string): string[] => names.split(' ').map((name) => `${service}:${name}`)

/** The actions of the admin API that the gateway implements. They have no resource. */
export const minioAdminActions: readonly string[] = of(
  'admin',
  'CreateUser DeleteUser ListUsers GetUser EnableUser DisableUser AddUserToGroup RemoveUserFromGroup GetGroup ListGroups EnableGroup ' +
    'DisableGroup CreatePolicy DeletePolicy GetPolicy ListUserPolicies AttachUserOrGroupPolicy UpdatePolicyAssociation ' +
    'CreateServiceAccount UpdateServiceAccount RemoveServiceAccount ListServiceAccounts ServerInfo DataUsageInfo SetBucketQuota ' +
    'GetBucketQuota ServerTrace',
)

/** The actions of `mc watch`, for one bucket and for all buckets. */
export const LISTEN_TO_BUCKET = 's3:ListenBucketNotification'
export const LISTEN_TO_ALL = 's3:ListenNotification'

/** S3 actions that MinIO accepts in policies, and that no request to this gateway needs. */
export const unusedMinioActions: readonly string[] = of(
  's3',
  'ForceDeleteBucket HeadBucket DeleteBucketCors PutObjectFanOut ResetBucketReplicationState',
)

/** MinIO's policies name this resource for actions that have none. */
export const EVERY_BUCKET = 'arn:aws:s3:::*'
