// Writes one version to a remote S3 server, with the original's part sizes, so that it gets the same ETag.
import { createHash, hash } from 'node:crypto'
import { isInterruption, logFailure, processLog } from '../../base/mod.ts'
import { type Lock, REDIRECT, standardHeaders } from '../../rgw/for-migration.ts'
import { evenPartSizes, type S3Request, sendParts, textIn } from '../../s3/client/mod.ts'
import { parseTrustedXml } from '../../s3/xml/mod.ts'
import { unquoted } from './listing.ts'
import { type BucketReader, SSE } from './reader.ts'
import type { Description, Job, S3Bucket, Version } from './types.ts'

/** Returns the parts of a request that send a document. Several operations require its MD5. */
export const withDocument = (body: string): Pick<S3Request, 'body' | 'headers'> => ({
  body,
  headers: { 'content-md5': hash('md5', body, 'base64') },
})

/** S3 refuses a retention that has ended. */
export const activeLock = (lock: Lock | undefined, nowMs: number): Lock =>
  (lock?.retainUntilMs ?? 0) > nowMs ? (lock as Lock) : { legalHold: lock?.legalHold ?? false }

function headersOf({ headers, tags, lock }: Description, nowMs: number): Record<string, string> {
  const isKept = (name: string): boolean => name in standardHeaders || name.startsWith('x-amz-meta-') || name === REDIRECT
  const kept = Object.fromEntries(Object.entries(headers).filter(([name]) => isKept(name)))
  if (tags.length > 0)
    kept['x-amz-tagging'] = tags.map(({ name, value }) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`).join('&')
  // The name of a key in this cluster means nothing to the target.
  if (headers[SSE]) kept[SSE] = 'AES256'
  const { mode, retainUntilMs, legalHold } = activeLock(lock, nowMs)
  if (mode) kept['x-amz-object-lock-mode'] = mode
  if (retainUntilMs) kept['x-amz-object-lock-retain-until-date'] = new Date(retainUntilMs).toISOString()
  if (legalHold) kept['x-amz-object-lock-legal-hold'] = 'ON'
  return kept
}

/** The ID and the ETag that the target has given a version. */
export interface Assigned {
  readonly targetId: string
  readonly targetEtag: string
}

interface Upload {
  readonly job: Job
  readonly source: BucketReader
  readonly target: S3Bucket
  readonly version: Version
  readonly description: Description
  /** Is awaited before a multipart upload receives data. */
  onUploadId(uploadId: string): Promise<void>
  /** Runs the request that creates the version, and repeats it if that is safe. */
  create(sendOnce: () => Promise<Assigned>): Promise<Assigned>
}

/** Returns a PUT of bytes [from, to) with their MD5, so that the target refuses damaged data. Unless it is the ETag, the bytes are read twice. */
async function putOfRange(upload: Upload, from: number, to: number, request: Pick<S3Request, 'query' | 'headers'>): Promise<S3Request> {
  const { job, source, target, version, description } = upload
  const md5 = createHash('md5')
  const isKnown = description.isEtagOfData && !description.parts && to - from === version.size
  if (!isKnown) for await (const chunk of source.read(version, from, to, { isPaced: false })) md5.update(chunk)
  const headers = { ...request.headers, 'content-md5': (isKnown ? Buffer.from(version.etag, 'hex') : md5.digest()).toString('base64') }
  const body = { length: to - from, open: () => source.read(version, from, to) }
  return { ...request, method: 'PUT', bucket: target.bucket, key: version.key, headers, body, signal: job.signal }
}

export async function uploadVersion(upload: Upload): Promise<Assigned> {
  const { job, target, version, description } = upload
  const { client, bucket } = target
  const { key, size } = version
  const headers = headersOf(description, job.env.clock.now())
  const sizes = description.parts?.map((part) => part.size) ?? evenPartSizes(size)
  if (!sizes) {
    const request = await putOfRange(upload, 0, size, { headers })
    return upload.create(async () => {
      const { headers: answer } = await client.sendOnce(request)
      return { targetId: answer['x-amz-version-id'] || 'null', targetEtag: unquoted(answer['etag']) }
    })
  }
  const common = { bucket, key, signal: job.signal }
  const begun = await client.document('InitiateMultipartUploadResult', { ...common, method: 'POST', query: { uploads: '' }, headers })
  const uploadId = textIn(begun, 'UploadId')
  try {
    await upload.onUploadId(uploadId)
    const body = await sendParts(sizes, async (partNumber, from, to) =>
      client.send(await putOfRange(upload, from, to, { query: { uploadId, partNumber } })),
    )
    return await upload.create(async () => {
      const done = await client.sendOnce({ ...common, method: 'POST', query: { uploadId }, body })
      const result = parseTrustedXml(Buffer.from(done.body.toString().trimStart()), 'CompleteMultipartUploadResult')
      return { targetId: done.headers['x-amz-version-id'] || 'null', targetEtag: unquoted(textIn(result, 'ETag')) }
    })
  } catch (error) {
    // If this fails too, the next run finds the upload in the ledger.
    if (!job.signal.aborted)
      await client
        .send({ ...common, method: 'DELETE', query: { uploadId } })
        .catch(logFailure(processLog, 'cannot abort a multipart upload', isInterruption))
    throw error
  }
}
