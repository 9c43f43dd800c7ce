// `mc admin accesskey` and its older name `mc admin user svcacct`: service accounts.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type McCommands, type McFlags, textFlag, textFlags, under } from '../command.ts'
import { adminCommand } from './api.ts'

const SETTINGS = '[--secret-key SECRET] [--policy FILE] [--name NAME] [--description TEXT] [--expiry DATE]'
const settingFlags = textFlags('secret-key', 'policy', 'name', 'description', 'expiry')

function settingsOf(flags: McFlags) {
  const [secretKey, file, name, description, expiry] = Object.keys(settingFlags).map((flag) => textFlag(flags, flag))
  const expiration = expiry && new Date(expiry).toJSON()
  if (expiration === null) throw new Error(`invalid value '${expiry}' for --expiry: expected a date such as 2030-01-31`)
  const policy: unknown = file === undefined ? undefined : JSON.parse(readFileSync(file, 'utf8'))
  return { secretKey, policy, name, description, expiration }
}

const create = adminCommand(
  `[USER] [--access-key ACCESS] ${SETTINGS}`,
  [0, 1],
  async (api, [targetUser], { print }, flags) => {
    const settings = settingsOf(flags)
    // The keys are chosen here, so that a repeated request cannot create a second account.
    const accessKey = flags['access-key'] || randomBytes(10).toString('hex').toUpperCase()
    const secretKey = settings.secretKey || randomBytes(20).toString('hex')
    await api.sendEncrypted('PUT', 'add-service-account', {}, { ...settings, targetUser, accessKey, secretKey })
    print(`Access Key: ${accessKey}\nSecret Key: ${secretKey}\nExpiration: ${settings.expiration ?? 'no-expiry'}`, { accessKey, secretKey })
  },
  { ...settingFlags, ...textFlags('access-key') },
)

const others: McCommands = {
  list: adminCommand('[USER]', [0, 1], async (api, [user = ''], { print }) => {
    const { accounts } = await api.readEncrypted<{ accounts: { accessKey: string }[] | null }>('list-service-accounts', { user })
    for (const { accessKey } of accounts ?? []) print(accessKey, { accessKey })
  }),
  info: adminCommand('ACCESS', [1, 1], async (api, [accessKey], { print }) => {
    const found = await api.readEncrypted<Record<string, unknown>>('info-service-account', { accessKey })
    const { parentUser, accountStatus, name, description, impliedPolicy } = found
    const text = `AccessKey: ${accessKey}\nParentUser: ${parentUser}\nStatus: ${accountStatus}\nName: ${name ?? ''}`
    print(`${text}\nPolicy: ${impliedPolicy ? 'implied' : 'embedded'}`, { accessKey, parentUser, accountStatus, name, description })
  }),
  edit: adminCommand(
    `ACCESS ${SETTINGS}`,
    [1, 1],
    async (api, [accessKey], { print }, flags) => {
      const changes = Object.entries(settingsOf(flags)).map(([name, value]) => [`new${name[0]?.toUpperCase()}${name.slice(1)}`, value])
      await api.sendEncrypted('POST', 'update-service-account', { accessKey }, Object.fromEntries(changes))
      print(`Edited service account \`${accessKey}\` successfully.`)
    },
    settingFlags,
  ),
  remove: adminCommand('ACCESS', [1, 1], async (api, [accessKey], { print }) => {
    await api.send('DELETE', 'delete-service-account', { accessKey })
    print(`Removed service account \`${accessKey}\` successfully.`)
  }),
}

export const keyCommands: McCommands = {
  ...under('admin accesskey', { create, ...others }),
  ...under('admin user svcacct', { add: create, ...others }),
}
