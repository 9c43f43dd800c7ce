// PutObject: PUT /bucket/key

import { EMPTY_BYTES } from '../../../base/mod.ts'
import { checksumHeader } from '../../common/checksum/mod.ts'
import { quoted } from '../../http/response.ts'
import { openUpload } from '../../http/verified-body.ts'
import { announce } from '../calls/announce.ts'
import { ownBucket } from '../calls/authorize.ts'
import { type Operation, refuseHeaders } from '../calls/call.ts'
import { journalOf } from '../calls/journal.ts'
import { newVersionHeaders } from '../calls/version-ids.ts'
import { newCrypt, writtenCryptHeaders } from './encryption.ts'
import { expirationHeader } from './expiration.ts'
import { metadataOf } from './metadata.ts'
import { newObject } from './new-object.ts'
import { writeCondition } from './preconditions.ts'

export const putObject: Operation = async (call) => {
  const { store, headers, signal } = call
  refuseHeaders(headers, { locks: true })
  const metadata = call.metadata ?? metadataOf(headers)
  const maxBytes = call.options.get('rgw_max_put_size_bytes')
  using upload = openUpload(call.body, headers, call.verified, { maxBytes, digests: store.context.env.digests })
  const bucket = await ownBucket(call)
  const condition = writeCondition(call, bucket)
  const { owner, acl, lock, placement } = await newObject(call, bucket, metadata)
  const crypt = await newCrypt(call, bucket)
  if (condition) {
    // A precondition that already fails is rejected before the body is transferred. The write checks it again atomically.
    const current = await store.objects.peek(bucket, call.key, signal)
    condition(current)
  }
  const beforeCommit = journalOf(call, bucket, 'REST.PUT.OBJECT')
  const head = await store.objects.put(bucket, call.key, upload, {
    metadata,
    owner,
    acl,
    lock,
    placement,
    crypt,
    condition,
    beforeCommit,
    signal,
  })
  await announce(call, bucket, call.method === 'POST' ? 'ObjectCreated:Post' : 'ObjectCreated:Put', head)
  const checksum = upload.digest().checksum
  return {
    status: 200,
    objectBytes: head.size,
    headers: {
      etag: quoted(head.etag),
      ...newVersionHeaders(head.versionId),
      ...writtenCryptHeaders(head.crypt, call),
      ...expirationHeader(bucket, call.key, head),
      ...(checksum ? { [checksumHeader(checksum.algorithm)]: checksum.value, 'x-amz-checksum-type': checksum.type } : {}),
    },
    body: EMPTY_BYTES,
  }
}
