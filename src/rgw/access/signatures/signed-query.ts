// The query of a signed request. SDKs move the x-amz-* headers of a presigned request into its URL, and they apply from there.

import type { SignedHead } from '../../../s3/signature.ts'
import { parseAlgorithm, startChecksum } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { checkHeaderText } from '../../common/header-text.ts'
import { subResources } from '../../common/sub-resources.ts'

/** The parameters of MinIO's APIs that are sets. Their order has no meaning. */
const isSet = (name: string, rawPath: string): boolean =>
  name === 'events' || (rawPath.startsWith('/minio/admin/') && ['user', 'users', 'group', 'policy'].includes(name))

/** Signatures sort the query, so they do not cover which of two values comes first. @throws S3Error InvalidArgument. */
export function checkSingleValues({ query, rawPath }: SignedHead): void {
  if (query.length < 2) return
  const values = new Map(query)
  for (const [name, value] of query)
    if (values.get(name) !== value && !isSet(name, rawPath))
      throw new S3Error('InvalidArgument', `The query parameter ${name} is specified more than once with different values.`, {
        ArgumentName: name,
      })
}

const ofSignature = new Set(
  ['algorithm', 'credential', 'date', 'expires', 'signature', 'signedheaders', 'content-sha256'].map((name) => `x-amz-${name}`),
)
const SDK_CHECKSUM = 'x-amz-sdk-checksum-algorithm'
const CHECKSUM = 'x-amz-checksum-'

/** When an SDK presigns an upload, it adds the checksum of a placeholder body. By default that is a CRC32, usually of an empty body. */
function isPlaceholder(name: string, value: string): boolean {
  const algorithm = name.startsWith(CHECKSUM) ? parseAlgorithm(name.slice(CHECKSUM.length)) : undefined
  return name === SDK_CHECKSUM || algorithm === 'CRC32' || (algorithm !== undefined && startChecksum(algorithm).digest() === value)
}

const isHeaderInUrl = ([name]: SignedHead['query'][number]): boolean => /^x-amz-/i.test(name)

/** A version 2 signature in a header does not cover x-amz-* parameters, so they must not apply. @throws S3Error AccessDenied. */
export function refuseHeadersInUrl({ query }: SignedHead): void {
  const [name] = query.find(isHeaderInUrl) ?? []
  if (name !== undefined)
    throw new S3Error('AccessDenied', `Signature Version 2 does not cover the query parameter ${name}. Send it as a header.`)
}

/** The headers of a request, with those in its URL. @throws S3Error InvalidArgument, SignatureDoesNotMatch. */
export function headersOfSignedUrl({ method, headers, query }: SignedHead, version: 2 | 4): ReadonlyMap<string, string> {
  if (!query.some(isHeaderInUrl)) return headers
  const all = new Map(headers)
  // The checksum of a document is real: the SDK has built that body itself.
  const isUpload = method === 'PUT' && !query.some(([name]) => name !== 'uploadId' && subResources.has(name))
  const hasSdkChecksum = isUpload && query.some(([name]) => name === SDK_CHECKSUM)
  for (const [given, value] of query) {
    const name = given.toLowerCase()
    if (!name.startsWith('x-amz-')) continue
    if (version === 4 && (ofSignature.has(name) || (hasSdkChecksum && isPlaceholder(name, value)))) continue
    checkHeaderText(name, value)
    if (!all.has(name)) all.set(name, value)
    else if (all.get(name)?.trim() !== value.trim())
      throw new S3Error('SignatureDoesNotMatch', `The header ${name} differs from its value in the signed URL.`)
  }
  return all
}
