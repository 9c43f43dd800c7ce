// Resolves the names in admin commands: users and buckets of tenants, and the account or user that owns a user's buckets.
import { isTenant, ownerOf, storedBucketName, tenantOf } from '../../access/accounts.ts'
import { BUCKET_NAMES } from '../../common/lost-records.ts'
import { invalid } from '../../storage/identities/records.ts'
import type { Store } from '../store.ts'

function checkTenant(tenant: string): string {
  if (tenant === '' || isTenant(tenant)) return tenant
  throw invalid(`invalid tenant '${tenant}': expected 1 to 64 letters, digits or underscores, other than 'oidc'`)
}

/** Returns the stored form of a user ID, which may name its tenant itself as TENANT$NAME. @throws SepiolaError EINVAL. */
export function qualifiedUid(uid: string, tenant = ''): string {
  if (checkTenant(tenant) === '') return uid
  if (!uid.includes('$')) return `${tenant}$${uid}`
  if (tenantOf(uid) !== tenant) throw invalid(`user '${uid}' is not in tenant '${tenant}'`)
  return uid
}

/** Returns the stored name of a bucket. As in Ceph, TENANT/NAME overrides `tenant`, and /NAME is a bucket without a tenant. */
export function qualifiedBucket(name: string, tenant = ''): string {
  if (!name.includes('/')) return storedBucketName(checkTenant(tenant), name)
  return name.startsWith('/') ? name.slice(1) : name
}

/** Returns the owner of the buckets that an account or a user works with. @throws SepiolaError ENOENT. */
export async function ownerBehind(store: Store, id: string): Promise<string> {
  return (await store.accounts.find(id)) ? id : ownerOf(await store.users.info(id))
}

/**
 * Checks that an account or a user can own buckets, and returns its tenant.
 * @param what completes "cannot ...". @throws SepiolaError ENOENT, or EINVAL for a member of an account.
 */
export async function checkOwner(store: Store, id: string, what: string): Promise<string> {
  const account = await store.accounts.find(id)
  if (account) return account.tenant
  const user = await store.users.info(id)
  const owner = ownerOf(user)
  if (owner === id) return tenantOf(id)
  const noun = user.accountId === undefined ? 'user' : 'account'
  throw invalid(`user '${id}' cannot ${what}: its buckets belong to ${noun} '${owner}'; name that ${noun} instead`)
}

/** Lists the stored names of an owner's buckets, or of all buckets. A member of an account stands for it. @throws SepiolaError ENOENT. */
export async function bucketNames(store: Store, id: string | undefined): Promise<string[]> {
  const owner = id === undefined ? undefined : await ownerBehind(store, id)
  const read = (): Promise<string[]> => (owner === undefined ? store.buckets.names() : store.users.bucketNames(owner))
  return store.context.pools.lostRecords.complete(BUCKET_NAMES, read)
}
