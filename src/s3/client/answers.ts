// Checks that a response with status 2xx comes from an S3 server and fits its request. A proxy's page can have status 200 too.
import { SepiolaError, unlessMalformed } from '../../base/mod.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'
import type { OpenResponse, S3Request, S3Response } from './types.ts'

/** The parameters with which a request still reads or writes an object's data. */
const DATA_PARAMETERS = ['versionId', 'partNumber', 'uploadId']

/** @param mayCut whether a longer body is cut instead of refused. */
export async function collect({ status, headers, body }: OpenResponse, bytesMax: number, mayCut = false): Promise<S3Response<Buffer>> {
  const chunks: Uint8Array[] = []
  let length = 0
  for await (const chunk of body) {
    if (mayCut && length + chunk.byteLength > bytesMax) break
    length += chunk.byteLength
    if (length > bytesMax) throw new SepiolaError('E2BIG', `the response of the S3 server is longer than ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  return { status, headers, body: Buffer.concat(chunks, length) }
}

/** Returns the name of the first element of an XML document, or ''. */
export const rootOf = (body: Buffer): string => /<([A-Za-z]\w{0,99})/.exec(body.toString('latin1', 0, 65_536))?.[1] ?? ''

/** @returns undefined unless the body is a complete XML document. */
export function parseDocument(body: Buffer): XmlElement | undefined {
  return unlessMalformed(() => parseTrustedXml(body, rootOf(body)))
}

const isCopy = ({ headers }: S3Request): boolean => headers?.['x-amz-copy-source'] !== undefined

export function isAboutData(request: S3Request): boolean {
  const { method, key, isAdminCall, query = {} } = request
  if (isCopy(request)) return false
  if (isAdminCall || !key || method === 'POST' || method === 'DELETE' || (method === 'GET' && query['uploadId'] !== undefined)) return false
  return Object.entries(query).every(([name, value]) => value === undefined || DATA_PARAMETERS.includes(name))
}

/** Google and R2 unpack an object that is stored with Content-Encoding: gzip, unless the request accepts gzip. */
export const isTranscoded = ({ headers }: S3Response<unknown>): boolean =>
  headers['etag']?.startsWith('W/') === true || (headers['x-goog-stored-content-encoding'] === 'gzip' && !headers['content-encoding'])

/** Garage and R2 send no request ID. A web server's ETag does not look like a digest. */
function isFromS3(request: S3Request, { status, headers }: S3Response<unknown>): boolean {
  const { etag, 'content-type': type = '' } = headers
  const isPage = type.startsWith('text/html')
  const hasAmzHeader = headers['x-amz-request-id'] !== undefined || Object.keys(headers).some((name) => name.startsWith('x-amz-'))
  if (!isAboutData(request)) {
    // Google labels its empty responses as HTML.
    return hasAmzHeader || (request.method === 'DELETE' ? status === 204 : !isPage || headers['content-length'] === '0')
  }
  // A server that stores files has no ETag for a folder.
  if (etag === undefined) return hasAmzHeader && request.key?.endsWith('/') === true
  return hasAmzHeader || !isPage || /^(?:W\/)?"?[0-9a-f]{32}/.test(etag)
}

function rangeIn({ headers }: S3Response<unknown>): { first: number; last: number; size: number } {
  const [, first, last, size] = /^bytes (\d{1,16})-(\d{1,16})\/(\d{1,16}|\*)$/.exec(headers['content-range'] ?? '') ?? []
  return { first: Number(first), last: Number(last), size: size === '*' ? Number.POSITIVE_INFINITY : Number(size) }
}

/** A server may ignore Range and send the whole object with status 200. The caller must allow for that. */
function isAskedRange({ headers = {}, query = {} }: S3Request, response: S3Response<unknown>): boolean {
  if (response.status !== 206) return response.headers['content-range'] === undefined || rangeIn(response).first === 0 || !headers['range']
  if (query['partNumber'] !== undefined) return true
  const [, from, to] = /^bytes=(\d{1,16})-(\d{0,16})$/.exec(headers['range'] ?? '') ?? []
  const { first, last, size } = rangeIn(response)
  return first === Number(from) && last === Math.min(to ? Number(to) : size, size - 1)
}

/** Returns what is wrong with the status and headers of a response, if anything. */
export function faultOfHead(request: S3Request, response: S3Response<unknown>): string | undefined {
  if (!isFromS3(request, response)) return `returned status ${response.status} without the headers of an S3 response`
  if (isAskedRange(request, response)) return undefined
  return `returned the range '${response.headers['content-range'] ?? ''}' instead of '${request.headers?.['range'] ?? 'bytes=0-'}'`
}

/** Returns the length of the body that the headers announce, or NaN. */
function announcedLength({ method }: S3Request, response: S3Response<unknown>): number {
  if (method === 'HEAD' || response.status === 204) return Number.NaN
  const { first, last } = rangeIn(response)
  return response.status === 206 ? last - first + 1 : Number(response.headers['content-length'])
}

/** Returns what is wrong with the complete body of a response, if anything. */
export function faultOfBody(request: S3Request, response: S3Response<Buffer>): string | undefined {
  const { body } = response
  const length = announcedLength(request, response)
  if (length >= 0 && body.length !== length) return `returned ${body.length} of ${length} bytes`
  if (!isAboutData(request) && rootOf(body).toLowerCase() === 'html') return 'returned a web page'
  // The result of CompleteMultipartUpload or of a copy follows the status much later.
  const hasLateResult = (request.method === 'POST' && request.bucket) || isCopy(request)
  if (hasLateResult && !body.toString().trimEnd().endsWith('Result>')) return 'returned no complete result'
  return undefined
}
