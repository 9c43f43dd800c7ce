// Refuses parameters and headers that an operation would otherwise ignore. A request that names a version, a part or a sub-resource in a way that is not
// understood must not run as a plain PUT or DELETE.
import { checksumAlgorithms, checksumHeader } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { subResources } from '../../common/sub-resources.ts'
import type { Query } from '../../http/request.ts'

const invalid = (message: string, name: string, value: string): S3Error =>
  new S3Error('InvalidArgument', message, { ArgumentName: name, ArgumentValue: value })

const spellings = new Map([...subResources, 'versionId', 'part', 'partNumber', 'select-type'].map((name) => [name.toLowerCase(), name]))

const BOOLEAN = ['true', 'false']
/** Headers and parameters that have a fixed set of values, in any case. An empty value is the same as none. */
const choices = new Map<string, readonly string[]>([
  ['fetch-owner', BOOLEAN],
  ['list-type', ['1', '2']],
  ['x-amz-bypass-governance-retention', BOOLEAN],
  ['x-amz-checksum-mode', ['ENABLED', 'DISABLED']],
  ['x-amz-confirm-remove-self-bucket-access', BOOLEAN],
  ['x-amz-optional-object-attributes', ['RestoreStatus']],
  ['x-amz-request-payer', ['requester']],
  ['x-amz-sdk-checksum-algorithm', checksumAlgorithms],
  ['x-amz-server-side-encryption-bucket-key-enabled', BOOLEAN],
  ['x-amz-skip-destination-validation', BOOLEAN],
  // MinIO's access to the files in a ZIP archive.
  ['x-minio-extract', ['false']],
])

function checkChoice(name: string, value: string): void {
  const allowed = choices.get(name)
  if (allowed && value !== '' && !allowed.some((one) => one === value || one.toLowerCase() === value.toLowerCase()))
    throw invalid(`The value of ${name} must be ${allowed.join(' or ')}.`, name, value)
}

/** @param sub the sub-resource of a request for an object; undefined for a bucket. */
function checkQuery(method: string, sub: string | undefined, query: Query): void {
  let selected: string | undefined
  for (const name of query.names()) {
    const value = query.get(name) ?? ''
    const spelling = spellings.get(name.toLowerCase()) ?? name
    if (spelling !== name) throw invalid(`The query parameter ${name} must be spelled ${spelling}.`, name, value)
    checkChoice(name, value)
    if (!subResources.has(name)) continue
    if (selected) throw invalid(`Conflicting query string parameters: ${selected}, ${name}`, 'ResourceType', selected)
    selected = name
  }
  if (method === 'GET' || method === 'HEAD') return
  const [versionId, partNumber] = [query.get('versionId'), query.get('partNumber')]
  const createsVersion = sub === 'uploads' || sub === 'uploadId' || (sub === '' && method === 'PUT')
  if (versionId && (sub === undefined || createsVersion))
    throw invalid('This operation does not accept a version-id.', 'versionId', versionId)
  if (partNumber !== undefined && !(method === 'PUT' && sub === 'uploadId'))
    throw invalid('This operation does not accept partNumber. To upload a part, also send uploadId.', 'partNumber', partNumber)
}

/** The header declares a checksum of the body. Copies and CreateMultipartUpload have no body. */
function checkAnnouncedChecksum(sub: string | undefined, headers: ReadonlyMap<string, string>): void {
  const algorithm = headers.get('x-amz-sdk-checksum-algorithm')
  if (!algorithm || sub === 'uploads' || headers.has('x-amz-copy-source') || headers.has('x-amz-trailer')) return
  if (!checksumAlgorithms.some((one) => headers.has(checksumHeader(one))))
    throw new S3Error(
      'InvalidRequest',
      `x-amz-sdk-checksum-algorithm is ${algorithm}, but the request has no x-amz-checksum-* or x-amz-trailer header.`,
    )
}

/** @param sub the sub-resource of a request for an object ('' for none); undefined for a bucket. @throws S3Error InvalidArgument, InvalidRequest. */
export function checkParameters(method: string, sub: string | undefined, query: Query, headers: ReadonlyMap<string, string>): void {
  checkQuery(method, sub, query)
  for (const [name, value] of headers) checkChoice(name, value)
  checkAnnouncedChecksum(sub, headers)
  // No bucket has MFA Delete, so a code is never needed.
  const mfa = headers.get('x-amz-mfa')
  if (mfa && !mfa.trim().includes(' ')) throw invalid('x-amz-mfa must be a serial number, a space and a code.', 'x-amz-mfa', mfa)
}
