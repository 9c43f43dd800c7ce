// Writes one version to a remote S3 server, with the original's part sizes, so that it gets the same ETag.
import { createHash, hash } from 'node:crypto'
import { type Lock, REDIRECT, standardHeaders } from '../../rgw/for-migration.ts'
import { type CreatingRequest, etagIn, type S3Client, type S3Request, type SentData, sendVersion, unquoted } from '../../s3/client/mod.ts'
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
  /** Runs the request that creates the version, repeats it if that is safe, and confirms the result. */
  create(sendOnce: () => Promise<Assigned>, sent: SentData): Promise<Assigned>
}

/** Returns the bytes [from, to) with their MD5, so that the target refuses damaged data. Unless it is the ETag, the bytes are read twice. */
async function payloadOf({ source, version, description }: Upload, from: number, to: number): Promise<Pick<S3Request, 'body' | 'headers'>> {
  const md5 = createHash('md5')
  const isKnown = description.isEtagOfData && !description.parts && to - from === version.size
  if (!isKnown) for await (const chunk of source.read(version, from, to, { isPaced: false })) md5.update(chunk)
  return {
    headers: { 'content-md5': (isKnown ? Buffer.from(version.etag, 'hex') : md5.digest()).toString('base64') },
    body: { length: to - from, open: () => source.read(version, from, to) },
  }
}

async function createOnce(client: S3Client, request: CreatingRequest): Promise<Assigned> {
  const response = await client.sendOnce(request)
  return { targetId: response.headers['x-amz-version-id'] || 'null', targetEtag: unquoted(etagIn(response)) }
}

/** If a failed multipart upload cannot be aborted, the next run finds it in the ledger. */
export function uploadVersion(upload: Upload): Promise<Assigned> {
  const { job, target, version, description } = upload
  return sendVersion(target.client, {
    target: { bucket: target.bucket, key: version.key, signal: job.signal },
    headers: headersOf(description, job.env.clock.now()),
    size: version.size,
    partSizes: description.parts?.map((part) => part.size),
    payload: (from, to) => payloadOf(upload, from, to),
    onUploadId: (uploadId) => upload.onUploadId(uploadId),
    create: (request, sent) => upload.create(() => createOnce(target.client, request), sent),
  })
}
