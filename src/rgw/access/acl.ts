// Access control lists (S3 user guide, "Access control list (ACL) overview"): grants on buckets and objects, and canned ACLs.
import type { Requester } from './policies/policy.ts'
import { isRoot, ownerIdOf } from './principals.ts'

/** READ_OBJECTS is Swift's permission to read the objects in a bucket. S3 has no equivalent, and FULL_CONTROL does not include it. */
export type Permission = 'READ' | 'WRITE' | 'READ_ACP' | 'WRITE_ACP' | 'FULL_CONTROL' | 'READ_OBJECTS'
/** The permissions that S3 defines. */
export const permissions: readonly Permission[] = ['READ', 'WRITE', 'READ_ACP', 'WRITE_ACP', 'FULL_CONTROL']
export type Group = 'AllUsers' | 'AuthenticatedUsers' | 'LogDelivery'

const GROUPS = 'http://acs.amazonaws.com/groups/'
const uris: Readonly<Record<Group, string>> = {
  AllUsers: `${GROUPS}global/AllUsers`,
  AuthenticatedUsers: `${GROUPS}global/AuthenticatedUsers`,
  LogDelivery: `${GROUPS}s3/LogDelivery`,
}
export const groupUri = (group: Group): string => uris[group]
export const groupOf = (uri: string): Group | undefined => (Object.keys(uris) as Group[]).find((group) => uris[group] === uri)

/** A permission granted to an account or a user (by ID), or to a group. */
export interface Grant {
  readonly id?: string | undefined
  readonly group?: Group | undefined
  readonly permission: Permission
}

export const ofOwner = (uid: string): Grant => ({ id: uid, permission: 'FULL_CONTROL' })

const canned: Readonly<Record<string, (bucketOwner: string) => readonly Grant[]>> = {
  private: () => [],
  'public-read': () => [{ group: 'AllUsers', permission: 'READ' }],
  'public-read-write': () => [
    { group: 'AllUsers', permission: 'READ' },
    { group: 'AllUsers', permission: 'WRITE' },
  ],
  'authenticated-read': () => [{ group: 'AuthenticatedUsers', permission: 'READ' }],
  'log-delivery-write': () => [
    { group: 'LogDelivery', permission: 'WRITE' },
    { group: 'LogDelivery', permission: 'READ_ACP' },
  ],
  // This ACL grants EC2 access to machine images. The gateway has no EC2, so it adds no grant.
  'aws-exec-read': () => [],
  'bucket-owner-read': (id) => [{ id, permission: 'READ' }],
  'bucket-owner-full-control': (id) => [ofOwner(id)],
}

/** Returns the grants of a canned ACL, or undefined if the name is unknown. */
export function cannedAcl(name: string, owner: string, bucketOwner: string): Grant[] | undefined {
  if (!Object.hasOwn(canned, name)) return undefined
  const others = canned[name]?.(bucketOwner) ?? []
  return [ofOwner(owner), ...others.filter(({ id }) => id !== owner)]
}

const isPublicGrant = ({ group }: Grant): boolean => group === 'AllUsers' || group === 'AuthenticatedUsers'
/** Whether an ACL grants access to all users or to all authenticated users. */
export const isPublicAcl = (grants: readonly Grant[]): boolean => grants.some(isPublicGrant)

/** Whether an ACL grants a permission to the requester. @param ignorePublic ignores grants to the public groups. */
export const grants = (list: readonly Grant[], permission: Permission, who: Requester, ignorePublic: boolean): boolean =>
  list.some(
    (grant) =>
      (grant.permission === permission || (grant.permission === 'FULL_CONTROL' && permission !== 'READ_OBJECTS')) &&
      !(ignorePublic && isPublicGrant(grant)) &&
      (grant.group === 'AllUsers' ||
        (who.uid !== undefined &&
          (grant.group === 'AuthenticatedUsers' || (!who.role && grant.id === (isRoot(who) ? ownerIdOf(who) : who.uid))))),
  )

export type AclRule = readonly [of: 'bucket' | 'object', permission: Permission]

/** The guide's table "Mapping of ACL permissions and access policy permissions". */
const byPermission: Readonly<Record<string, string>> = {
  'bucket READ': 'ListBucket ListBucketVersions ListBucketMultipartUploads',
  'bucket WRITE': 'PutObject DeleteObject',
  'bucket READ_ACP': 'GetBucketAcl',
  'bucket WRITE_ACP': 'PutBucketAcl',
  'object READ': 'GetObject GetObjectVersion GetObjectAttributes GetObjectVersionAttributes GetObjectTorrent GetObjectVersionTorrent',
  'object READ_ACP': 'GetObjectAcl GetObjectVersionAcl',
  'object WRITE_ACP': 'PutObjectAcl PutObjectVersionAcl',
}
const rules = new Map(
  Object.entries(byPermission).flatMap(([rule, names]) =>
    names.split(' ').map((name): [string, AclRule] => [`s3:${name}`, rule.split(' ') as unknown as AclRule]),
  ),
)
/** Returns the grant that allows an action, or undefined if the action is reserved for the bucket owner. */
export const aclRuleOf = (action: string): AclRule | undefined => rules.get(action)
