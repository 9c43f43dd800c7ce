// The `mc admin` commands with which compose files create a user or a key for their application.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { encryptBody, PBKDF2_AES } from '../../rgw/api/minio/encrypted-body.ts'
import { type Client, ignoring, type Method } from './client.ts'
import { ANY, type McCommand, type McCommands } from './command.ts'

const send = (
  client: Client,
  method: Method,
  name: string,
  query: Record<string, string>,
  body: Uint8Array | string = '',
): Promise<Buffer> => client.send(method, { bucket: 'minio', key: `admin/v3/${name}`, query, body })

function encrypted({ alias }: Client, value: object): Promise<Uint8Array> {
  const owner = { secret: alias.secretKey, uid: alias.accessKey, signal: new AbortController().signal }
  return encryptBody(Buffer.from(JSON.stringify(value)), owner, PBKDF2_AES, { bytes: randomBytes })
}

const createPolicy: McCommand = {
  usage: 'ALIAS NAME FILE',
  count: [3, 3],
  async run([alias, name = '', file = ''], _flags, { target, print }) {
    await send(target(alias).client, 'PUT', 'add-canned-policy', { name }, readFileSync(file))
    print(`Created policy \`${name}\` successfully.`)
  },
}

const addKey: McCommand = {
  usage: 'ALIAS [USER] --access-key ACCESS --secret-key SECRET [--policy FILE]',
  count: [1, 2],
  flags: { 'access-key': { type: 'string' }, 'secret-key': { type: 'string' }, policy: { type: 'string' } },
  async run([alias, targetUser], { 'access-key': accessKey, 'secret-key': secretKey, policy: file }, { target, print }) {
    if (!accessKey || !secretKey) throw new Error('this mc does not generate keys: pass --access-key and --secret-key')
    const { client } = target(alias)
    const policy: unknown = file === undefined ? undefined : JSON.parse(readFileSync(String(file), 'utf8'))
    await send(client, 'PUT', 'add-service-account', {}, await encrypted(client, { targetUser, accessKey, secretKey, policy }))
    print(`Access Key: ${accessKey}`)
  },
}

export const adminCommands: McCommands = {
  'admin user add': {
    usage: 'ALIAS ACCESS SECRET',
    count: [3, 3],
    async run([alias, accessKey = '', secretKey], _flags, { target, print }) {
      const { client } = target(alias)
      await send(client, 'PUT', 'add-user', { accessKey }, await encrypted(client, { secretKey, status: 'enabled' }))
      print(`Added user \`${accessKey}\` successfully.`)
    },
  },
  'admin user svcacct add': addKey,
  'admin accesskey create': addKey,
  'admin policy create': createPolicy,
  'admin policy add': createPolicy,
  'admin policy attach': {
    usage: 'ALIAS POLICY... --user USER',
    count: [2, ANY],
    flags: { user: { type: 'string', short: 'u' } },
    async run([alias, ...policies], { user }, { target, print }) {
      if (!user) throw new Error('--user is missing: name the user who gets the policies')
      const { client } = target(alias)
      const body = await encrypted(client, { policies, user })
      await send(client, 'POST', 'idp/builtin/policy/attach', {}, body).catch(ignoring('XMinioAdminPolicyChangeAlreadyApplied'))
      print(`Attached Policies: [${policies.join(' ')}]\nTo User: ${user}`)
    },
  },
  'admin policy set': {
    usage: 'ALIAS POLICY user=USER',
    count: [3, 3],
    async run([alias, policyName = '', holder = ''], _flags, { target, print }) {
      if (!holder.startsWith('user=')) throw new Error(`invalid argument '${holder}': expected user=USER`)
      const userOrGroup = holder.slice('user='.length)
      await send(target(alias).client, 'PUT', 'set-user-or-group-policy', { policyName, userOrGroup, isGroup: 'false' })
      print(`Policy \`${policyName}\` is set on user \`${userOrGroup}\``)
    },
  },
  'admin info': {
    usage: 'ALIAS',
    count: [1, 1],
    async run([alias], _flags, { target, print }) {
      const { mode } = JSON.parse((await send(target(alias).client, 'GET', 'info', {})).toString()) as { mode: string }
      print(`The cluster '${alias}' is ${mode}`)
    },
  },
}
