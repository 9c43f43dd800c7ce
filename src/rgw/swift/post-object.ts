// POST of a Swift object, which replaces its metadata. Versions are immutable, so in a versioned bucket the object is copied to a new
// version.
import type { Head, Metadata } from '../bucket/layout.ts'
import { concealing, ownBucket } from '../s3/authorize.ts'
import { cryptHeaders } from '../s3/encryption.ts'
import { announce } from '../s3/notifications.ts'
import type { SwiftCall, SwiftOperation } from './call.ts'
import { open } from './content.ts'
import { copyStored } from './copy-object.ts'
import { contentTypeOf, metadataOf } from './metadata.ts'
import { writingCall } from './put-object.ts'

/** As in Swift, a dynamic large object stays one only if X-Object-Manifest is sent again. */
const replaced = (call: SwiftCall, { metadata }: Head): Metadata =>
  metadataOf(call, {
    contentType: contentTypeOf(metadata),
    tags: metadata?.tags,
    redirect: metadata?.redirect,
    large: metadata?.large?.etag ? metadata.large : null,
  })

export const postObject: SwiftOperation = async (call) => {
  const { buckets, objects, context } = call.store
  // Another gateway may have just enabled versioning.
  buckets.forget(call.container)
  const s3 = await writingCall(call, metadataOf(call))
  const bucket = await ownBucket(s3)
  if (bucket.versioning === '') {
    const change = (head: Head): Head => ({ ...head, metadata: replaced(call, head), mtimeMs: context.env.clock.now() })
    await announce(s3, bucket, 'ObjectCreated:Copy', await concealing(s3, bucket, {}, objects.updateHead(bucket, call.object, change)))
  } else {
    const { head } = await open(call)
    const crypt = { ...cryptHeaders(head.crypt), 'x-amz-server-side-encryption-context': head.crypt?.context || undefined }
    await copyStored(call, head, call, replaced(call, head), {
      ...crypt,
      'if-match': head.etag,
      'x-amz-storage-class': head.storageClass || undefined,
    })
  }
  return { status: 202 }
}
