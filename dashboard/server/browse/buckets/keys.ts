// Operations on S3 objects: details, downloads, uploads and the deletion of a whole folder.
import { isInterruption, logFailure, processLog } from '../../../../src/base/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/rgw/http/xml/mod.ts'
import type { KeyDetails, Pair } from '../../../contract/browse.ts'
import { HttpError } from '../../http/route.ts'
import { field, type SendS3 } from '../../s3/gateways.ts'
import type { S3Target } from '../../s3/signature.ts'
import { WRITE_MS } from '../../timeouts.ts'
import type { Content } from '../download.ts'
import type { Upload } from '../upload.ts'
import { keysBelow } from './listings.ts'

const PART_BYTES_MIN = 8 << 20
const PARTS_MAX = 10_000
const METADATA =
  /^(cache-control|expires|content-(disposition|encoding|language)|x-amz-(meta-|storage-class|server-side-|object-lock-|expiration|restore|website-))/

/** Decodes a non-ASCII header value. User metadata is an RFC 2047 encoded word; other headers are raw bytes. */
function headerText(value: string): string {
  const word = /^=\?UTF-8\?B\?([^?]*)\?=$/.exec(value)?.[1]
  return (word ? Buffer.from(word, 'base64') : Buffer.from(value, 'latin1')).toString()
}

export async function keyDetails(ask: SendS3, target: S3Target): Promise<KeyDetails> {
  const { headers } = await ask({ method: 'HEAD', ...target }).catch(async (error: HttpError) => {
    // A HEAD response has no error body, so a GET fetches the cause.
    if (error.status < 500) await ask({ method: 'GET', ...target, headers: { range: 'bytes=0-0' } })
    throw error
  })
  const tagging = headers['x-amz-tagging-count'] && (await ask({ method: 'GET', ...target, query: { tagging: '' } }))
  const tags = tagging ? parseTrustedXml(tagging.body, 'Tagging').must('TagSet').all('Tag') : []
  return {
    size: Number(headers['content-length']),
    modifiedMs: Date.parse(headers['last-modified'] ?? ''),
    type: headerText(headers['content-type'] ?? ''),
    etag: headers.etag ?? '',
    metadata: Object.entries(headers).flatMap(([name, value]): Pair[] => (METADATA.test(name) ? [[name, headerText(String(value))]] : [])),
    tags: tags.map((tag) => [field(tag, 'Key'), field(tag, 'Value')]),
  }
}

/** Reads each piece with a separate request, so that a download survives a gateway failure or a paused browser. */
export async function keyContent(ask: SendS3, target: S3Target & { key: string }): Promise<Content> {
  const { headers } = await ask({ method: 'HEAD', ...target })
  const etag = headers.etag ?? ''
  return {
    name: target.key,
    size: Number(headers['content-length']),
    etag,
    read: async (offset, length) =>
      (
        await ask({
          method: 'GET',
          ...target,
          waitMs: WRITE_MS,
          headers: { 'if-match': etag, range: `bytes=${offset}-${offset + length - 1}` },
        })
      ).body,
  }
}

/** @param askAfterwards sends requests that are not cancelled with the upload's own request. */
export async function putKey(ask: SendS3, askAfterwards: SendS3, target: S3Target, type: string, upload: Upload): Promise<void> {
  const condition = upload.mayReplace ? undefined : { 'if-none-match': '*' }
  const typed = { 'content-type': type }
  const partBytes = Math.max(PART_BYTES_MIN, Math.ceil(upload.size / PARTS_MAX))
  if (upload.size <= partBytes) {
    for await (const body of upload.pieces(partBytes)) await ask({ method: 'PUT', ...target, headers: { ...typed, ...condition }, body })
    return
  }
  // Must not be cancelled: without the upload ID, the multipart upload could not be aborted.
  const begun = await askAfterwards({ method: 'POST', ...target, query: { uploads: '' }, headers: typed })
  const query = { uploadId: field(parseTrustedXml(begun.body, 'InitiateMultipartUploadResult'), 'UploadId') }
  try {
    const parts = []
    for await (const body of upload.pieces(partBytes)) {
      const partNumber: string = String(parts.length + 1)
      const { headers } = await ask({ method: 'PUT', ...target, query: { ...query, partNumber }, body })
      parts.push({ PartNumber: partNumber, ETag: headers.etag })
    }
    await ask({ method: 'POST', ...target, query, headers: condition, body: xmlDocument('CompleteMultipartUpload', { Part: parts }) })
  } catch (error) {
    // Report the original error, not a failure of the cleanup.
    askAfterwards({ method: 'DELETE', ...target, query }).catch(
      logFailure(processLog, 'cannot abort a failed multipart upload', isInterruption),
    )
    throw error
  }
}

export async function removeFolder(ask: SendS3, bucket: string, prefix: string): Promise<void> {
  if (!prefix.endsWith('/'))
    throw new HttpError(400, `invalid folder '${prefix}': it must end with a slash, or it would match every key with that prefix`)
  for (let cursor: string | undefined = ''; cursor !== undefined; ) {
    const { keys, next } = await keysBelow(ask, bucket, prefix, cursor)
    cursor = next
    if (keys.length === 0) continue
    const body = xmlDocument('Delete', { Quiet: true, Object: keys.map((Key) => ({ Key })) })
    const [refused] = parseTrustedXml((await ask({ method: 'POST', bucket, query: { delete: '' }, body })).body, 'DeleteResult').all(
      'Error',
    )
    if (refused) throw new HttpError(409, `cannot delete ${field(refused, 'Key')}: ${field(refused, 'Message')}`)
  }
}
