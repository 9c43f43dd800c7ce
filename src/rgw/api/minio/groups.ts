// `mc admin group`: IAM groups. Adding members creates a group, and removing no members deletes it.

import { userName } from '../../access/accounts.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { isCode } from '../../common/errors.ts'
import { ServiceError } from '../../common/service-error.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { hasMembers } from '../../service/identities/dependents.ts'
import { permit } from '../../service/identities/permissions/minio.ts'
import type { Group } from '../../storage/identities/groups.ts'
import { GROUPS_PER_USER_MAX } from '../../storage/identities/groups.ts'
import type { User } from '../../storage/identities/users.ts'
import { Account, noSuch } from './account.ts'
import {
  type AdminCall,
  type AdminOperations,
  done,
  invalidArgument,
  isEnabling,
  json,
  noteFields,
  oneOf,
  parseFields,
  required,
  timeText,
} from './call.ts'
import { forDashboard, policyNames } from './users.ts'

const membersOf = async (account: Account, { id }: Group): Promise<User[]> =>
  (await account.users()).filter(({ groups }) => groups?.includes(id))

/** Authorizes a call for a group, and returns the group if it exists. */
async function permitFor(
  call: AdminCall,
  name: string,
  action: string,
  iamActions: (exists: boolean) => string[],
): Promise<Group | undefined> {
  const account = new Account(call)
  const group = await account.findGroup(name)
  permit(call, { action, iam: iamActions(group !== undefined).map((one) => account.iam(one, 'group', name, group?.path)) })
  return group
}
async function existingGroup(call: AdminCall, name: string, action: string, iamAction: string): Promise<Group> {
  const group = await permitFor(call, name, action, () => [iamAction])
  if (!group) throw noSuch('Group', name)
  return group
}

async function usersNamed(call: AdminCall, names: readonly string[]): Promise<User[]> {
  const users: User[] = []
  for (const name of new Set(names)) {
    const user = await new Account(call).findUser(name)
    if (!user) throw noSuch('User', name)
    asCaller(call).checkUser(user)
    users.push(user)
  }
  return users
}

async function addMembers(call: AdminCall, name: string, members: readonly string[]): Promise<void> {
  const admin = asCaller(call)
  const account = new Account(call)
  const found = await permitFor(call, name, 'AddUserToGroup', (exists) => (exists ? ['AddUserToGroup'] : ['CreateGroup', 'AddUserToGroup']))
  const added = await usersNamed(call, members)
  const create = (): Promise<Group> =>
    admin.createGroup({ name, ...account.membership }).catch(async (error: unknown) => {
      // Another request may have created the group since it was looked up.
      return (isCode(error, 'EEXIST') && (await account.findGroup(name))) || Promise.reject(error)
    })
  const { id } = found ?? (await create())
  for (const { uid } of added) {
    await admin.updateUser(uid, (user) => {
      const others = (user.groups ?? []).filter((one) => one !== id)
      if (others.length >= GROUPS_PER_USER_MAX)
        throw invalidArgument(`The user ${quote(userName(user))} already belongs to ${GROUPS_PER_USER_MAX} groups, which is the limit.`)
      return { groups: [...others, id] }
    })
  }
}

async function removeMembers(call: AdminCall, name: string, members: readonly string[]): Promise<void> {
  const group = await existingGroup(call, name, 'RemoveUserFromGroup', members.length > 0 ? 'RemoveUserFromGroup' : 'DeleteGroup')
  for (const { uid } of await usersNamed(call, members))
    await asCaller(call).updateUser(uid, (user) => ({ groups: user.groups?.filter((id) => id !== group.id) }))
  if (members.length > 0) return
  await asCaller(call).removeGroup(group, async () => {
    if (await hasMembers(call.store, group))
      throw new ServiceError('XMinioAdminGroupNotEmpty', `The group ${quote(name)} is not empty. Remove its members first.`)
  })
}

export const groupOperations: AdminOperations = {
  'PUT update-group-members': {
    takes: [],
    async run(call) {
      const fields = noteFields(
        call,
        parseFields(call.body, { group: 'string', members: 'strings', groupStatus: 'string', isRemove: 'boolean' }),
      )
      oneOf('groupStatus', fields.groupStatus ?? '', ['', 'enabled'])
      await (fields.isRemove ? removeMembers : addMembers)(call, fields.group ?? '', fields.members ?? [])
      return done()
    },
  },
  'GET groups': {
    takes: [],
    async run(call) {
      const account = new Account(call)
      permit(call, { action: 'ListGroups', iam: [account.iam('ListGroups', 'group')] })
      return json((await account.groups()).map(({ name }) => name))
    },
  },
  'GET group': {
    takes: ['group'],
    async run(call) {
      const group = await existingGroup(call, required(call, 'group'), 'GetGroup', 'GetGroup')
      return json({
        name: group.name,
        status: group.disabled ? 'disabled' : 'enabled',
        members: (await membersOf(new Account(call), group)).map(userName),
        policy: policyNames(group).join(','),
        ...forDashboard(call, group),
        updatedAt: timeText(group.createdMs),
      })
    },
  },
  'PUT set-group-status': {
    takes: ['group', 'status'],
    async run(call) {
      const isEnabled = isEnabling(call)
      const found = await existingGroup(call, required(call, 'group'), isEnabled ? 'EnableGroup' : 'DisableGroup', 'UpdateGroup')
      await asCaller(call).updateGroup(found, (group) => ({ ...group, disabled: !isEnabled }))
      return done()
    },
  },
}
