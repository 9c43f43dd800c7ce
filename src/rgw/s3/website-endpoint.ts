// Serves a bucket as a website at BUCKET.s3-website.DOMAIN: index pages, error pages and redirects. Each page is read as a GET without a signature would be.
//
//   a rule for the key -> the object, or its own redirect -> a folder of that name -> a rule for the error -> the error page -> a page of the gateway's
import { S3Error } from '../common/errors.ts'
import { Query } from '../request/request.ts'
import { escapeXml } from '../xml/mod.ts'
import { expectedBucket } from './authorize.ts'
import { getObject, headObject } from './get-object.ts'
import { REDIRECT } from './metadata.ts'
import { encodeKey, type Operation, protocolOf, type S3Call, type S3Response } from './operation.ts'
import { type RoutingRule, type Website, websiteOf } from './website.ts'

/** The bucket that the labels before a domain name as a website, with or without a region; undefined: none. */
export const siteBucketOf = (labels: string): string | undefined => /^(.+)\.s3-website(?:[.-][a-z0-9-]+)?$/.exec(labels)?.[1]

/** A header carries printable ASCII alone; what an owner has encoded already stays. */
const asUrl = (text: string): string => text.toWellFormed().replace(/[^!-~]+/gu, encodeURIComponent)
const redirect = (status: number, location: string): S3Response => ({ status, headers: { location: asUrl(location) } })

function follow({ key, headers, access }: S3Call, { prefix, status, protocol, host, newPrefix = prefix, newKey }: RoutingRule): S3Response {
  const path = newKey ?? newPrefix + encodeKey(key.slice(prefix.length), 'url')
  return redirect(status, `${protocol ?? protocolOf(headers, access.peer)}://${host ?? headers.get('host')}/${path}`)
}

/** An object, or why a visitor does not get it. */
async function read(call: S3Call, key: string): Promise<S3Response | S3Error> {
  try {
    // A page's query is its own business.
    const answer = await (call.method === 'HEAD' ? headObject : getObject)({ ...call, key, query: new Query([]) })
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

export const serveWebsite: Operation = async (call) => {
  // Redirects and errors are for everybody; of each object its own GET asks.
  call.access.decided = true
  try {
    if (call.method !== 'GET' && call.method !== 'HEAD') throw new S3Error('MethodNotAllowed', undefined, { Method: call.method })
    const site = websiteOf(await expectedBucket(call))
    if (!site) throw new S3Error('NoSuchWebsiteConfiguration', undefined, { BucketName: call.bucket })
    return await page(call, site)
  } catch (error) {
    if (error instanceof S3Error && error.status < 500) return errorPage(error, call.id)
    throw error
  }
}
