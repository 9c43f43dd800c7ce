// radosgw's Admin Operations API: authenticates a call, finds its operation, checks the capability, and sends the result or error as JSON.

import { type ErrorTable, S3Error, s3ErrorOf, translateError } from '../../common/errors.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { StallGuard } from '../../common/stall-guard.ts'
import { readParams } from '../../http/form-body.ts'
import { noteFailure, noteSender } from '../../http/notes.ts'
import { bucketOfHost, type ParsedRequest, type WireRequest } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { AdminError } from '../../service/admin/errors.ts'
import type { Authenticator, Sender } from '../../service/callers/authenticator.ts'
import { claimedBucket } from '../../service/callers/claimed-bucket.ts'
import { isForOwnBucket } from '../../service/callers/system-routes.ts'
import { permitCapability } from '../../service/identities/permissions/capabilities.ts'
import { accountOperations } from './accounts.ts'
import { bucketOperations, rateLimitOperations } from './buckets.ts'
import { type AdminCall, type AdminOperation, type AdminOperations, invalidArgument, Parameters } from './call.ts'
import { isAdminResource, isUnlikeS3, lacksPayloadHash } from './paths.ts'
import { infoOperations, metadataOperations, usageOperations } from './reports.ts'
import { userOperations } from './users.ts'

type AdminContext = Pick<AdminCall, 'store' | 'monitors'> & { readonly domains: readonly string[]; readonly guard: StallGuard }

export const resources: ReadonlyMap<string, AdminOperations> = new Map([
  ['user', userOperations],
  ['bucket', bucketOperations],
  ['account', accountOperations],
  ['usage', usageOperations],
  ['ratelimit', rateLimitOperations],
  ['metadata', metadataOperations],
  ['info', infoOperations],
])
/** The parameters that select an operation in radosgw. */
const selectors = 'key subuser caps quota list policy index object sync'.split(' ')
const UNSIGNED = 'UNSIGNED-PAYLOAD'

/** The owner of a bucket named admin can reach all its objects, and everybody can reach those whose keys are no resources of the API. */
export async function isForAdminApi(
  { store, domains }: AdminContext,
  authenticator: Authenticator,
  request: ParsedRequest,
): Promise<boolean> {
  if (bucketOfHost(request.headers.get('host') ?? '', domains) !== undefined) return false
  if (!isAdminResource(request)) return !(await claimedBucket(store, request))
  return isUnlikeS3(request) || !(await isForOwnBucket(store, authenticator, request))
}

/** Without a declared hash, go-ceph signs UNSIGNED-PAYLOAD, and curl and botocore sign the hash of the body. */
async function senderOf(authenticator: Authenticator, request: ParsedRequest, hash: string): Promise<Sender> {
  if (!request.headers.has('authorization'))
    throw new S3Error('AccessDenied', 'A call of the Admin Operations API must have a signature in its Authorization header.')
  const sender = await authenticator.ofRequest({ ...request, impliedPayloadHash: UNSIGNED }).catch((error: unknown) => {
    if (!lacksPayloadHash(request) || !(error instanceof S3Error && error.code === 'SignatureDoesNotMatch')) throw error
    return authenticator.ofRequest({ ...request, impliedPayloadHash: hash })
  })
  if (![UNSIGNED, hash].includes(sender.verified.claim.payloadHash)) throw new S3Error('XAmzContentSHA256Mismatch')
  return sender
}

/** @returns the operation, and the parameter that selects it. */
function operationOf(request: ParsedRequest, params: Parameters): readonly [AdminOperation, string] {
  const { method, key } = request
  const operations = isAdminResource(request) ? resources.get(key.split('/')[0] as string) : undefined
  for (const [name, operation] of Object.entries(operations ?? {})) {
    const [verb, selector = ''] = name.split(' ')
    if (verb === method && (selector === '' || params.has(selector))) return [operation, selector]
  }
  const selector = selectors.find((name) => params.has(name))
  const supported = [...resources.keys()].map((name) => `/admin/${name}`).join(', ')
  const message = `${method} /admin/${key}${selector ? `?${selector}` : ''} is not supported${operations ? '' : `; the API has ${supported}`}`
  throw isAdminResource(request) ? new ServiceError('NotImplemented', message, 501) : new ServiceError('MethodNotAllowed', message, 405)
}

