// Policies (IAM user guide, "Grammar of the IAM JSON policy language"): read once, then asked per request whether they allow or deny.
import { type Condition, parseCondition } from './conditions.ts'
import { isKnownAction } from './known-actions.ts'
import { type Keys, Pattern } from './pattern.ts'
import { PolicyError } from './policy-error.ts'
import { includes, type Principals, parsePrincipals, type Requester } from './principals.ts'

export interface Statement {
  /** From 1. */
  readonly number: number
  readonly sid: string | undefined
  readonly effect: 'Allow' | 'Deny'
  /** Of policies that belong to a bucket or a role; undefined in those of users. */
  readonly principals: Principals | undefined
  readonly actions: readonly Pattern[]
  readonly notActions: boolean
  /** Undefined: a role's trust, which is about the role itself. */
  readonly resources: readonly Pattern[] | undefined
  readonly notResources: boolean
  readonly conditions: readonly Condition[]
  /** As it was written. */
  readonly source: object
}
export interface Policy {
  /** What it is called where a decision is explained. */
  readonly name: string
  readonly statements: readonly Statement[]
}

export interface Question {
  readonly who: Requester
  /** s3:GetObject */
  readonly action: string
  /** arn:aws:s3:::bucket/key */
  readonly resource: string
  readonly keys: Keys
  /** Set for a preliminary question, which is answered as favourably as the values that are still unknown could make it. */
  readonly pending?: Pending | undefined
}
export interface Pending {
  /** Whether the value of a condition key is still unknown. */
  isKey(name: string): boolean
  /** The resource is any object below `resource`, which ends with a slash. */
  readonly isObject: boolean
}

/** `bucket`: names principals, and resources of one bucket, if that is named. `identity`: a user's or a role's own. `trust`: who may act in a role. */
export type PolicyKind = { readonly kind: 'bucket'; readonly bucket?: string } | { readonly kind: 'identity' | 'trust' }

type Json = Readonly<Record<string, unknown>>
const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null && !Array.isArray(value)

function onlyKnown(value: Json, known: readonly string[], where: string): void {
  for (const name of Object.keys(value)) if (!known.includes(name)) throw new PolicyError(`Unknown field ${name} in ${where}`)
}

/** One text or several. */
function texts(value: unknown, what: string): string[] {
  const list: unknown[] = Array.isArray(value) ? value : [value]
  if (!list.every((one) => typeof one === 'string')) throw new PolicyError(`Policy has invalid ${what}`)
  return list as string[]
}

/** Of two elements of which a statement has one. */
function either(statement: Json, name: string): { value: unknown; not: boolean } | undefined {
  const [has, hasNot] = [Object.hasOwn(statement, name), Object.hasOwn(statement, `Not${name}`)]
  if (has && hasNot) throw new PolicyError(`A statement has ${name} or Not${name}, not both`)
  return has || hasNot ? { value: statement[has ? name : `Not${name}`], not: hasNot } : undefined
}

function parseActions(value: unknown, { kind }: PolicyKind): Pattern[] {
  const list = texts(value, 'action')
  if (list.length === 0) throw new PolicyError('Policy statement must contain actions')
  return list.map((one) => {
    const lower = one.toLowerCase()
    const known = kind === 'bucket' ? isKnownAction(new Pattern(lower)) : one === '*' || /^[a-z0-9-]+:[\w*?]+$/i.test(one)
    if (!known) throw new PolicyError('Policy has invalid action')
    return new Pattern(lower)
  })
}

/** Another partition's ARNs mean the same here. */
const plainArn = (arn: string): string => arn.replace(/^arn:aws-[a-z-]+:/, 'arn:aws:')

function parseResources(value: unknown, of: PolicyKind, variables: boolean): Pattern[] {
  const list = texts(value, 'resource')
  if (list.length === 0) throw new PolicyError('Policy statement must contain resources')
  return list.map((one) => {
    const pattern = new Pattern(plainArn(one), variables)
    if (one !== '*' && !/^arn:[^:]*:[^:]*:[^:]*:[^:]*:./.test(one)) throw new PolicyError('Policy has invalid resource')
    if (of.kind === 'bucket' && of.bucket !== undefined && one !== '*') {
      const [, , service, , , ...rest] = plainArn(one).split(':')
      const bucket = rest.join(':').split('/')[0] as string
      if (service !== 's3' || !new Pattern(bucket, variables).matches(of.bucket, () => [of.bucket as string])) {
        throw new PolicyError('Policy has invalid resource')
      }
    }
    return pattern
  })
}

