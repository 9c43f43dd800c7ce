// Translates the permissions that a call needs into questions for the service, with the values of the call's condition keys.

import { userName } from '../../access/accounts.ts'
import { carriesKey } from '../../access/policies/condition-keys.ts'
import { globalKey, tagValues } from '../../access/policies/global-keys.ts'
import { ownerIdOf } from '../../access/principals.ts'
import { contextOf } from '../../service/identities/caller.ts'
import type { IamQuestion } from '../../service/identities/permissions/iam.ts'
import { accountValue } from '../../workers/events/topic-access.ts'
import type { Permission, ServiceCall, Target } from './call.ts'

const parameterKeys = new Map([
  ['iam:policyarn', 'PolicyArn'],
  ['sts:externalid', 'ExternalId'],
  ['sts:rolesessionname', 'RoleSessionName'],
])

function keyValues(call: ServiceCall, target: Target, key: string): readonly string[] | undefined {
  const { input, requester: who } = call
  const parameter = parameterKeys.get(key)
  if (parameter) return [input.text(parameter) ?? []].flat()
  if (key === 'iam:permissionsboundary') return [input.text('PermissionsBoundary') ?? target.boundary ?? []].flat()
  if (key === 'aws:sourceowner') return accountValue(ownerIdOf(who) ?? '')
  if (key === 'aws:tagkeys') return [...input.tags.map(({ name }) => name), ...input.list('TagKeys')]
  if (key === 'sts:transitivetagkeys') return input.list('TransitiveTagKeys')
  if (key.startsWith('aws:requesttag/')) return tagValues(input.tags, key)
  if (key.startsWith('aws:resourcetag/') || key.startsWith('iam:resourcetag/')) return tagValues(target.tags, key)
  return globalKey({ ...contextOf(call), resourceOwner: target.owner }, key)
}

export const questionOf = (call: ServiceCall, [action, target]: Permission): IamQuestion => ({
  who: call.requester,
  action,
  resource: target.arn,
  alias: target.alias,
  synonym: target.synonym,
  owner: target.owner,
  isAboutCaller: (call.input.text('UserName') ?? userName(call.user)) === userName(call.user),
  keys: (key) => (carriesKey(action, key) ? keyValues(call, target, key) : undefined),
})
