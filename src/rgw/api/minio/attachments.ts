// `mc admin policy attach`, `detach` and `entities`, and `set` of older versions of mc: the managed policies of users and groups.

import { userName } from '../../access/accounts.ts'
import { ServiceError } from '../../common/service-error.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { permit } from '../../service/identities/permissions/minio.ts'
import { detached, policiesOf } from '../../storage/identities/attachments.ts'
import type { Group } from '../../storage/identities/groups.ts'
import { policyName } from '../../storage/identities/policy-names.ts'
import type { User } from '../../storage/identities/users.ts'
import { Account, noSuch } from './account.ts'
import {
  type AdminCall,
  type AdminOperation,
  type AdminOperations,
  decryptFields,
  done,
  encrypted,
  invalidArgument,
  oneOf,
  optional,
  parameters,
  required,
  timeText,
} from './call.ts'
import { policyNames } from './users.ts'

/** MinIO has no limit, and its users often have a policy for each bucket, so this is more than IAM allows. */
const ATTACHED_MAX = 100
export const associationNeed = { action: 'UpdatePolicyAssociation', formerly: 'AttachUserOrGroupPolicy' }

type Verb = 'Attach' | 'Detach' | 'Set'
interface Subject {
  readonly kind: 'User' | 'Group'
  readonly name: string
}

/** Changes the policies of a user or group. @returns the names of the policies that were attached or detached. */
async function changePolicies(call: AdminCall, { kind, name }: Subject, verb: Verb, names: readonly string[]): Promise<string[]> {
  const account = new Account(call)
  const holder = await (kind === 'User' ? account.findUser(name) : account.findGroup(name))
  if (!holder) throw noSuch(kind, name)
  const wanted: string[] = []
  for (const one of new Set(names)) {
    const arn = policiesOf(holder).find((held) => policyName(held) === one) ?? (await account.findPolicy(one))?.arn
    if (!arn) throw noSuch('Policy', one)
    wanted.push(arn)
  }
  let changed: string[] = []
  const change = <T extends User | Group>(current: T): T => {
    const added = verb === 'Detach' ? [] : wanted.filter((arn) => !current.attached.includes(arn))
    // Set replaces only what administrators have attached.
    const removable = { Attach: [], Detach: policiesOf(current), Set: current.attached }[verb]
    const removed = removable.filter((arn) => wanted.includes(arn) === (verb === 'Detach'))
    const equivalents = (iamVerb: string, arns: readonly string[]) =>
      arns.map((policyArn) => ({
        ...account.iam(`${iamVerb}${kind}Policy`, kind === 'User' ? 'user' : 'group', name, holder.path),
        policyArn,
      }))
    permit(call, { ...associationNeed, iam: [...equivalents('Attach', added), ...equivalents('Detach', removed)] })
    const rest = removed.reduce(detached<T>, current)
    const attached = [...rest.attached, ...added]
    if (added.length > 0 && attached.length > ATTACHED_MAX)
      throw invalidArgument(`A user or group can have at most ${ATTACHED_MAX} policies.`)
    changed = [...added, ...removed].map(policyName)
    return { ...rest, attached }
  }
  await ('uid' in holder ? asCaller(call).updateUser(holder.uid, change) : asCaller(call).updateGroup(holder, change))
  return changed
}

const association = (verb: Verb): AdminOperation => ({
  takes: [],
  async run(call) {
    permit(call, associationNeed)
    const { policies = [], user = '', group = '' } = await decryptFields(call, { policies: 'strings', user: 'string', group: 'string' })
    if (policies.length === 0 || !user === !group) throw invalidArgument('Specify at least one policy, and either a user or a group.')
    const changed = await changePolicies(call, user ? { kind: 'User', name: user } : { kind: 'Group', name: group }, verb, policies)
    if (changed.length === 0) throw new ServiceError('XMinioAdminPolicyChangeAlreadyApplied', 'The policy change is already in effect.')
    return encrypted(call, { [`policies${verb}ed`]: changed, updatedAt: timeText(call.store.context.env.clock.now()) })
  },
})

const orNull = <T>(list: readonly T[]): readonly T[] | null => (list.length > 0 ? list : null)

async function entities(call: AdminCall): Promise<object> {
  const account = new Account(call)
  const [users, groups] = [await account.users(), await account.groups()]
  const [userNames = [], groupNames = [], named = []] = ['user', 'group', 'policy'].map((name) => parameters(call, name))
  const isAll = call.query.length === 0
  const ofGroups = (some: readonly Group[]): object[] =>
    some.filter(({ attached }) => attached.length > 0).map((group) => ({ group: group.name, policies: policyNames(group) }))
  const ofUser = (user: User) => ({
    user: userName(user),
    policies: orNull(policyNames(user)),
    memberOfMappings: orNull(ofGroups(groups.filter(({ id }) => user.groups?.includes(id)))),
  })
  const attached = [...new Set([...users, ...groups].flatMap(policyNames))].sort()
  const having = <T extends User | Group>(holders: readonly T[], policy: string): T[] =>
    holders.filter((one) => policyNames(one).includes(policy))
  return {
    timestamp: timeText(call.store.context.env.clock.now()),
    userMappings: users
      .filter((user) => userNames.includes(userName(user)))
      .map(ofUser)
      .filter(({ policies, memberOfMappings }) => policies || memberOfMappings),
    groupMappings: ofGroups(groups.filter(({ name }) => groupNames.includes(name))),
    policyMappings: attached
      .filter((policy) => isAll || named.includes(policy))
      .map((policy) => ({
        policy,
        users: orNull(having(users, policy).map(userName)),
        groups: orNull(having(groups, policy).map(({ name }) => name)),
      })),
  }
}

export const attachmentOperations: AdminOperations = {
  'POST idp/builtin/policy/attach': association('Attach'),
  'POST idp/builtin/policy/detach': association('Detach'),
  'PUT set-user-or-group-policy': {
    takes: ['policyName', 'userOrGroup', 'isGroup'],
    async run(call) {
      permit(call, associationNeed)
      const kind = oneOf('isGroup', required(call, 'isGroup'), ['true', 'false']) === 'true' ? 'Group' : 'User'
      const list = optional(call, 'policyName')
      const names = list.includes(',') && (await new Account(call).findPolicy(list)) ? [list] : list.split(',')
      await changePolicies(call, { kind, name: required(call, 'userOrGroup') }, 'Set', names.map((name) => name.trim()).filter(Boolean))
      return done()
    },
  },
  'GET idp/builtin/policy-entities': {
    takes: ['user', 'group', 'policy'],
    async run(call) {
      const account = new Account(call)
      permit(call, { action: 'ListUserPolicies', iam: [account.iam('ListEntitiesForPolicy', 'policy')] })
      return encrypted(call, await entities(call))
    },
  },
}
