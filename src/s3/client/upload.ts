// Uploads one version of an object. A multipart object is sent in its original parts, so that it keeps its ETag.
import { isInterruption, logFailure, processLog } from '../../base/mod.ts'
import { xmlDocument } from '../xml/mod.ts'
import { parseDocument } from './answers.ts'
import type { S3Client } from './client.ts'
import { type SentData, type SentPart, sentDataOf } from './confirm.ts'
import { ignoring, textIn, wrongAnswer } from './errors.ts'
import type { HeaderValues, S3Request, S3Response } from './types.ts'

const PUT_BYTES_MAX = 5 * 2 ** 30
/** With parts of this size, S3's largest object has fewer than 10,000 parts. */
const PART_BYTES = 2 ** 30
const BEGUN = 'InitiateMultipartUploadResult'

/** The request that makes a version visible: its only PUT, or the POST that completes its multipart upload. */
export interface CreatingRequest extends S3Request {
  readonly method: 'PUT' | 'POST'
}

interface VersionUpload<Result> {
  /** The bucket, the key and the signal, and the headers that all requests carry. */
  readonly target: Pick<S3Request, 'bucket' | 'key' | 'headers' | 'signal'>
  /** The version's metadata. */
  readonly headers: HeaderValues
  readonly size: number
  /** The sizes of the original's parts, if it has parts. */
  readonly partSizes: readonly number[] | undefined
  /** Returns the bytes [from, to), and the headers with their checksum. For a copy, it returns only the headers that name them. */
  payload(from: number, to: number): Promise<Pick<S3Request, 'body' | 'headers'>>
  /** Is awaited before a multipart upload receives data. */
  onUploadId?(uploadId: string): Promise<void>
  /** Receives the headers of the responses to the upload's beginning and to a part. It may throw to abort the upload. */
  checkPart?(begun: HeaderValues, part: HeaderValues): void
  /**
   * Sends the request. A repetition could create a second version, so the caller decides about retries.
   * @param sent is for `confirmUpload`, and is valid if each payload has a Content-MD5.
   */
  create(request: CreatingRequest, sent: SentData): Promise<Result>
}

/** PutObject returns the ETag in a header, and CompleteMultipartUpload in a document. */
export const etagIn = ({ headers, body }: S3Response<Buffer>): string | undefined =>
  body.length === 0 ? headers['etag'] : parseDocument(Buffer.from(body.toString().trimStart()))?.one('ETag')?.text

const partOf = (size: number, headers: HeaderValues = {}): SentPart => ({
  size,
  md5: Buffer.from(headers['content-md5'] ?? '', 'base64').toString('hex'),
})

/** Returns the sizes of the parts for an object that has none of its own, or undefined if one PUT can carry it. */
export function evenPartSizes(size: number): number[] | undefined {
  if (size <= PUT_BYTES_MAX) return undefined
  return Array.from({ length: Math.ceil(size / PART_BYTES) }, (_, n) => Math.min(PART_BYTES, size - n * PART_BYTES))
}

/** A failed multipart upload is aborted, unless the signal has ended it. @returns the result of `create`. */
export async function sendVersion<Result>(client: S3Client, upload: VersionUpload<Result>): Promise<Result> {
  const { target } = upload
  const withHeaders = (headers: HeaderValues | undefined) => ({ ...target, headers: { ...target.headers, ...headers } })
  const sizes = upload.partSizes ?? evenPartSizes(upload.size)
  if (!sizes) {
    const { body = '', headers } = await upload.payload(0, upload.size)
    const sent = sentDataOf([partOf(upload.size, headers)], false)
    return upload.create({ ...withHeaders({ ...upload.headers, ...headers }), method: 'PUT', body }, sent)
  }
  const begun = await beginUpload(client, { ...withHeaders(upload.headers), method: 'POST', query: { uploads: '' } })
  const { uploadId } = begun
  try {
    await upload.onUploadId?.(uploadId)
    const Part: { PartNumber: number; ETag: string }[] = []
    const parts: SentPart[] = []
    let from = 0
    for (const size of sizes) {
      const PartNumber = Part.length + 1
      const { body = '', headers } = await upload.payload(from, from + size)
      const stored = await client.send({ ...withHeaders(headers), method: 'PUT', query: { uploadId, partNumber: `${PartNumber}` }, body })
      upload.checkPart?.(begun.headers, stored.headers)
      Part.push({ PartNumber, ETag: stored.headers['etag'] ?? parseDocument(stored.body)?.one('ETag')?.text ?? '' })
      parts.push(partOf(size, headers))
      from += size
    }
    const body = xmlDocument('CompleteMultipartUpload', { Part })
    return await upload.create({ ...target, method: 'POST', query: { uploadId }, body }, sentDataOf(parts, true))
  } catch (error) {
    // If this fails too, the parts remain until a lifecycle rule or the caller removes them.
    if (!target.signal?.aborted)
      await client
        .send({ ...target, method: 'DELETE', query: { uploadId } })
        .catch(ignoring('NoSuchUpload'))
        .catch(logFailure(processLog, 'cannot abort a multipart upload', isInterruption))
    throw error
  }
}

function beginUpload(client: S3Client, request: S3Request): Promise<{ uploadId: string; headers: HeaderValues }> {
  return client.retry(async () => {
    const { headers, body } = await client.sendOnce(request)
    const result = parseDocument(body)
    if (result?.name !== BEGUN) throw wrongAnswer(client.describe(request), `did not return a complete ${BEGUN}`)
    return { uploadId: textIn(result, 'UploadId'), headers }
  }, request.signal)
}
