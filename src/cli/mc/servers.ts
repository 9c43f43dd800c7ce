// The `mc` commands that name servers and wait for them: alias, config host and ready.
import { setTimeout as sleep } from 'node:timers/promises'
import { originOf } from './aliases.ts'
import { Client, ignoring } from './client.ts'
import type { McCommand, McCommands } from './command.ts'

const RETRY_MS = 500

const set: McCommand = {
  usage: 'ALIAS URL ACCESS SECRET [--api s3v4] [--path auto|on]',
  count: [4, 4],
  flags: { api: { type: 'string' }, path: { type: 'string' } },
  async run([name, url = '', accessKey = '', secretKey = ''], { api, path = 'auto' }, { aliases, isInsecure, print }) {
    if (!/^[a-zA-Z][\w-]*$/.test(name)) throw new Error(`invalid alias '${name}': use a letter, followed by letters, digits, '-' or '_'`)
    if (api !== undefined && String(api).toLowerCase() !== 's3v4') throw new Error(`--api ${api} is not supported: use s3v4`)
    if (path !== 'auto' && path !== 'on') throw new Error(`--path ${path} is not supported: use auto or on`)
    const alias = { url: originOf(url, `the alias '${name}'`), accessKey, secretKey }
    // Scripts repeat this command until the server is ready. As in MinIO's client, --api skips the check.
    if (api === undefined) await new Client(alias, isInsecure).send('GET', {}).catch(ignoring('AccessDenied'))
    aliases.save(name, alias)
    print(`Added \`${name}\` successfully.`)
  },
}

const noAlias = (name: string): Error => new Error(`the alias '${name}' does not exist; 'mc alias list' lists the aliases`)

const remove: McCommand = {
  usage: 'ALIAS',
  count: [1, 1],
  async run([name], _flags, { aliases, print }) {
    if (!aliases.stored().has(name)) throw noAlias(name)
    aliases.save(name, undefined)
    print(`Removed \`${name}\` successfully.`)
  },
}

const list: McCommand = {
  usage: '[ALIAS]',
  count: [0, 1],
  async run([wanted], _flags, { aliases, print }) {
    const shown = [...aliases.stored()].filter(([name]) => !wanted || name === wanted)
    if (wanted && shown.length === 0) throw noAlias(wanted)
    for (const [name, { url, accessKey }] of shown) print(`${name}\n  URL       : ${url}\n  AccessKey : ${accessKey}`)
  },
}

export const serverCommands: McCommands = {
  'alias set': set,
  'alias remove': remove,
  'alias list': list,
  'config host add': set,
  'config host remove': remove,
  'config host list': list,
  ready: {
    usage: 'ALIAS [--cluster-read]',
    count: [1, 1],
    flags: { 'cluster-read': { type: 'boolean' } },
    async run([name], flags, { target, isInsecure, print }) {
      const client = new Client({ ...target(name).client.alias, accessKey: '' }, isInsecure)
      const probe = { bucket: 'minio', key: `health/cluster${flags['cluster-read'] ? '/read' : ''}` }
      for (let last = ''; ; await sleep(RETRY_MS)) {
        const result = await client.send('GET', probe).catch((error: Error) => error)
        if (!(result instanceof Error)) return print(`The cluster '${name}' is ready`)
        if (result.message !== last) print(`The cluster '${name}' is not ready: ${result.message}`)
        last = result.message
      }
    },
  },
}
