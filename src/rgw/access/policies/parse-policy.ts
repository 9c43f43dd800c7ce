// Parses policies (IAM user guide, "Grammar of the IAM JSON policy language"). A new policy is refused unless the gateway can evaluate all of it.
// A stored policy, which an earlier release may have accepted, always loads and fails closed:
//
//   an Allow with an unsupported part   grants nothing
//   a Deny with an unsupported part     applies as if that part matched every request
//   a document that cannot be parsed    denies everything

import { jsonOrUndefined } from '../../../base/mod.ts'
import { EVENT_SERVICE, LOG_SERVICE, type Principal, type Principals, parsePrincipals } from '../principals.ts'
import { actionsOfKey, claimPrefixes, isClaimKey, multivaluedKeys, serviceKeys } from './condition-keys.ts'
import { type Condition, parseCondition, parseOperator } from './conditions.ts'
import { duplicateKeys } from './duplicate-keys.ts'
import { evaluatedActions, isKnownAction } from './known-actions.ts'
import { EVERY_BUCKET, minioAdminActions } from './minio-actions.ts'
import { MinioMeaning, resourcesInMinio } from './minio-meaning.ts'
import { type Dialect, dialectsOf } from './minio-statements.ts'
import { arnParts, Pattern } from './pattern.ts'
import type { Policy, Statement } from './policy.ts'
import { PolicyError, quote } from './policy-error.ts'

/**
 * The kind of a policy. A `bucket` policy names principals and, if `bucket` is set, only resources of that bucket. An `identity` policy
 * belongs to a user or a role. A `trust` policy names the principals that can assume a role. A `topic` policy names
 * the principals that can use a topic.
 */
export type PolicyKind = { readonly kind: 'bucket'; readonly bucket?: string } | { readonly kind: 'identity' | 'trust' | 'topic' }

interface ParseContext {
  readonly of: PolicyKind
  /** Whether ${...} is a variable. */
  readonly variables: boolean
  readonly isStored: boolean
}

type Json = Readonly<Record<string, unknown>>
const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null && !Array.isArray(value)

function onlyKnown(value: Json, known: readonly string[], where: string): void {
  for (const name of Object.keys(value)) if (!known.includes(name)) throw new PolicyError(`Unknown field ${quote(name)} in ${where}`)
}

/** Reads a string or a list of strings. */
function texts(value: unknown, what: string): string[] {
  const list: unknown[] = Array.isArray(value) ? value : [value]
  if (!list.every((one) => typeof one === 'string'))
    throw new PolicyError(`Policy has invalid ${what}: expected a string or a list of strings`)
  if (list.length === 0) throw new PolicyError(`Policy statement must contain ${what}s`)
  return list as string[]
}

/** Reads an element or its negated form, such as Action or NotAction. A statement may have only one of them. */
function either(statement: Json, name: string): { value: unknown; not: boolean } | undefined {
  const [has, hasNot] = [Object.hasOwn(statement, name), Object.hasOwn(statement, `Not${name}`)]
  if (has && hasNot) throw new PolicyError(`A statement cannot contain both ${name} and Not${name}`)
  return has || hasNot ? { value: statement[has ? name : `Not${name}`], not: hasNot } : undefined
}

function parseActions(value: unknown, not: boolean, { kind }: PolicyKind): Statement['covers'] {
  const patterns = [...new Set(texts(value, 'action'))].map((one) => {
    const pattern = new Pattern(one.toLowerCase())
    const known = kind === 'bucket' ? isKnownAction(pattern) : one === '*' || /^[a-z0-9-]+:[\w*?]+$/i.test(one)
    if (!known) throw new PolicyError('Policy has invalid action')
    return pattern
  })
  return (action) => {
    const name = action.toLowerCase()
    return patterns.some((one) => one.matches(name)) !== not
  }
}

/** Caches the results, because there are few actions and every request checks them. */
function memoized(covers: Statement['covers']): Statement['covers'] {
  const answers = new Map<string, boolean>()
  return (action) => {
    const answer = answers.get(action) ?? covers(action)
    answers.set(action, answer)
    return answer
  }
}

/**
 * @param restricts whether a match removes permissions. Calls accept an ARN with any region and account, so such a pattern also matches
 * without its region and account.
 */
