// `ceph versions`, `node ls`, `count-metadata`, `mon metadata`: all daemons with their hosts and versions.

import type { Metadata, MonMetaService } from '../cluster/mon-metadata.ts'
import type { ServiceMapService } from '../cluster/servicemap.ts'
import { answer, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import type { FsMapService } from '../fsmap/service.ts'
import type { OsdMapService } from '../osdmap/service.ts'
import { missing, text } from './args.ts'

interface Sources {
  readonly monmeta: MonMetaService
  readonly osdmap: OsdMapService
  readonly fsmap: FsMapService
  readonly servicemap: ServiceMapService
}
interface Daemon {
  readonly id: string | number
  readonly metadata: Metadata
}
type Kind = 'mon' | 'osd' | 'mds'
const kinds: readonly Kind[] = ['mon', 'osd', 'mds']
const VERSION = 'ceph_version'

/** Counts daemons by the value of a property. Daemons that do not report it are counted as `unknown`, as in Ceph. */
function count(daemons: readonly Daemon[], property: string): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const { metadata } of daemons) {
    const value = metadata[property] ?? 'unknown'
    counts[value] = (counts[value] ?? 0) + 1
  }
  return counts
}
const pretty = (request: CommandRequest, json: unknown): CommandResult => answer(request, json, () => JSON.stringify(json, undefined, 4))

export function versionCommands({ monmeta, osdmap, fsmap, servicemap }: Sources): Command[] {
  const daemons: Readonly<Record<Kind, (context: MonContext) => Daemon[]>> = {
    mon: ({ mons }) => mons.map(({ name }) => ({ id: name, metadata: monmeta.metadata(name) ?? {} })),
    // Omit OSDs that have been created but have never run.
    osd: () => (osdmap.map?.osds ?? []).flatMap(({ id }) => (osdmap.metadata(id) ? [{ id, metadata: osdmap.metadata(id) ?? {} }] : [])),
    mds: () => (fsmap.map?.daemons ?? []).map(({ name }) => ({ id: name, metadata: fsmap.metadata(name) ?? {} })),
  }

  const versions = (request: CommandRequest, context: MonContext): CommandResult => {
    const parts: Record<string, Record<string, number>> = { mon: {}, mgr: {}, osd: {}, mds: {} }
    for (const kind of kinds) parts[kind] = count(daemons[kind](context), VERSION)
    for (const [service, metadata] of servicemap.metadata()) {
      parts[service] = count(
        metadata.map((one) => ({ id: '', metadata: one })),
        VERSION,
      )
    }
    const overall: Record<string, number> = {}
    for (const part of Object.values(parts)) for (const [version, n] of Object.entries(part)) overall[version] = (overall[version] ?? 0) + n
    return pretty(request, { ...parts, overall })
  }

  const nodes = (request: CommandRequest, context: MonContext): CommandResult => {
    const type = textArg(request, 'type') ?? 'all'
    if (type !== 'all' && type !== 'mgr' && !kinds.some((kind) => kind === type))
      throw missing(`invalid daemon type '${type}': expected all, mon, osd, mds or mgr`)
    const byHost = (kind: Kind): Record<string, (string | number)[]> => {
      const hosts: Record<string, (string | number)[]> = {}
      for (const { id, metadata } of daemons[kind](context)) (hosts[metadata['hostname'] ?? 'unknown'] ??= []).push(id)
      return hosts
    }
    const all = { mon: byHost('mon'), osd: byHost('osd'), mds: byHost('mds'), mgr: {} }
    return pretty(request, type === 'all' ? all : all[type as Kind | 'mgr'])
  }

  const monMetadata = (request: CommandRequest, context: MonContext): CommandResult => {
    const show = ({ name, addr }: MonContext['mons'][number]): object => ({ name, addrs: addr, ...monmeta.metadata(name) })
    const id = textArg(request, 'id')
    if (id === undefined) return pretty(request, context.mons.map(show))
    const mon = context.mons.find(({ name }) => name === id.replace(/^mon\./, ''))
    if (!mon) throw missing(`monitor '${id}' does not exist`)
    return pretty(request, show(mon))
  }

  const ofKind = (kind: Kind): Command[] => [
    {
      prefix: `${kind} versions`,
      description: `check running versions of ${kind.toUpperCase()}s`,
      args: [],
      permission: 'r',
      run: (request, context) => pretty(request, count(daemons[kind](context), VERSION)),
    },
    {
      prefix: `${kind} count-metadata`,
      description: `count ${kind.toUpperCase()}s by metadata field property`,
      args: ['property'],
      permission: 'r',
      run: (request, context) => pretty(request, count(daemons[kind](context), text(request, 'property'))),
    },
  ]
  return [
    { prefix: 'versions', description: 'check running versions of the daemons', args: [], permission: 'r', run: versions },
    {
      prefix: 'node ls',
      description: 'list all nodes in cluster [type: all|osd|mon|mds|mgr]',
      args: ['type?'],
      permission: 'r',
      run: nodes,
    },
    { prefix: 'mon metadata', description: 'fetch metadata for mon <id>', args: ['id?'], permission: 'r', run: monMetadata },
    ...kinds.flatMap(ofKind),
  ]
}
