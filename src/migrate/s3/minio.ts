// Reads what MinIO tells only through its admin API.
import { isRefusal, wrongAnswer } from '../../s3/client/mod.ts'
import type { Job, S3Bucket } from './types.ts'

/** @returns undefined if the key may not make this call, or if the server lacks it. */
export function minioAdmin({ signal }: Job, { client, bucket }: S3Bucket, call: string): Promise<Record<string, unknown> | undefined> {
  const request = { method: 'GET', bucket: 'minio', key: `admin/v3/${call}`, query: { bucket }, isAdminCall: true, signal } as const
  const read = async (): Promise<Record<string, unknown>> => {
    const { body } = await client.sendOnce(request)
    try {
      return { ...JSON.parse(body.toString()) }
    } catch (cause) {
      throw wrongAnswer(client.describe(request), 'returned no complete document', { cause })
    }
  }
  return client.retry(read, signal).catch((error: unknown) => (isRefusal(error) ? undefined : Promise.reject(error)))
}

/** Returns the size limit of a bucket, if it has one. */
export async function minioQuota(job: Job, source: S3Bucket): Promise<number | undefined> {
  const answer = await minioAdmin(job, source, 'get-bucket-quota')
  if (!answer) job.report.note("MinIO's bucket quotas are copied only if the key may read them")
  return [answer?.['size'], answer?.['quota']].find((size): size is number => Number.isSafeInteger(size) && (size as number) > 0)
}
