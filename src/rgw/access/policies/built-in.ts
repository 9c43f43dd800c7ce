// Built-in identity-based policies: the managed policies of AWS and MinIO, and the permission limits of subusers.
import { knownActions } from './known-actions.ts'
import { type Json, storedStatements } from './minio-statements.ts'
import { parsePolicy } from './parse-policy.ts'
import type { Policy } from './policy.ts'

const allow = (actions: string | readonly string[]): object => ({ Effect: 'Allow', Action: actions, Resource: '*' })
const documentOf = (statements: object): string => JSON.stringify({ Version: '2012-10-17', Statement: statements })
const managed = (actions: string | readonly string[]): string => documentOf(allow(actions))

const AWS = 'arn:aws:iam::aws:policy/'
/** The prefix of the ARNs of MinIO's built-in policies. */
export const MINIO_POLICY = 'arn:minio:iam:::policy/'
const onBuckets = (actions: readonly string[]): Json => ({ Effect: 'Allow', Action: actions, Resource: ['arn:aws:s3:::*'] })
const onServer = (actions: readonly string[]): Json => ({ Effect: 'Allow', Action: actions, Resource: ['*'] })
const ofMinio = (...statements: Json[]): string => documentOf(statements.flatMap(storedStatements))
/** The documents of the AWS managed policies that apply to this gateway and of MinIO's built-in policies, by ARN. */
export const builtInPolicies: ReadonlyMap<string, string> = new Map([
  [`${AWS}AdministratorAccess`, managed('*')],
  [`${AWS}AmazonS3FullAccess`, managed('s3:*')],
  [`${AWS}AmazonS3ReadOnlyAccess`, managed(['s3:Get*', 's3:List*'])],
  [`${AWS}AmazonSNSFullAccess`, managed('sns:*')],
  [`${AWS}AmazonSNSReadOnlyAccess`, managed(['sns:GetTopicAttributes', 'sns:List*'])],
  [`${AWS}IAMFullAccess`, managed('iam:*')],
  [`${AWS}IAMReadOnlyAccess`, managed(['iam:Get*', 'iam:List*'])],
  [`${MINIO_POLICY}consoleAdmin`, ofMinio(onServer(['admin:*']), onBuckets(['s3:*']))],
  [`${MINIO_POLICY}diagnostics`, ofMinio(onServer(['admin:ServerInfo', 'admin:ServerTrace']))],
  [`${MINIO_POLICY}readonly`, ofMinio(onBuckets(['s3:GetBucketLocation', 's3:GetObject']))],
  [`${MINIO_POLICY}readwrite`, ofMinio(onBuckets(['s3:*']))],
  [`${MINIO_POLICY}writeonly`, ofMinio(onBuckets(['s3:PutObject']))],
])
export const managedPolicy = (arn: string): string | undefined => builtInPolicies.get(arn)

/** Returns the policy that implements a setting of a user or of the gateway. */
export const settingPolicy = (document: string, name: string): Policy => ({
  ...parsePolicy(document, { kind: 'identity' }, name),
  isSetting: true,
})

const DENY_ALL = managed('*').replace('Allow', 'Deny')
/** Returns the policy that takes the place of a lost group or policy, which may have had a Deny for any action. */
export const lossPolicy = (name: string, remedy: string): Policy => ({
  ...settingPolicy(DENY_ALL, name),
  loss: `${name} no longer exists, and may have denied the action; ${remedy}`,
})

export const LEFT_BEHIND_SID = 'LeftBehindByMigration'
/** Takes the name of a policy that a migration could not copy, which may have had a Deny, so that a claim with that name is not skipped. */
export const LEFT_BEHIND_POLICY = documentOf([{ Sid: LEFT_BEHIND_SID, Effect: 'Deny', Action: ['*'], Resource: ['*'] }])

const reads = ['s3:Get*', 's3:List*']
const writes = knownActions.filter((action) => /^s3:(?:Put|Delete|Create|Abort|Restore|TagResource|Bypass)/.test(action))
/** With these actions a subuser that may only write could open existing objects to everyone, and then read them. */
const isSharing = (action: string): boolean => /(?:Acl|BucketPolicy|PublicAccessBlock|OwnershipControls)$/.test(action)
/** A write-only subuser can still set the ACL of an object that it uploads. Only uploads carry this key. */
const uploadWithAcl = { ...allow(['s3:PutObject', 's3:PutObjectAcl']), Condition: { Null: { 's3:ObjectCreationOperation': 'false' } } }
const bounds: Readonly<Record<string, Policy>> = Object.fromEntries(
  Object.entries({
    read: allow(reads),
    write: [allow(writes.filter((action) => !isSharing(action))), uploadWithAcl],
    readwrite: allow([...reads, ...writes]),
    full: allow('*'),
  }).map(([permission, statements]) => [permission, settingPolicy(documentOf(statements), `the subuser's '${permission}' access level`)]),
)
export const subuserPermissions = Object.keys(bounds)
/** Returns the policy that limits a subuser. A subuser without an access level is denied everything. */
export const subuserBound = (permission: string): Policy =>
  bounds[permission] ?? settingPolicy(DENY_ALL, "the subuser's empty access level")
