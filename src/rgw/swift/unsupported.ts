// Rejects, by name, the headers and parameters that request a feature that the operation does not implement.
import type { SwiftCall } from './call.ts'
import { notImplemented, SwiftError } from './errors.ts'

export const STORAGE_POLICY = 'default-placement'

/** Headers that have a meaning in Swift or S3. Other headers come from clients and proxies, and are ignored. */
const significantHeaders =
  /^(x-(account|amz|container|copy|delete|detect|fresh|history|if|object|remove|static|symlink|versions)-|x-timestamp$|destination|if-|content-(md5|range)$)/
/** Metadata that enables quotas, static websites and CORS in Swift. */
const switches = /^x-(account|container)-meta-(quota-|web-|access-control-)/
/** These headers only disable features that the gateway does not have. */
const idle = /^x-(remove-(versions-location|history-location|delete-at):|(versions|history)-location:$|versions-enabled:false$)/i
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
    const isRefused =
      (switches.test(name) && value !== '') || (significantHeaders.test(name) && !isObeyed(name) && !idle.test(`${name}:${value}`))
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
