import { readFileSync } from 'node:fs'
import { ignoring } from '../../../s3/client/mod.ts'
import { type McCommand, textFlag, words } from '../command.ts'
import { adminCommand } from './api.ts'

const HOLDER_FLAGS = { user: { short: 'u', value: 'USER', help: 'the user' }, group: { short: 'g', value: 'GROUP', help: 'the group' } }

const create = adminCommand({
  name: 'admin policy create',
  aliases: ['admin policy add'],
  summary: 'Creates or replaces a policy.',
  arguments: words('NAME', 'FILE'),
  run: async (api, [name, file = ''], { print }) => {
    await api.send('PUT', 'add-canned-policy', { name }, readFileSync(file))
    print(`Created policy \`${name}\` successfully.`)
  },
})

const association = (verb: 'Attach' | 'Detach'): McCommand =>
  adminCommand({
    name: `admin policy ${verb.toLowerCase()}`,
    summary: `${verb}es policies. It requires either --user or --group.`,
    arguments: words('POLICY...'),
    flags: HOLDER_FLAGS,
    run: async (api, policies, { print }, { user, group }) => {
      if (!user === !group) throw new Error('name the holder of the policies with either --user or --group')
      await api
        .sendEncrypted('POST', `idp/builtin/policy/${verb.toLowerCase()}`, {}, { policies, user, group })
        .catch(ignoring('XMinioAdminPolicyChangeAlreadyApplied'))
      print(
        `${verb}ed Policies: [${policies.join(' ')}]\n${verb === 'Attach' ? 'To' : 'From'} ${user ? 'User' : 'Group'}: ${user || group}`,
      )
    },
  })

export const POLICY_COMMANDS = [
  create,
  adminCommand({
    name: 'admin policy list',
    summary: 'Lists the policies.',
    run: async (api, _args, { print }) => {
      for (const policy of Object.keys(await api.read<object>('list-canned-policies'))) print(policy, { policy })
    },
  }),
  adminCommand({
    name: 'admin policy info',
    summary: 'Shows a policy.',
    arguments: words('NAME'),
    run: async (api, [name], { print }) => {
      const policyInfo = await api.read('info-canned-policy', { name, v: '2' })
      print(JSON.stringify(policyInfo), { policy: name, policyInfo })
    },
  }),
  adminCommand({
    name: 'admin policy remove',
    summary: 'Removes a policy.',
    arguments: words('NAME'),
    run: async (api, [name], { print }) => {
      await api.send('DELETE', 'remove-canned-policy', { name })
      print(`Removed policy \`${name}\` successfully.`)
    },
  }),
  association('Attach'),
  association('Detach'),
  adminCommand({
    name: 'admin policy set',
    summary: 'Replaces the policies of a user or group.',
    arguments: words('POLICY', 'user=USER|group=GROUP'),
    run: async (api, [policyName, holder = ''], { print }) => {
      const [, kind, userOrGroup] = /^(user|group)=(.+)$/.exec(holder) ?? []
      if (!kind) throw new Error(`invalid argument '${holder}': expected user=USER or group=GROUP`)
      await api.send('PUT', 'set-user-or-group-policy', { policyName, userOrGroup, isGroup: String(kind === 'group') })
      print(`Policy \`${policyName}\` is set on ${kind} \`${userOrGroup}\``)
    },
  }),
  adminCommand({
    name: 'admin policy entities',
    summary: 'Shows which users and groups have which policies.',
    flags: { ...HOLDER_FLAGS, policy: { short: 'p', value: 'POLICY', help: 'the policy' } },
    run: async (api, _args, { print }, flags) => {
      const query = Object.fromEntries(['user', 'group', 'policy'].map((name) => [name, textFlag(flags, name)]))
      const result = await api.readEncrypted('idp/builtin/policy-entities', query)
      print(JSON.stringify(result, undefined, 2), { result })
    },
  }),
]
