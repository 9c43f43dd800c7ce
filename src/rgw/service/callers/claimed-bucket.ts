// The bucket that a request names, before its sender is authenticated. CORS rules and the access log also apply to preflights and to
// refused requests. The name is resolved in the tenant of the access key that the request claims, which grants nothing.

import { unless } from '../../../base/mod.ts'
import { isContainerName } from '../../common/bucket-names.ts'
import { isClientError } from '../../common/errors.ts'
import type { ParsedRequest } from '../../http/request.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { isTokenOf } from '../../storage/identities/sessions.ts'
import type { Store } from '../store.ts'
import { holderOf, tokenOf } from './key-holder.ts'

type FormFields = ReadonlyMap<string, string>

/** An access key can contain slashes, so the scope is cut from the end. */
const keyOfCredential = (credential: string | undefined): string | undefined => credential?.split('/').slice(0, -4).join('/')

/** Looks for the key in the same order as authentication does, so that both find the same one. */
function keyOfRequest({ headers, query }: ParsedRequest): string | undefined {
  const authorization = headers.get('authorization')
  if (authorization?.startsWith('AWS ')) return authorization.slice('AWS '.length, authorization.lastIndexOf(':')).trim()
  if (authorization !== undefined) return keyOfCredential(/[\s,]Credential=([^,]*)/.exec(authorization)?.[1])
  const ofVersion2 = query.find(([name]) => name === 'AWSAccessKeyId')?.[1]
  return ofVersion2 ?? keyOfCredential(query.find(([name]) => name.toLowerCase() === 'x-amz-credential')?.[1])
}

/** Returns '' for a request without a known key. @param form the fields of a form upload, which alone carry its signature. */
export async function claimedTenant(store: Store, request: ParsedRequest, form?: FormFields): Promise<string> {
  const accessKey = form ? (keyOfCredential(form.get('x-amz-credential')) ?? form.get('awsaccesskeyid')) : keyOfRequest(request)
  if (!accessKey) return ''
  const token = form ? form.get('x-amz-security-token') : tokenOf(request)
  if (token !== undefined && isTokenOf(token, accessKey))
    return (await unless(holderOf(store, accessKey, token), isClientError))?.requester.owner?.tenant ?? ''
  const user = await store.users.byAccessKey(accessKey)
  return (user && (await store.requesters.ofUser(user)).owner?.tenant) ?? ''
}

/** Returns the request's bucket as a sender in `tenant` sees it, or undefined if it does not exist or its name is invalid. */
export const bucketIn = async ({ buckets }: Store, { bucket }: ParsedRequest, tenant: string): Promise<Bucket | undefined> =>
  isContainerName(bucket) ? buckets.find(await buckets.resolve(bucket, tenant)) : undefined

export const claimedBucket = async (store: Store, request: ParsedRequest, form?: FormFields): Promise<Bucket | undefined> =>
  request.bucket === '' ? undefined : bucketIn(store, request, await claimedTenant(store, request, form))
