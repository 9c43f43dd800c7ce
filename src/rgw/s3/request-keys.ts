// A request's values under the keys that policies' conditions name (S3 user guide, "Bucket policy examples using condition keys"; IAM user
// guide, "Global condition context keys"). Worked out only when a condition asks.
import type { Keys } from '../access/pattern.ts'
import { principalKey } from '../access/principals.ts'
import type { Head, Metadata } from '../bucket/layout.ts'
import { parseAmzDate } from '../sigv4/canonical.ts'
import type { S3Call } from './operation.ts'
import { parseTagging, type Tag } from './tags.ts'

/** What the request itself does not tell. */
export interface Known {
  readonly bucketOwner?: string | undefined
  /** The object that is there. */
  readonly head?: Head | undefined
  /** Those that a document asks for; else those of the header count. */
  readonly requestTags?: readonly Tag[] | undefined
  /** Of the object in question. It is not in the query for a copy's source or for an entry of DeleteObjects. */
  readonly versionId?: string | undefined
  /** From the document of CreateBucket. */
  readonly locationConstraint?: string | undefined
}

type Source = (call: S3Call, known: Known) => string | undefined

const nowOf = (call: S3Call): number => call.store.context.env.clock.now()

function signatureAge(call: S3Call): string | undefined {
  const at = parseAmzDate(call.verified.claim.amzDate)
  return at === undefined ? undefined : String(Math.max(0, nowOf(call) - at))
}

const single: Readonly<Record<string, Source>> = {
  'aws:sourceip': ({ access }) => access.peer.address,
  'aws:securetransport': ({ access }) => String(access.peer.secure),
  'aws:currenttime': (call) => new Date(nowOf(call)).toISOString(),
  'aws:epochtime': (call) => String(Math.floor(nowOf(call) / 1000)),
  'aws:referer': ({ headers }) => headers.get('referer'),
  'aws:useragent': ({ headers }) => headers.get('user-agent'),
  'aws:requestedregion': ({ verified, region }) => verified.claim.scope.region || region,
  'aws:resourceaccount': (_call, { bucketOwner }) => bucketOwner,
  's3:resourceaccount': (_call, { bucketOwner }) => bucketOwner,
  's3:prefix': ({ query }) => query.get('prefix'),
  's3:delimiter': ({ query }) => query.get('delimiter'),
  's3:max-keys': ({ query }) => query.get('max-keys'),
  's3:versionid': (_call, { versionId }) => versionId,
  's3:locationconstraint': (_call, { locationConstraint }) => locationConstraint,
  's3:authtype': ({ access, verified, method, query }) => {
    if (access.requester.uid === undefined) return undefined
    // A form is the one POST without a query.
    if (method === 'POST' && query.names().next().done) return 'POST'
    return verified.claim.presigned ? 'REST-QUERY-STRING' : 'REST-HEADER'
  },
  's3:signatureversion': ({ access, verified }) =>
    access.requester.uid === undefined ? undefined : verified.claim.amzDate === '' ? 'AWS' : 'AWS4-HMAC-SHA256',
  's3:signatureage': signatureAge,
  's3:if-match': ({ headers }) => headers.get('if-match'),
  's3:if-none-match': ({ headers }) => headers.get('if-none-match'),
  's3:object-lock-mode': ({ headers }) => headers.get('x-amz-object-lock-mode'),
  's3:object-lock-legal-hold': ({ headers }) => headers.get('x-amz-object-lock-legal-hold'),
  's3:object-lock-retain-until-date': ({ headers }) => headers.get('x-amz-object-lock-retain-until-date'),
  's3:object-lock-remaining-retention-days': (call) => {
    const until = Date.parse(call.headers.get('x-amz-object-lock-retain-until-date') ?? '')
    return Number.isNaN(until) ? undefined : String(Math.ceil((until - nowOf(call)) / 86_400_000))
  },
  // Policies name a source without the slash that clients may put before it.
  's3:x-amz-copy-source': ({ headers }) => {
    const source = headers.get('x-amz-copy-source')?.replace(/^\//, '')
    try {
      return source && decodeURIComponent(source)
    } catch {
      return source
    }
  },
}

function requestTags(call: S3Call, { requestTags: given }: Known): readonly Tag[] {
  const header = call.headers.get('x-amz-tagging')
  return given ?? (header === undefined ? [] : parseTagging(header))
}
const tagNamed = (tags: Metadata['tags'], name: string): string | undefined =>
  tags?.find((tag) => tag.name?.toLowerCase() === name)?.value ?? undefined

function valuesOf(name: string, call: S3Call, known: Known): readonly string[] | undefined {
  if (name === 's3:requestobjecttagkeys' || name === 'aws:tagkeys') return requestTags(call, known).map((tag) => tag.name)
  let value: string | undefined
  if (Object.hasOwn(single, name)) value = single[name]?.(call, known)
  else if (name.startsWith('s3:x-amz-')) value = call.headers.get(name.slice(3))
  else if (name.startsWith('s3:existingobjecttag/'))
    value = tagNamed(known.head?.metadata?.tags, name.slice('s3:existingobjecttag/'.length))
  else if (/^(s3:requestobjecttag|aws:requesttag)\//.test(name))
    value = tagNamed([...requestTags(call, known)], name.slice(name.indexOf('/') + 1))
  else value = principalKey(call.access.requester, name)
  return value === undefined ? undefined : [value]
}

export const requestKeys =
  (call: S3Call, known: Known): Keys =>
  (name) =>
    valuesOf(name, call, known)
