// AWS's query protocol, which IAM, STS and SNS use: reads a call's form parameters, and builds its response or error document.

import { hasCause } from '../../../base/causes.ts'
import { type ErrorTable, S3Error, s3ErrorOf, translateError } from '../../common/errors.ts'
import { ServiceError } from '../../common/service-error.ts'
import { noteFailure, type RequestNotes } from '../../http/notes.ts'
import type { ParsedRequest } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import type { Caller } from '../../service/identities/caller.ts'
import type { FetchJson } from '../../storage/identities/provider-keys.ts'
import type { NameValue } from '../../storage/identities/records.ts'
import type { Input } from './input.ts'

/** An incoming call with its authenticated sender. */
export interface ServiceRequest extends Omit<Caller, 'grant'> {
  /** From the form and from the query string. */
  readonly params: readonly (readonly [name: string, value: string])[]
  readonly fetchJson: FetchJson
}
export interface ServiceCall extends Caller, Pick<ServiceRequest, 'fetchJson'> {
  readonly input: Input
}

/** The resource of a call, for policy evaluation. */
export interface Target {
  readonly arn: string
  /** Another name under which a Deny applies too. */
  readonly alias?: string | undefined
  /** Another ARN of the same resource, which Allow and Deny both match. In the shared namespace, it is the ARN without the account ID. */
  readonly synonym?: string | undefined
  readonly tags?: readonly NameValue[] | undefined
  /** The ARN of the permissions boundary of a user or role. */
  readonly boundary?: string | undefined
  /** The account or standalone user that owns the resource. Undefined for an accountless resource. */
  readonly owner?: string | undefined
}
/** An action that a call needs on a target. */
export type Permission = readonly [action: string, target: Target]

export interface ServiceOperation {
  /** The supported parameters. Every other parameter is rejected. */
  readonly takes: readonly string[]
  /** Returns the permissions that the call requires. @param action the operation's own action, such as iam:GetUser. */
  needs(call: ServiceCall, action: string): Promise<readonly Permission[]>
  /** @returns the content of the result element, or undefined if the response has none. */
  run(call: ServiceCall): Promise<XmlNode | undefined>
}
export type ServiceOperations = Readonly<Record<string, ServiceOperation>>

/** The parameters are in a form or in the query string. S3 has no POST on the service itself, and no parameter Action. */
export function isServiceCall({ method, bucket, headers, query }: ParsedRequest): boolean {
  if (bucket !== '' || (method !== 'POST' && method !== 'GET')) return false
  if (query.some(([name]) => name === 'Action')) return true
  return method === 'POST' && /^application\/x-www-form-urlencoded\b/i.test(headers.get('content-type') ?? '')
}

/** Returns all parameters of a call, except the x-amz-* parameters of a presigned URL. */
export const paramsOf = ({ query }: ParsedRequest, form: string): ServiceRequest['params'] => [
  ...query.filter(([name]) => !name.toLowerCase().startsWith('x-amz-')),
  ...new URLSearchParams(form),
]

export const listOf = (items: readonly (XmlNode | string)[]): XmlNode => ({ member: items })

export const answerOf = (action: string, namespace: string, id: string, result: XmlNode | undefined): S3Response => ({
  status: 200,
  headers: { 'content-type': 'text/xml' },
  body: xmlDocument(
    `${action}Response`,
    { ...(result ? { [`${action}Result`]: result } : {}), ResponseMetadata: { RequestId: id } },
    namespace,
  ),
})

const codes: ErrorTable = {
  ENOENT: ['NoSuchEntity', 404],
  EEXIST: ['EntityAlreadyExists', 409],
  ENOTEMPTY: ['DeleteConflict', 409],
  EDQUOT: ['LimitExceeded', 409],
  EINVAL: ['ValidationError', 400],
}
function known(error: unknown): { readonly code: string; readonly status: number; readonly message: string } {
  if (error instanceof ServiceError) return error
  const own = translateError(error, codes)
  if (own) return hasCause(error, 'invalid-policy') ? { ...own, code: 'MalformedPolicyDocument' } : own
  const { code, status, message } = s3ErrorOf(error)
  return { code: code === 'InvalidAccessKeyId' ? 'InvalidClientTokenId' : code, status, message }
}

/** Returns the error response. @throws internal errors of the gateway, so that the HTTP server logs them. */
export function errorOf(error: unknown, namespace: string, id: string, notes: RequestNotes): S3Response {
  const { code, status, message } = known(error)
  noteFailure(notes, error, code)
  // A full or busy cluster is not an internal error, and clients can parse the cause only in this service's format.
  if (status >= 500 && status !== 501 && status !== 503 && !(error instanceof ServiceError))
    throw error instanceof S3Error ? error : s3ErrorOf(error)
  const body = xmlDocument(
    'ErrorResponse',
    { Error: { Type: status >= 500 ? 'Receiver' : 'Sender', Code: code, Message: message }, RequestId: id },
    namespace,
  )
  return { status, headers: { 'content-type': 'text/xml' }, body }
}
