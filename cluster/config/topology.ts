// Topologies: the simulated hosts of a cluster, their CRUSH locations, and the number of daemons on each. A topology file is JSON:
//   { "failureDomain": "rack",
//     "hosts": [ { "name": "a1", "rack": "a", "osds": 2, "mons": 1 }, { "name": "b1", "rack": "b", "osds": 2, "mons": 1, "mds": 1, "rgw": 1
//     }, ... ] }
// A host may name a bucket of every CRUSH type above it (`chassis`, `rack`, `row`, `pdu`, `pod`, `room`, `datacenter`, `zone`, `region`).
import { readFileSync } from 'node:fs'
import { parseJsonFile, SepiolaError, textOf, unknownName } from '../../src/base/mod.ts'
import { DEFAULT_TYPES, isValidCrushName } from '../../src/crush/mod.ts'

export const LEVELS = DEFAULT_TYPES.slice(2, -1)
type Level = (typeof LEVELS)[number]
const COUNTS = ['osds', 'mons', 'mds', 'rgw'] as const

/** A host, with its number of daemons of each kind and the CRUSH buckets above it, such as `rack`. Each of its `disks` gets one OSD. */
export type TopologyHost = { readonly name: string; readonly disks?: readonly string[] } & {
  readonly [count in (typeof COUNTS)[number]]?: number
} & {
  readonly [level in Level]?: string
}
/** The CRUSH hierarchy of a cluster, as a list of simulated hosts. */
export interface Topology {
  /** The CRUSH type across which the default rule spreads replicas. Default: 'host'. */
  readonly failureDomain?: string
  readonly hosts: readonly TopologyHost[]
}
export type Location = Readonly<Record<string, string>>
/** The daemon counts and OSD locations that a topology defines. */
export interface Placement {
  /** CRUSH type id. */
  readonly chooseleafType: number
  /** The number of failure domains that have an OSD. */
  readonly domains: number
  /** The location of each OSD, by id. */
  readonly osds: readonly Location[]
  /** The disk of each OSD that has one, by id. */
  readonly disks: readonly (string | undefined)[]
  readonly mons: number | undefined
  readonly mds: number | undefined
  readonly rgw: number | undefined
}

const wrong = (text: string): SepiolaError => new SepiolaError('EINVAL', `the topology ${text}`)

/** Validates a topology and returns its placement. @throws SepiolaError EINVAL. */
export function placeByTopology(topology: Topology): Placement {
  const value: unknown = topology
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw wrong("must be an object with a 'hosts' list")
  const unknown = Object.keys(value).find((key) => key !== 'failureDomain' && key !== 'hosts')
  if (unknown !== undefined) throw wrong(`has an ${unknownName('key', unknown, ['failureDomain', 'hosts'])}`)
  const { hosts, failureDomain = 'host' } = topology
  if (!Array.isArray(hosts) || hosts.length === 0) throw wrong("needs a 'hosts' list with at least one host")
  const chooseleafType = DEFAULT_TYPES.indexOf(failureDomain as (typeof DEFAULT_TYPES)[number])
  if (chooseleafType < 0 || failureDomain === 'root') {
    throw wrong(`has an invalid failureDomain '${String(failureDomain)}': use one of ${DEFAULT_TYPES.slice(0, -1).join(', ')}`)
  }
  const names = new Map<string, string>([['default', 'root']])
  /** The parent of each bucket. A bucket can have only one parent. */
  const parents = new Map<string, string>()
  const osds: Location[] = []
  const disks: (string | undefined)[] = []
  const sums: Partial<Record<(typeof COUNTS)[number], number>> = {}
  for (const host of hosts as readonly TopologyHost[]) {
    const location = locationOf(host)
    if (names.get(host.name) === 'host') throw wrong(`lists the host '${host.name}' twice`)
    const chain = Object.entries(location)
    chain.forEach(([type, name], i) => {
      const known = names.get(name)
      if (known !== undefined && known !== type) throw wrong(`uses the name '${name}' for both a ${known} and a ${type}`)
      names.set(name, type)
      const above = chain[i - 1]?.[1]
      const before = parents.get(name)
      if (before !== undefined && before !== above) throw wrong(`places ${type} '${name}' in both '${before}' and '${above}'`)
      if (above !== undefined) parents.set(name, above)
    })
    for (const count of COUNTS) {
      const n = host[count]
      if (n === undefined) continue
      if (!Number.isInteger(n) || n < 0 || n > 100)
        throw wrong(`has an invalid value ${String(n)} for '${count}' of host '${host.name}': expected a whole number from 0 to 100`)
      sums[count] = (sums[count] ?? 0) + n
    }
    const own: unknown = host.disks ?? new Array(host.osds ?? 0).fill(undefined)
    if (!Array.isArray(own) || (host.disks && !own.every((path) => typeof path === 'string')))
      throw wrong(`has an invalid value for 'disks' of host '${host.name}': expected a list of paths`)
    if (own.length !== (host.osds ?? own.length))
      throw wrong(`gives host '${host.name}' ${host.osds} OSDs and ${own.length} disks: each disk gets one OSD, so omit 'osds'`)
    for (const path of own) {
      osds.push(location)
      disks.push(path)
    }
  }
  if (osds.length === 0) throw wrong("has no OSDs: set 'osds' or 'disks' for at least one host")
  const domainOf = (location: Location, id: number): string | undefined => (failureDomain === 'osd' ? String(id) : location[failureDomain])
  const without = osds.find((location, id) => domainOf(location, id) === undefined)
  if (without)
    throw wrong(
      `uses the failure domain '${failureDomain}', but host '${without['host']}' has no ${failureDomain}: set '${failureDomain}' for that host`,
    )
  const domains = new Set(osds.map(domainOf)).size
  return { chooseleafType, domains, osds, disks, mons: sums.mons, mds: sums.mds, rgw: sums.rgw }
}

/** Validates a host and returns its location, from the root down. */
function locationOf(host: TopologyHost): Location {
  const value: unknown = host
  if (typeof value !== 'object' || value === null)
    throw wrong("has an entry in 'hosts' that is not an object: expected an object such as { name: 'node1', osds: 3 }")
  const allowed: readonly string[] = ['name', 'disks', ...COUNTS, ...LEVELS]
  for (const key of Object.keys(host)) if (!allowed.includes(key)) throw wrong(`has a host with an ${unknownName('key', key, allowed)}`)
  return locationFrom(host.name, host)
}

/** Returns the CRUSH location of an OSD on a host. @throws SepiolaError EINVAL for an invalid bucket name. */
export function locationFrom(host: string, above: Readonly<Record<string, unknown>>): Location {
  const location: Record<string, string> = { root: 'default' }
  for (const level of [...LEVELS].reverse()) if (above[level] !== undefined) location[level] = String(above[level])
  location['host'] = host
  for (const [type, name] of Object.entries(location)) {
    if (typeof name !== 'string' || !isValidCrushName(name)) {
      throw new SepiolaError('EINVAL', `invalid ${type} name '${String(name)}': use letters, digits, '_', '-' and '.'`)
    }
  }
  return location
}

/** Reads a topology from a JSON file. @throws SepiolaError ENOENT, EINVAL. */
export function readTopology(path: string): Topology {
  let text: string
  try {
    text = textOf(readFileSync(path))
  } catch (cause) {
    throw new SepiolaError('ENOENT', `cannot read the topology ${path}: ${(cause as Error).message}`, { cause })
  }
  return parseJsonFile(text, `the topology ${path}`) as Topology
}
