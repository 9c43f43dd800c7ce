// Object metadata: converts between headers and records for standard headers, x-amz-meta-*, tags and checksums.

import { type ChecksumAlgorithm, checksumHeader } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { strictText } from '../../http/request.ts'
import { httpTime, quoted } from '../../http/response.ts'
import type { Head, Metadata } from '../../storage/buckets/layout.ts'
import { parseTagging, type Tag } from '../calls/tagging-header.ts'

export const USER_METADATA_MAX_BYTES = 2048
export const standard = {
  'content-type': 'contentType',
  'cache-control': 'cacheControl',
  'content-disposition': 'contentDisposition',
  'content-encoding': 'contentEncoding',
  'content-language': 'contentLanguage',
  expires: 'expires',
} as const
const standardFields = Object.entries(standard)

export const REDIRECT = 'x-amz-website-redirect-location'
const REDIRECT_MAX_BYTES = 2048

// aws-chunked describes the transfer, not the stored content.
const withoutChunked = (encoding: string): string =>
  encoding
    .split(',')
    .filter((coding) => coding.trim().toLowerCase() !== 'aws-chunked')
    .join(',')
    .trim()

/** Decodes RFC 2047 encoded words, which clients use for non-ASCII text. Other text, and words that are not UTF-8, are left unchanged. */
function decodeWords(value: string): string {
  return value.replace(/=\?utf-8\?[bq]\?[^?]*\?=(?:\s+=\?utf-8\?[bq]\?[^?]*\?=)*/gi, (words) => {
    const bytes = words.split(/\s+/).map((word) => {
      const [, , form = '', text = ''] = word.split('?')
      if (form.toLowerCase() === 'b') return Buffer.from(text, 'base64')
      const plain = text.replaceAll('_', ' ')
      return Buffer.from(
        plain.replace(/=([0-9a-f]{2})/gi, (_hex, code: string) => String.fromCharCode(Number.parseInt(code, 16))),
        'latin1',
      )
    })
    return strictText(Buffer.concat(bytes)) ?? words
  })
}

/** @throws S3Error MetadataTooLarge, InvalidTag, InvalidArgument. */
export function metadataOf(headers: ReadonlyMap<string, string>): Metadata {
  const metadata: Record<string, unknown> = {}
  for (const [header, field] of standardFields) {
    const value = headers.get(header)
    if (value === undefined) continue
    metadata[field] = field === 'contentEncoding' ? withoutChunked(value) : value
  }
  const user: { name: string; value: string }[] = []
  let bytes = 0
  for (const [header, value] of headers) {
    if (!header.startsWith('x-amz-meta-')) continue
    const name = header.slice('x-amz-meta-'.length)
    if (name === '')
      throw new S3Error('InvalidArgument', 'An x-amz-meta- header has no metadata name after the prefix.', { ArgumentName: header })
    bytes += Buffer.byteLength(name) + Buffer.byteLength(value)
    user.push({ name, value: decodeWords(value) })
  }
  if (bytes > USER_METADATA_MAX_BYTES) {
    throw new S3Error('MetadataTooLarge', undefined, { Size: String(bytes), MaxSizeAllowed: String(USER_METADATA_MAX_BYTES) })
  }
  const redirect = headers.get(REDIRECT)
  if (redirect !== undefined && (!/^(\/|https?:\/\/)/.test(redirect) || Buffer.byteLength(redirect) > REDIRECT_MAX_BYTES))
    throw new S3Error('InvalidRedirectLocation')
  const tagging = headers.get('x-amz-tagging')
  return Object.assign(metadata, { user, redirect, tags: tagging === undefined ? [] : checkTags(parseTagging(tagging)) })
}

/** @throws S3Error InvalidTag. */
export function checkTags(tags: Tag[], of: 'Object' | 'Bucket' = 'Object'): Tag[] {
  const max = of === 'Object' ? 10 : 50
  if (tags.length > max) throw new S3Error('InvalidTag', `${of} tags cannot be greater than ${max}`)
  if (new Set(tags.map(({ name }) => name)).size !== tags.length)
    throw new S3Error('InvalidTag', 'Cannot provide multiple Tags with the same key')
  for (const { name, value } of tags) {
    if (name.length === 0 || name.length > 128 || !/^[\p{L}\p{N}\p{Z}_.:/=+\-@]*$/u.test(name))
      throw new S3Error('InvalidTag', 'The TagKey you have provided is invalid')
    if (value.length > 256 || !/^[\p{L}\p{N}\p{Z}_.:/=+\-@]*$/u.test(value))
      throw new S3Error('InvalidTag', 'The TagValue you have provided is invalid')
  }
  return tags
}

/** S3 returns user metadata in printable ASCII. */
const encodeWord = (value: string): string =>
  /^[\t -~]*$/.test(value) ? value : `=?UTF-8?B?${Buffer.from(value, 'utf8').toString('base64')}?=`

// Headers are written as Latin-1, so UTF-8 text is converted to its bytes, which clients expect. Control characters other than tabs become spaces.
export const headerText = (value: string): string =>
  /^[ -~]*$/.test(value) ? value : Buffer.from(value.replace(/(?!\t)\p{Cc}/gu, ' '), 'utf8').toString('latin1')

/** The headers of GET and HEAD. @param checksum x-amz-checksum-mode is ENABLED. */
export function objectHeaders(head: Head, options: { checksum: boolean }): Record<string, string> {
  const headers: Record<string, string> = {
    'last-modified': httpTime(head.mtimeMs),
    etag: quoted(head.etag),
    'accept-ranges': 'bytes',
    'content-type': headerText(head.metadata?.contentType || 'binary/octet-stream'),
  }
  for (const [header, field] of standardFields) {
    const value = head.metadata?.[field]
    if (value) headers[header] = headerText(value)
  }
  for (const { name, value } of head.metadata?.user ?? []) headers[`x-amz-meta-${name}`] = encodeWord(value ?? '')
  if (head.metadata?.redirect) headers[REDIRECT] = headerText(head.metadata.redirect)
  if (options.checksum && head.checksum?.algorithm) {
    headers[checksumHeader(head.checksum.algorithm as ChecksumAlgorithm)] = head.checksum.value ?? ''
    headers['x-amz-checksum-type'] = head.checksum.type ?? ''
  }
  return headers
}

const overrides = ['content-type', 'content-language', 'expires', 'cache-control', 'content-disposition', 'content-encoding']
/** Applies the response-* parameters of a GET, such as response-content-type. @throws S3Error InvalidArgument. */
export function applyOverrides(headers: Record<string, string>, query: { get(name: string): string | undefined }): void {
  for (const name of overrides) {
    const value = query.get(`response-${name}`)
    if (value === undefined) continue
    if (/[\u0100-\uffff]/.test(value)) {
      const message = "Header value cannot be represented using ISO-8859-1. For a file name, use the form filename*=UTF-8''NAME."
      throw new S3Error('InvalidArgument', message, { ArgumentName: `response-${name}`, ArgumentValue: value })
    }
    headers[name] = value.replace(/(?!\t)\p{Cc}/gu, ' ')
  }
}
