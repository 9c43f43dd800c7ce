// Converts a browser-based POST upload to the equivalent PUT. The fields become headers, and the response is adapted for a browser.

import { trimTrailing } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { checkHeaderText } from '../../common/header-text.ts'
import type { ParsedRequest, RawBody } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { parseXml, xmlDocument } from '../../http/xml/mod.ts'
import { TAGGING } from '../../http/xml/shared-elements.ts'
import { expectedBucket, precheck } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import type { Form } from './form.ts'
import { checkPolicy, type SizeRange } from './policy.ts'

export const isForm = ({ method, bucket, key, headers, query }: ParsedRequest): boolean =>
  method === 'POST' &&
  bucket !== '' &&
  key === '' &&
  query.length === 0 &&
  /^multipart\/form-data\b/i.test(headers.get('content-type') ?? '')

export interface FormUpload {
  readonly key: string
  readonly headers: ReadonlyMap<string, string>
  readonly body: RawBody
  /** Adds the tags of the `tagging` field, a document that is parsed only for a caller that may upload. @throws S3Error. */
  withTags(call: S3Call): Promise<S3Call>
  /** Converts the response of the successful PUT to the response for the browser. */
  answer(put: S3Response): S3Response
}

const asHeaders = new Set([
  'content-md5',
  'content-type',
  'cache-control',
  'content-disposition',
  'content-encoding',
  'content-language',
  'expires',
])
/** Fields that are not converted to headers: signature fields, and copy sources, because a form carries its own data. */
const otherFields = /^x-amz-(algorithm|credential|date|signature|copy-source.*)$/

const FILE_NAME = ['$', '{filename}'].join('')
/** The maximum total length of all substituted file names. A small form could otherwise expand to hundreds of megabytes. */
const FILE_NAMES_MAX_LENGTH = 20 << 10

function withFileName({ fields, fileName }: Form): Map<string, string> {
  let left = FILE_NAMES_MAX_LENGTH
  const copy = (): string => {
    left -= fileName.length
    if (left < 0)
      throw new S3Error(
        'MaxPostPreDataLengthExceeded',
        `The form fields are too large after ${FILE_NAME} is replaced with the name of the file. Use a shorter file name or smaller fields.`,
      )
    return fileName
  }
  return new Map([...fields].map(([name, value]) => [name, value.replaceAll(FILE_NAME, copy)]))
}

/** @throws S3Error if the form has no key, or if its policy does not allow it. */
export function formUpload(request: ParsedRequest, form: Form, nowMs: number, endpoint: string): FormUpload {
  const fields = withFileName(form)
  const key = fields.get('key')
  if (!key) {
    const text = "Bucket POST must contain a field named 'key'.  If it is specified, please check the order of the fields."
    throw new S3Error('InvalidArgument', text, { ArgumentName: 'key', ArgumentValue: '' })
  }
  const policy = form.fields.get('policy')
  const range = policy === undefined ? undefined : checkPolicy(policy, new Map([...fields, ['bucket', request.bucket]]), nowMs)
  return {
    key,
    headers: headersOf(request, fields),
    body: range ? sized(form.file, range) : form.file,
    withTags: (call) => withTags(call, fields.get('tagging')),
    answer: answerOf(request, fields, key, endpoint),
  }
}

function headersOf(request: ParsedRequest, fields: ReadonlyMap<string, string>): Map<string, string> {
  const length = request.headers.get('content-length')
  if (length === undefined) throw new S3Error('MissingContentLength')
  // This length is an upper limit, because the body also contains the fields.
  const headers = new Map([['content-length', length]])
  // Policies and access logs use these headers.
  for (const name of ['host', 'referer', 'user-agent']) {
    const value = request.headers.get(name)
    if (value !== undefined) headers.set(name, value)
  }
  for (const [name, value] of fields) {
    if (asHeaders.has(name) || (name.startsWith('x-amz-') && !otherFields.test(name))) headers.set(name, value)
  }
  const acl = fields.get('acl')
  if (acl !== undefined) headers.set('x-amz-acl', acl)
  for (const [name, value] of headers) checkHeaderText(name, value)
  return headers
}

async function withTags(call: S3Call, tagging: string | undefined): Promise<S3Call> {
  if (tagging === undefined) return call
  precheck(call, await expectedBucket(call))
  const tags = parseXml(Buffer.from(tagging, 'utf8'), TAGGING).must('TagSet').all('Tag')
  const pairs = tags.map((tag) => [tag.must('Key').text, tag.must('Value').text].map(encodeURIComponent).join('='))
  return { ...call, headers: new Map(call.headers).set('x-amz-tagging', pairs.join('&')) }
}

/** Wraps the file so that reading fails if its size is outside the allowed range. */
function sized(file: RawBody, { min, max }: SizeRange): RawBody {
  let size = 0
  return {
    isPart: true,
    async next(): Promise<Uint8Array | undefined> {
      const chunk = await file.next()
      size += chunk?.byteLength ?? 0
      if (size > max) throw new S3Error('EntityTooLarge', undefined, { ProposedSize: String(size), MaxSizeAllowed: String(max) })
      if (!chunk && size < min) throw new S3Error('EntityTooSmall', undefined, { ProposedSize: String(size), MinSizeAllowed: String(min) })
      return chunk
    },
  }
}

function answerOf(
  { bucket, rawPath }: ParsedRequest,
  fields: ReadonlyMap<string, string>,
  key: string,
  endpoint: string,
): FormUpload['answer'] {
  const page = fields.get('success_action_redirect') ?? fields.get('redirect')
  const status = fields.get('success_action_status')
  return ({ headers: about }) => {
    const etag = String(about?.['etag'] ?? '')
    const path = key.split('/').map(encodeURIComponent).join('/')
    const location = `${endpoint}${trimTrailing(rawPath, '/')}/${path}`
    if (page !== undefined && URL.canParse(page)) {
      const url = new URL(page)
      for (const [name, value] of Object.entries({ bucket, key, etag })) url.searchParams.set(name, value)
      return { status: 303, headers: { ...about, location: url.href } }
    }
    if (status === '201') {
      const body = xmlDocument('PostResponse', { Location: location, Bucket: bucket, Key: key, ETag: etag }, '')
      return { status: 201, headers: { ...about, location }, body }
    }
    return { status: status === '200' ? 200 : 204, headers: { ...about, location } }
  }
}
