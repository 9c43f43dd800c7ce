// Writes an object as a multipart upload, which is aborted if it fails or is cancelled.
import { isInterruption, logFailure, processLog } from '../../../../src/base/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import type { S3Request, S3Target, SendS3 } from '../../s3/gateways.ts'

const PART_BYTES_MIN = 8 << 20
const PARTS_MAX = 10_000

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
/** A part has a body, or the headers that name the range to copy. */
export type Part = Pick<S3Request, 'body' | 'headers' | 'waitMs'>

export const partBytesFor = (size: number): number => Math.max(PART_BYTES_MIN, Math.ceil(size / PARTS_MAX))
export const conditionOf = (mayReplace: boolean) => (mayReplace ? undefined : { 'if-none-match': '*' })

export async function putInParts(
  { ask, askAfterwards }: Senders,
  { target, headers, mayReplace }: NewObject,
  parts: Iterable<Part> | AsyncIterable<Part>,
): Promise<void> {
  // Must not be cancelled: without the upload ID, the multipart upload could not be aborted.
  const begun = await askAfterwards({ method: 'POST', ...target, query: { uploads: '' }, headers })
  const query = { uploadId: textIn(parseTrustedXml(begun.body, 'InitiateMultipartUploadResult'), 'UploadId') }
  try {
    const stored = []
    for await (const part of parts) {
      const partNumber: string = String(stored.length + 1)
      const answer = await ask({ method: 'PUT', ...target, query: { ...query, partNumber }, ...part })
      stored.push({ PartNumber: partNumber, ETag: answer.headers.etag ?? textIn(parseTrustedXml(answer.body, 'CopyPartResult'), 'ETag') })
    }
    const body = xmlDocument('CompleteMultipartUpload', { Part: stored })
    await ask({ method: 'POST', ...target, query, headers: conditionOf(mayReplace), body })
  } catch (error) {
    // Report the original error, not a failure of the cleanup.
    askAfterwards({ method: 'DELETE', ...target, query }).catch(
      logFailure(processLog, 'cannot abort a failed multipart upload', isInterruption),
    )
    throw error
  }
}
