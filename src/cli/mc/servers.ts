// The `mc` commands that name servers and wait for them: alias, config host, ready, ping and admin info.
import { setTimeout as sleep } from 'node:timers/promises'
import { ignoring } from '../../s3/client/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import { AdminApi } from './admin/api.ts'
import { originOf } from './aliases.ts'
import { Client } from './client.ts'
import { ANY, keysFrom, type McCommand, type McCommands, type McContext, textFlag } from './command.ts'

const RETRY_MS = 500
const PING_MS = 1000

const set: McCommand = {
  usage: 'ALIAS URL [ACCESS [SECRET]] [--api s3v4] [--path auto|on]',
  count: [2, 4],
  flags: { api: { type: 'string' }, path: { type: 'string' } },
  async run([name, url = '', ...keys], { api, path = 'auto' }, context) {
    const { aliases, isInsecure, print } = context
    if (!/^[a-zA-Z][\w-]*$/.test(name)) throw new Error(`invalid alias '${name}': use a letter, followed by letters, digits, '-' or '_'`)
    if (api !== undefined && String(api).toLowerCase() !== 's3v4') throw new Error(`--api ${api} is not supported: use s3v4`)
    if (path !== 'auto' && path !== 'on') throw new Error(`--path ${path} is not supported: use auto or on`)
    const alias = { url: originOf(url, `the alias '${name}'`), ...(await keysFrom(keys, context)) }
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
    for (const [name, { url, accessKey }] of shown)
      print(`${name}\n  URL       : ${url}\n  AccessKey : ${accessKey}`, { alias: name, URL: url, accessKey })
  },
}

/** Asks a health route once. @returns the error, if there is one. */
function probe(name: string, route: string, { target, isInsecure }: McContext): Promise<Error | undefined> {
  const client = new Client({ ...target(name).client.alias, accessKey: '' }, isInsecure)
  return client.openOnce('GET', { bucket: 'minio', key: `health/${route}` }).then(
    (response) => void response.discard(),
    (error: Error) => error,
  )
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
    async run([name], flags, context) {
      for (let last = ''; ; await sleep(RETRY_MS)) {
        const error = await probe(name, flags['cluster-read'] ? 'cluster/read' : 'cluster', context)
        if (!error) return context.print(`The cluster '${name}' is ready`, { healthy: true })
        if (error.message !== last) context.print(`The cluster '${name}' is not ready: ${error.message}`, { healthy: false })
        last = error.message
      }
    },
  },
  ping: {
    usage: 'ALIAS [--count N] [--exit]',
    count: [1, 1],
    flags: { count: { type: 'string', short: 'c' }, exit: { type: 'boolean', short: 'x' } },
    async run([name], flags, context) {
      const count = wholeNumber('--count', textFlag(flags, 'count'), ANY, 1, Number.MAX_SAFE_INTEGER)
      for (let n = 1; ; n++) {
        const error = await probe(name, 'live', context)
        if (error && n === count) throw error
        context.print(`${n}: ${name} ${error?.message ?? 'status=ok'}`, { error: error?.message })
        if (n === count || (flags['exit'] && !error)) return
        await sleep(PING_MS)
      }
    },
  },
  'admin info': {
    usage: 'ALIAS',
    count: [1, 1],
    async run([alias], _flags, { target, print }) {
      const info = await new AdminApi(target(alias).client).read<{ mode: string }>('info')
      print(`The cluster '${alias}' is ${info.mode}`, { info })
    },
  },
}
