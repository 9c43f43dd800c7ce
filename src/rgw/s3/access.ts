// Checks that a call is allowed. `ownBucket` is the way to a bucket's record, and asks whether the call's action is allowed; actions on an object whose ACL or
// tags could matter are decided when its head is at hand (`openObject`, `permitHead`). A call that ends without a decision is refused (gateway.ts).
import { type Decision, decide, needsObject, type ObjectAccess } from '../access/decide.ts'
import type { Requester } from '../access/principals.ts'
import type { Bucket, Head } from '../bucket/layout.ts'
import type { OpenedObject } from '../bucket/objects.ts'
import { accessOf, grantsOf } from '../bucket-access.ts'
import { S3Error } from '../errors.ts'
import { type Peer, Query } from '../request.ts'
import { actionFor } from './actions.ts'
import type { S3Call } from './operation.ts'
import { requestKeys } from './request-keys.ts'
import { checkPayer } from './request-payment.ts'
import type { Tag } from './tags.ts'
import { versionOf } from './version-ids.ts'

export interface CallAccess {
  readonly requester: Requester
  /** As policies name it. */
  readonly action: string
  readonly peer: Peer
  /** Somebody has asked whether the call may do what it does. */
  decided: boolean
  /** The call's own, once it has been looked up: its access log hears of the call. */
  bucket?: Bucket | undefined
}

/** What is asked for: the call's own action on its own key, unless others are named. */
export interface Asked {
  readonly action?: string
  /** '' for the bucket itself. */
  readonly key?: string
  readonly requestTags?: readonly Tag[] | undefined
  /** Of another key than the call's own. */
  readonly versionId?: string | undefined
}

const objectOf = (head: Head): ObjectAccess => ({ owner: head.owner, acl: grantsOf(head.acl) })
const arnOfResource = (bucket: string, key: string): string => `arn:aws:s3:::${bucket}${key === '' ? '' : `/${key}`}`

function decisionOf(call: S3Call, bucket: Bucket | undefined, asked: Asked, head?: Head): Decision {
  const { access } = call
  const question = {
    who: access.requester,
    action: asked.action ?? access.action,
    resource: arnOfResource(bucket?.name ?? call.bucket, asked.key ?? call.key),
    keys: requestKeys(call, { bucketOwner: bucket?.owner, head, requestTags: asked.requestTags }),
  }
  return decide(question, bucket && accessOf(bucket), head && objectOf(head))
}

function refuse(call: S3Call, bucket: Bucket | undefined, asked: Asked, reason: string): S3Error {
  const { access, id, store } = call
  const [action, key] = [asked.action ?? access.action, asked.key ?? call.key]
  const who = access.requester.uid ?? 'anonymous'
  store.context.log.info({ id, user: who, action, resource: arnOfResource(bucket?.name ?? call.bucket, key), reason }, 'access denied')
  return new S3Error('AccessDenied')
}

export const isAllowed = (call: S3Call, bucket: Bucket | undefined, asked: Asked, head?: Head): boolean =>
  decisionOf(call, bucket, asked, head).allowed

/** Actions that headers of a request ask for beside its own. They need no permission of theirs, as with Ceph's gateway, but may be denied. */
function besides({ headers }: S3Call, action: string): string[] {
  if (action.startsWith('s3:GetObject') && action.endsWith('Attributes')) return [action.replace('Attributes', '')]
  if (action !== 's3:PutObject') return []
  const found: string[] = []
  if (headers.has('x-amz-tagging')) found.push('s3:PutObjectTagging')
  if ([...headers.keys()].some((name) => name === 'x-amz-acl' || name.startsWith('x-amz-grant-'))) found.push('s3:PutObjectAcl')
  if (headers.has('x-amz-object-lock-mode')) found.push('s3:PutObjectRetention')
  if (headers.has('x-amz-object-lock-legal-hold')) found.push('s3:PutObjectLegalHold')
  return found
}

/** @param bucket undefined: the service itself is asked. @throws S3Error AccessDenied. */
export function permit(call: S3Call, bucket: Bucket | undefined, asked: Asked = {}, head?: Head): void {
  call.access.decided = true
  const decision = decisionOf(call, bucket, asked, head)
  if (!decision.allowed) throw refuse(call, bucket, asked, decision.reason)
  if (!bucket || (!accessOf(bucket).policy && call.access.requester.policies.length === 0)) return
  for (const action of besides(call, asked.action ?? call.access.action)) {
    const { allowed, by, reason } = decisionOf(call, bucket, { ...asked, action }, head)
    if (!allowed && by) throw refuse(call, bucket, { ...asked, action }, reason)
  }
}

/** The call's bucket, if it belongs to whom the client expects, and the call may do what it asks for. @throws S3Error NoSuchBucket, AccessDenied. */
export async function ownBucket(call: S3Call): Promise<Bucket> {
  const bucket = await expectedBucket(call)
  if (!needsObject(call.access.action)) permit(call, bucket)
  return bucket
}
/** The call's bucket, for an operation that asks by itself what it may do with each key. @throws S3Error NoSuchBucket, AccessDenied. */
export const expectedBucket = (call: S3Call): Promise<Bucket> => bucketOf(call, call.bucket, 'x-amz-expected-bucket-owner')
/** The bucket that a copy reads. */
export const sourceBucket = (call: S3Call, name: string): Promise<Bucket> => bucketOf(call, name, 'x-amz-source-expected-bucket-owner')

async function bucketOf(call: S3Call, name: string, expectation: string): Promise<Bucket> {
  const bucket = await call.store.buckets.get(name)
  if (name === call.bucket) call.access.bucket = bucket
  const expected = call.headers.get(expectation)
  if (expected !== undefined && expected !== bucket.owner) throw new S3Error('AccessDenied')
  checkPayer(call, bucket)
  return bucket
}

/** A head that is there, if the call may do with it what it asks for. @throws S3Error AccessDenied. */
export function permitHead(call: S3Call, bucket: Bucket, head: Head, asked: Asked = {}): Head {
  permit(call, bucket, asked, head)
  return head
}

/** Tells only those of a missing object, or of a delete marker, who may list its key. */
export async function concealing<T>(call: S3Call, bucket: Bucket, asked: Asked, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    if (!(error instanceof S3Error && ['NoSuchKey', 'NoSuchVersion', 'MethodNotAllowed'].includes(error.code))) throw error
    const decision = decisionOf(call, bucket, asked)
    if (!decision.allowed && decision.by) throw refuse(call, bucket, asked, decision.reason)
    if (isAllowed({ ...call, query: new Query([['prefix', asked.key ?? call.key]]) }, bucket, { action: 's3:ListBucket', key: '' }))
      throw error
    throw refuse(call, bucket, asked, 'there is no such object, which only those may know who may list the bucket')
  }
}

/** As `S3Objects.open`, for what the call may read. @throws S3Error NoSuchKey, AccessDenied. */
export async function openObject(
  call: S3Call,
  bucket: Bucket,
  want: { readonly offset: number; readonly length: number | undefined } | undefined,
  asked: Asked = {},
): Promise<OpenedObject> {
  const [key, versionId] = asked.key === undefined ? [call.key, versionOf(call.query)] : [asked.key, asked.versionId]
  const opened = await concealing(call, bucket, asked, call.store.objects.open(bucket, key, want, call.signal, versionId))
  permitHead(call, bucket, opened.head, asked)
  return opened
}

/** What a copy does to its source. */
export const copiedAction = (versionId: string | undefined): string => actionFor('s3:GetObject', versionId)
