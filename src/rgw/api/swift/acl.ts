// Container ACLs. X-Container-Read and X-Container-Write are stored as grants in the bucket ACL, so Block Public Access and Object
// Ownership apply to them.

import { isAccountId } from '../../access/accounts.ts'
import { type Grant, isPublicAcl, ofOwner, type Permission } from '../../access/acl.ts'
import type { BucketEdit } from '../../service/buckets/update.ts'
import { checkPayer, permit } from '../../service/calls/authorize.ts'
import { checkNotBlocked } from '../../service/calls/refuse.ts'
import { checkAcl } from '../../service/objects/grantees.ts'
import { headerText } from '../../service/objects/metadata.ts'
import { aclRecord, grantsOf } from '../../storage/buckets/access.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { isUid } from '../../storage/identities/users.ts'
import { asS3, type Fields, type SwiftCall } from './call.ts'
import { notImplemented, SwiftError } from './errors.ts'

const ELEMENTS_MAX = 30

type Side = 'read' | 'write'
const granted: Readonly<Record<Side, readonly Permission[]>> = { read: ['READ_OBJECTS', 'READ'], write: ['WRITE'] }

async function grantsOfElement({ store }: SwiftCall, side: Side, element: string): Promise<Grant[]> {
  const to = (grantee: Omit<Grant, 'permission'>): Grant[] => granted[side].map((permission) => ({ ...grantee, permission }))
  if (element === '*') return to({ group: 'AllUsers' })
  if (element === '*:*') return to({ group: 'AuthenticatedUsers' })
  if (side === 'read') {
    if (element === '.rlistings') return [{ group: 'AllUsers', permission: 'READ' }]
    const referrer = /^\.(?:r|ref|referr?er):(.*)$/.exec(element)?.[1]?.trim()
    if (referrer === '*') return [{ group: 'AllUsers', permission: 'READ_OBJECTS' }]
    if (referrer !== undefined) throw notImplemented(`Access by referrer in x-container-read (${element})`)
  }
  const id = element.replace(/:\*$/, '')
  const grantee = (isAccountId(id) && (await store.accounts.brief(id))) || (isUid(id) && (await store.users.byUid(id)))
  if (!grantee) throw new SwiftError(400, `The user '${element}' in x-container-${side} does not exist.`)
  return to({ id })
}

const elementsOf = (text: string): string[] => [...new Set(text.split(',').map((one) => one.trim()))].filter((one) => one !== '')

const GROUPS = 'http://acs.amazonaws.com/groups/global'

/** The headers by which an S3 request would make these grants, so that policy conditions on s3:x-amz-acl and s3:x-amz-grant-* apply. */
function asS3Headers(side: Side, text: string): Fields {
  const elements = elementsOf(text)
  const isEverybody = (element: string): boolean => element === '*' || element.startsWith('.')
  const granteeOf = (element: string): string =>
    isEverybody(element)
      ? `uri=${GROUPS}/AllUsers`
      : element === '*:*'
        ? `uri=${GROUPS}/AuthenticatedUsers`
        : `id=${element.replace(/:\*$/, '')}`
  const open = side === 'read' ? 'public-read' : 'public-read-write'
  return {
    'x-amz-acl': elements.some(isEverybody) ? open : elements.includes('*:*') ? 'authenticated-read' : undefined,
    [`x-amz-grant-${side}`]: [...new Set(elements.map(granteeOf))].join(',') || undefined,
  }
}

async function grantsOfHeader(call: SwiftCall, side: Side, text: string): Promise<Grant[]> {
  const elements = elementsOf(text)
  if (elements.length > ELEMENTS_MAX) throw new SwiftError(400, `x-container-${side} has more than the limit of ${ELEMENTS_MAX} elements.`)
  const grants = (await Promise.all(elements.map((element) => grantsOfElement(call, side, element)))).flat()
  const isPublic = grants.some(({ group, permission }) => group === 'AllUsers' && permission === 'READ_OBJECTS')
  if (elements.includes('.rlistings') && !isPublic)
    throw new SwiftError(400, 'x-container-read contains .rlistings without .r:*. Add .r:* or remove .rlistings.')
  return grants
}

/** Policy conditions on the ACL of a new bucket apply to a new container. @throws S3Error AccessDenied. */
export function permitNewAcl(call: SwiftCall): void {
  for (const side of ['read', 'write'] as const) {
    const text = call.headers.get(`x-container-${side}`)
    if (text) permit(asS3(call, 's3:CreateBucket', { headers: asS3Headers(side, text) }), undefined)
  }
}

/** Returns the bucket with the grants of one kind replaced. @throws SwiftError, S3Error. */
async function withGrants(call: SwiftCall, bucket: Bucket, side: Side, text: string): Promise<Bucket> {
  const given = await grantsOfHeader(call, side, text)
  const change = asS3(call, 's3:PutBucketAcl')
  if (given.length > 0) checkAcl(change, bucket, given)
  if (side === 'read' && isPublicAcl(given)) checkNotBlocked(change, bucket, 'BlockPublicPolicy')
  const kept = (grantsOf(bucket.acl) ?? [ofOwner(bucket.owner)]).filter(({ permission }) => !granted[side].includes(permission))
  return { ...bucket, acl: aclRecord([...kept, ...given]) } as Bucket
}

/** The request's changes of the ACL. Each header replaces the grants of its own kind. @throws S3Error. */
export function* aclEdits(call: SwiftCall, current: Bucket): Iterable<BucketEdit> {
  for (const side of ['read', 'write'] as const) {
    const text = call.headers.get(`x-container-${side}`) ?? (call.headers.has(`x-remove-container-${side}`) ? '' : undefined)
    if (text === undefined) continue
    const change = asS3(call, 's3:PutBucketAcl', { headers: asS3Headers(side, text) })
    checkPayer(change, current)
    // In S3 only a policy can open all objects of a bucket, so the permission to set the bucket ACL is not enough.
    const opening = side === 'read' && text !== '' ? [asS3(call, 's3:PutBucketPolicy')] : []
    yield { needs: [change, ...opening], apply: (bucket) => withGrants(call, bucket, side, text) }
  }
}

export function aclHeaders(bucket: Bucket): Fields {
  const grants = grantsOf(bucket.acl) ?? []
  const holders = (wanted: Permission, everybody: string): string[] =>
    grants
      .filter(({ permission, group }) => permission === wanted && group !== 'LogDelivery')
      .map(({ id, group }) => id ?? (group === 'AllUsers' ? everybody : '*:*'))
  const listings = grants.some(({ group, permission }) => group === 'AllUsers' && permission === 'READ') ? ['.rlistings'] : []
  return {
    'x-container-read': headerText([...holders('READ_OBJECTS', '.r:*'), ...listings].join()) || undefined,
    'x-container-write': headerText(holders('WRITE', '*').join()) || undefined,
  }
}
