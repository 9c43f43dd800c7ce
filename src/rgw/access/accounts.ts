// Accounts and tenants: the names that say who owns an entity, and in which namespace its name is unique.
//
// An account that an administrator creates has a namespace of its own. A standalone user is the root of an implicit account, whose ID is
// derived from its uid. All standalone users and the entities that they create share one namespace.
import { createHash } from 'node:crypto'

/** The account of a user, role, group or policy. Without either field, the entity is a standalone user or a role without an account. */
export interface Membership {
  /** The ID of an account that an administrator has created. */
  readonly accountId?: string | undefined
  /** The standalone user to whose implicit account the entity belongs. */
  readonly rootUid?: string | undefined
}

/** Whether a text has the form of an account ID: AWS's 12 digits, or Ceph's RGW and 17 digits. */
export const isAccountId = (text: string): boolean => /^(?:\d{12}|RGW\d{17})$/.test(text)

const DERIVED_MAX = 10_000
const derived = new Map<string, string>()
/** Returns the account ID of an owner, which is an account ID itself or the uid of a standalone user. */
export function accountIdOf(owner: string): string {
  let id = derived.get(owner)
  if (id !== undefined) return id
  // No ID starts with a zero, which YAML and spreadsheets would drop.
  id = isAccountId(owner) ? owner : String(1e11 + (createHash('sha256').update(owner).digest().readUIntBE(0, 6) % 9e11))
  if (derived.size >= DERIVED_MAX) derived.clear()
  derived.set(owner, id)
  return id
}

/** Whether a text names an owner, by the owner's own ID or by its account ID. */
export const isIdOf = (text: string, owner: string): boolean => text === owner || text === accountIdOf(owner)

/** Returns the namespace of an entity's name: its account ID, or '' for the shared namespace. */
export const scopeOf = ({ accountId }: Membership): string => accountId ?? ''
/** Returns the account field of an entity's ARN. */
export const arnAccount = ({ accountId, rootUid }: Membership): string => accountId ?? (rootUid === undefined ? '' : accountIdOf(rootUid))
/** Returns the account ID, or the uid of the standalone user that is the root. Undefined for an entity without an account. */
export const accountOf = ({ accountId, rootUid }: Membership): string | undefined => accountId ?? rootUid
/** Returns the ID that is stored as the owner of the buckets and objects that a user creates. */
export const ownerOf = <Uid extends string | undefined>(user: Membership & { readonly uid: Uid }): string | Uid =>
  accountOf(user) ?? user.uid
/** Returns a user's IAM name. As in Ceph, it is the display name for a user of an account. */
export const userName = (user: Membership & { readonly uid: string; readonly displayName: string }): string =>
  user.accountId === undefined ? user.uid : user.displayName
/** Returns the membership of an entity that the requester creates. */
export const membershipFor = (who: Membership & { readonly uid: string | undefined; readonly owner?: Owner | undefined }): Membership =>
  who.accountId === undefined ? { rootUid: who.owner?.id ?? ownerOf(who) } : { accountId: who.accountId }

/** The account or standalone user that owns what a requester creates. */
export interface Owner {
  readonly id: string
  readonly displayName: string
  readonly maxBuckets: number
  /** The tenant whose buckets the requester's bucket names refer to, or ''. */
  readonly tenant: string
}

/** The prefix of the user ID of a web identity. No tenant can have this name. */
export const WEB_IDENTITY = 'oidc$'

export const isTenant = (name: string): boolean => /^\w{1,64}$/.test(name) && `${name}$` !== WEB_IDENTITY
/** Returns the tenant in a uid of the form TENANT$NAME, or ''. */
export const tenantOf = (uid: string): string => (uid.startsWith(WEB_IDENTITY) ? '' : uid.slice(0, Math.max(0, uid.indexOf('$'))))
/** Returns the name under which a tenant's bucket is stored. No bucket name contains a slash. */
export const storedBucketName = (tenant: string, name: string): string => (tenant === '' ? name : `${tenant}/${name}`)
/** Splits a stored bucket name into its tenant and the name that clients use. */
export function splitBucketName(stored: string): { readonly tenant: string; readonly name: string } {
  const slash = stored.indexOf('/')
  return slash < 0 ? { tenant: '', name: stored } : { tenant: stored.slice(0, slash), name: stored.slice(slash + 1) }
}
/** Returns the name of a bucket within its tenant. */
export const plainBucketName = (stored: string): string => stored.slice(stored.indexOf('/') + 1)
/** Returns the name that reaches a bucket from outside all tenants: BUCKET, or TENANT:BUCKET. */
export const qualifiedBucketName = (stored: string): string => stored.replace('/', ':')
/** Returns the ARN of a bucket or, with a key, of an object. As in Ceph, the account field holds the bucket's tenant. */
export function bucketArn(stored: string, key = ''): string {
  const { tenant, name } = splitBucketName(stored)
  return `arn:aws:s3::${tenant}:${name}${key === '' ? '' : `/${key}`}`
}
/** Returns the names by which policies refer to a bucket or an object. The tenant can be omitted. */
export const resourceNames = (stored: string, key = ''): { readonly resource: string; readonly synonym: string | undefined } => ({
  resource: `arn:aws:s3:::${plainBucketName(stored)}${key === '' ? '' : `/${key}`}`,
  synonym: stored.includes('/') ? bucketArn(stored, key) : undefined,
})
/** Returns the stored name for a name in a request: BUCKET in the sender's own tenant, TENANT:BUCKET, or :BUCKET outside all tenants. */
export function addressedBucket(given: string, ownTenant: string): string {
  const colon = given.indexOf(':')
  if (colon < 0) return given === '' ? given : storedBucketName(ownTenant, given)
  const [tenant, name] = [given.slice(0, colon), given.slice(colon + 1)]
  return name !== '' && (tenant === '' || isTenant(tenant)) ? storedBucketName(tenant, name) : storedBucketName(ownTenant, given)
}
