// What an S3 user may do in a folder. The page only hides what the gateway would refuse.

/** The rights that the page asks about, by what the action applies to: a folder's listing, its objects, or the bucket. */
export const rightActions = {
  listing: { list: 's3:ListBucket', listVersions: 's3:ListBucketVersions' },
  objects: {
    read: 's3:GetObject',
    readVersion: 's3:GetObjectVersion',
    write: 's3:PutObject',
    tag: 's3:PutObjectTagging',
    delete: 's3:DeleteObject',
    deleteVersion: 's3:DeleteObjectVersion',
  },
  bucket: {
    listAll: 's3:ListBucket',
    deleteBucket: 's3:DeleteBucket',
    seeVersioning: 's3:GetBucketVersioning',
    versioning: 's3:PutBucketVersioning',
    seeLock: 's3:GetBucketObjectLockConfiguration',
    policy: 's3:PutBucketPolicy',
    lifecycle: 's3:PutLifecycleConfiguration',
    cors: 's3:PutBucketCORS',
    readLogging: 's3:GetBucketLogging',
  },
} as const

type Scopes = typeof rightActions
export type Right = { [Scope in keyof Scopes]: keyof Scopes[Scope] }[keyof Scopes] | 'createBucket'

export interface Rights {
  readonly allowed: readonly Right[]
  /** The folders of the bucket that the user's policies name. */
  readonly folders: readonly string[]
}
