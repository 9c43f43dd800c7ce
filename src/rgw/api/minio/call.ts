// A call of MinIO's admin API: its parameters, its JSON body and its responses.

import { jsonOrUndefined, utf8 } from '../../../base/mod.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { DEPTH_MAX, isObject, isShallow } from '../../common/json.ts'
import type { RgwRados } from '../../common/rados.ts'
import { ServiceError } from '../../common/service-error.ts'
import { type ParsedRequest, strictText, type WireRequest } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import type { S3Call } from '../../service/calls/call.ts'
import type { Caller } from '../../service/identities/caller.ts'
import type { KeyOwner } from './derived-keys.ts'
import { ARGON2_AES, decryptBody, encryptBody, PBKDF2_AES } from './encrypted-body.ts'
import { isFromMadmin } from './paths.ts'

export interface AdminCall extends Caller, Pick<ParsedRequest, 'query'> {
  readonly body: Uint8Array
  /** The access key that signed the request. */
  readonly accessKey: string
  /** Undefined for a call of the dashboard, whose bodies are not encrypted. */
  readonly keyOwner: KeyOwner | undefined
}
/** A call that a running gateway has received. */
export interface GatewayCall extends AdminCall {
  readonly monitors: Pick<RgwRados, 'monCommand'>
  /** The start of the gateway, on the monotonic clock. */
  readonly startedMs: number
  /** Returns an S3 call of the same sender, with which to ask what it may do in a bucket. */
  asS3(bucket: string): S3Call
  readonly wire: Pick<WireRequest, 'signal' | 'isBuffered'>
}

export interface AdminOperation<Call = AdminCall> {
  /** The supported query parameters. Every other parameter is rejected. */
  readonly takes: readonly string[]
  run(call: Call): Promise<S3Response>
}
/** Operations by method and by the path after /minio/admin/v3/. */
export type AdminOperations<Call = AdminCall> = Readonly<Record<string, AdminOperation<Call>>>

/** Returns the name of an operation in records: AddUser for 'PUT add-user', and GetUserInfo for 'GET user-info'. */
export function adminOperationName(request: string): string {
  const words = request
    .replace(/^(PUT|POST|DELETE) (idp\/builtin\/)?|^GET (?=list|get)/, '')
    .replace(/^GET (idp\/builtin\/)?/, 'get-')
    .split(/[-/]/)
  // 'policy/attach' names its object first.
  return (words[0] === 'policy' ? words.reverse() : words).map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')
}

export const invalidArgument = (message: string): ServiceError => new ServiceError('XMinioAdminInvalidArgument', message)

export const parameters = ({ query }: AdminCall, name: string): string[] => query.filter(([key]) => key === name).map(([, value]) => value)
/** Returns a parameter, or '' if it is absent. */
export function optional(call: AdminCall, name: string): string {
  const [value = '', ...more] = parameters(call, name)
  if (more.length > 0) throw invalidArgument(`The parameter ${name} can be given only once.`)
  return value
}
export function required(call: AdminCall, name: string): string {
  const value = optional(call, name)
  if (value === '') throw invalidArgument(`The parameter ${name} is required.`)
  return value
}
export function oneOf<const T extends string>(name: string, value: string, choices: readonly T[]): T {
  if (choices.includes(value as T)) return value as T
  throw invalidArgument(`Invalid ${name} ${quote(value)}: expected ${choices.filter((one) => one !== '').join(' or ')}.`)
}
export const isEnabling = (call: AdminCall): boolean => oneOf('status', required(call, 'status'), ['enabled', 'disabled']) === 'enabled'

interface FieldTypes {
  string: string
  boolean: boolean
  count: number
  strings: readonly string[]
  any: unknown
}
type Shape = Readonly<Record<string, keyof FieldTypes>>
type Fields<S extends Shape> = { readonly [name in keyof S]?: FieldTypes[S[name]] }

const NAMES_MAX = 1000
const fieldTypes: Readonly<Record<keyof FieldTypes, readonly [description: string, test: (value: unknown) => boolean]>> = {
  string: ['a string', (value) => typeof value === 'string' && value.isWellFormed()],
  boolean: ['true or false', (value) => typeof value === 'boolean'],
  count: ['a non-negative integer', (value) => Number.isSafeInteger(value) && (value as number) >= 0],
  strings: [
    `a list of at most ${NAMES_MAX} strings`,
    (value) => Array.isArray(value) && value.length <= NAMES_MAX && value.every(fieldTypes.string[1]),
  ],
  any: [`nested at most ${DEPTH_MAX} levels deep`, (value) => isShallow(value)],
}

/** Parses a JSON object with only the given fields. Go writes null for an absent list. Messages omit the values, which can be secret. */
export function parseFields<const S extends Shape>(bytes: Uint8Array, shape: S): Fields<S> {
  const document = jsonOrUndefined(strictText(bytes) ?? '')
  if (!isObject(document)) throw new ServiceError('XMinioAdminConfigBadJSON', 'The request body must be a JSON object.')
  const given = Object.entries(document).filter(([, value]) => value !== null)
  for (const [name, value] of given) {
    if (!Object.hasOwn(shape, name)) throw invalidArgument(`The field ${quote(name)} is not supported.`)
    const [description, test] = fieldTypes[shape[name] as keyof FieldTypes]
    if (!test(value)) throw invalidArgument(`The field ${name} must be ${description}.`)
  }
  return Object.fromEntries(given) as Fields<S>
}
/** Adds the fields of a call's body to the parameters that its record can name. */
export function noteFields<F extends object>({ notes, query }: AdminCall, fields: F): F {
  if (notes) notes.parameters = [...query, ...Object.entries(fields)]
  return fields
}
export const decryptFields = async <const S extends Shape>(call: AdminCall, shape: S): Promise<Fields<S>> =>
  noteFields(call, parseFields(call.keyOwner ? await decryptBody(call.body, call.keyOwner) : call.body, shape))

export const timeText = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z')

export const done = (): S3Response => ({ status: 200, body: new Uint8Array(0) })
export const json = (value: unknown, status = 200): S3Response => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: utf8(JSON.stringify(value)),
})
/** PBKDF2 is much cheaper than Argon2id, but only the Go library is known to read it. */
export async function encrypted({ headers, keyOwner, store }: AdminCall, value: unknown): Promise<S3Response> {
  if (!keyOwner) return json(value)
  const cipher = isFromMadmin(headers) ? PBKDF2_AES : ARGON2_AES
  const body = await encryptBody(utf8(JSON.stringify(value)), keyOwner, cipher, store.context.env.random)
  return { status: 200, headers: { 'content-type': 'application/json' }, body }
}
