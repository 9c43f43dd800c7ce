import type { Store } from '../../rgw/mod.ts'
import { bucketNames, findAccount, qualifiedBucket, qualifiedUid, splitBucketName, tenantOf } from '../../rgw/service/admin/mod.ts'
import type { ParsedFlags } from './parser.ts'

/** Returns the flags with user IDs and bucket names in their stored form. A bucket's default tenant is that of the user or account. */
export async function withStoredNames(store: Store, given: ParsedFlags): Promise<ParsedFlags> {
  const [uid, newUid, subuser, bucket, id] = ['uid', 'new-uid', 'subuser', 'bucket', 'account-id'].map(given.get)
  const account = id && bucket ? await store.accounts.find(id) : undefined
  const tenant = given.get('tenant') || tenantOf(uid ?? '') || account?.tenant
  const stored = new Map([
    ['uid', uid && qualifiedUid(uid, tenant)],
    ['new-uid', newUid && qualifiedUid(newUid, tenant)],
    ['subuser', subuser?.includes(':') ? qualifiedUid(subuser, tenant) : subuser],
    ['bucket', bucket && qualifiedBucket(bucket, tenant)],
    ['account-id', id || undefined],
  ])
  const get = (flag: string): string | undefined => (stored.has(flag) ? stored.get(flag) : given.get(flag))
  return { ...given, get, must: (flag) => get(flag) as string }
}

/** Returns the user or the existing account that the flags name. */
export async function ownerOf(store: Store, given: ParsedFlags): Promise<string | undefined> {
  const id = given.get('account-id')
  return id === undefined ? given.get('uid') : (await store.accounts.info(id)).id
}
export const newOwner = async (store: Store, given: ParsedFlags): Promise<string> => (await ownerOf(store, given)) as string

/** Lists the stored names of the buckets of the given owner, or else of the given tenant, or else of all buckets. */
export async function selectedBuckets(store: Store, given: ParsedFlags): Promise<string[]> {
  const tenant = given.get('tenant')
  return (await bucketNames(store, await ownerOf(store, given))).filter((name) => !tenant || splitBucketName(name).tenant === tenant)
}
export async function selectedUsers(store: Store, given: ParsedFlags): Promise<string[]> {
  const [id, name, tenant, prefix] = ['account-id', 'account-name', 'tenant', 'path-prefix'].map(given.get)
  const scope = id || name ? (await findAccount(store, { id, name, tenant })).id : undefined
  const uids: string[] = []
  for (const uid of scope ? (await store.users.inScope(scope)).map((user) => user.uid) : await store.users.ls()) {
    if (tenant && tenantOf(uid) !== tenant) continue
    if (prefix === undefined || ((await store.users.find(uid))?.path ?? '/').startsWith(prefix)) uids.push(uid)
  }
  return uids
}
