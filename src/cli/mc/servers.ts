import { setTimeout as sleep } from 'node:timers/promises'
import { ignoring } from '../../s3/client/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import { AdminApi } from './admin/api.ts'
import { originOf } from './aliases.ts'
import { Client } from './client.ts'
import { ANY, keysFrom, type McContext, mcCommand, textFlag, words } from './command.ts'

const RETRY_MS = 500
const PING_MS = 1000

const set = mcCommand({
  name: 'alias set',
  aliases: ['config host add'],
  summary: 'Names a server. Keys that are not arguments are read from standard input.',
  arguments: words('ALIAS', 'URL', '[ACCESS]', '[SECRET]'),
  flags: {
    api: { value: 's3v4', help: 'the signature version; this skips the check of the keys' },
    path: { value: 'auto|on', help: 'whether the bucket is a part of the path' },
  },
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
})

const noAlias = (name: string): Error => new Error(`the alias '${name}' does not exist; 'mc alias list' lists the aliases`)

const remove = mcCommand({
  name: 'alias remove',
  aliases: ['config host remove'],
  summary: 'Removes an alias.',
  arguments: words('ALIAS'),
  async run([name], _flags, { aliases, print }) {
    if (!aliases.stored().has(name)) throw noAlias(name)
    aliases.save(name, undefined)
    print(`Removed \`${name}\` successfully.`)
  },
})

const list = mcCommand({
  name: 'alias list',
  aliases: ['config host list'],
  summary: 'Lists the aliases.',
  arguments: words('[ALIAS]'),
  async run([wanted], _flags, { aliases, print }) {
    const shown = [...aliases.stored()].filter(([name]) => !wanted || name === wanted)
    if (wanted && shown.length === 0) throw noAlias(wanted)
    for (const [name, { url, accessKey }] of shown)
      print(`${name}\n  URL       : ${url}\n  AccessKey : ${accessKey}`, { alias: name, URL: url, accessKey })
  },
})

/** Asks a health route once. @returns the error, if there is one. */
function probe(name: string, route: string, { target, isInsecure }: McContext): Promise<Error | undefined> {
  const client = new Client({ ...target(name).client.alias, accessKey: '' }, isInsecure)
  return client.openOnce('GET', { bucket: 'minio', key: `health/${route}` }).then(
    (response) => void response.discard(),
    (error: Error) => error,
  )
}

export const SERVER_COMMANDS = [
  set,
  remove,
  list,
  mcCommand({
    name: 'ready',
    summary: 'Waits until a server is ready.',
    arguments: words('ALIAS'),
    flags: { 'cluster-read': { help: 'wait only until it serves reads' } },
    async run([name], flags, context) {
      for (let last = ''; ; await sleep(RETRY_MS)) {
        const error = await probe(name, flags['cluster-read'] ? 'cluster/read' : 'cluster', context)
        if (!error) return context.print(`The cluster '${name}' is ready`, { healthy: true })
        if (error.message !== last) context.print(`The cluster '${name}' is not ready: ${error.message}`, { healthy: false })
        last = error.message
      }
    },
  }),
  mcCommand({
    name: 'ping',
    summary: 'Asks a server once a second whether it is alive.',
    arguments: words('ALIAS'),
    flags: {
      count: { short: 'c', value: 'N', help: 'stop after this many requests' },
      exit: { short: 'x', help: 'stop at the first success' },
    },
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
  }),
  mcCommand({
    name: 'admin info',
    summary: 'Shows the state of a server.',
    arguments: words('ALIAS'),
    async run([alias], _flags, { target, print }) {
      const info = await new AdminApi(target(alias).client).read<{ mode: string }>('info')
      print(`The cluster '${alias}' is ${info.mode}`, { info })
    },
  }),
]
