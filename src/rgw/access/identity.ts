// The rights that a user or a role brings along wherever it goes: policies of its own, AWS's that are attached to it, and bounds of subusers.
import { parsePolicy, parseStoredPolicy } from './parse-policy.ts'
import type { Policy } from './policy.ts'

const managed = (actions: string | readonly string[]): string =>
  JSON.stringify({ Version: '2012-10-17', Statement: { Effect: 'Allow', Action: actions, Resource: '*' } })

const PREFIX = 'arn:aws:iam::aws:policy/'
/** AWS's own policies that say something about this gateway. */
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

interface Holder {
  readonly policies: readonly { readonly name: string; readonly value: string }[]
  readonly attached: readonly string[]
}

const read = (text: string, name: string): Policy => parseStoredPolicy(text, 'identity', name)

export const identityPolicies = ({ policies, attached }: Holder, whose: string): readonly Policy[] => [
  ...policies.map(({ name, value }) => read(value, `policy ${name} of ${whose}`)),
  ...attached.map((arn) => read(managedPolicy(arn) ?? '', `policy ${arn.slice(PREFIX.length)} of ${whose}`)),
]

const reads = ['s3:Get*', 's3:List*']
const writes = ['s3:Put*', 's3:Delete*', 's3:Create*', 's3:Abort*', 's3:RestoreObject', 's3:TagResource', 's3:BypassGovernanceRetention']
const bounds: Readonly<Record<string, Policy>> = Object.fromEntries(
  Object.entries({ read: reads, write: writes, readwrite: [...reads, ...writes], full: ['*'] }).map(([permission, actions]) => [
    permission,
    parsePolicy(managed(actions), { kind: 'identity' }, `the subuser's permission ${permission}`),
  ]),
)
export const subuserPermissions = Object.keys(bounds)
/** What a subuser may do at most; nothing, if it has no permission. */
export const subuserBound = (permission: string): Policy =>
  bounds[permission] ?? parsePolicy(managed('*').replace('Allow', 'Deny'), { kind: 'identity' }, "the subuser's missing permission")
