// The values of condition keys for an S3 request (S3 user guide, "Bucket policy examples using condition keys").
// access/condition-keys.ts lists the actions that carry each key. A value is computed only when a condition needs it.

import { rethrowUnless } from '../../../base/mod.ts'
import { parseAmzDate } from '../../../s3/signature.ts'
import { needsObject } from '../../access/decide.ts'
import { carriesKey } from '../../access/policies/condition-keys.ts'
import { globalKey, tagValues } from '../../access/policies/global-keys.ts'
import type { Keys } from '../../access/policies/pattern.ts'
import { parseIsoTime } from '../../http/xml/schema.ts'
import { bucketTagsOf } from '../../storage/buckets/access.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import { noteAddressCondition } from './access-warnings.ts'
import type { S3Call } from './call.ts'
import { parseTagging, type Tag } from './tagging-header.ts'

/** The values that are not part of the request's headers or query. */
export interface KeyContext {
  /** The action being checked: the call's own action, or an additional action that it requires. */
  readonly action: string
  readonly bucket?: Bucket | undefined
  /** The existing object. */
  readonly head?: Head | undefined
  /** The tags from the request's document. Default: the tags in x-amz-tagging. */
  readonly requestTags?: readonly Tag[] | undefined
  /** The version being accessed. It is not in the query for a copy's source or for an entry of DeleteObjects. */
  readonly versionId?: string | undefined
  /** From the document of CreateBucket. */
  readonly locationConstraint?: string | undefined
}

type Source = (call: S3Call, known: KeyContext) => string | readonly string[] | undefined

const nowOf = (call: S3Call): number => call.store.context.env.clock.now()
const isSigned = ({ access }: S3Call): boolean => access.requester.uid !== undefined
const isVersion4 = (call: S3Call): boolean => isSigned(call) && call.verified.claim.amzDate !== ''
const header =
  (name: string): Source =>
  ({ headers }) =>
    headers.get(name) || undefined

function signatureAge(call: S3Call): string | undefined {
  const at = parseAmzDate(call.verified.claim.amzDate)
  return at === undefined ? undefined : String(Math.max(0, nowOf(call) - at))
}

/** Returns BUCKET/KEY, decoded as the copy decodes it. A source with a version also matches without the version. */
function copySource({ headers, owner }: S3Call): string[] | undefined {
  const [path, version] = headers.get('x-amz-copy-source')?.split('?versionId=') ?? []
  if (path === undefined) return undefined
  let source = path
  try {
    source = decodeURIComponent(path.replaceAll('+', ' '))
  } catch (error) {
    rethrowUnless(error, 'URIError') // the copy refuses it
  }
  if (source.startsWith('/')) source = source.slice(1)
  // The requester's own tenant must not hide the bucket's name from a Deny.
  if (source.startsWith(`${owner.tenant}:`)) source = source.slice(owner.tenant.length + 1)
  return version === undefined ? [source] : [source, `${source}?versionId=${version}`]
}

