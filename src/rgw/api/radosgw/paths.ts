// The paths of radosgw's Admin Operations API: distinguishes its requests from requests for a bucket named admin. This is the only file of
// the folder that a gateway loads at startup.
import type { ParsedRequest } from '../../http/request.ts'

/** The resources that radosgw has, including resources that this gateway refuses. */
const RESOURCE =
  /^(?:user|bucket|usage|account|info|ratelimit|config|log|zone|realm|realm\/period|metadata|metadata\/(?:\w+|bucket\.instance))\/?$/
/** Parameters that mean nothing to S3. */
const parameters = new Set(
  'format uid bucket id name email key list stats subuser access-key account-id max-entries start end remove-all ratelimit-scope'.split(
    ' ',
  ),
)

export const isAdminResource = ({ key }: ParsedRequest): boolean => RESOURCE.test(key)

/** S3 requires this header with Signature Version 4, but clients of the Admin Operations API omit it. */
export const lacksPayloadHash = ({ headers }: ParsedRequest): boolean =>
  !headers.has('x-amz-content-sha256') && headers.get('authorization')?.startsWith('AWS4-') === true

/** Whether a request has a form that no S3 client sends. */
export const isUnlikeS3 = (request: ParsedRequest): boolean =>
  lacksPayloadHash(request) || request.query.some(([name]) => parameters.has(name))

export const mayBeForAdminApi = (request: ParsedRequest): boolean =>
  request.bucket === 'admin' && request.key !== '' && request.method !== 'OPTIONS' && (isAdminResource(request) || isUnlikeS3(request))
