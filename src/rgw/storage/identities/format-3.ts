// The features of users, roles, identity providers and sessions that need format 3 or 4 (common/format-gate.ts).

import type { Membership } from '../../access/accounts.ts'
import { attachmentFeatures, policyFeatures } from '../../access/policies/format-3.ts'
import { OF_FORMAT_4 } from '../../common/format-gate.ts'
import type { Quota } from './quota.ts'
import type { NameValue } from './records.ts'
import type { User } from './users.ts'

interface Identity extends Membership {
  readonly policies: readonly NameValue[]
  readonly attached: readonly string[]
  readonly boundary?: string | undefined
}

export const documentFeatures = (documents: readonly string[]): unknown[] => documents.flatMap((text) => policyFeatures(text, 'identity'))

export const identityFeatures = ({ accountId, rootUid, boundary, policies, attached }: Identity): unknown[] => [
  (accountId || rootUid) && 'membership of an account',
  boundary && 'a permissions boundary',
  ...policies.flatMap(({ value }) => policyFeatures(value, 'identity')),
  ...attachmentFeatures(attached),
]
/** A client that reads a user and writes it back may send a quota without limits. */
const isSet = (quota: Quota | undefined): boolean => quota !== undefined && (quota.enabled || quota.maxSize >= 0 || quota.maxObjects >= 0)

export const userFeatures = (user: User): unknown[] => [
  ...identityFeatures(user),
  user.uid.includes('$') && 'a user in a tenant',
  user.signOn && OF_FORMAT_4.signOn,
  ...documentFeatures(user.keys.flatMap(({ service }) => service?.policy ?? [])),
  user.accountRoot && 'the root user of an account',
  user.groups?.length && 'membership of a group',
  user.keys.some(({ service }) => service) && 'a service account',
  (isSet(user.quota) || isSet(user.bucketQuota)) && 'a quota',
  user.deniedOps?.length && 'an operation mask',
  user.maxBuckets < 0 && 'a negative bucket limit',
  (user.placement || user.placementTags?.length) && 'a default placement',
  (user.path ?? '/') !== '/' && 'a path of a user',
  user.tags?.length && 'tagging a user',
]

export const roleFeatures = (role: Identity & { readonly trust: string }): unknown[] => [
  ...identityFeatures(role),
  ...policyFeatures(role.trust, 'trust'),
]

export const providerFeatures = ({ tags }: { readonly tags?: readonly NameValue[] | undefined }): unknown[] => [
  tags?.length && 'tagging an identity provider',
]

/** A gateway of format 2 would accept the token, and ignore these limits. */
export const sessionFeatures = (session: {
  readonly role?: string | undefined
  readonly policies?: readonly string[] | undefined
  readonly policyArns?: readonly string[] | undefined
}): unknown[] => [
  session.policyArns && 'a session with PolicyArns',
  session.policies && session.role === undefined && 'a session policy without a role',
  ...documentFeatures(session.policies ?? []),
]
