// The paths of the health routes and the admin APIs begin with /minio and /admin, which are also valid bucket names. Such a bucket must not
// answer in the server's place, so at those paths it answers only the account that owns it.

import { unless } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { isRoot, ownerIdOf } from '../../access/principals.ts'
import { isClientError, S3Error } from '../../common/errors.ts'
import type { ParsedRequest } from '../../http/request.ts'
import type { S3Call } from '../calls/call.ts'
import type { Store } from '../store.ts'
import type { Authenticator } from './authenticator.ts'
import { claimedBucket } from './claimed-bucket.ts'

const ADMIN_PREFIXES = ['minio', 'admin']

/** Whether the request's bucket exists, and the sender belongs to the account that owns it. */
export async function isForOwnBucket(store: Store, authenticator: Authenticator, request: ParsedRequest): Promise<boolean> {
  const bucket = await claimedBucket(store, request)
  const sender = bucket && (await unless(authenticator.ofRequest(request), isClientError))
  return sender !== undefined && ownerIdOf(sender.requester) === bucket?.owner
}

/** A bucket belongs to its creator's account, so a user's bucket would answer that account's administrators. @throws S3Error. */
export async function checkSystemName({ store, bucket, access }: S3Call): Promise<void> {
  const name = plainBucketName(bucket)
  if (!ADMIN_PREFIXES.includes(name) || isRoot(access.requester)) return
  // Clients create a bucket to be sure that it exists.
  if (await store.buckets.find(bucket)) return
  const message = `Only a root user can create a bucket named ${name}, because the server's own paths begin with /${name}. Choose another name.`
  throw new S3Error('InvalidBucketName', message, { BucketName: name })
}