function checkParameters({ takes, takesBody }: AdminOperation, selector: string, params: Parameters, body: string): void {
  const known = [...takes.split(' '), selector, 'format'].filter((name) => name !== '')
  const unknown = params.names().find((name) => !known.includes(name))
  if (unknown !== undefined) throw invalidArgument(`the parameter '${unknown}' is not supported here: expected ${known.join(', ')}`)
  const format = params.text('format') ?? 'json'
  if (format !== 'json') throw new ServiceError('NotImplemented', `the format '${format}' is not supported; use format=json`, 501)
  if (body !== '' && !takesBody) throw invalidArgument('this operation accepts no body; send its parameters in the query')
}

async function serve(
  { store, monitors }: AdminContext,
  authenticator: Authenticator,
  request: ParsedRequest,
  wire: WireRequest,
): Promise<unknown> {
  const { id, peer, signal, notes } = wire
  const { method, key, headers } = request
  const { text: body, hash } = await readParams(wire.body)
  const { user, requester, verified } = await senderOf(authenticator, request, hash)
  noteSender(notes, requester, verified.claim.accessKey)
  const params = new Parameters(request.query)
  const [operation, selector] = operationOf(request, params)
  const caller = { id, user, requester, peer, headers, region: verified.claim.scope.region, store, grant: undefined }
  const call: AdminCall = { ...caller, monitors, params, section: key.split('/')[1] ?? '', body, signal }
  // The query is omitted, because it can contain a secret key.
  const action = `${method} /admin/${key}${selector && `?${selector}`}`
  Object.assign(notes, { name: action, parameters: request.query })
  permitCapability(call, operation.needs, action)
  checkParameters(operation, selector, params, body)
  const result = await operation.run(call)
  const { log } = store.context
  if (method !== 'GET') log.info({ id, user: user.uid, action, uid: params.text('uid'), bucket: params.text('bucket') }, 'admin operation')
  return result
}

/** Ceph's names for the errors of its stores. */
const storeErrors: ErrorTable = {
  EINVAL: ['InvalidArgument', 400],
  ENOENT: ['NoSuchKey', 404],
  ENOTEMPTY: ['BucketNotEmpty', 409],
  EACCES: ['AccessDenied', 403],
  EDQUOT: ['LimitExceeded', 409],
}
function describe(error: unknown, { key }: ParsedRequest): Pick<ServiceError, 'code' | 'status' | 'message'> {
  if (error instanceof ServiceError) return error
  if (error instanceof AdminError) return { code: error.reason, status: error.status, message: error.message }
  const exists = key.startsWith('user') ? 'UserAlreadyExists' : 'BucketAlreadyExists'
  const known = translateError(error, { ...storeErrors, EEXIST: [exists, 409] })
  if (known) return known
  const found = s3ErrorOf(error)
  if (found.code === 'InternalError') throw found
  return found
}

const json = (status: number, value: unknown): S3Response => ({
  status,
  headers: { 'content-type': 'application/json', 'cache-control': 'no-store' },
  body: Buffer.from(value === undefined ? '' : JSON.stringify(value)),
})

/** Serves a call. @throws internal errors of the gateway, so that the HTTP server logs them. */
export async function serveAdminApi(
  context: AdminContext,
  authenticator: Authenticator,
  request: ParsedRequest,
  wire: WireRequest,
): Promise<S3Response> {
  try {
    return json(200, await context.guard.run(() => serve(context, authenticator, request, wire)))
  } catch (error) {
    const { code, status, message } = describe(error, request)
    noteFailure(wire.notes, error, code)
    return json(status, { Code: code, Message: message, RequestId: wire.id, HostId: wire.id })
  }
}
