// `ceph versions`, `node ls`, `count-metadata`, `mon metadata`: all daemons with their hosts and versions.

import type { Replies } from '../../../base/commands/replies.ts'
import { FEATURES } from '../../../ceph/mod.ts'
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
type Kind = 'mon' | 'mgr' | 'osd' | 'mds'
const kinds: readonly Kind[] = ['mon', 'mgr', 'osd', 'mds']
/** The feature bits that the daemons announce to Ceph's clients. Ceph names every set that includes those of Luminous after that release. */
const FEATURE_SET = { features: `0x${FEATURES.toString(16)}`, release: 'luminous' }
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
    mgr: (context) => daemons.mon(context).filter(({ id }) => context.quorum.includes(String(id))),
    // Omit OSDs that have been created but have never run.
    osd: () => (osdmap.map?.osds ?? []).flatMap(({ id }) => (osdmap.metadata(id) ? [{ id, metadata: osdmap.metadata(id) ?? {} }] : [])),
    mds: () => (fsmap.map?.daemons ?? []).map(({ name }) => ({ id: name, metadata: fsmap.metadata(name) ?? {} })),
  }

  /** The managers are part of the monitors, so only Ceph's clients, which expect them, see them in lists of all daemons. */
  const listed = (kind: Kind, { speaksCeph }: CommandRequest, context: MonContext): Daemon[] =>
    kind === 'mgr' && !speaksCeph ? [] : daemons[kind](context)

  const versions = (request: CommandRequest, context: MonContext): CommandResult => {
    const parts: Record<string, Record<string, number>> = {}
    for (const kind of kinds) parts[kind] = count(listed(kind, request, context), VERSION)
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
    if (type !== 'all' && !kinds.some((kind) => kind === type))
      throw missing(`invalid daemon type '${type}': expected all, mon, osd, mds or mgr`)
    const byHost = (kind: Kind): Record<string, (string | number)[]> => {
      const hosts: Record<string, (string | number)[]> = {}
      for (const { id, metadata } of listed(kind, request, context)) (hosts[metadata['hostname'] ?? 'unknown'] ??= []).push(id)
      return hosts
    }
    const all = { mon: byHost('mon'), osd: byHost('osd'), mds: byHost('mds'), mgr: byHost('mgr') }
    return pretty(request, type === 'all' ? all : all[type as Kind])
  }

  const monMetadata = (request: CommandRequest, context: MonContext): CommandResult => {
    const show = ({ name, addr }: MonContext['mons'][number]) => ({ name, addrs: addr, ...monmeta.metadata(name) })
    const id = textArg(request, 'id')
    if (id === undefined) return pretty(request, context.mons.map(show) satisfies Replies['mon metadata'])
    const mon = context.mons.find(({ name }) => name === id.replace(/^mon\./, ''))
    if (!mon) throw missing(`monitor '${id}' does not exist`)
    return pretty(request, show(mon))
  }

  const mgrMetadata = (request: CommandRequest, context: MonContext): CommandResult => {
    const all = daemons.mgr(context).map(({ id, metadata }) => ({ name: id, ...metadata }))
    const who = textArg(request, 'who')
    const one = all.find(({ name }) => name === who?.replace(/^mgr\./, ''))
    if (who !== undefined && !one) throw missing(`manager '${who}' does not exist; each monitor in quorum has a manager of the same name`)
    return pretty(request, one ?? all)
  }

  const features = (request: CommandRequest, context: MonContext): CommandResult => {
    const counts = kinds.map((kind) => [kind, daemons[kind](context).length] as const).filter(([, num]) => num > 0)
    return pretty(request, Object.fromEntries(counts.map(([kind, num]) => [kind, [{ ...FEATURE_SET, num }]])))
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
    { prefix: 'mgr metadata', description: 'fetch metadata for manager <who>', args: ['who?'], permission: 'r', run: mgrMetadata },
    {
      prefix: 'features',
      description: "show the features that the daemons offer to Ceph's clients",
      args: [],
      permission: 'r',
      run: features,
    },
    ...kinds.flatMap(ofKind),
  ]
}