function parseResources(value: unknown, restricts: boolean, { of, variables }: ParseContext): Pattern[] {
  return texts(value, 'resource').flatMap((one) => {
    if (one === '*') return [new Pattern(one)]
    const [arn, partition = '', service, region, account, name] = arnParts(one, variables)
    if (arn !== 'arn' || !name) throw new PolicyError('Policy has invalid resource')
    // ARNs of other AWS partitions are treated as ARNs of the `aws` partition.
    const head = `arn:${partition.startsWith('aws-') ? 'aws' : partition}:${service}`
    const pattern = new Pattern(`${head}:${region}:${account}:${name}`, variables)
    if (of.kind === 'bucket' && of.bucket !== undefined) {
      const { bucket } = of
      if (service !== 's3' || !new Pattern(name.split('/')[0] as string, variables).matches(bucket, () => [bucket]))
        throw new PolicyError('Policy has invalid resource')
    }
    const plain = `arn:aws:${service}:${service === 'sns' ? 'default' : ''}::${name}`
    const others = service === 'sns' ? [plain, `arn:aws:sns:default:${account}:${name}`] : [plain]
    return [pattern, ...(restricts ? others : []).filter((other) => other !== pattern.source).map((other) => new Pattern(other, variables))]
  })
}

/** The Resource of a statement with MinIO's admin: actions cannot narrow them. @returns undefined, which matches every request. */
function checkNamesServer({ value, not }: { value: unknown; not: boolean }): undefined {
  if (not || !texts(value, 'resource').some((one) => one === '*' || one === EVERY_BUCKET))
    throw new PolicyError(`Policy has invalid resource: admin: actions apply to the whole server; omit Resource, or use "${EVERY_BUCKET}"`)
}

