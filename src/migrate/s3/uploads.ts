// Reports the incomplete multipart uploads of a source, which a migration cannot copy.
import { isRefusal, textIn } from '../../s3/client/mod.ts'
import { type BucketReader, documentIn } from './reader.ts'
import type { Job } from './types.ts'

/** Reports as many uploads as one page lists. @returns whether there are any. */
export async function reportUploads(job: Job, source: BucketReader, prefix: string): Promise<boolean> {
  const unreadable = (error: unknown): undefined => {
    if (!isRefusal(error)) throw error
    job.report.note('incomplete multipart uploads are not listed, because the key may not list them')
  }
  const page = documentIn(await source.setting('uploads').catch(unreadable), 'ListMultipartUploadsResult')
  let hasAny = false
  const leave = (name: string, reason: string): void => {
    hasAny = true
    job.report.leave({ kind: 'upload', name, reason })
  }
  for (const upload of page?.all('Upload') ?? []) {
    const [key, uploadId] = [textIn(upload, 'Key'), textIn(upload, 'UploadId')]
    if (!key.startsWith(prefix)) continue
    // MinIO also lists the uploads of other buckets.
    const request = { method: 'GET', bucket: source.bucket, key, query: { uploadId, 'max-parts': '1' }, signal: job.signal } as const
    const isGone = (error: unknown): boolean => isRefusal(error) && error.s3Code === 'NoSuchUpload'
    const isElsewhere = source.server === 'MinIO' && (await source.client.send(request).then(() => false, isGone))
    if (!isElsewhere) leave(`${source.bucket}/${key}`, 'this multipart upload is not complete')
  }
  if (page && textIn(page, 'IsTruncated') === 'true') leave(source.bucket, 'it has further incomplete multipart uploads')
  return hasAny
}
