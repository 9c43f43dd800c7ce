// MinIO's paths: distinguishes its admin API from requests for a bucket named minio, and recognises requests to watch events. This is the
// only file of the folder that a gateway loads at startup.
import { bucketOfHost, claimsSignature, type ParsedRequest, type Query } from '../../http/request.ts'
import type { Authenticator, AuthenticatorOptions } from '../../service/callers/authenticator.ts'
import { isForOwnBucket } from '../../service/callers/system-routes.ts'

export const mayBeForMinioAdmin = ({ bucket, key }: ParsedRequest): boolean => bucket === 'minio' && /^(admin|kms)\/v\d\//.test(key)

/** Whether the sender is MinIO's Go library for the admin API, which mc uses. */
export const isFromMadmin = (headers: ParsedRequest['headers']): boolean => /\bmadmin-go\//.test(headers.get('user-agent') ?? '')

/** The owner of a bucket named minio can reach all its objects. Admin clients name themselves, or sign without a region. */
export async function isForMinioAdmin(
  { store, domains }: AuthenticatorOptions,
  authenticator: Authenticator,
  request: ParsedRequest,
): Promise<boolean> {
  const { headers } = request
  if (bucketOfHost(headers.get('host') ?? '', domains) !== undefined) return false
  if (isFromMadmin(headers) || (headers.get('authorization') ?? '').includes('//s3/aws4_request')) return true
  return !(await isForOwnBucket(store, authenticator, request))
}

/** A Prometheus that still asks for MinIO's metrics must not get an object of a bucket named minio, which any user can create. */
export const isForMinioMetrics = (request: ParsedRequest): boolean =>
  request.bucket === 'minio' &&
  /^\/minio\/(?:v2\/metrics|metrics\/v3|prometheus\/metrics)(?:\/|$)/.test(request.rawPath) &&
  request.method === 'GET' &&
  !claimsSignature(request)

export const isWatch = (method: string, key: string, query: Query): boolean => key === '' && method === 'GET' && query.has('events')
