// Applies a user's Deny statements to a sign-in. As in MinIO, a sign-in needs no Allow, and a Deny can limit the life of its session with
// the condition key sts:DurationSeconds.

import { LEFT_BEHIND_SID } from '../../access/policies/built-in.ts'
import { globalKey } from '../../access/policies/global-keys.ts'
import { EVERY_BUCKET } from '../../access/policies/minio-actions.ts'
import { type Json, matchesAny, textsOf } from '../../access/policies/minio-statements.ts'
import type { Policy, Statement } from '../../access/policies/policy.ts'
import { ownDenial, type Refusal } from '../../access/refusals.ts'
import { ServiceError } from '../../common/service-error.ts'
import { type Caller, contextOf, reportRefusal } from '../identities/caller.ts'
import { refused } from './claims.ts'

export const SIGN_IN_ACTION = 'sts:AssumeRoleWithWebIdentity'
const SESSION_S = { min: 900, max: 43_200 }

export interface SessionWish {
  readonly seconds: number
  /** The caller has not chosen the duration, so a Deny for long sessions shortens the session instead of refusing it. */
  readonly isDefault: boolean
  /** The parameter RoleSessionName. */
  readonly name?: string | undefined
}

/** A sign-in has no resource. MinIO ignores the Resource of an STS statement, where its users write that of all buckets. */
function forSignIn(statement: Statement): Statement {
  const source = statement.source as Json
  const ofSts = textsOf(source['Action']).filter((action) => /^sts:/i.test(action))
  const isNamed = ofSts.some((action) => action.toLowerCase() === SIGN_IN_ACTION.toLowerCase())
  const isMeant = isNamed || (matchesAny(ofSts, [SIGN_IN_ACTION]) && textsOf(source['Resource']).includes(EVERY_BUCKET))
  return isMeant ? { ...statement, resources: undefined } : statement
}

function denialOf(caller: Caller, { name }: SessionWish): (seconds: number) => Refusal | undefined {
  const adapt = (policy: Policy): Policy => ({ ...policy, statements: policy.statements.map(forSignIn) })
  const { policies, boundary } = caller.requester
  const who = { ...caller.requester, policies: policies.map(adapt), boundary: boundary && adapt(boundary) }
  const context = contextOf(caller)
  return (seconds) => {
    const own = new Map([
      ['sts:durationseconds', [String(seconds)]],
      ['sts:rolesessionname', textsOf(name)],
    ])
    return ownDenial({ who, action: SIGN_IN_ACTION, resource: '*', keys: (key) => own.get(key) ?? globalKey(context, key) })
  }
}

/** Returns the longest duration below `denied` that a bisection finds to be allowed, or undefined if even the shortest is denied. */
function longestAllowed(isDenied: (seconds: number) => unknown, denied: number): number | undefined {
  if (isDenied(SESSION_S.min)) return undefined
  let allowed = SESSION_S.min
  for (let limit = denied; limit - allowed > 1; ) {
    const middle = Math.floor((allowed + limit) / 2)
    if (isDenied(middle)) limit = middle
    else allowed = middle
  }
  return allowed
}

function remedyOf({ by }: Refusal, longest: number | undefined): string {
  if (longest !== undefined) return `Set DurationSeconds to at most ${longest}, or omit it.`
  if (by?.statement.sid === LEFT_BEHIND_SID)
    return `A migration has left the ${by.policy.name} behind. An administrator must create that policy again.`
  return "Ask an administrator to check this user's policies."
}

/** A Deny refuses the sign-in whatever its duration. */
export class SignInBarred extends ServiceError {
  /** Whether that statement also denies actions of other services. */
  readonly isGeneral: boolean

  constructor(message: string, { by }: Refusal) {
    super('AccessDenied', message, 403)
    const actions = textsOf((by?.statement.source as Json | undefined)?.['Action'])
    this.isGeneral = actions.length === 0 || !actions.every((action) => /^sts:/i.test(action))
  }
}

/** Returns the life of the session in seconds. @param caller with the rights that the sign-in would give. @throws ServiceError AccessDenied. */
export function permitSignIn(caller: Caller, wish: SessionWish): number {
  const denialFor = denialOf(caller, wish)
  const refusal = denialFor(wish.seconds)
  const longest = refusal ? longestAllowed(denialFor, wish.seconds) : wish.seconds
  if (refusal && (longest === undefined || !wish.isDefault))
    throw reportRefusal(caller, SIGN_IN_ACTION, '*', refusal, (said) => {
      const message = `${said}. ${remedyOf(refusal, longest)}`
      return longest === undefined ? new SignInBarred(message, refusal) : refused(message)
    })
  return Math.min(longest ?? 0, SESSION_S.max)
}
