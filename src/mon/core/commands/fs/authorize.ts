// `ceph fs authorize FS ENTITY PATH RIGHTS [root_squash] ...`: creates a key for parts of a file system, with the same capabilities as
// Ceph.

import type { AuthService } from '../../auth/service.ts'
import { listArg, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../../common/service.ts'
import type { FsMapService } from '../../fsmap/service.ts'
import { invalid } from '../args.ts'
import { fsMapOf } from './file-systems.ts'

interface PathGrant {
  readonly path: string
  readonly rights: string
  readonly isSquashed: boolean
}

/** @throws SepiolaError EINVAL. */
function partsOf(words: readonly string[]): PathGrant[] {
  const parts: PathGrant[] = []
  for (let i = 0; i < words.length; ) {
    const [path = '', rights = ''] = [words[i], words[i + 1]]
    if (!path.startsWith('/')) throw invalid(`invalid path '${path}': it must begin with /`)
    if (/["',;\s]/.test(path))
      throw invalid(`invalid path '${path}': it contains spaces, quotes, commas or semicolons; use 'auth caps' to grant access to it`)
    if (!/^(\*|r|rwp?s?)$/.test(rights)) throw invalid(`invalid permissions '${rights}' for ${path}: expected r, rw, rwp, rws, rwps or *`)
    const isSquashed = words[i + 2] === 'root_squash'
    parts.push({ path, rights, isSquashed })
    i += isSquashed ? 3 : 2
  }
  if (parts.length === 0) throw invalid('at least one path and its permissions are required, for example: / rw')
  return parts
}

const where = (fs: string, path: string): string => `${fs === '*' ? '' : ` fsname=${fs}`}${path === '/' ? '' : ` path=${path}`}`

/** Merges new grants into the existing ones. A grant for the same path gets the new permissions, and all other grants are kept. */
function merge(grants: readonly string[], fs: string, parts: readonly PathGrant[]): string[] {
  const merged = [...grants]
  for (const { path, rights, isSquashed } of parts) {
    const place = where(fs, path)
    const at = merged.findIndex((grant) => grant.replace(/^allow \S+/, '').replace(/ root_squash$/, '') === place)
    const squash = isSquashed || (at >= 0 && merged[at]?.endsWith(' root_squash')) ? ' root_squash' : ''
    const grant = `allow ${rights}${place}${squash}`
    if (at < 0) merged.push(grant)
    else merged[at] = grant
  }
  return merged
}
/** Splits only before a keyword, because gid lists also contain commas. */
const split = (caps = ''): string[] => (caps === '' ? [] : caps.split(/[,;]\s*(?=allow\b|profile\b)/).map((grant) => grant.trim()))

export function fsAuthorizeCommand(auth: AuthService, fsmap: FsMapService, format: () => number): Command {
  const run = (request: CommandRequest, context: MonContext): CommandResult => {
    const given = textArg(request, 'filesystem') ?? ''
    const fs = given === 'all' ? '*' : given
    if (fs !== '*' && !fsMapOf(fsmap).fsByName(fs)) throw invalid(`filesystem ${fs} does not exist.`)
    const parts = partsOf(listArg(request, 'caps'))
    const entity = textArg(request, 'entity') ?? ''
    const known = auth.newest(entity)
    const writes = parts.some(({ rights }) => rights !== 'r')
    const tag = ` tag cephfs data=${fs}`
    const osd = split(known?.caps['osd'])
    const at = osd.findIndex((grant) => grant === `allow r${tag}` || grant === `allow rw${tag}`)
    if (at < 0) osd.push(`allow ${writes ? 'rw' : 'r'}${tag}`)
    else if (writes) osd[at] = `allow rw${tag}`
    // The previous release cannot read `fsname` in a monitor capability.
    const maps = format() >= 3 ? where(fs, '/') : ''
    const mon = split(known?.caps['mon'])
    if (!mon.some((grant) => grant.replace(/^allow (rw?x?|\*|all)/, '') === maps)) mon.push(`allow r${maps}`)
    const caps = {
      ...known?.caps,
      mds: merge(split(known?.caps['mds']), fs, parts).join(', '),
      mon: mon.join(', '),
      osd: osd.join(', '),
    }
    if (known && Object.entries(caps).every(([service, text]) => known.caps[service] === text)) {
      return { rc: 0, outs: `no update for caps of ${entity}`, out: '' }
    }
    const args = { ...request.args, entity, caps: Object.entries(caps).flat() }
    const runAuth = (prefix: string): CommandResult => {
      const command = auth.commands?.find((one) => one.prefix === prefix) as Command
      return command.run({ ...request, args }, context)
    }
    const result = runAuth(known ? 'auth caps' : 'auth get-or-create')
    return result.rc === 0 ? { ...result, out: runAuth('auth get').out } : result
  }
  return {
    prefix: 'fs authorize',
    description: 'give a client access to directories of a file system',
    args: ['filesystem', 'entity', 'caps*', 'key_type?'],
    permission: 'rw',
    run,
  }
}
