// The values of the condition keys that requests of every service carry (IAM user guide, "Global condition context keys").

import type { Requester } from './policy.ts'
import { roleArn, type Tag, userArn } from './principals.ts'

export interface RequestContext {
  readonly who: Requester
  readonly nowMs: number
  /** Undefined if the request did not arrive over the network. */
  readonly peer?: { readonly address: string | undefined; readonly secure: boolean } | undefined
  readonly headers?: ReadonlyMap<string, string> | undefined
  readonly region?: string | undefined
  /** The owner of the bucket or topic. Undefined for other resources, which are treated as the caller's. */
  readonly resourceOwner?: string | undefined
}

/** What AWS reports as the account and the id of an unsigned request. */
const ANONYMOUS = 'anonymous'
const accountOf = ({ uid, service }: Requester): string | undefined => (service === undefined ? (uid ?? ANONYMOUS) : undefined)
export const userIdOf = (who: Requester): string | undefined => (who.role ? `${who.role.id}:${who.role.session}` : accountOf(who))

function principalArn({ uid, path, role, provider }: Requester): string | undefined {
  if (role) return roleArn(role.name, role.path)
  return uid === undefined || provider !== undefined ? undefined : userArn(uid, path)
}
function principalType({ uid, role, provider, service }: Requester): string {
  if (service !== undefined) return 'Service'
  if (role) return 'AssumedRole'
  return provider !== undefined ? 'WebIdentityUser' : uid === undefined ? 'Anonymous' : 'User'
}

const sources = new Map<string, (context: RequestContext) => string | undefined>([
  ['aws:currenttime', ({ nowMs }) => new Date(nowMs).toISOString()],
  ['aws:epochtime', ({ nowMs }) => String(Math.floor(nowMs / 1000))],
  ['aws:sourceip', ({ peer }) => peer?.address],
  ['aws:securetransport', ({ peer }) => peer && String(peer.secure)],
  ['aws:referer', ({ headers }) => headers?.get('referer')],
  ['aws:useragent', ({ headers }) => headers?.get('user-agent')],
  ['aws:requestedregion', ({ region }) => region],
  ['aws:resourceaccount', ({ resourceOwner, who }) => resourceOwner ?? who.uid],
  ['aws:username', ({ who }) => (who.role || who.provider !== undefined ? undefined : who.uid)],
  ['aws:userid', ({ who }) => userIdOf(who)],
  ['aws:principalarn', ({ who }) => principalArn(who)],
  ['aws:principaltype', ({ who }) => principalType(who)],
  ['aws:principalaccount', ({ who }) => accountOf(who)],
  ['aws:principalisawsservice', ({ who }) => String(who.service !== undefined)],
  ['aws:principalservicename', ({ who }) => who.service],
  ['aws:principalservicenameslist', ({ who }) => who.service],
  ['aws:viaawsservice', () => 'false'],
  ['aws:tokenissuetime', ({ who }) => who.token && new Date(who.token.issuedMs).toISOString()],
  // The gateway does not support MFA. As in AWS, requests with long-term keys do not carry this key.
  ['aws:multifactorauthpresent', ({ who }) => who.token && 'false'],
  ['aws:federatedprovider', ({ who }) => who.provider ?? who.token?.provider],
  ['sts:authentication', ({ who }) => String(who.token !== undefined)],
])

type LooseTag = { readonly [field in keyof Tag]?: string | null }
/** The values for a key such as `aws:requesttag/team`. Key names are case-insensitive, so tags that differ only in case all match. */
export function tagValues(tags: readonly LooseTag[] | null | undefined, key: string): string[] {
  const name = key.slice(key.indexOf('/') + 1)
  return (tags ?? []).filter((tag) => tag.name?.toLowerCase() === name).map((tag) => tag.value ?? '')
}

/** @param key in lower case. */
export function globalKey(context: RequestContext, key: string): readonly string[] | undefined {
  const { tags, token } = context.who
  if (key.startsWith('aws:principaltag/')) return tagValues(tags, key)
  const value = sources.get(key)?.(context)
  return value === undefined ? token?.claims?.get(key) : [value]
}
