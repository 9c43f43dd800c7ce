// Swift paths: distinguishes Swift requests from requests for S3 buckets named swift, auth and info. This is the only file of the folder
// that a gateway loads at startup.
import { isAccountId, type Owner, tenantOf } from '../../access/accounts.ts'
import { bucketOfHost, type ParsedRequest } from '../../http/request.ts'
import type { Store } from '../../service/store.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import { isUid } from '../../storage/identities/users.ts'

/** An account, a container or an object; '' for each part that is left out. */
export interface Place {
  /** The ID of a user or of an account. */
  readonly account: string
  readonly container: string
  readonly object: string
}

export type AccountOwner = Pick<Owner, 'id' | 'tenant'>

/** Returns the owner of the containers in a Swift account. The users of one S3 account have the same containers. */
export async function ownerOfAccount({ users, requesters, accounts }: Store, account: string): Promise<AccountOwner> {
  const user = isUid(account) ? await users.byUid(account) : undefined
  if (user) return ownerFor(user, await requesters.ofUser(user))
  const named = isAccountId(account) ? await accounts.brief(account) : undefined
  return { id: account, tenant: named?.tenant ?? tenantOf(account) }
}

export function targetOf({ bucket, key }: ParsedRequest): Place | 'auth' | 'info' | undefined {
  if (bucket === 'auth') return /^(v?1\.0\/?|v1\/?)?$/.test(key) ? 'auth' : undefined
  if (bucket === 'info') return key === '' ? 'info' : undefined
  if (key === 'info') return 'info'
  const [whole, account = '', container = '', object = ''] = /^v1(?:\/AUTH_([^/]+))?(?:\/|\/([^/]+)(?:\/(.*))?)?$/s.exec(key) ?? []
  return whole === undefined ? undefined : { account, container, object }
}

export const mayBeForSwift = ({ bucket }: ParsedRequest): boolean => bucket === 'swift' || bucket === 'auth' || bucket === 'info'

const credentials = ['x-auth-token', 'x-storage-token', 'x-auth-user', 'x-storage-user']

/** Whether a request is for Swift, judged by its credentials. Without any, it is for an S3 bucket only if Swift has no answer to it. */
export async function isForSwift(request: ParsedRequest, domains: readonly string[], store: Store): Promise<boolean> {
  const { method, headers, query } = request
  // This is narrower than `claimsSignature`, because a Swift request may carry an Authorization header for a proxy.
  if (headers.get('authorization')?.startsWith('AWS') || query.some(([name]) => /^(x-amz-)?signature$/i.test(name))) return false
  const target = targetOf(request)
  if (target === undefined || bucketOfHost(headers.get('host') ?? '', domains) !== undefined) return false
  if (credentials.some((name) => headers.has(name)) || query.some(([name]) => name === 'temp_url_sig')) return true
  if (typeof target === 'string') return method === 'GET' && query.length === 0
  return target.account !== '' || !(await store.buckets.find(request.bucket))
}
