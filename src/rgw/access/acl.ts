// Access control lists (S3 user guide, "Access control list (ACL) overview"): who is granted what on a bucket or an object.
import type { Requester } from './principals.ts'

/** READ_OBJECTS is Swift's grant on a bucket to read the objects in it. S3 has no word for it, and FULL_CONTROL does not include it. */
export type Permission = 'READ' | 'WRITE' | 'READ_ACP' | 'WRITE_ACP' | 'FULL_CONTROL' | 'READ_OBJECTS'
/** Those that S3 knows. */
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

/** To a user by id, or to a group. */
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
  // For machine images: there is no EC2 here that it would let in.
  'aws-exec-read': () => [],
  'bucket-owner-read': (id) => [{ id, permission: 'READ' }],
  'bucket-owner-full-control': (id) => [ofOwner(id)],
}

/** What a canned ACL grants; undefined when there is none of this name. */
export function cannedAcl(name: string, owner: string, bucketOwner: string): Grant[] | undefined {
  if (!Object.hasOwn(canned, name)) return undefined
  const others = canned[name]?.(bucketOwner) ?? []
  return [ofOwner(owner), ...others.filter(({ id }) => id !== owner)]
}

const isPublicGrant = ({ group }: Grant): boolean => group === 'AllUsers' || group === 'AuthenticatedUsers'
/** Lets in people whom nobody has named. */
export const isPublicAcl = (grants: readonly Grant[]): boolean => grants.some(isPublicGrant)

/** @param ignorePublic as if nothing were granted to everybody. */
export const grants = (list: readonly Grant[], permission: Permission, who: Requester, ignorePublic: boolean): boolean =>
  list.some(
    (grant) =>
      (grant.permission === permission || (grant.permission === 'FULL_CONTROL' && permission !== 'READ_OBJECTS')) &&
      !(ignorePublic && isPublicGrant(grant)) &&
      (grant.group === 'AllUsers' ||
        (who.uid !== undefined && (grant.group === 'AuthenticatedUsers' || (!who.role && grant.id === who.uid)))),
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
/** The grant that allows an action. Undefined: no grant does, and the action is reserved for the bucket's owner. */
export const aclRuleOf = (action: string): AclRule | undefined => rules.get(action)
