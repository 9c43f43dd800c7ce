// Requests without a signature that count as the first user's: whoever reaches the port may send them, but not a page that a browser has from
// somewhere else. Three things tell such a page: its origin, what browsers say of where a request comes from, and a host name that is none of the gateway's
// and was made to point here (DNS rebinding).

import { isAddress } from '../access/address.ts'
import { parsePolicy } from '../access/parse-policy.ts'
import type { Policy } from '../access/policy.ts'

const hostName = (host: string): string =>
  host
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase()

function isOwnHost(host: string, domains: readonly string[]): boolean {
  const name = hostName(host)
  return isAddress(name) || ['localhost', ...domains].some((domain) => name === domain || name.endsWith(`.${domain}`))
}

function isSameOrigin(origin: string, host: string): boolean {
  try {
    return new URL(origin).host === new URL(`${new URL(origin).protocol}//${host}`).host
  } catch {
    return false // 'null', of a page in a file or a sandbox
  }
}

/** @param isLetIn the bucket's own CORS rules name the page's origin, and not just any. */
export function isCrossSiteRequest(headers: ReadonlyMap<string, string>, domains: readonly string[], isLetIn: boolean): boolean {
  const host = headers.get('host')
  const origin = headers.get('origin')
  if (host !== undefined && !isOwnHost(host, domains)) return true
  if (isLetIn) return false
  if (origin !== undefined) return !isSameOrigin(origin, host ?? '')
  const site = headers.get('sec-fetch-site') ?? 'none'
  // A link that somebody follows shows what it leads to, and not to the page that it was on.
  const isLink = headers.get('sec-fetch-mode') === 'navigate' && headers.get('sec-fetch-dest') === 'document'
  return site !== 'none' && site !== 'same-origin' && !isLink
}

/** Keeps such requests to the objects of some buckets: a copy's source, or a setting such as the target of a log, could reach others. */
export function boundTo(buckets: readonly string[]): Policy {
  const arns = buckets.map((name) => `arn:aws:s3:::${name}`)
  const Statement = [
    { Effect: 'Allow', Action: ['s3:List*', 's3:Get*'], Resource: arns },
    { Effect: 'Allow', Action: 's3:*', Resource: arns.map((arn) => `${arn}/*`) },
  ]
  return parsePolicy(JSON.stringify({ Statement }), { kind: 'identity' }, 'the list of buckets that need no signature')
}
