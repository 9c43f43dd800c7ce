// Users, accounts and quotas in the JSON formats of radosgw-admin and of the Admin Operations API.
import type { Account } from '../../storage/identities/accounts.ts'
import { opMaskText } from '../../storage/identities/op-mask.ts'
import { NO_QUOTA, type Quota } from '../../storage/identities/quota.ts'
import type { User } from '../../storage/identities/users.ts'

export const quotaJson = ({ enabled, maxSize, maxObjects }: Quota = NO_QUOTA): object => ({
  enabled,
  check_on_raw: false,
  max_size: maxSize,
  max_size_kb: maxSize < 0 ? 0 : Math.ceil(maxSize / 1024),
  max_objects: maxObjects,
})

const shownPermissions: Readonly<Record<string, string>> = {
  read: 'read',
  write: 'write',
  readwrite: 'read-write',
  full: 'full-control',
}

type UserLists = 'policies' | 'attached' | 'caps' | 'subusers' | 'swiftKeys' | 'swiftMetadata'
type ShownUser = Omit<User, UserLists> & Partial<Pick<User, UserLists>>

export const subusersJson = ({ uid, subusers = [] }: ShownUser): object[] =>
  subusers.map(({ name, value }) => ({ id: `${uid}:${name}`, permissions: shownPermissions[value] ?? '<none>' }))
export const keysJson = ({ uid, keys }: ShownUser): object[] =>
  keys.map(({ accessKey, secretKey, subuser, inactive, service }) => ({
    user: subuser ? `${uid}:${subuser}` : uid,
    access_key: accessKey,
    secret_key: secretKey,
    ...(inactive ? { active: false } : {}),
    ...(service ? { service_account: service.name } : {}),
  }))
export const swiftKeysJson = ({ uid, swiftKeys = [] }: ShownUser): object[] =>
  swiftKeys.map(({ name, value }) => ({ user: `${uid}:${name}`, secret_key: value }))
export const capsJson = ({ caps = [] }: ShownUser): object[] => caps.map(({ name, value }) => ({ type: name, perm: value }))

/** Formats a user as radosgw-admin prints it. Omitted lists are treated as empty. */
export const userJson = (user: ShownUser): object => ({
  user_id: user.uid,
  display_name: user.displayName,
  email: user.email,
  suspended: user.suspended ? 1 : 0,
  max_buckets: user.maxBuckets,
  subusers: subusersJson(user),
  keys: keysJson(user),
  swift_keys: swiftKeysJson(user),
  caps: capsJson(user),
  op_mask: opMaskText(user.deniedOps),
  ...(user.admin ? { admin: 'true' } : {}),
  default_placement: user.placement?.split('/')[0] ?? '',
  default_storage_class: user.placement?.split('/')[1] ?? '',
  placement_tags: user.placementTags ?? [],
  bucket_quota: quotaJson(user.bucketQuota),
  user_quota: quotaJson(user.quota),
  temp_url_keys: (user.swiftMetadata ?? [])
    .filter(({ setter }) => setter)
    .map(({ name, value }) => ({ key: name?.endsWith('-2') ? 1 : 0, val: value })),
  type: user.accountRoot ? 'root' : 'rgw',
  mfa_ids: [],
  account_id: user.accountId ?? '',
  path: user.path ?? '/',
  create_date: new Date(user.createdMs ?? 0).toISOString(),
  tags: (user.tags ?? []).map(({ name, value }) => ({ key: name, val: value })),
  group_ids: user.groups ?? [],
})

/** Formats an account as radosgw-admin prints it. */
export const accountJson = (account: Account): object => ({
  id: account.id,
  tenant: account.tenant,
  name: account.name,
  email: account.email,
  quota: quotaJson(account.quota),
  bucket_quota: quotaJson(account.bucketQuota),
  max_users: account.maxUsers,
  max_roles: account.maxRoles,
  max_groups: account.maxGroups,
  max_buckets: account.maxBuckets,
  max_access_keys: account.maxAccessKeys,
})
