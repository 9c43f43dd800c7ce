// `mc admin user` and `mc admin group`.
import { ANY, keysFrom, type McCommand, type McCommands } from '../command.ts'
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
  adminCommand(kind.toUpperCase(), [1, 1], async (api, [name], { print }) => {
    await api.send('PUT', `set-${kind}-status`, { [kind === 'user' ? 'accessKey' : 'group']: name, status: status.toLowerCase() })
    print(`${status} ${kind} \`${name}\` successfully.`)
  })

export const userCommands: McCommands = {
  'admin user add': adminCommand('[ACCESS [SECRET]]', [0, 2], async (api, args, context) => {
    const { accessKey, secretKey } = await keysFrom(args, context)
    await api.sendEncrypted('PUT', 'add-user', { accessKey }, { secretKey, status: 'enabled' })
    context.print(`Added user \`${accessKey}\` successfully.`)
  }),
  'admin user list': adminCommand('', [0, 0], async (api, _args, { print }) => {
    for (const [name, user] of Object.entries(await api.readEncrypted<Record<string, UserInfo>>('list-users')))
      print(`${user.status.padEnd(9)}  ${name.padEnd(20)}  ${user.policyName ?? ''}`, userFields(name, user))
  }),
  'admin user info': adminCommand('USER', [1, 1], async (api, [accessKey = ''], { print }) => {
    const user = await api.read<UserInfo>('user-info', { accessKey })
    const { status, policyName = '', memberOf = [] } = user
    const text = `AccessKey: ${accessKey}\nStatus: ${status}\nPolicyName: ${policyName}\nMemberOf: [${memberOf.join(' ')}]`
    print(text, userFields(accessKey, user))
  }),
  'admin user enable': setStatus('user', 'Enabled'),
  'admin user disable': setStatus('user', 'Disabled'),
  'admin user remove': adminCommand('USER', [1, 1], async (api, [accessKey], { print }) => {
    await api.send('DELETE', 'remove-user', { accessKey })
    print(`Removed user \`${accessKey}\` successfully.`)
  }),

  'admin group add': adminCommand('GROUP USER...', [2, ANY], async (api, [group, ...members], { print }) => {
    await api.send('PUT', 'update-group-members', {}, JSON.stringify({ group, members }))
    print(`Added members \`${members}\` to group \`${group}\` successfully.`)
  }),
  'admin group list': adminCommand('', [0, 0], async (api, _args, { print }) => {
    const groups = (await api.read<string[] | null>('groups')) ?? []
    print(groups.join('\n'), { groups })
  }),
  'admin group info': adminCommand('GROUP', [1, 1], async (api, [group], { print }) => {
    const { status, policy, members } = await api.read<{ status: string; policy: string; members: string[] | null }>('group', { group })
    const fields = { groupName: group, members, groupStatus: status, groupPolicy: policy || undefined }
    print(`Group: ${group}\nStatus: ${status}\nPolicy: ${policy}\nMembers: ${members ?? ''}`, fields)
  }),
  'admin group enable': setStatus('group', 'Enabled'),
  'admin group disable': setStatus('group', 'Disabled'),
  'admin group remove': adminCommand('GROUP [USER...]', [1, ANY], async (api, [group, ...members], { print }) => {
    await api.send('PUT', 'update-group-members', {}, JSON.stringify({ group, members, isRemove: true }))
    print(`Removed ${members.length > 0 ? `members \`${members}\` from ` : ''}group \`${group}\` successfully.`)
  }),
}
