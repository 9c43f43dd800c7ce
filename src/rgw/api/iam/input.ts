// Decodes the parameters of a call by the operation's service model. Decoding consumes the parameters that the operation honours, and a
// call with any parameter left over is refused, so that none can be dropped.
import { quote } from '../../access/policies/policy-error.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { NameValue } from '../../storage/identities/records.ts'
import type { Shape } from './shape.ts'

type Value = string | number | readonly Value[] | ReadonlyMap<string, Value>

const invalid = (message: string): ServiceError => new ServiceError('ValidationError', message)
const missingParameter = (name: string): ServiceError => invalid(`The request must contain the parameter ${name}.`)

/** The validated parameters of a call. */
export class Input {
  readonly #values: ReadonlyMap<string, Value>

  constructor(values: ReadonlyMap<string, Value>) {
    this.#values = values
  }

  text(name: string): string | undefined {
    return this.#values.get(name) as string | undefined
  }
  /** @throws ServiceError. */
  required(name: string): string {
    const value = this.text(name)
    if (!value) throw missingParameter(name)
    return value
  }
  integer(name: string): number | undefined {
    return this.#values.get(name) as number | undefined
  }
  flag(name: string): boolean {
    return this.text(name) === 'true'
  }
  list(name: string): readonly string[] {
    return (this.#values.get(name) ?? []) as readonly string[]
  }
  map(name: string): ReadonlyMap<string, string> {
    return (this.#values.get(name) ?? new Map()) as ReadonlyMap<string, string>
  }
  /** The parameter PolicyArns. */
  get policyArns(): string[] {
    return ((this.#values.get('PolicyArns') ?? []) as readonly ReadonlyMap<string, string>[]).map((one) => one.get('arn') as string)
  }
  /** The parameter Tags. */
  get tags(): NameValue[] {
    const list = (this.#values.get('Tags') ?? []) as readonly ReadonlyMap<string, string>[]
    return list.map((tag) => ({ name: tag.get('Key') as string, value: tag.get('Value') as string }))
  }
}

/** The parameters that have not been decoded yet. */
type UnreadParams = Map<string, string>

function take(unread: UnreadParams, name: string): string | undefined {
  const value = unread.get(name)
  unread.delete(name)
  return value
}

function checkRange(name: string, what: string, size: number, { min = 0, max = Number.POSITIVE_INFINITY }: Shape): void {
  if (size < min) throw invalid(`The ${what} of ${name} must be at least ${min}, not ${size}.`)
  if (size > max) throw invalid(`The ${what} of ${name} must be at most ${max}, not ${size}.`)
}

function decodeScalar(text: string, name: string, shape: Shape): Value {
  if (shape.type === 'integer') {
    if (!/^-?\d{1,10}$/.test(text)) throw invalid(`${name} must be an integer, not ${quote(text)}.`)
    checkRange(name, 'value', Number(text), shape)
    return Number(text)
  }
  if (shape.type === 'boolean' && text !== 'true' && text !== 'false') throw invalid(`${name} must be true or false, not ${quote(text)}.`)
  checkRange(name, 'length', [...text].length, shape)
  if (shape.pattern?.test(text) === false)
    throw invalid(`The value ${quote(text)} of ${name} must match the pattern ${shape.pattern.source}.`)
  if (shape.values?.includes(text) === false) throw invalid(`${name} must be one of ${shape.values.join(', ')}, not ${quote(text)}.`)
  return text
}

/** NAME.member.1, NAME.member.2 ... Clients send an empty list as NAME with an empty value. */
function decodeList(unread: UnreadParams, name: string, shape: Shape): Value | undefined {
  const isGiven = unread.get(name) === '' && unread.delete(name)
  const items: Value[] = []
  for (;;) {
    const item = decode(unread, `${name}.member.${items.length + 1}`, shape.member as Shape)
    if (item === undefined) break
    items.push(item)
  }
  if (items.length === 0) return isGiven ? items : undefined
  checkRange(name, 'length', items.length, shape)
  return items
}

/** NAME.entry.N.key and NAME.entry.N.value, in any order. */
function decodeMap(unread: UnreadParams, name: string): Value {
  if (unread.get(name) === '') unread.delete(name)
  const map = new Map<string, string>()
  for (const [parameter, key] of unread) {
    if (!parameter.startsWith(name) || !/^\.entry\.\d+\.key$/.test(parameter.slice(name.length))) continue
    if (map.has(key)) throw invalid(`${name} contains the key ${quote(key)} more than once.`)
    unread.delete(parameter)
    map.set(key, take(unread, `${parameter.slice(0, -'key'.length)}value`) ?? '')
  }
  return map
}

function decodeMembers(unread: UnreadParams, prefix: string, members: readonly (readonly [string, Shape])[]): Map<string, Value> {
  const values = new Map<string, Value>()
  for (const [member, shape] of members) {
    const value = decode(unread, `${prefix}${member}`, shape)
    if (value !== undefined) values.set(member, value)
  }
  return values
}

function checkRequired(values: ReadonlyMap<string, Value>, prefix: string, { required = [] }: Shape): void {
  const missing = required.find((member) => !values.has(member))
  if (missing) throw missingParameter(`${prefix}${missing}`)
}

function decode(unread: UnreadParams, name: string, shape: Shape): Value | undefined {
  if (shape.type === 'list') return decodeList(unread, name, shape)
  if (shape.type === 'map') return decodeMap(unread, name)
  if (shape.type === 'structure') {
    const values = decodeMembers(unread, `${name}.`, Object.entries(shape.members ?? {}))
    if (values.size === 0) return undefined
    checkRequired(values, `${name}.`, shape)
    return values
  }
  const text = take(unread, name)
  return text === undefined ? undefined : decodeScalar(text, name, shape)
}

const TOKEN_MAX = 200_000

/** Any text that XML can carry, up to AWS's length. */
const freeText = (shape: Shape): Shape => ({ ...shape, min: Math.min(shape.min ?? 0, 1), pattern: /^[\P{Cc}\t\n\r]*$/u })

/** The shape of a parameter where the gateway accepts more than AWS does. */
function relaxed(operation: string, name: string, shape: Shape): Shape {
  // A token with hundreds of groups is longer than AWS allows. The access token is MinIO's parameter.
  if (name === 'WebIdentityToken') return { ...shape, max: TOKEN_MAX }
  if (name === 'WebIdentityAccessToken') return { type: 'string', min: 1, max: TOKEN_MAX }
  // The command line and earlier releases create names that IAM would refuse. They must stay reachable.
  const isExisting =
    name === 'AccessKeyId' ||
    (name === 'UserName' && operation !== 'CreateUser') ||
    (name === 'PolicyName' && !/^(?:Put|Create)/.test(operation)) ||
    name === 'Marker'
  if (isExisting) return { type: 'string', min: 1, max: 2048 }
  // Policies name object keys, which are not limited to Latin-1.
  if (name === 'Policy' || name.endsWith('PolicyDocument')) return { ...shape, pattern: undefined }
  // No ARN contains these texts.
  const isInlinePolicy = name === 'PolicyName' && operation.startsWith('Put')
  if (isInlinePolicy || name === 'Description' || name === 'ExternalId') return freeText(shape)
  if (name === 'ThumbprintList') return { ...shape, member: freeText(shape.member as Shape) }
  if (name === 'Tags') {
    const tag = shape.member as Shape
    return { ...shape, member: { ...tag, members: { ...tag.members, Value: freeText(tag.members?.['Value'] as Shape) } } }
  }
  // MinIO's SDKs ask for the lifetime of their token. A role has its own limit, and other sessions are shortened.
  if (name === 'DurationSeconds' && operation === 'AssumeRoleWithWebIdentity') return { ...shape, max: undefined }
  if (name === 'MaxItems') return { ...shape, max: undefined }
  // A role may limit its sessions to less than an hour.
  return name === 'MaxSessionDuration' ? { ...shape, min: 900 } : shape
}

/** @param params without Action and Version. @param takes the parameters that the operation honours. @throws ServiceError. */
export function decodeInput(
  operation: string,
  shape: Shape,
  takes: readonly string[],
  params: readonly (readonly [string, string])[],
): Input {
  const unread: UnreadParams = new Map()
  for (const [name, value] of params) {
    if ((unread.get(name) ?? value) !== value)
      throw invalid(`The parameter ${quote(name)} is specified more than once with different values.`)
    unread.set(name, value)
  }
  const members = new Map(Object.entries(shape.members ?? {}))
  const honoured = takes.map((name) => [name, relaxed(operation, name, members.get(name) as Shape)] as const)
  const values = decodeMembers(unread, '', honoured)
  for (const [name, value] of unread) {
    const member = name.split('.', 1)[0] as string
    if (!members.has(member) || takes.includes(member)) throw invalid(`${quote(name)} is not a valid parameter for ${operation}.`)
    // An empty list requests nothing.
    if (name === member && value === '' && members.get(member)?.type === 'list') continue
    throw invalid(`The parameter ${member} of ${operation} is not supported. Remove it from the request.`)
  }
  // As in MinIO, these two operations can be called without a role. They check their parameters themselves.
  if (!operation.startsWith('AssumeRole')) checkRequired(values, '', shape)
  return new Input(values)
}