const sources: Readonly<Record<string, Source>> = {
  's3:tlsversion': ({ access }) => access.peer.tlsVersion,
  's3:prefix': ({ query }) => query.get('prefix'),
  's3:delimiter': ({ query }) => query.get('delimiter'),
  's3:max-keys': ({ query }) => query.get('max-keys'),
  's3:versionid': (_call, { versionId }) => versionId,
  's3:locationconstraint': (_call, { locationConstraint }) => locationConstraint,
  's3:authtype': (call) => {
    if (!isSigned(call)) return undefined
    // A form is the only POST without a query.
    if (call.method === 'POST' && call.query.names().next().done) return 'POST'
    return call.verified.claim.presigned ? 'REST-QUERY-STRING' : 'REST-HEADER'
  },
  's3:signatureversion': (call) => (isVersion4(call) ? 'AWS4-HMAC-SHA256' : isSigned(call) ? 'AWS' : undefined),
  's3:signatureage': signatureAge,
  's3:x-amz-content-sha256': (call) => (isVersion4(call) ? call.verified.claim.payloadHash : call.headers.get('x-amz-content-sha256')),
  // False for the steps of a multipart upload before its completion, which cannot carry If-Match or If-None-Match.
  's3:objectcreationoperation': ({ method, query }) =>
    String(query.get('uploads') === undefined && (method === 'POST' || query.get('uploadId') === undefined)),
  's3:if-match': header('if-match'),
  // Only `*` prevents an overwrite. AWS accepts no other value, so its policies test only that the key is present.
  's3:if-none-match': ({ headers }) => (headers.get('if-none-match') === '*' ? '*' : undefined),
  's3:object-lock-mode': header('x-amz-object-lock-mode'),
  's3:object-lock-legal-hold': header('x-amz-object-lock-legal-hold'),
  // Digits beyond milliseconds are cut off, as the lock does.
  's3:object-lock-retain-until-date': ({ headers }) =>
    headers.get('x-amz-object-lock-retain-until-date')?.replace(/(\.\d{3})\d+/, '$1') || undefined,
  's3:object-lock-remaining-retention-days': (call) => {
    const until = parseIsoTime(call.headers.get('x-amz-object-lock-retain-until-date') ?? '')
    return until === undefined ? undefined : String(Math.ceil((until - nowOf(call)) / 86_400_000))
  },
  's3:x-amz-copy-source': copySource,
}

/** An upload that sets tags or an ACL has no object yet, so the bucket's tags apply to all its actions. */
function resourceTags({ action, bucket, head }: KeyContext): Parameters<typeof tagValues>[0] {
  const isOfObject = needsObject(action) && (head !== undefined || !action.startsWith('s3:Put'))
  return isOfObject ? head?.metadata?.tags : bucket && bucketTagsOf(bucket)
}

export function requestKeys(call: S3Call, known: KeyContext): Keys {
  let tags = known.requestTags
  const requestTags = (): readonly Tag[] => (tags ??= parseTagging(call.headers.get('x-amz-tagging') ?? ''))
  return (name) => {
    const { access, headers } = call
    // An upload's additional actions, such as s3:PutObjectAcl, are evaluated with the upload's keys. Reading a copy's source is not.
    const isCarried = carriesKey(known.action, name) || (!known.action.startsWith('s3:Get') && carriesKey(access.action, name))
    if (!isCarried) return undefined
    if (Object.hasOwn(sources, name)) return [sources[name]?.(call, known) ?? []].flat()
    if (name.startsWith('s3:x-amz-')) return [headers.get(name.slice('s3:'.length)) || []].flat()
    if (name.startsWith('s3:existingobjecttag/')) return tagValues(known.head?.metadata?.tags, name)
    if (name.startsWith('s3:resourcetag/')) return tagValues(resourceTags(known), name)
    if (name === 's3:requestobjecttagkeys' || name === 'aws:tagkeys') return requestTags().map((tag) => tag.name)
    if (name.startsWith('s3:requestobjecttag/') || name.startsWith('aws:requesttag/')) return tagValues(requestTags(), name)
    if (name === 'aws:sourceip') noteAddressCondition(call)
    const region = call.verified.claim.scope.region || call.region
    return globalKey(
      { who: access.requester, nowMs: nowOf(call), peer: access.peer, headers, region, resourceOwner: known.bucket?.owner },
      name === 's3:resourceaccount' ? 'aws:resourceaccount' : name,
    )
  }
}

/** Returns the values that MinIO's conditions see, or undefined for a call in which they see the same as the gateway's. */
export function keysSeenByMinio(call: S3Call, known: KeyContext): Keys | undefined {
  const source = call.headers.get('x-amz-copy-source')
  const isBatch = call.query.has('delete')
  if (source === undefined && !isBatch && !call.query.has('attributes')) return undefined
  const keys = requestKeys(call, { ...known, requestTags: undefined, versionId: isBatch ? undefined : known.versionId })
  return (name) => {
    const values = name.startsWith('s3:existingobjecttag/') ? undefined : keys(name)
    return name === 's3:x-amz-copy-source' && values && source !== undefined ? [source] : values
  }
}
