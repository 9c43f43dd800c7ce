// Types for the views of users, groups and policies, and for the access check.

/** The body of POST api/identities/call: an operation of MinIO's admin API, without that API's encryption. */
export interface AdminRequest {
  /** The method, and the path after /minio/admin/v3/: 'GET list-users'. */
  readonly operation: string
  readonly query?: Readonly<Record<string, string>>
  readonly body?: string
}

/** The actions that can be checked, with what each applies to. One decision settles a plain request for each of them. */
export const checkedActions = {
  's3:GetObject': 'object',
  's3:PutObject': 'object',
  's3:DeleteObject': 'object',
  's3:ListBucket': 'prefix',
  's3:ListBucketVersions': 'prefix',
  's3:GetObjectTagging': 'object',
  's3:PutObjectTagging': 'object',
  's3:GetObjectAcl': 'object',
  's3:CreateBucket': 'bucket',
  's3:DeleteBucket': 'bucket',
  's3:GetBucketLocation': 'bucket',
  's3:GetBucketPolicy': 'bucket',
  's3:PutBucketPolicy': 'bucket',
  's3:PutBucketVersioning': 'bucket',
  's3:PutLifecycleConfiguration': 'bucket',
} as const
export type CheckedAction = keyof typeof checkedActions

/** The body of POST api/identities/check. */
export interface AccessQuestion {
  /** An access key or the name of a user; '' for an anonymous request. */
  readonly who: string
  readonly action: CheckedAction
  readonly bucket: string
  /** The object's key, or the prefix of a listing. */
  readonly key: string
  /** The client's IP address; '' for that of the browser. */
  readonly address: string
  readonly isSecure: boolean
}

export type { Explanation as AccessAnswer } from '../../src/rgw/access/explanation.ts'
