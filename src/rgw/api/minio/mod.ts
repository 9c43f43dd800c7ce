// MinIO's admin API, served below /minio/admin/v3/ on the S3 endpoint. It manages the IAM entities of the caller's account.

import { quote } from '../../access/policies/policy-error.ts'
import { type ErrorTable, S3Error, s3ErrorOf, translateError } from '../../common/errors.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { StallGuard } from '../../common/stall-guard.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import { noteFailure, noteSender } from '../../http/notes.ts'
import { type ParsedRequest, Query, type WireRequest } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { readDocument } from '../../http/verified-body.ts'
import type { Authenticator } from '../../service/callers/authenticator.ts'
import { holderOf, tokenOf } from '../../service/callers/key-holder.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { GuardRefusal } from '../../service/identities/administration.ts'
import { AdminRefusal } from '../../service/identities/permissions/minio.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import { notAllowed } from './account.ts'
import { accountInfoOperations } from './account-info.ts'
import { type AdminOperation, adminOperationName, type GatewayCall, invalidArgument, json } from './call.ts'
import { clusterOperations } from './cluster.ts'
import { identityOperations } from './identities.ts'
import { traceOperations } from './trace.ts'

export const adminOperations: ReadonlyMap<string, AdminOperation<GatewayCall>> = new Map(
  [identityOperations, accountInfoOperations, clusterOperations, traceOperations].flatMap(Object.entries),
)

const PREFIX = 'admin/v3/'
const BODY_MAX_BYTES = 256 << 10

type AdminContext = Pick<GatewayCall, 'store' | 'region' | 'monitors' | 'startedMs'> &
  Pick<S3Call, 'keys' | 'logs' | 'options'> & { readonly guard: StallGuard }

function notImplemented(name: string): ServiceError {
  const advice = "It supports users, groups, policies, access keys, quotas, info and trace. For other tasks, see 'sepiola --help'."
  return new ServiceError('NotImplemented', `Sepiola does not implement the MinIO admin operation ${quote(name)}. ${advice}`, 501)
}

function operationOf({ method, key, query }: ParsedRequest): AdminOperation<GatewayCall> {
  if (key.startsWith('kms/')) throw notImplemented(`${method} ${key}`)
  // Newer clients repeat the request with version 3 after this status.
  if (!key.startsWith(PREFIX)) throw new ServiceError('XMinioAdminVersionMismatch', 'Sepiola supports version 3 of the admin API.', 426)
  const name = `${method} ${key.slice(PREFIX.length)}`
  const operation = adminOperations.get(name)
  if (!operation) throw notImplemented(name)
  const unknown = query.find(([parameter]) => !operation.takes.includes(parameter))
  if (unknown) throw invalidArgument(`The parameter ${quote(unknown[0])} is not supported by ${name}.`)
  return operation
}

async function serve(context: AdminContext, authenticator: Authenticator, request: ParsedRequest, wire: WireRequest): Promise<S3Response> {
  const { store, region, monitors, startedMs } = context
  const known = `${request.method} ${request.key.slice(PREFIX.length)}`
  if (adminOperations.has(known)) wire.notes.name = adminOperationName(known)
  const { user, requester, verified, headers } = await authenticator.ofRequest(request)
  noteSender(wire.notes, requester, verified.claim.accessKey)
  wire.identify?.(requester.uid, wire.peer.address)
  // Only this form of signature covers the query and the body.
  if (!headers.get('authorization')?.startsWith('AWS4-'))
    throw new S3Error('AccessDenied', 'An admin request must have a Signature Version 4 in its Authorization header.')
  const operation = operationOf(request)
  const { accessKey } = verified.claim
  const { secret } = await holderOf(store, accessKey, tokenOf(request)).catch((error) => {
    const message = "The admin API does not accept any credentials, because it encrypts with the secret key. Use the root user's keys."
    throw verified.isUnchecked && error instanceof S3Error ? new S3Error('InvalidAccessKeyId', message) : error
  })
  const { body } = await readDocument(wire.body, headers, verified, BODY_MAX_BYTES)
  const { id, peer, signal, notes } = wire
  notes.parameters = request.query
  const sender = {
    user,
    requester,
    accessKey,
    keyOwner: { secret, uid: user.uid, signal, memory: wire.memory, threads: threadsOf(store.context) },
    peer,
  }
  const asS3 = (bucket: string): S3Call => ({
    ...{ id, method: 'GET', rawPath: request.rawPath, bucket, key: '', query: new Query([]), headers, body: wire.body, signal },
    ...{ user, owner: ownerFor(user, requester), verified, access: { requester, action: '', peer, decided: false } },
    ...{ memory: wire.memory, store, keys: context.keys, logs: context.logs, region, options: context.options },
  })
  const call: GatewayCall = {
    id,
    query: request.query,
    headers,
    body,
    ...sender,
    region,
    store,
    monitors,
    startedMs,
    asS3,
    notes,
    wire,
    grant: undefined,
  }
  const response = await operation.run(call)
  if (!call.grant) throw new Error(`internal error: ${request.key} returned without an access decision`)
  return response
}

const storeErrors: ErrorTable = {
  EINVAL: ['XMinioAdminInvalidArgument', 400],
  ENOENT: ['XMinioAdminResourceNotFound', 404],
  EEXIST: ['XMinioAdminNameInUse', 409],
  ENOTEMPTY: ['XMinioIAMActionNotAllowed', 409],
  EDQUOT: ['XMinioAdminLimitExceeded', 409],
}
function describe(error: unknown): Pick<ServiceError, 'code' | 'status' | 'message'> {
  if (error instanceof GuardRefusal) return notAllowed(error.message)
  if (error instanceof ServiceError) return error
  const known = translateError(error, storeErrors)
  if (known) return known
  const found = s3ErrorOf(error)
  if (found.status === 500) throw found
  return found
}

/** Serves a call. @throws internal errors of the gateway, so that the HTTP server logs them. */
export async function serveMinioAdmin(
  context: AdminContext,
  authenticator: Authenticator,
  request: ParsedRequest,
  wire: WireRequest,
): Promise<S3Response> {
  try {
    return await context.guard.run(() => serve(context, authenticator, request, wire))
  } catch (error) {
    const { code, status, message } = describe(error)
    noteFailure(wire.notes, error, code)
    if (status === 503) wire.notes.error = s3ErrorOf(error)
    const detail = error instanceof AdminRefusal ? error.detail : undefined
    return json({ Code: code, Message: message, Detail: detail, Resource: request.rawPath, RequestId: wire.id, HostId: wire.id }, status)
  }
}
