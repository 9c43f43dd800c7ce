// Asks a server how much a bucket holds, which reveals objects that its listing omits. Garage, SeaweedFS and AWS tell that only through
// other services, with other credentials.
import { RemoteS3Error, S3Outage } from '../../s3/client/mod.ts'
import { minioAdmin } from './minio.ts'
import type { BucketReader } from './reader.ts'
import type { Job } from './types.ts'

/** What a listing has shown. */
export interface Listed {
  keys: number
  /** Without delete markers. */
  versions: number
  markers: number
}

/** Returns the number of versions that radosgw or Sepiola counts in a bucket, or NaN. It includes the parts of incomplete uploads. */
export async function countedVersions({ signal }: Job, reader: BucketReader): Promise<number> {
  if (reader.server !== undefined) return Number.NaN
  const request = { method: 'HEAD', bucket: reader.bucket, query: { 'read-stats': 'true' }, signal } as const
  const ask = (): Promise<number | undefined> =>
    reader.client.sendOnce(request).then(
      ({ headers }) => Number(headers['x-rgw-object-count']),
      (error: unknown) => (error instanceof RemoteS3Error || error instanceof S3Outage ? undefined : Promise.reject(error)),
    )
  // A server that refuses the parameter cannot name the error in its response to a HEAD, so the probe rules out an outage.
  return (await ask()) ?? (await reader.probe().then(ask)) ?? Number.NaN
}

/** Returns how a server's totals exceed its listing of a whole bucket, if they do. */
export async function excessOf(job: Job, reader: BucketReader, listed: Listed): Promise<string | undefined> {
  if (reader.server !== 'MinIO') {
    const count = await countedVersions(job, reader)
    return count > listed.versions ? `counts ${count} versions in this bucket, but lists ${listed.versions}` : undefined
  }
  type Usage = { lastUpdate?: unknown; bucketsUsageInfo?: Record<string, { objectsCount?: unknown } | null> | null }
  const usage: Usage | undefined = await minioAdmin(job, reader, 'datausageinfo')
  const count = Number(usage?.bucketsUsageInfo?.[reader.bucket]?.objectsCount)
  if (!(count > listed.keys)) return undefined
  return `counted ${count} keys in this bucket at ${String(usage?.lastUpdate).slice(0, 19)}Z, but lists ${listed.keys}`
}
