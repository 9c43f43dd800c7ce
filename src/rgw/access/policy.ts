// Evaluates policies: which statement allows or denies a request. parse-policy.ts reads them.
import { Budget } from './budget.ts'
import type { Condition } from './conditions.ts'
import type { Keys, Pattern } from './pattern.ts'
import { EvaluationError } from './policy-error.ts'
import { includes, type Principals, type Requester } from './principals.ts'

export interface Statement {
  /** From 1. */
  readonly number: number
  readonly sid: string | undefined
  readonly effect: 'Allow' | 'Deny'
  /** Of policies that belong to a bucket or a role; undefined in those of users. */
  readonly principals: Principals | undefined
  /** Whether its Action or NotAction includes an action. */
  readonly covers: (action: string) => boolean
  /** Undefined: a role's trust, which is about the role itself. */
  readonly resources: readonly Pattern[] | undefined
  readonly notResources: boolean
  readonly conditions: readonly Condition[]
  /** Set in a stored policy: why the statement would be refused today. The part in question is left out of the fields above. */
  readonly unsupported: string | undefined
  /** As it was written. */
  readonly source: object
}
export interface Policy {
  /** What it is called where a decision is explained. */
  readonly name: string
  readonly statements: readonly Statement[]
}

export interface AccessQuery {
  readonly who: Requester
  /** s3:GetObject */
  readonly action: string
  /** arn:aws:s3:::bucket/key */
  readonly resource: string
  /** Another name of the resource. A Deny whose Resource matches it applies too. */
  readonly alias?: string | undefined
  readonly keys: Keys
  /** The requester's own policies allow the action. Only then does an Allow for an account include the sessions of roles. */
  readonly hasOwnAllow?: boolean | undefined
  /** Shared by the questions of one request. */
  readonly budget?: Budget | undefined
  /** Set for a preliminary question, which is answered as favourably as the values that are still unknown could make it. */
  readonly pending?: PendingValues | undefined
}
export interface PendingValues {
  /** Whether the value of a condition key is still unknown. */
  isKey(name: string): boolean
  /** The resource is any object below `resource`, which ends with a slash. */
  readonly isObject: boolean
}

/** What looking up a condition's key costs. */
const CONDITION_STEPS = 50

function coversResource({ effect, resources, notResources }: Statement, question: AccessQuery, budget: Budget): boolean {
  if (!resources) return true
  const { resource, alias, keys, pending } = question
  if (pending?.isObject) {
    if (effect === 'Allow') return true
    // A pattern that matches both the empty key and an arbitrary key matches every key.
    return !notResources && resources.some((one) => one.matches(resource, keys, budget) && one.matches(`${resource}\0`, keys, budget))
  }
  if (pending && resources.some((one) => one.variables.some(pending.isKey))) return effect === 'Allow'
  if (resources.some((one) => one.matches(resource, keys, budget))) return !notResources
  return notResources || (effect === 'Deny' && alias !== undefined && resources.some((one) => one.matches(alias, keys, budget)))
}

/** Why a statement says nothing about a question; undefined when it does. A statement that cannot be evaluated fails closed. */
export const mismatch = (statement: Statement, question: AccessQuery): string | undefined =>
  Budget.pass(question.budget, (budget) => mismatchWithin(statement, question, budget))

function mismatchWithin(statement: Statement, question: AccessQuery, budget: Budget): string | undefined {
  const { who, action, keys, pending, hasOwnAllow } = question
  const { effect, principals, covers, resources, conditions, unsupported } = statement
  const isDeny = effect === 'Deny'
  if (!covers(action)) return 'another action'
  if (unsupported !== undefined && !isDeny) return 'it is not supported'
  // Throwing for each of the remaining statements would be work too.
  if (budget.isSpent) return isDeny ? undefined : 'the budget for evaluation is spent'
  try {
    budget.spend(1 + (principals?.named.length ?? 0) + (resources?.length ?? 0) + conditions.length * CONDITION_STEPS)
    if (principals && !includes(principals, who, isDeny ? 'broad' : hasOwnAllow ? 'narrow' : 'direct', budget)) return 'another principal'
    if (!coversResource(statement, question, budget)) return 'another resource'
    const unmet = conditions.find(({ key, variables, holds }) =>
      pending && (pending.isKey(key) || variables.some(pending.isKey)) ? isDeny : !holds(keys, budget),
    )
    return unmet && `${unmet.operator} of ${unmet.key} does not hold`
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error
    return isDeny ? undefined : error.message
  }
}

export interface StatementMatch {
  readonly policy: Policy
  readonly statement: Statement
}

/** The first statement with this effect that speaks of the question. */
export function findStatement(policies: readonly Policy[], effect: Statement['effect'], question: AccessQuery): StatementMatch | undefined {
  if (policies.length === 0) return undefined
  return Budget.pass(question.budget, (budget) => {
    for (const policy of policies) {
      for (const statement of policy.statements) {
        if (statement.effect === effect && mismatchWithin(statement, question, budget) === undefined) return { policy, statement }
      }
    }
    return undefined
  })
}

/** The reason for a decision, for people. */
export function explain({ policy, statement: { effect, sid, number, unsupported } }: StatementMatch): string {
  const reason = `${policy.name} ${effect === 'Allow' ? 'allows' : 'denies'} it in statement ${sid || number}`
  return unsupported === undefined ? reason : `${reason}, which cannot be evaluated and must be replaced (${unsupported})`
}

/** A stored policy without its unsupported statements. These must not keep the policy's owner from replacing it. */
export const supportedPart = ({ name, statements }: Policy): Policy => ({
  name,
  statements: statements.filter(({ unsupported }) => unsupported === undefined),
})
