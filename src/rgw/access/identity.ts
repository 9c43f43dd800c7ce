// Identity-based policies: the inline and AWS managed policies of users and roles, and the permission limits of subusers.
import { knownActions } from './known-actions.ts'
import { parsePolicy, parseStoredPolicy } from './parse-policy.ts'
import type { Policy } from './policy.ts'

const allow = (actions: string | readonly string[]): object => ({ Effect: 'Allow', Action: actions, Resource: '*' })
const documentOf = (statements: object): string => JSON.stringify({ Version: '2012-10-17', Statement: statements })
const managed = (actions: string | readonly string[]): string => documentOf(allow(actions))

const PREFIX = 'arn:aws:iam::aws:policy/'
/** The AWS managed policies that apply to this gateway. */
const managedPolicies: Readonly<Record<string, string>> = {
  AdministratorAccess: managed('*'),
  AmazonS3FullAccess: managed('s3:*'),
  AmazonS3ReadOnlyAccess: managed(['s3:Get*', 's3:List*']),
  IAMFullAccess: managed('iam:*'),
  IAMReadOnlyAccess: managed(['iam:Get*', 'iam:List*']),
}
export const managedPolicy = (arn: string): string | undefined => {
  const name = arn.startsWith(PREFIX) ? arn.slice(PREFIX.length) : ''
  return Object.hasOwn(managedPolicies, name) ? managedPolicies[name] : undefined
}

interface PolicyHolder {
  readonly policies: readonly { readonly name: string; readonly value: string }[]
  readonly attached: readonly string[]
}

const read = (text: string, name: string): Policy => parseStoredPolicy(text, 'identity', name)

export const identityPolicies = ({ policies, attached }: PolicyHolder, whose: string): readonly Policy[] => [
  ...policies.map(({ name, value }) => read(value, `policy ${name} of ${whose}`)),
  ...attached.map((arn) => read(managedPolicy(arn) ?? '', `policy ${arn.slice(PREFIX.length)} of ${whose}`)),
]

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
  }).map(([permission, statements]) => [
    permission,
    parsePolicy(documentOf(statements), { kind: 'identity' }, `the subuser's '${permission}' access level`),
  ]),
)
export const subuserPermissions = Object.keys(bounds)
/** Returns the policy that limits a subuser. A subuser without an access level is denied everything. */
export const subuserBound = (permission: string): Policy =>
  bounds[permission] ??
  parsePolicy(managed('*').replace('Allow', 'Deny'), { kind: 'identity' }, 'the default policy for a subuser without an access level')
