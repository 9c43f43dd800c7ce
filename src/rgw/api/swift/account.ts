// GET, HEAD and POST of a Swift account, which is a user and the buckets of its owner.

import { compareUtf8, forEachLimit } from '../../../base/mod.ts'
import { ownerOf, plainBucketName } from '../../access/accounts.ts'
import { S3Error } from '../../common/errors.ts'
import { permit } from '../../service/calls/authorize.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { permitAccount } from '../../service/identities/permissions/swift.ts'
import { folderOf } from '../../storage/buckets/index/list.ts'
import type { UserBucket } from '../../storage/buckets/user-buckets.ts'
import { asS3, isOwnAccount, type SwiftCall, type SwiftOperation } from './call.ts'
import { listedTime, timestamp } from './formats.ts'
import { type ListingQuery, listingQuery, listingResponse, pageOf, type Row } from './listing.ts'
import { changedItems, itemChanges, itemHeaders } from './metadata-items.ts'
import { type Usage, usageOf } from './usage.ts'

const CONTAINERS_AT_A_TIME = 8

type Container = UserBucket & Usage

/** An action that needs no existing container is limited to the caller's own account. @throws S3Error AccessDenied. */
export function checkOwnAccount(call: SwiftCall): void {
  if (!isOwnAccount(call, call.account))
    throw new S3Error('AccessDenied', "The account in the path is not the caller's own. Use the X-Storage-Url that came with the token.")
}

async function containersOf({ store, user, signal }: SwiftCall): Promise<Container[]> {
  const found: Container[] = []
  await forEachLimit(await store.buckets.list(ownerOf(user)), CONTAINERS_AT_A_TIME, async (listed) => {
    signal.throwIfAborted()
    const bucket = await store.buckets.find(listed.name)
    found.push({ ...listed, name: plainBucketName(listed.name), ...(bucket ? await usageOf(store, bucket) : { objects: 0, bytes: 0 }) })
  })
  return found.sort((a, b) => compareUtf8(a.name, b.name))
}

function* rowsOf(containers: readonly Container[], query: ListingQuery): Generator<Row> {
  let lastFolder = query.after
  for (const { name, objects, bytes, createdMs } of containers) {
    if (!name.startsWith(query.prefix) || compareUtf8(name, query.after) <= 0) continue
    const folder = folderOf(query, name)
    if (folder === undefined) yield { name, details: { count: objects, bytes, last_modified: listedTime(createdMs) } }
    else if (folder !== lastFolder) {
      lastFolder = folder
      yield { name: folder }
    }
  }
}

export const getAccount: SwiftOperation = async (call) => {
  checkOwnAccount(call)
  permit(asS3(call, 's3:ListAllMyBuckets'), undefined)
  const query = listingQuery(call)
  const containers = await containersOf(call)
  const { quota } = await call.store.usage.quotasOfOwner(ownerOf(call.user))
  const headers = {
    ...itemHeaders(call, 'account', call.user.swiftMetadata),
    ...(quota.maxSize < 0 ? {} : { 'x-account-meta-quota-bytes': quota.maxSize }),
    ...(quota.maxObjects < 0 ? {} : { 'x-account-meta-quota-count': quota.maxObjects }),
    'x-account-container-count': containers.length,
    'x-account-object-count': containers.reduce((sum, { objects }) => sum + objects, 0),
    'x-account-bytes-used': containers.reduce((sum, { bytes }) => sum + bytes, 0),
    'x-timestamp': timestamp(call.user.createdMs),
  }
  if (call.method === 'HEAD') return { status: 204, headers }
  return listingResponse(call, query.format, await pageOf(rowsOf(containers, query), query), headers)
}

export const postAccount: SwiftOperation = async (call) => {
  const caller = { ...call, grant: undefined }
  permitAccount(caller, call.account || call.user.uid)
  const changes = itemChanges(call, 'account')
  await asCaller(caller).updateUser(call.user.uid, (user) => ({ swiftMetadata: changedItems(user.swiftMetadata, changes) }))
  return { status: 204 }
}
