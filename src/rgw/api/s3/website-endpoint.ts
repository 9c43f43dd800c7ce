// The website endpoint at BUCKET.s3-website.DOMAIN: index pages, error pages and redirects. Each page is read as by an anonymous GET. The
// order is:
//
//   routing rule for the key -> object or its redirect -> folder of that name -> routing rule for the error -> error document -> default
//   page
import { S3Error } from '../../common/errors.ts'
import { noteFailure } from '../../http/notes.ts'
import { Query } from '../../http/request.ts'
import { encodeKey, protocolOf, type S3Response } from '../../http/response.ts'
import { escapeXml } from '../../http/xml/mod.ts'
import { expectedBucket } from '../../service/calls/authorize.ts'
import type { OperationHandler, S3Call } from '../../service/calls/call.ts'
import { REDIRECT } from '../../service/objects/metadata.ts'
import { getObject, headObject } from './get-object.ts'
import { type RoutingRule, type Website, websiteOf } from './website.ts'

/** Returns the bucket in the host labels of a website endpoint, with or without a region. Returns undefined for other hosts. */
export const siteBucketOf = (labels: string): string | undefined => /^(.+)\.s3-website(?:[.-][a-z0-9-]+)?$/.exec(labels)?.[1]

/** Percent-encodes the characters that a header cannot carry. Existing escapes are kept. */
const asUrl = (text: string): string => text.toWellFormed().replace(/[^!-~]+/gu, encodeURIComponent)
const redirect = (status: number, location: string): S3Response => ({ status, headers: { location: asUrl(location) } })

function follow({ key, headers, access }: S3Call, { prefix, status, protocol, host, newPrefix = prefix, newKey }: RoutingRule): S3Response {
  const path = newKey ?? newPrefix + encodeKey(key.slice(prefix.length), 'url')
  return redirect(status, `${protocol ?? protocolOf(headers, access.peer)}://${host ?? headers.get('host')}/${path}`)
}

/** Returns the object, or the error that a visitor would receive. */
async function read(call: S3Call, key: string): Promise<S3Response | S3Error> {
  try {
    // The query belongs to the page, and is not interpreted as S3 parameters.
    const answer = await (call.method === 'HEAD' ? headObject : getObject).run({ ...call, key, query: new Query([]) })
    const elsewhere = answer.headers?.[REDIRECT]
    return elsewhere === undefined ? answer : redirect(301, Buffer.from(String(elsewhere), 'latin1').toString())
  } catch (error) {
    if (error instanceof S3Error && error.status < 500) return error
    throw error
  }
}

async function page(call: S3Call, { index, errorKey, rules }: Website): Promise<S3Response> {
  const { key } = call
  const ruleFor = (status?: number) => rules.find(({ prefix, onStatus }) => onStatus === status && key.startsWith(prefix))
  const always = ruleFor()
  if (always) return follow(call, always)
  const isFolder = key === '' || key.endsWith('/')
  const found = await read(call, isFolder ? key + index : key)
  if (!(found instanceof S3Error)) return found
  // Ranges and conditions were meant for another object.
  const plain = { ...call, headers: new Map([...call.headers].filter(([name]) => name !== 'range' && !name.startsWith('if-'))) }
  const isMissing = found.status === 403 || found.status === 404
  if (isMissing && !isFolder && !((await read({ ...plain, method: 'HEAD' }, `${key}/${index}`)) instanceof S3Error))
    return redirect(302, `/${encodeKey(key, 'url').replace(/^\//, '%2F')}/`)
  const onError = ruleFor(found.status)
  if (onError) return follow(call, onError)
  const own = errorKey === undefined ? found : await read(plain, errorKey)
  if (own instanceof S3Error) throw found
  if (own.status === 200 && call.notes) noteFailure(call.notes, found)
  return own.status === 200 ? { ...own, status: found.status, headers: { ...own.headers, 'x-amz-error-code': found.code } } : own
}

const reasons: Readonly<Record<number, string>> = { 400: 'Bad Request', 403: 'Forbidden', 404: 'Not Found', 405: 'Method Not Allowed' }

function errorPage({ status, code, message, fields }: S3Error, id: string): S3Response {
  const title = `${status} ${reasons[status] ?? code}`
  const items = Object.entries({ Code: code, Message: message, ...fields, RequestId: id }).map(
    ([name, value]) => `<li>${name}: ${escapeXml(value)}</li>\n`,
  )
  return {
    status,
    headers: { 'content-type': 'text/html; charset=utf-8', 'x-amz-error-code': code },
    body: `<html>\n<head><title>${title}</title></head>\n<body>\n<h1>${title}</h1>\n<ul>\n${items.join('')}</ul>\n</body>\n</html>\n`,
  }
}

export const serveWebsite: OperationHandler = async (call) => {
  // Redirects and errors are public. Each object is authorized by its own GET.
  call.access.decided = true
  try {
    if (call.method !== 'GET' && call.method !== 'HEAD') throw new S3Error('MethodNotAllowed', undefined, { Method: call.method })
    const site = websiteOf(await expectedBucket(call))
    if (!site) throw new S3Error('NoSuchWebsiteConfiguration', undefined, { BucketName: call.bucket })
    return await page(call, site)
  } catch (error) {
    if (call.notes) noteFailure(call.notes, error)
    if (error instanceof S3Error && error.status < 500) return errorPage(error, call.id)
    throw error
  }
}