/** Adds each ARN without its account. The gateway's ARNs have no account, so a restricting ARN must match whichever account it names. */
function withoutAccounts(arns: readonly string[], variables: boolean): string[] {
  return arns.flatMap((one) => {
    const [arn, , service, region, account, name] = arnParts(one, variables)
    return account && name && !/[*?]|\$\{/.test(account) ? [one, `${arn}:aws:${service}:${region}::${name}`] : [one]
  })
}

/** Each entry of a Condition element. */
function conditionEntries(value: unknown): { operator: string; key: string; values: string[] }[] {
  if (value === undefined) return []
  if (!isObject(value)) throw new PolicyError('Policy has invalid condition: the Condition element must be a JSON object')
  return Object.entries(value).flatMap(([operator, block]) => {
    if (!isObject(block))
      throw new PolicyError(
        `Policy has invalid condition: the value of ${quote(operator)} must be a JSON object that maps condition keys to values`,
      )
    parseOperator(operator)
    return Object.entries(block).map(([key, given]) => {
      const values: unknown[] = Array.isArray(given) ? given : [given]
      if (!values.every((one) => ['string', 'number', 'boolean'].includes(typeof one)))
        throw new PolicyError(
          `Policy has invalid condition: the value of ${quote(key)} must be a string, a number, a Boolean or a list of these`,
        )
      return { operator, key, values: values.map(String) }
    })
  })
}

/** The parts of a statement that decide which keys it may use. */
interface Scope extends Pick<Statement, 'covers' | 'principals'> {
  readonly kind: PolicyKind['kind']
}

const namesOnly = (principals: Principals | undefined, test: (principal: Principal) => boolean): boolean =>
  principals !== undefined && !principals.not && !principals.anybody && principals.named.every(test)

/** Returns the reason why no request that the statement covers carries the key, or undefined if such a request exists. */
function keyProblem(key: string, { covers, principals, kind }: Scope): string | undefined {
  const actions = actionsOfKey(key)
  if (actions === undefined) return 'is not supported'
  if (kind !== 'bucket' && kind !== 'topic' && serviceKeys.includes(key)) return 'can be used only in the policy of a bucket or a topic'
  // A web identity has no policies of its own, so only a trust policy sees the claims that its session does not keep.
  const applies = (action: string): boolean =>
    covers(action) && evaluatedActions[kind].includes(action) && (kind === 'trust' || !isClaimKey(key))
  if (actions !== 'any' && !actions.some(applies)) return 'does not apply to any action in the statement'
  const isOfOther =
    isClaimKey(key) &&
    namesOnly(principals, (one) => one.type === 'provider' && !claimPrefixes(one.name).some((prefix) => key.startsWith(prefix)))
  return isOfOther ? 'is not a claim of the identity provider that the statement names' : undefined
}

/** A statement about other services is never evaluated, and may use any key. */
const isEvaluated = ({ covers, principals, kind }: Scope): boolean =>
  !namesOnly(principals, (one) => one.type === 'service' && one.name !== (kind === 'topic' ? EVENT_SERVICE : LOG_SERVICE)) &&
  evaluatedActions[kind].some(covers)

/** @param key of a condition, if any. @param variables the keys that policy variables name. @throws PolicyError. */
function checkKeys(scope: Scope, key: string | undefined, variables: readonly string[]): void {
  for (const one of new Set(key === undefined ? variables : [key, ...variables])) {
    const isList = multivaluedKeys.includes(one) && variables.includes(one)
    const problem = isList ? 'has multiple values and cannot be used as a policy variable' : keyProblem(one, scope)
    if (problem && isEvaluated(scope)) throw new PolicyError(`The condition key ${quote(one)} ${problem}`)
  }
}

const fields = ['Sid', 'Effect', 'Principal', 'NotPrincipal', 'Action', 'NotAction', 'Resource', 'NotResource', 'Condition']
const duplicate = (name: string): PolicyError =>
  new PolicyError(`The policy contains the key ${quote(name)} twice in the same JSON object; merge the two entries`)

/** Checks that a statement has the elements that its kind of policy requires, and no others. @throws PolicyError. */
function elementsOf(value: unknown, index: number, of: PolicyKind) {
  if (!isObject(value)) throw new PolicyError(`Policy has an invalid statement: statement ${index + 1} is not a JSON object`)
  onlyKnown(value, fields, 'a statement')
  const { Sid: sid, Effect: effect } = value
  if (sid !== undefined && typeof sid !== 'string')
    throw new PolicyError(`Policy has an invalid Sid: the Sid of statement ${index + 1} is not a string`)
  if (effect !== 'Allow' && effect !== 'Deny')
    throw new PolicyError(`Invalid effect: ${typeof effect === 'string' ? quote(effect) : 'it must be Allow or Deny'}`)
  const [principal, action, resource] = ['Principal', 'Action', 'Resource'].map((name) => either(value, name))
  if (!principal === (of.kind !== 'identity'))
    throw new PolicyError(principal ? 'Policy document should not specify a principal.' : 'Missing required field Principal')
  if (principal?.not && effect === 'Allow') throw new PolicyError('NotPrincipal can be used only with the effect Deny')
  if (!action) throw new PolicyError('Missing required field Action')
  const namesOnlyActions = (pattern: RegExp): boolean =>
    of.kind === 'identity' && !action.not && texts(action.value, 'action').every((one) => pattern.test(one))
  // MinIO's admin: and kms: actions have no resource, and neither has a sign-in.
  const isForServer = namesOnlyActions(/^(?:admin|kms):/i)
  if (!resource === (of.kind !== 'trust') && !isForServer && !namesOnlyActions(/^sts:(?:AssumeRoleWithWebIdentity|\*)$/i))
    throw new PolicyError(resource ? 'Has prohibited field Resource' : 'Missing required field Resource')
  return { source: value, sid, effect, principal, action, resource, isForServer } as const
}

/** @param repeated a key that occurs twice in the statement's Condition element. */
function parseStatement(value: unknown, index: number, parsing: ParseContext, repeated: string | undefined, dialect?: Dialect): Statement {
  const { of, variables, isStored } = parsing
  const { source, sid, effect, principal, action, resource, isForServer } = elementsOf(value, index, of)

  let unsupported: string | undefined
  /** Returns undefined for an unsupported part of a stored policy. The omitted part then matches every request. */
  const part = <T>(parse: () => T): T | undefined => {
    try {
      return parse()
    } catch (error) {
      if (!isStored || !(error instanceof PolicyError)) throw error
      unsupported ??= error.message
      return undefined
    }
  }
  const matches = parseActions(action.value, action.not, of)
  const traits = { not: action.not, deny: effect === 'Deny', ofBucket: of.kind === 'bucket' }
  const minio = dialect === 'minio' ? new MinioMeaning(memoized(matches), texts(action.value, 'action'), traits) : undefined
  const covers: Statement['covers'] = minio ? (name) => minio.covers(name) : matches
  const principals = principal && part(() => parsePrincipals(principal.value, principal.not, of.kind === 'trust'))
  // This cache is dropped after parsing, so that a cached policy holds only the results that requests have needed.
  const scope = { covers: memoized((name) => covers(name) || matches(name)), principals, kind: of.kind }
  const resources =
    resource &&
    part(() => {
      if (isForServer && minioAdminActions.some(covers)) return checkNamesServer(resource)
      const given = minio ? resourcesInMinio(texts(resource.value, 'resource')) : resource.value
      const patterns = parseResources(given, (effect === 'Deny') !== resource.not, parsing)
      const used = patterns.flatMap((one) => one.variables)
      checkKeys(scope, undefined, used)
      return patterns
    })
  const entries = part(() => {
    if (repeated !== undefined) throw duplicate(repeated)
    return conditionEntries(source['Condition'])
  })
  const conditions = (entries ?? []).flatMap(
    ({ operator, key, values }): Condition[] =>
      part(() => {
        const restricts = (effect === 'Deny') !== /not/i.test(operator)
        const isBroad = restricts && key.toLowerCase() === 'aws:principalarn'
        const condition = parseCondition(operator, key, isBroad ? withoutAccounts(values, variables) : values, variables)
        checkKeys(scope, condition.key, condition.variables)
        return [condition]
      }) ?? [],
  )
  const notResources = resource?.not ?? false
  return {
    number: index + 1,
    sid,
    effect,
    principals,
    covers: memoized(covers),
    minio,
    resources,
    notResources,
    conditions,
    unsupported,
    source,
  }
}

function parse(text: string, of: PolicyKind, name: string, isStored: boolean): Policy {
  const value = jsonOrUndefined(text)
  if (!isObject(value)) throw new PolicyError("Policies must be valid JSON and the first byte must be '{'")
  onlyKnown(value, ['Version', 'Id', 'Statement'], 'the policy')
  const version = value['Version'] ?? '2008-10-17'
  if (version !== '2012-10-17' && version !== '2008-10-17') throw new PolicyError(`The policy must contain a valid version string`)
  if (value['Id'] !== undefined && typeof value['Id'] !== 'string') throw new PolicyError('Policy has an invalid Id: it must be a string')
  const given = value['Statement']
  const list: unknown[] = Array.isArray(given) ? given : given === undefined ? [] : [given]
  if (list.length === 0) throw new PolicyError('Missing required field Statement')
  const repeated = new Map<unknown, string>()
  for (const { name: key, path } of duplicateKeys(text)) {
    const [index, element] = Array.isArray(given) ? path.slice(1) : [0, path[1]]
    if (element !== 'Condition') throw duplicate(key)
    repeated.set(index, key)
  }
  const parsing = { of, variables: version === '2012-10-17', isStored }
  const dialects = of.kind === 'identity' || of.kind === 'bucket' ? dialectsOf(list) : []
  const statements = list.flatMap((one, n) => (dialects[n] === 'twin' ? [] : parseStatement(one, n, parsing, repeated.get(n), dialects[n])))
  const sids = statements.flatMap(({ sid }) => (sid ? [sid] : []))
  if (of.kind !== 'bucket' && new Set(sids).size < sids.length)
    throw new PolicyError('Statement IDs (SID) in a single policy must be unique.')
  return { name, statements }
}

/** Parses a policy that is about to be stored or used. @throws PolicyError. */
export const parsePolicy = (text: string, of: PolicyKind, name: string): Policy => parse(text, of, name, false)

/** Parses a policy that was accepted earlier. */
export function parseStoredPolicy(text: string, kind: PolicyKind['kind'], name: string): Policy {
  try {
    return parse(text, { kind }, name, true)
  } catch (error) {
    if (!(error instanceof PolicyError)) throw error
    const everything = { principals: undefined, covers: () => true, resources: undefined, notResources: false, conditions: [] }
    const statement = { number: 1, sid: undefined, effect: 'Deny', ...everything, unsupported: error.message, source: {} } as const
    return { name: `${name}, which cannot be parsed,`, statements: [statement] }
  }
}
