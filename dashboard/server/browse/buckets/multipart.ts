// Multipart uploads: their steps, which the browser can request one by one, and a whole upload, which is aborted if it fails or is cancelled.
import { isInterruption, logFailure, processLog } from '../../../../src/base/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import type { S3Request, S3Target, SendS3 } from '../../s3/gateways.ts'

export interface Senders {
  readonly ask: SendS3
  /** Sends requests that are not cancelled with the browser's own request. */
  readonly askAfterwards: SendS3
}
export interface NewObject {
  readonly target: S3Target
  readonly headers: Readonly<Record<string, string>>
  readonly mayReplace: boolean
}
export interface BegunUpload {
  readonly target: S3Target
  readonly uploadId: string
}
/** A part has a body, or the headers that name the range to copy. */
export type Part = Pick<S3Request, 'body' | 'headers' | 'waitMs'>

export const conditionOf = (mayReplace: boolean) => (mayReplace ? undefined : { 'if-none-match': '*' })

/** @returns the upload's ID. */
export async function beginUpload(ask: SendS3, target: S3Target, headers: NewObject['headers']): Promise<string> {
  const { body } = await ask({ method: 'POST', ...target, query: { uploads: '' }, headers })
  return textIn(parseTrustedXml(body, 'InitiateMultipartUploadResult'), 'UploadId')
}

/** @param index starts at 0. @returns the part's ETag. */
export async function putPart(ask: SendS3, { target, uploadId }: BegunUpload, index: number, part: Part): Promise<string> {
  const answer = await ask({ method: 'PUT', ...target, query: { uploadId, partNumber: String(index + 1) }, ...part })
  return answer.headers.etag ?? textIn(parseTrustedXml(answer.body, 'CopyPartResult'), 'ETag')
}

export async function completeUpload(
  ask: SendS3,
  { target, uploadId }: BegunUpload,
  etags: readonly string[],
  mayReplace: boolean,
): Promise<void> {
  const body = xmlDocument('CompleteMultipartUpload', { Part: etags.map((ETag, index) => ({ PartNumber: index + 1, ETag })) })
  await ask({ method: 'POST', ...target, query: { uploadId }, headers: conditionOf(mayReplace), body })
}

export async function abortUpload(ask: SendS3, { target, uploadId }: BegunUpload): Promise<void> {
  await ask({ method: 'DELETE', ...target, query: { uploadId } })
}

export async function putInParts(
  { ask, askAfterwards }: Senders,
  { target, headers, mayReplace }: NewObject,
  parts: Iterable<Part> | AsyncIterable<Part>,
): Promise<void> {
  // Must not be cancelled: without the upload ID, the multipart upload could not be aborted.
  const upload = { target, uploadId: await beginUpload(askAfterwards, target, headers) }
  try {
    const etags: string[] = []
    for await (const part of parts) etags.push(await putPart(ask, upload, etags.length, part))
    await completeUpload(ask, upload, etags, mayReplace)
  } catch (error) {
    // Report the original error, not a failure of the cleanup.
    abortUpload(askAfterwards, upload).catch(logFailure(processLog, 'cannot abort a failed multipart upload', isInterruption))
    throw error
  }
}
