// IAM, STS and SNS on the gateway's own address: who may call what, and the call.

import { findStatement, type Question } from '../access/policy.ts'
import { principalKey } from '../access/principals.ts'
import { topicArn, topicOfArn } from '../events/topics.ts'
import type { S3Response } from '../s3/operation.ts'
import { answerOf, errorOf, type ServiceAction, type ServiceCall, ServiceError } from './call.ts'
import { iamActions } from './iam.ts'
import { stsActions } from './sts.ts'
import { SNS, snsActions } from './topics.ts'

export const STS = 'https://sts.amazonaws.com/doc/2011-06-15/'
const IAM = 'https://iam.amazonaws.com/doc/2010-05-08/'

/** What a user asks about itself needs no permission. */
const aboutOneself = new Set(['GetUser', 'ListAccessKeys'])
/** The capability that radosgw-admin gives for it. */
const capOf = (action: string): string =>
  /Role/.test(action) ? 'roles' : /OpenID/.test(action) ? 'oidc-provider' : /UserPolic/.test(action) ? 'user-policy' : 'users'

const questionOf = ({ requester }: ServiceCall, action: string, resource: string): Question => ({
  who: requester,
  action,
  resource,
  keys: (key) => {
    const value = principalKey(requester, key)
    return value === undefined ? undefined : [value]
  },
})

/** By a denial, or by the bounds of a session or a subuser. */
function isForbidden(question: Question): boolean {
  const { policies, sessionPolicies = [] } = question.who
  return (
    findStatement([...policies, ...sessionPolicies], 'Deny', question) !== undefined ||
    sessionPolicies.some((policy) => !findStatement([policy], 'Allow', question))
  )
}

/** Else whoever is bound could fetch credentials that are not. A role's trust is asked besides. */
const mayUseSts = (call: ServiceCall, action: string): boolean =>
  (action !== 'GetSessionToken' && action !== 'AssumeRole') ||
  !isForbidden(questionOf(call, `sts:${action}`, call.params.get('RoleArn') ?? '*'))

/** Topics belong to whoever makes them; a role has nothing but its policies. */
function mayUseTopics(call: ServiceCall, action: string): boolean {
  const { params, requester } = call
  const name = action === 'CreateTopic' ? params.get('Name') : topicOfArn(params.get('TopicArn') ?? '')
  const question = questionOf(call, `sns:${action}`, topicArn(name ?? '*'))
  return !isForbidden(question) && (!requester.role || findStatement(requester.policies, 'Allow', question) !== undefined)
}

function mayAdminister(call: ServiceCall, action: string): boolean {
  const { requester, user, params } = call
  const isOfRoles = capOf(action) === 'roles'
  const name = isOfRoles ? (params.get('RoleName') ?? '*') : (params.get('UserName') ?? user.uid)
  const question = questionOf(call, `iam:${action}`, `arn:aws:iam:::${isOfRoles ? 'role' : 'user'}/${name}`)
  if (isForbidden(question)) return false
  if (findStatement(requester.policies, 'Allow', question)) return true
  if (requester.role || requester.uid === undefined) return false
  const wanted = /^(Get|List)/.test(action) ? 'read' : 'write'
  const cap = user.caps.find((one) => one.name === capOf(action))?.value.split(/[,\s]+/) ?? []
  return requester.admin || cap.includes('*') || cap.includes(wanted) || (aboutOneself.has(action) && name === user.uid)
}

const find = (table: Readonly<Record<string, ServiceAction>>, name: string): ServiceAction | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined

/** @throws whatever is a fault of the gateway. */
export async function serveCall(call: ServiceCall): Promise<S3Response> {
  const action = call.params.get('Action') ?? ''
  const sts = find(stsActions, action)
  const sns = find(snsActions, action)
  const namespace = sts ? STS : sns ? SNS : IAM
  try {
    const act = sts ?? sns ?? find(iamActions, action)
    if (!act) throw new ServiceError('InvalidAction', `Could not find operation ${action} for version ${call.params.get('Version') ?? ''}`)
    if (call.requester.uid === undefined && action !== 'AssumeRoleWithWebIdentity')
      throw new ServiceError('MissingAuthenticationToken', 'The request is not signed.', 403)
    const [service, may] = sts ? ['sts', mayUseSts] : sns ? ['sns', mayUseTopics] : ['iam', mayAdminister]
    if (!may(call, action)) {
      call.store.context.log.info({ id: call.id, user: call.user.uid, action: `${service}:${action}` }, 'access denied')
      throw new ServiceError('AccessDenied', `User: ${call.user.uid} is not authorized to perform: ${service}:${action}`, 403)
    }
    return answerOf(action, namespace, call.id, await act(call))
  } catch (error) {
    return errorOf(error, namespace, call.id)
  }
}
