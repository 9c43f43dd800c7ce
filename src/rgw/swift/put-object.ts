// PUT of a Swift object, implemented with S3's PutObject.

import { ownerIdOf } from '../access/principals.ts'
import { accessOf } from '../bucket/access.ts'
import type { Metadata } from '../bucket/layout.ts'
import { S3Error } from '../common/errors.ts'
import { httpTime, type S3Call, type S3Response, unquoted } from '../s3/operation.ts'
import { putObject as putS3Object } from '../s3/put-object.ts'
import { bodyOf, bounded } from './bodies.ts'
import { asS3, containerOf, type Fields, type SwiftCall, type SwiftOperation } from './call.ts'
import type { Content } from './content.ts'
import { metadataOf } from './metadata.ts'

/** Returns the S3 call that writes the object. In Swift, a container's owner can read all its objects, regardless of who wrote them. */
export async function writingCall(call: SwiftCall, metadata: Metadata, more: Fields = {}): Promise<S3Call> {
  const { owner, ownership } = accessOf(await containerOf(call))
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

/** @returns the ETag. */
async function put(call: SwiftCall, metadata: Metadata, headers: Fields): Promise<string> {
  const answer = await putS3Object(await writingCall(call, metadata, headers))
  return unquoted(String(answer.headers?.['etag']))
}

/** Writes bytes that are not the request's body. @returns their ETag. */
export const putContent = (call: SwiftCall, metadata: Metadata, { size, read }: Content, headers: Fields = {}): Promise<string> =>
  put({ ...call, body: bodyOf(read(0, size)) }, metadata, { ...headers, 'content-length': String(size) })

/** @throws S3Error BadDigest if the request declares a different ETag. */
export function checkEtag({ headers }: SwiftCall, etag: string): void {
  if (unquoted(headers.get('etag') ?? etag).toLowerCase() !== etag) throw new S3Error('BadDigest')
}

/** Converts the declared ETag to S3's Content-MD5. @throws S3Error BadDigest if it is not an MD5 or conflicts with Content-MD5. */
export function announcedMd5({ headers }: SwiftCall): string | undefined {
  const [etag, given] = [headers.get('etag'), headers.get('content-md5')]
  if (!etag) return given
  const md5 = Buffer.from(unquoted(etag), 'hex').toString('base64')
  if (!/^[0-9a-f]{32}$/i.test(unquoted(etag)) || (given ?? md5) !== md5) throw new S3Error('BadDigest')
  return md5
}

export const created = ({ store }: SwiftCall, etag: string, headers: Fields = {}): S3Response => ({
  status: 201,
  headers: { ...headers, etag, 'last-modified': httpTime(store.context.env.clock.now()) },
})

export const putObject: SwiftOperation = async (call) => {
  const max = call.options.get('rgw_max_put_size_bytes')
  const isChunked = call.headers.has('transfer-encoding')
  const [body, length] = isChunked ? [bounded(call.body, max), String(max)] : [call.body, call.headers.get('content-length')]
  return created(call, await put({ ...call, body }, metadataOf(call), { 'content-length': length, 'content-md5': announcedMd5(call) }))
}
