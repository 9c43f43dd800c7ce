import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type McFlags, textFlag, words } from '../command.ts'
import { adminCommand } from './api.ts'

const SETTING_FLAGS = {
  'secret-key': { value: 'SECRET', help: 'the secret key' },
  policy: { value: 'FILE', help: 'a policy that limits the key' },
  name: { value: 'NAME', help: 'the name of the key' },
  description: { value: 'TEXT', help: 'its description' },
  expiry: { value: 'DATE', help: 'the date on which it expires' },
}

function settingsOf(flags: McFlags) {
  const [secretKey, file, name, description, expiry] = Object.keys(SETTING_FLAGS).map((flag) => textFlag(flags, flag))
  const expiration = expiry && new Date(expiry).toJSON()
  if (expiration === null) throw new Error(`invalid value '${expiry}' for --expiry: expected a date such as 2030-01-31`)
  const policy: unknown = file === undefined ? undefined : JSON.parse(readFileSync(file, 'utf8'))
  return { secretKey, policy, name, description, expiration }
}

const create = adminCommand({
  name: 'admin accesskey create',
  aliases: ['admin user svcacct add'],
  summary: 'Creates a service account.',
  arguments: words('[USER]'),
  flags: { 'access-key': { value: 'ACCESS', help: 'the access key' }, ...SETTING_FLAGS },
  run: async (api, [targetUser], { print }, flags) => {
    const settings = settingsOf(flags)
    // The keys are chosen here, so that a repeated request cannot create a second account.
    const accessKey = flags['access-key'] || randomBytes(10).toString('hex').toUpperCase()
    const secretKey = settings.secretKey || randomBytes(20).toString('hex')
    await api.sendEncrypted('PUT', 'add-service-account', {}, { ...settings, targetUser, accessKey, secretKey })
    print(`Access Key: ${accessKey}\nSecret Key: ${secretKey}\nExpiration: ${settings.expiration ?? 'no-expiry'}`, { accessKey, secretKey })
  },
})

export const KEY_COMMANDS = [
  create,
  adminCommand({
    name: 'admin accesskey list',
    aliases: ['admin user svcacct list'],
    summary: 'Lists the service accounts of a user.',
    arguments: words('[USER]'),
    run: async (api, [user = ''], { print }) => {
      const { accounts } = await api.readEncrypted<{ accounts: { accessKey: string }[] | null }>('list-service-accounts', { user })
      for (const { accessKey } of accounts ?? []) print(accessKey, { accessKey })
    },
  }),
  adminCommand({
    name: 'admin accesskey info',
    aliases: ['admin user svcacct info'],
    summary: 'Shows a service account.',
    arguments: words('ACCESS'),
    run: async (api, [accessKey], { print }) => {
      const found = await api.readEncrypted<Record<string, unknown>>('info-service-account', { accessKey })
      const { parentUser, accountStatus, name, description, impliedPolicy } = found
      const text = `AccessKey: ${accessKey}\nParentUser: ${parentUser}\nStatus: ${accountStatus}\nName: ${name ?? ''}`
      print(`${text}\nPolicy: ${impliedPolicy ? 'implied' : 'embedded'}`, { accessKey, parentUser, accountStatus, name, description })
    },
  }),
  adminCommand({
    name: 'admin accesskey edit',
    aliases: ['admin user svcacct edit'],
    summary: 'Changes a service account.',
    arguments: words('ACCESS'),
    flags: SETTING_FLAGS,
    run: async (api, [accessKey], { print }, flags) => {
      const changes = Object.entries(settingsOf(flags)).map(([name, value]) => [`new${name[0]?.toUpperCase()}${name.slice(1)}`, value])
      await api.sendEncrypted('POST', 'update-service-account', { accessKey }, Object.fromEntries(changes))
      print(`Edited service account \`${accessKey}\` successfully.`)
    },
  }),
  adminCommand({
    name: 'admin accesskey remove',
    aliases: ['admin user svcacct remove'],
    summary: 'Removes a service account.',
    arguments: words('ACCESS'),
    run: async (api, [accessKey], { print }) => {
      await api.send('DELETE', 'delete-service-account', { accessKey })
      print(`Removed service account \`${accessKey}\` successfully.`)
    },
  }),
]
