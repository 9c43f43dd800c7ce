// The response headers that report when a lifecycle rule expires an object or aborts an upload.
import { httpTime } from '../../http/response.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import { activeRules, appliesTo, dueMs, expiryOf, hasTags } from '../../workers/lifecycle/rules.ts'

/** Returns x-amz-expiration if a rule will expire the current version. The date uses real days, regardless of `rgw_lc_debug_interval`. */
export function expirationHeader(bucket: Bucket, key: string, head: Head): Record<string, string> {
  const rules = activeRules(bucket)
  if (rules.length === 0) return {}
  const about = rules.filter((rule) => appliesTo(rule, key, head.size) && hasTags(rule, head.metadata?.tags))
  const expiry = expiryOf(about, head.mtimeMs, 0)
  return expiry ? { 'x-amz-expiration': `expiry-date="${httpTime(expiry.atMs)}", rule-id="${encodeURIComponent(expiry.rule.id)}"` } : {}
}

/** Returns the x-amz-abort-* headers if a rule will abort the upload. */
export function abortHeaders(bucket: Bucket, key: string, startedMs: number): Record<string, string> {
  const [first] = activeRules(bucket)
    .flatMap(({ id, prefix, uploadDays }) => (uploadDays && key.startsWith(prefix) ? [{ id, atMs: dueMs(startedMs, uploadDays, 0) }] : []))
    .sort((a, b) => a.atMs - b.atMs)
  return first ? { 'x-amz-abort-date': httpTime(first.atMs), 'x-amz-abort-rule-id': encodeURIComponent(first.id) } : {}
}