function parseConditions(value: unknown, variables: boolean): Condition[] {
  if (value === undefined) return []
  if (!isObject(value)) throw new PolicyError('Policy has invalid condition')
  return Object.entries(value).flatMap(([operator, block]) => {
    if (!isObject(block)) throw new PolicyError('Policy has invalid condition')
    return Object.entries(block).map(([key, given]) => {
      const values: unknown[] = Array.isArray(given) ? given : [given]
      if (!values.every((one) => ['string', 'number', 'boolean'].includes(typeof one)))
        throw new PolicyError('Policy has invalid condition')
      return parseCondition(operator, key, values.map(String), variables)
    })
  })
}

const fields = ['Sid', 'Effect', 'Principal', 'NotPrincipal', 'Action', 'NotAction', 'Resource', 'NotResource', 'Condition']

function parseStatement(value: unknown, index: number, of: PolicyKind, variables: boolean): Statement {
  if (!isObject(value)) throw new PolicyError('Policy has an invalid statement')
  onlyKnown(value, fields, 'a statement')
  const { Sid: sid, Effect: effect } = value
  if (sid !== undefined && typeof sid !== 'string') throw new PolicyError('Policy has an invalid Sid')
  if (effect !== 'Allow' && effect !== 'Deny') throw new PolicyError(`Invalid effect: ${String(effect)}`)
  const [principal, action, resource] = ['Principal', 'Action', 'Resource'].map((name) => either(value, name))
  if (!principal === (of.kind !== 'identity'))
    throw new PolicyError(principal ? 'Policy document should not specify a principal.' : 'Missing required field Principal')
  if (principal?.not && effect === 'Allow') throw new PolicyError('NotPrincipal goes with the effect Deny alone')
  if (!action) throw new PolicyError('Missing required field Action')
  if (!resource === (of.kind !== 'trust'))
    throw new PolicyError(resource ? 'Has prohibited field Resource' : 'Missing required field Resource')
  return {
    number: index + 1,
    sid,
    effect,
    principals: principal && parsePrincipals(principal.value, principal.not),
    actions: parseActions(action.value, of),
    notActions: action.not,
    resources: resource && parseResources(resource.value, of, variables),
    notResources: resource?.not ?? false,
    conditions: parseConditions(value['Condition'], variables),
    source: value,
  }
}

/** @throws PolicyError. */
export function parsePolicy(text: string, of: PolicyKind, name: string): Policy {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    throw new PolicyError("Policies must be valid JSON and the first byte must be '{'")
  }
  if (!isObject(value)) throw new PolicyError("Policies must be valid JSON and the first byte must be '{'")
  onlyKnown(value, ['Version', 'Id', 'Statement'], 'the policy')
  const version = value['Version'] ?? '2008-10-17'
  if (version !== '2012-10-17' && version !== '2008-10-17') throw new PolicyError(`The policy must contain a valid version string`)
  if (value['Id'] !== undefined && typeof value['Id'] !== 'string') throw new PolicyError('Policy has an invalid Id')
  const given = value['Statement']
  const list: unknown[] = Array.isArray(given) ? given : given === undefined ? [] : [given]
  if (list.length === 0) throw new PolicyError('Missing required field Statement')
  const statements = list.map((one, n) => parseStatement(one, n, of, version === '2012-10-17'))
  const sids = statements.flatMap(({ sid }) => (sid ? [sid] : []))
  if (new Set(sids).size < sids.length) throw new PolicyError('Statement IDs (SID) in a single policy must be unique.')
  return { name, statements }
}

function coversResource({ effect, resources, notResources }: Statement, { resource, keys, pending }: Question): boolean {
  if (!resources) return true
  if (!pending?.isObject) return resources.some((one) => one.matches(resource, keys)) !== notResources
  if (effect === 'Allow') return true
  // A pattern that matches both the empty key and an arbitrary key matches every key.
  return !notResources && resources.some((one) => one.matches(resource, keys) && one.matches(`${resource}\0`, keys))
}

/** Why a statement says nothing about a question; undefined when it does. */
export function mismatch(statement: Statement, question: Question): string | undefined {
  const { who, action, keys, pending } = question
  const { effect, principals, actions, notActions, conditions } = statement
  const name = action.toLowerCase()
  if (actions.some((one) => one.matches(name)) === notActions) return 'another action'
  if (principals && !includes(principals, who)) return 'another principal'
  if (!coversResource(statement, question)) return 'another resource'
  const unmet = conditions.find((condition) => (pending?.isKey(condition.key) ? effect === 'Deny' : !condition.holds(keys)))
  return unmet && `${unmet.operator} of ${unmet.key} does not hold`
}

export interface Found {
  readonly policy: Policy
  readonly statement: Statement
}

/** The first statement with this effect that speaks of the question. */
export function findStatement(policies: readonly Policy[], effect: Statement['effect'], question: Question): Found | undefined {
  for (const policy of policies) {
    for (const statement of policy.statements) {
      if (statement.effect === effect && mismatch(statement, question) === undefined) return { policy, statement }
    }
  }
  return undefined
}
