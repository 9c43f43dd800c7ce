// MinIO's paths: distinguishes its admin API from requests for a bucket named minio, and recognises requests to watch events. This is the
// only file of the folder that a gateway loads at startup.
import { bucketOfHost, type ParsedRequest, type Query } from '../../http/request.ts'
import { claimedBucket } from '../../service/callers/claimed-bucket.ts'
import type { Store } from '../../service/store.ts'

export const mayBeForMinioAdmin = ({ bucket, key }: ParsedRequest): boolean => bucket === 'minio' && /^(admin|kms)\/v\d\//.test(key)

/** Whether the sender is MinIO's Go library for the admin API, which mc uses. */
export const isFromMadmin = (headers: ParsedRequest['headers']): boolean => /\bmadmin-go\//.test(headers.get('user-agent') ?? '')

/** If a bucket named minio exists, its objects stay accessible. Admin clients name themselves, or sign without a region. */
export async function isForMinioAdmin(request: ParsedRequest, domains: readonly string[], store: Store): Promise<boolean> {
  const { headers } = request
  if (bucketOfHost(headers.get('host') ?? '', domains) !== undefined) return false
  return (
    isFromMadmin(headers) || (headers.get('authorization') ?? '').includes('//s3/aws4_request') || !(await claimedBucket(store, request))
  )
}

export const isWatch = (method: string, key: string, query: Query): boolean => key === '' && method === 'GET' && query.has('events')
