// Rejects, by name, the headers and parameters that request a feature that the operation does not implement.
import type { SwiftCall } from './call.ts'
import { notImplemented, SwiftError } from './errors.ts'

export const STORAGE_POLICY = 'default-placement'

/** Headers that have a meaning in Swift or S3. Other headers come from clients and proxies, and are ignored. */
const significantHeaders =
  /^(x-(account|amz|container|copy|delete|detect|fresh|history|if|object|remove|static|symlink|versions)-|destination|if-|content-(md5|range)$)/
/** Metadata that enables static websites, CORS and quotas in Swift. The two quotas of a container are supported. */
const switches = /^x-(account-meta-quota-|container-meta-quota-(?!bytes$|count$)|(account|container)-meta-(web-|access-control-))/
/** Headers that describe a response and request nothing. Clients repeat them when they copy the headers of a HEAD into a write. */
const echoed =
  /^x-(amz-(request-id|id-2)|timestamp|static-large-object|object-(current-)?version-id|(account|container)-(bytes-used|(object|container)-count))$/
const parameters = [
  'bulk-delete',
  'extract-archive',
  'heartbeat',
  'part-number',
  'temp_url_ip_range',
  'version-id',
  'version_marker',
  'versions',
]

/** @param obeyed the headers and parameters that the operation supports. @throws SwiftError 400, 501. */
export function refuseUnsupported({ method, headers, query }: SwiftCall, obeyed: readonly RegExp[]): void {
  const isObeyed = (name: string): boolean => obeyed.some((pattern) => pattern.test(name))
  for (const [name, value] of headers) {
    const isRefused = (switches.test(name) && value !== '') || (significantHeaders.test(name) && !isObeyed(name) && !echoed.test(name))
    if (isRefused) throw notImplemented(`The header ${name} in this ${method} request`)
  }
  if (method === 'POST' && /^multipart\/form-data\b/i.test(headers.get('content-type') ?? ''))
    throw notImplemented('Form upload (FormPost)')
  const parameter = parameters.find((name) => query.has(name) && !isObeyed(name))
  if (parameter !== undefined) throw notImplemented(`The parameter ${parameter} in this ${method} request`)
  const manifest = query.get('multipart-manifest')
  if (manifest !== undefined && !isObeyed(`multipart-manifest=${manifest}`))
    throw notImplemented(`multipart-manifest=${manifest} in this ${method} request`)
  if ((headers.get('x-storage-policy') || STORAGE_POLICY) !== STORAGE_POLICY)
    throw new SwiftError(400, `x-storage-policy must be ${STORAGE_POLICY}, which is the only storage policy.`)
}
