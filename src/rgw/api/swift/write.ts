// Writes and copies of Swift objects.
import { splitBucketName } from '../../access/accounts.ts'
import { ownerIdOf } from '../../access/principals.ts'
import { permit } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { copyObject } from '../../service/objects/copy.ts'
import { cryptHeaders } from '../../service/objects/encryption.ts'
import { putObject, type WrittenObject } from '../../service/objects/put.ts'
import { accessOf } from '../../storage/buckets/access.ts'
import type { Head, Metadata } from '../../storage/buckets/layout.ts'
import { classOf } from '../../storage/buckets/storage-classes.ts'
import { asS3, bucketNameOf, containerOf, encodePath, type Fields, type SwiftCall } from './call.ts'
import { hasCode, SwiftError } from './errors.ts'
import { scheduleExpiry } from './expiry.ts'

const COPY_ATTEMPTS = 10

export interface Written {
  readonly etag: string
  readonly versionId: string | undefined
}

export const pathOf = ({ container, object }: SwiftCall): string => encodePath(`${container}/${object}`)
/** A write does not report the null version. */
const writtenOf = ({ head: { etag, versionId } }: WrittenObject): Written => ({
  etag,
  versionId: versionId === 'null' ? undefined : versionId,
})
export const versionHeader = ({ versionId }: Pick<Written, 'versionId'>): Record<string, string> =>
  versionId === undefined ? {} : { 'x-object-version-id': versionId }

/** Returns the S3 call that writes the object. In Swift, a container's owner can read all its objects, regardless of who wrote them. */
export async function writingCall(call: SwiftCall, metadata: Metadata, more: Fields = {}): Promise<S3Call> {
  const bucket = await containerOf(call)
  const { owner, ownership } = accessOf(bucket)
  // An expiry time is a deferred deletion.
  if (metadata.deleteAtMs) permit(asS3(call, 's3:DeleteObject'), bucket)
  const isGuest = (ownerIdOf(call.requester) ?? owner) !== owner && ownership !== 'BucketOwnerEnforced'
  const headers = {
    ...Object.fromEntries((metadata.user ?? []).map(({ name, value }) => [`x-amz-meta-${name}`, value ?? ''])),
    'x-amz-acl': isGuest ? 'bucket-owner-full-control' : undefined,
    'if-match': call.headers.get('if-match'),
    'if-none-match': call.headers.get('if-none-match'),
    ...more,
  }
  return { ...asS3(call, 's3:PutObject', { headers }), metadata }
}

/** Writes the call's body. @param whenReceived as for S3's `putObject`. */
export async function putBody(call: SwiftCall, metadata: Metadata, headers: Fields, whenReceived?: () => Promise<void>): Promise<Written> {
  const written = await putObject(await writingCall(call, metadata, headers), whenReceived)
  await scheduleExpiry(call, metadata)
  return writtenOf(written)
}

class SourceReplaced extends SwiftError {}

/** Repeats a step that reads a head and then calls `copyStored`, while other clients replace or delete the source in between. */
export async function untilSourceIsStable<T>(step: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await step()
    } catch (error) {
      if (!(error instanceof SourceReplaced) || attempt === COPY_ATTEMPTS) throw error
    }
  }
}

/** Copies an object's stored bytes if its ETag still matches `head`. @throws SwiftError 409 otherwise. */
export async function copyStored(
  source: SwiftCall,
  head: Head,
  target: SwiftCall,
  metadata: Metadata,
  more: Fields = {},
): Promise<Written> {
  // S3 looks for the source in the caller's tenant, unless the name states another.
  const { tenant } = splitBucketName(bucketNameOf(source))
  const qualifier = tenant === (source.requester.owner?.tenant ?? '') ? '' : `${tenant}:`
  const headers = {
    'x-amz-copy-source': qualifier + pathOf(source) + (source.versionId === undefined ? '' : `?versionId=${source.versionId}`),
    'x-amz-copy-source-if-match': head.etag,
    'x-amz-metadata-directive': 'REPLACE',
  }
  const written = await copyObject(await writingCall(target, metadata, { ...headers, ...more })).catch(async (error: unknown) => {
    // The conditions on the target fail with the same codes.
    if (source.versionId !== undefined || !(hasCode(error, 'PreconditionFailed') || hasCode(error, 'NoSuchKey'))) throw error
    const now = await source.store.objects.peek(await containerOf(source), source.object, source.signal)
    throw now?.etag === head.etag
      ? error
      : new SourceReplaced(409, `The object ${pathOf(source)} changed while it was being copied. Try again.`)
  })
  await scheduleExpiry(target, metadata)
  return writtenOf(written)
}

/** The headers that give a copy the encryption and the storage class of its source. */
export const sameStorage = ({ crypt, storageClass }: Head): Fields => ({
  ...cryptHeaders(crypt),
  'x-amz-server-side-encryption-context': crypt?.context || undefined,
  'x-amz-storage-class': classOf({ storageClass }),
})
