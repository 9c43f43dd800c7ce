// `mc admin policy`: named policies, and the users and groups that have them. `add` and `set` are the forms of older clients.
import { readFileSync } from 'node:fs'
import { ignoring } from '../../../s3/client/mod.ts'
import { ANY, type McCommand, type McCommands, textFlag } from '../command.ts'
import { adminCommand } from './api.ts'

const holderFlags = { user: { type: 'string', short: 'u' }, group: { type: 'string', short: 'g' } } as const

const create = adminCommand('NAME FILE', [2, 2], async (api, [name, file = ''], { print }) => {
  await api.send('PUT', 'add-canned-policy', { name }, readFileSync(file))
  print(`Created policy \`${name}\` successfully.`)
})

const association = (verb: 'Attach' | 'Detach'): McCommand =>
  adminCommand(
    'POLICY... --user USER | --group GROUP',
    [1, ANY],
    async (api, policies, { print }, { user, group }) => {
      if (!user === !group) throw new Error('name the holder of the policies with either --user or --group')
      await api
        .sendEncrypted('POST', `idp/builtin/policy/${verb.toLowerCase()}`, {}, { policies, user, group })
        .catch(ignoring('XMinioAdminPolicyChangeAlreadyApplied'))
      print(
        `${verb}ed Policies: [${policies.join(' ')}]\n${verb === 'Attach' ? 'To' : 'From'} ${user ? 'User' : 'Group'}: ${user || group}`,
      )
    },
    holderFlags,
  )

export const policyCommands: McCommands = {
  'admin policy create': create,
  'admin policy add': create,
  'admin policy list': adminCommand('', [0, 0], async (api, _args, { print }) => {
    for (const policy of Object.keys(await api.read<object>('list-canned-policies'))) print(policy, { policy })
  }),
  'admin policy info': adminCommand('NAME', [1, 1], async (api, [name], { print }) => {
    const policyInfo = await api.read('info-canned-policy', { name, v: '2' })
    print(JSON.stringify(policyInfo), { policy: name, policyInfo })
  }),
  'admin policy remove': adminCommand('NAME', [1, 1], async (api, [name], { print }) => {
    await api.send('DELETE', 'remove-canned-policy', { name })
    print(`Removed policy \`${name}\` successfully.`)
  }),
  'admin policy attach': association('Attach'),
  'admin policy detach': association('Detach'),
  'admin policy set': adminCommand('POLICY user=USER|group=GROUP', [2, 2], async (api, [policyName, holder = ''], { print }) => {
    const [, kind, userOrGroup] = /^(user|group)=(.+)$/.exec(holder) ?? []
    if (!kind) throw new Error(`invalid argument '${holder}': expected user=USER or group=GROUP`)
    await api.send('PUT', 'set-user-or-group-policy', { policyName, userOrGroup, isGroup: String(kind === 'group') })
    print(`Policy \`${policyName}\` is set on ${kind} \`${userOrGroup}\``)
  }),
  'admin policy entities': adminCommand(
    '[--user USER] [--group GROUP] [--policy POLICY]',
    [0, 0],
    async (api, _args, { print }, flags) => {
      const query = Object.fromEntries(['user', 'group', 'policy'].map((name) => [name, textFlag(flags, name)]))
      const result = await api.readEncrypted('idp/builtin/policy-entities', query)
      print(JSON.stringify(result, undefined, 2), { result })
    },
    { ...holderFlags, policy: { type: 'string', short: 'p' } },
  ),
}
