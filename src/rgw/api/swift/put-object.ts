// PUT of a Swift object, implemented with S3's PutObject.

import { S3Error } from '../../common/errors.ts'
import { httpTime, type S3Response, unquoted } from '../../http/response.ts'
import type { Metadata } from '../../storage/buckets/layout.ts'
import { archiveCurrent } from './archive.ts'
import { bodyOf, bounded } from './bodies.ts'
import type { Fields, SwiftCall, SwiftOperation } from './call.ts'
import type { Content } from './content.ts'
import { metadataOf } from './metadata.ts'
import { putBody, versionHeader, type Written } from './write.ts'

/** This archives the object that the commit replaces. Another client may have written it while the body was arriving. */
const put = (call: SwiftCall, metadata: Metadata, headers: Fields): Promise<Written> =>
  putBody(call, metadata, headers, () => archiveCurrent(call))

/** Writes bytes that are not the request's body. */
export const putContent = (call: SwiftCall, metadata: Metadata, { size, read }: Content, headers: Fields = {}): Promise<Written> =>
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

export const created = ({ store }: SwiftCall, written: Written, headers: Fields = {}): S3Response => ({
  status: 201,
  headers: { ...headers, ...versionHeader(written), etag: written.etag, 'last-modified': httpTime(store.context.env.clock.now()) },
})

export const putObject: SwiftOperation = async (call) => {
  const max = call.options.get('rgw_max_put_size_bytes')
  const isChunked = call.headers.has('transfer-encoding')
  const [body, length] = isChunked ? [bounded(call.body, max), String(max)] : [call.body, call.headers.get('content-length')]
  return created(call, await put({ ...call, body }, metadataOf(call), { 'content-length': length, 'content-md5': announcedMd5(call) }))
}
