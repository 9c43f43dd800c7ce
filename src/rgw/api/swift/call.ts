// Swift calls, and their conversion to S3 calls. Access is decided on the S3 calls, so S3's rules apply to Swift too.

import { percentDecode } from '../../../s3/signature.ts'
import { storedBucketName } from '../../access/accounts.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { unsigned } from '../../access/signatures/version-4.ts'
import { CONTAINER_NAME_MAX_BYTES, isContainerName } from '../../common/bucket-names.ts'
import { S3Error } from '../../common/errors.ts'
import type { RequestNotes } from '../../http/notes.ts'
import { KEY_MAX_BYTES, type Peer, Query, strictText } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { actionFor } from '../../service/calls/actions.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { checkBucketOpen } from '../../service/calls/suspension.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import type { User } from '../../storage/identities/users.ts'
import { SwiftError } from './errors.ts'
import { type AccountOwner, ownerOfAccount, type Place } from './paths.ts'

export interface Caller {
  readonly user: User
  readonly requester: Requester
  /** Set for a TempURL. Returns whether its key is valid for a bucket. */
  readonly tempUrlCovers?: (bucket: Bucket) => boolean
}

export interface SwiftCall
  extends Caller,
    Place,
    Pick<
      S3Call,
      'id' | 'method' | 'rawPath' | 'query' | 'headers' | 'body' | 'signal' | 'memory' | 'store' | 'keys' | 'logs' | 'region' | 'options'
    > {
  readonly peer: Peer
  readonly notes: RequestNotes
  /** The owner of the containers in `account`. Undefined if that is the caller's own account; see `inAccount`. */
  readonly accountOwner?: AccountOwner | undefined
  /** The version of the object. Undefined for the current one. */
  readonly versionId?: string | undefined
  /** Shared by the S3 calls of the request, for its access log records. */
  readonly aclBuckets: Set<string>
}
export type SwiftOperation = (call: SwiftCall) => Promise<S3Response>

/** Headers or parameters. Undefined values are omitted. */
export type Fields = Readonly<Record<string, string | undefined>>
const pairsOf = (fields: Fields = {}): [string, string][] =>
  Object.entries(fields).filter((pair): pair is [string, string] => pair[1] !== undefined)

interface S3Parameters {
  readonly headers?: Fields
  readonly query?: Fields
}

export const isOwnAccount = ({ requester }: Caller, account: string): boolean => account === '' || account === requester.uid

/** Returns the call for the containers of a Swift account. */
export async function inAccount(call: SwiftCall, account = call.account): Promise<SwiftCall> {
  return { ...call, account, accountOwner: isOwnAccount(call, account) ? undefined : await ownerOfAccount(call.store, account) }
}

/** Returns the stored name of a container. It is in the tenant of the account in the path, or else in the caller's tenant. */
export const bucketNameOf = ({ accountOwner, requester, container }: SwiftCall): string =>
  container && storedBucketName((accountOwner ?? requester.owner)?.tenant ?? '', container)

/** Converts a call to an S3 call. Of the client's headers it keeps only Referer and User-Agent, which policies can test. */
export function asS3(call: SwiftCall, action: string, said: S3Parameters = {}): S3Call {
  const { claim, key } = unsigned('')
  return {
    ...call,
    // S3 would treat a POST as a form upload.
    method: call.method === 'POST' ? 'PUT' : call.method,
    owner: ownerFor(call.user, call.requester),
    bucket: bucketNameOf(call),
    key: call.object,
    query: new Query(pairsOf({ versionId: call.versionId, ...said.query })),
    headers: new Map(pairsOf({ referer: call.headers.get('referer'), 'user-agent': call.headers.get('user-agent'), ...said.headers })),
    access: {
      requester: call.requester,
      action: actionFor(action, call.versionId),
      peer: call.peer,
      decided: false,
      aclBuckets: call.aclBuckets,
    },
    verified: { claim: { ...claim, presigned: call.tempUrlCovers !== undefined }, key },
  }
}

/**
 * Returns the call's container. The caller's own account reaches every container, and another account only those it owns. @throws S3Error.
 */
export async function containerOf(call: SwiftCall): Promise<Bucket> {
  const { store, accountOwner, tempUrlCovers } = call
  const bucket = await store.buckets.get(bucketNameOf(call))
  if (accountOwner && accountOwner.id !== bucket.owner) throw new S3Error('NoSuchBucket')
  await checkBucketOpen(store.users, bucket, call.requester)
  if (tempUrlCovers && !tempUrlCovers(bucket))
    throw new S3Error('AccessDenied', 'The key that signed this TempURL is not valid for a container that the request needs.')
  return bucket
}

/** The call's container, if the action is allowed there; see `ownBucket`. @throws S3Error. */
export async function enter(call: SwiftCall, action: string, said?: S3Parameters): Promise<Bucket> {
  await containerOf(call)
  return ownBucket(asS3(call, action, said))
}

/** @throws SwiftError 400. */
export function checkNames({ container, object }: Omit<Place, 'account'>): void {
  if (!isContainerName(container))
    throw new SwiftError(
      400,
      `The container name is not valid. It must have 1 to ${CONTAINER_NAME_MAX_BYTES} bytes without control characters, and must not start with AUTH_.`,
    )
  if (Buffer.byteLength(object) > KEY_MAX_BYTES || !object.isWellFormed())
    throw new SwiftError(400, `The object name is not valid UTF-8 or is longer than ${KEY_MAX_BYTES} bytes.`)
}

/** Returns the call for another path: CONTAINER or CONTAINER/OBJECT, with or without a leading slash. @throws SwiftError 400. */
export function at(call: SwiftCall, path: string): SwiftCall {
  const [container = '', ...rest] = path.replace(/^\//, '').split('/')
  const place = { container, object: rest.join('/') }
  checkNames(place)
  return { ...call, ...place, versionId: undefined }
}

/** Returns the call without the client's headers and parameters, for a step that they do not describe. */
export const bare = (call: SwiftCall): SwiftCall => ({
  ...call,
  headers: new Map([...call.headers].filter(([name]) => name === 'referer' || name === 'user-agent')),
  query: new Query([]),
})

/** Decodes a URL-encoded path from a header or a bulk deletion. @throws SwiftError 400. */
export function decodePath(encoded: string): string {
  const bytes = percentDecode(Buffer.from(encoded).toString('latin1'))
  const path = bytes && strictText(bytes)
  if (path === undefined) throw new SwiftError(400, 'A container or object path in the request is not valid URL-encoded UTF-8.')
  return path
}
export const encodePath = (path: string): string => path.split('/').map(encodeURIComponent).join('/')

/** Whether a value is one of Swift's spellings of true. */
export const isTrue = (text: string | undefined): boolean => /^(true|t|1|yes|y|on)$/i.test(text ?? '')
