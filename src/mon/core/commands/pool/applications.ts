// `ceph osd pool application ...`: the applications that use a pool, and their key/value metadata. Capabilities refer to the metadata as
// `tag APPLICATION KEY=VALUE`.
import { applicationMetadata, SepiolaError } from '../../../../base/mod.ts'
import { answer, committed, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import { applicationsJson } from '../../osdmap/dump.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { invalid, isConfirmed, mapOf, missing, pendingPoolNamed, poolNamed, text } from '../args.ts'

type Applications = Readonly<Record<string, string>>

const APPLICATIONS_MAX = 4
const KEYS_MAX = 64
const CHARS_MAX = 128
const isWord = (word: string): boolean => /^[A-Za-z0-9._-]+$/.test(word) && word.length <= CHARS_MAX

/** Returns the applications with one metadata key set, enabling the application if necessary. */
export function withMetadata(applications: Applications, app: string, key: string, value: string): Applications {
  const metadata = { ...applicationMetadata(applications[app] ?? ''), [key]: value }
  return { ...applications, [app]: JSON.stringify(metadata) }
}

export function poolApplicationCommands(osdmap: OsdMapService): Command[] {
  const enable = (request: CommandRequest): CommandResult => {
    const pool = pendingPoolNamed(osdmap, text(request, 'pool'))
    const app = text(request, 'app')
    if (!/^[A-Za-z0-9._-]{1,128}$/.test(app))
      throw invalid(`invalid application name '${app}': use up to 128 letters, digits, '.', '_' and '-'`)
    if (Object.hasOwn(pool.application, app)) return committed(`application '${app}' is already enabled on pool '${pool.name}'`)
    const others = Object.keys(pool.application)
    if (others.length > 0 && !isConfirmed(request)) {
      throw new SepiolaError(
        'EPERM',
        `Are you SURE? Pool '${pool.name}' already has an enabled application; pass --yes-i-really-mean-it to proceed anyway`,
      )
    }
    if (others.length >= APPLICATIONS_MAX) throw invalid(`too many enabled applications on pool '${pool.name}'; max ${APPLICATIONS_MAX}`)
    osdmap.pending.editPool(pool.id, { application: { ...pool.application, [app]: '' } })
    return committed(`enabled application '${app}' on pool '${pool.name}'`)
  }
  const disable = (request: CommandRequest): CommandResult => {
    const pool = pendingPoolNamed(osdmap, text(request, 'pool'))
    const app = text(request, 'app')
    if (!isConfirmed(request)) {
      throw new SepiolaError(
        'EPERM',
        `Are you SURE? Disabling an application within a pool might result in loss of application functionality; pass --yes-i-really-mean-it to proceed anyway`,
      )
    }
    const { [app]: gone, ...rest } = pool.application
    if (gone === undefined) return committed(`application '${app}' is not enabled on pool '${pool.name}'`)
    osdmap.pending.editPool(pool.id, { application: rest })
    return committed(`disable application '${app}' on pool '${pool.name}'`)
  }
  const get = (request: CommandRequest): CommandResult => {
    const name = textArg(request, 'pool')
    let json: unknown =
      name === undefined
        ? Object.fromEntries([...mapOf(osdmap).pools.values()].map((pool) => [pool.name, applicationsJson(pool)]))
        : applicationsJson(poolNamed(osdmap, name))
    for (const step of name === undefined ? [] : ['app', 'key']) {
      const word = textArg(request, step)
      if (word === undefined) break
      if (!Object.hasOwn(json as object, word)) throw missing(`pool '${name}' has no ${step === 'app' ? 'application' : step} '${word}'`)
      json = (json as Record<string, unknown>)[word]
    }
    return answer(request, json, typeof json === 'string' ? json : JSON.stringify(json, undefined, 4))
  }

  const find = (request: CommandRequest): { id: number; name: string; application: Applications; app: string; key: string } => {
    const { id, name, application } = pendingPoolNamed(osdmap, text(request, 'pool'))
    const [app, key] = [text(request, 'app'), text(request, 'key')]
    if (!Object.hasOwn(application, app)) throw missing(`application '${app}' is not enabled on pool '${name}'`)
    if (!isWord(key)) throw invalid(`invalid application key '${key}': use up to ${CHARS_MAX} letters, digits, '.', '_' and '-'`)
    return { id, name, application, app, key }
  }
  const set = (request: CommandRequest): CommandResult => {
    const { id, name, application, app, key } = find(request)
    const value = text(request, 'value')
    if (!isWord(value)) throw invalid(`invalid value '${value}' for key '${key}': use up to ${CHARS_MAX} letters, digits, '.', '_' and '-'`)
    const metadata = applicationMetadata(application[app] as string)
    if (!Object.hasOwn(metadata, key) && Object.keys(metadata).length >= KEYS_MAX)
      throw new SepiolaError('EINVAL', `too many keys set for application '${app}' on pool '${name}'; max ${KEYS_MAX}`)
    osdmap.pending.editPool(id, { application: withMetadata(application, app, key, value) })
    return committed(`set application '${app}' key '${key}' to '${value}' on pool '${name}'`)
  }
  const remove = (request: CommandRequest): CommandResult => {
    const { id, name, application, app, key } = find(request)
    const { [key]: gone, ...rest } = applicationMetadata(application[app] as string)
    if (gone === undefined) return committed(`application '${app}' on pool '${name}' does not have key '${key}'`)
    osdmap.pending.editPool(id, { application: { ...application, [app]: Object.keys(rest).length > 0 ? JSON.stringify(rest) : '' } })
    return committed(`removed application '${app}' key '${key}' on pool '${name}'`)
  }
  return [
    {
      prefix: 'osd pool application enable',
      description: 'enable use of an application <app> [cephfs,rbd,rgw] on pool <poolname>',
      args: ['pool', 'app', 'sure?'],
      permission: 'rw',
      run: enable,
    },
    {
      prefix: 'osd pool application disable',
      description: 'disable use of an application <app> on pool <poolname>',
      args: ['pool', 'app', 'sure?'],
      permission: 'rw',
      run: disable,
    },
    {
      prefix: 'osd pool application set',
      description: "set a key in an application's metadata on a pool",
      args: ['pool', 'app', 'key', 'value'],
      permission: 'rw',
      run: set,
    },
    {
      prefix: 'osd pool application rm',
      description: "remove a key from an application's metadata on a pool",
      args: ['pool', 'app', 'key'],
      permission: 'rw',
      run: remove,
    },
    {
      prefix: 'osd pool application get',
      description: 'show the applications of all pools or one pool, the keys of one application, or the value of one key',
      args: ['pool?', 'app?', 'key?'],
      permission: 'r',
      run: get,
    },
  ]
}
