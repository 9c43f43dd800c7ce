// The refusals that follow from a requester's own policies, in every service: an explicit Deny, or a limit that lacks an Allow. Their causes
// are worded as in AWS's error messages (IAM user guide, "Troubleshoot access denied error messages").
import { type AccessQuery, explain, findStatement, type Policy, type StatementMatch } from './policies/policy.ts'
import { arnOf } from './principals.ts'

export interface Refusal {
  /** The explanation for administrators, which names the policy and the statement. */
  readonly reason: string
  /** The cause that the requester learns. Undefined if no identity-based policy allows the action. */
  readonly cause?: string | undefined
  readonly by?: StatementMatch | undefined
  /** The permissions boundary or session policy that lacks an Allow. */
  readonly limit?: Policy | undefined
}

/** A refusal whose reason the caller may know. */
export const because = (reason: string): Refusal => ({ reason, cause: `because ${reason}` })

const bySetting = ({ name, loss }: Policy, { action }: AccessQuery): Refusal =>
  because(loss ?? `${name} does not allow the ${action} action`)

/** Returns the refusal if a policy of the requester denies the action. */
export function ownDenial(question: AccessQuery): Refusal | undefined {
  const { policies, sessionPolicies, boundary } = question.who
  const among = (list: readonly Policy[] | undefined, kind: string): Refusal | undefined => {
    const by = list && findStatement(list, 'Deny', question)
    if (by?.policy.isSetting) return { ...bySetting(by.policy, question), by }
    return by && { reason: explain(by), by, cause: `with an explicit deny in ${kind}` }
  }
  return (
    among(policies, 'an identity-based policy') ??
    among(sessionPolicies, 'a session policy') ??
    among(boundary && [boundary], 'a permissions boundary')
  )
}

/** Returns the refusal if the requester's permissions boundary or one of its session policies does not allow the action. */
export function limitOf(question: AccessQuery): Refusal | undefined {
  const { sessionPolicies, boundary } = question.who
  const lacksAllow = (policy: Policy): boolean => !findStatement([policy], 'Allow', question)
  const limit = boundary && lacksAllow(boundary) ? boundary : sessionPolicies?.find(lacksAllow)
  if (!limit) return undefined
  if (limit.isSetting) return { ...bySetting(limit, question), limit }
  const kind = limit === boundary ? 'permissions boundary' : 'session policy'
  return { reason: `${limit.name} does not allow it`, cause: `because no ${kind} allows the ${question.action} action`, limit }
}

/** The cause for a requester that only the bucket policy or an ACL could have allowed. */
export const noResourcePolicy = (action: string, detail: string): string =>
  `because no resource-based policy allows the ${action} action: ${detail}`

/** Returns AWS's message for a refused request. @param resource as it is shown. */
export const refusalMessage = ({ who, action }: Pick<AccessQuery, 'who' | 'action'>, resource: string, cause: string | undefined): string =>
  `User: ${arnOf(who) ?? 'anonymous'} is not authorized to perform: ${action} on resource: ${resource} ${cause ?? `because no identity-based policy allows the ${action} action`}`
