import { keysFrom, type McCommand, words } from '../command.ts'
import { adminCommand } from './api.ts'

interface UserInfo {
  readonly status: string
  readonly policyName?: string
  readonly memberOf?: readonly string[]
}

const userFields = (accessKey: string, { status, policyName, memberOf }: UserInfo): object => ({
  accessKey,
  policyName,
  userStatus: status,
  memberOf: memberOf?.map((name) => ({ name })),
})

const setStatus = (kind: 'user' | 'group', status: 'Enabled' | 'Disabled'): McCommand =>
  adminCommand({
    name: `admin ${kind} ${status.slice(0, -1).toLowerCase()}`,
    summary: `${status.slice(0, -1)}s a ${kind}.`,
    arguments: words(kind.toUpperCase()),
    run: async (api, [name], { print }) => {
      await api.send('PUT', `set-${kind}-status`, { [kind === 'user' ? 'accessKey' : 'group']: name, status: status.toLowerCase() })
      print(`${status} ${kind} \`${name}\` successfully.`)
    },
  })

export const USER_COMMANDS = [
  adminCommand({
    name: 'admin user add',
    summary: 'Creates a user. Keys that are not arguments are read from standard input.',
    arguments: words('[ACCESS]', '[SECRET]'),
    run: async (api, args, context) => {
      const { accessKey, secretKey } = await keysFrom(args, context)
      await api.sendEncrypted('PUT', 'add-user', { accessKey }, { secretKey, status: 'enabled' })
      context.print(`Added user \`${accessKey}\` successfully.`)
    },
  }),
  adminCommand({
    name: 'admin user list',
    summary: 'Lists the users.',
    run: async (api, _args, { print }) => {
      for (const [name, user] of Object.entries(await api.readEncrypted<Record<string, UserInfo>>('list-users')))
        print(`${user.status.padEnd(9)}  ${name.padEnd(20)}  ${user.policyName ?? ''}`, userFields(name, user))
    },
  }),
  adminCommand({
    name: 'admin user info',
    summary: 'Shows a user.',
    arguments: words('USER'),
    run: async (api, [accessKey = ''], { print }) => {
      const user = await api.read<UserInfo>('user-info', { accessKey })
      const { status, policyName = '', memberOf = [] } = user
      const text = `AccessKey: ${accessKey}\nStatus: ${status}\nPolicyName: ${policyName}\nMemberOf: [${memberOf.join(' ')}]`
      print(text, userFields(accessKey, user))
    },
  }),
  setStatus('user', 'Enabled'),
  setStatus('user', 'Disabled'),
  adminCommand({
    name: 'admin user remove',
    summary: 'Removes a user.',
    arguments: words('USER'),
    run: async (api, [accessKey], { print }) => {
      await api.send('DELETE', 'remove-user', { accessKey })
      print(`Removed user \`${accessKey}\` successfully.`)
    },
  }),
  adminCommand({
    name: 'admin group add',
    summary: 'Adds users to a group, which is created if necessary.',
    arguments: words('GROUP', 'USER...'),
    run: async (api, [group, ...members], { print }) => {
      await api.send('PUT', 'update-group-members', {}, JSON.stringify({ group, members }))
      print(`Added members \`${members}\` to group \`${group}\` successfully.`)
    },
  }),
  adminCommand({
    name: 'admin group list',
    summary: 'Lists the groups.',
    run: async (api, _args, { print }) => {
      const groups = (await api.read<string[] | null>('groups')) ?? []
      print(groups.join('\n'), { groups })
    },
  }),
  adminCommand({
    name: 'admin group info',
    summary: 'Shows a group.',
    arguments: words('GROUP'),
    run: async (api, [group], { print }) => {
      const { status, policy, members } = await api.read<{ status: string; policy: string; members: string[] | null }>('group', { group })
      const fields = { groupName: group, members, groupStatus: status, groupPolicy: policy || undefined }
      print(`Group: ${group}\nStatus: ${status}\nPolicy: ${policy}\nMembers: ${members ?? ''}`, fields)
    },
  }),
  setStatus('group', 'Enabled'),
  setStatus('group', 'Disabled'),
  adminCommand({
    name: 'admin group remove',
    summary: 'Removes users from a group, or removes an empty group.',
    arguments: words('GROUP', '[USER...]'),
    run: async (api, [group, ...members], { print }) => {
      await api.send('PUT', 'update-group-members', {}, JSON.stringify({ group, members, isRemove: true }))
      print(`Removed ${members.length > 0 ? `members \`${members}\` from ` : ''}group \`${group}\` successfully.`)
    },
  }),
]
