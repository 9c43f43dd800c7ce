// Compares the options of an existing cluster with what is there: a change that cannot be made is refused before anything is written.
import { hostPort, SepiolaError } from '../../src/base/mod.ts'
import { type ClusterLayout, hostOf } from '../../src/datadir/layout.ts'
import { type ClusterOptions, checkRange, type DaemonOptions, invalid } from '../config/options.ts'
import { portSeries, portsAfter, portsOf } from '../config/ports.ts'
import { s3SettingsOf } from '../config/s3-settings.ts'
import { type Location, placeByTopology } from '../config/topology.ts'
import type { OsdPlace } from './osds.ts'
import { MEMORY_STORE_NOTE } from './recreate-file-systems.ts'

export interface Changes {
  /** The cluster as its daemons are to start. */
  readonly layout: ClusterLayout
  /** OSDs to be made once the monitors answer. */
  readonly newOsds: readonly OsdPlace[]
  /** With fewer of its own once the monitors answer, the directory gets more. */
  readonly leastMons?: number | undefined
  /** Daemons that are no more: the monitors are to forget them. */
  readonly gone: readonly string[]
  /** What the monitors' configuration is to say from now on. */
  readonly options: DaemonOptions
  /** What whoever starts it may not expect, in a sentence each: what was asked for and is not done, among it. */
  readonly notes: readonly string[]
}

/** Read when a store or the first CRUSH map is made. */
const FOR_NEW_CLUSTERS = ['osd_crush_chooseleaf_type']
const FOR_NEW_OSDS = ['bluestore_block_size_bytes']

const letters = 'abcdefghijklmnopqrstuvwxyz'

/** @param given as daemons take them (options.ts). @throws SepiolaError EINVAL for what cannot be. */
export async function planChanges(layout: ClusterLayout, asked: ClusterOptions, given: DaemonOptions): Promise<Changes> {
  const notes: string[] = layout.store === 'memory' ? [MEMORY_STORE_NOTE] : []
  const placement = asked.topology && placeByTopology(asked.topology)
  const { osds = placement?.osds.length, mons = placement?.mons, mds = placement?.mds, rgw = placement?.rgw, size, store } = asked
  checkRange('the number of OSDs', osds, 1, 100)
  checkRange('the number of monitors', mons, 1, 25)
  if (mons !== undefined && mons < layout.mons.length) notes.push("--mons takes no monitor away: 'mon remove' does")
  if (store !== undefined && store !== layout.store) {
    throw invalid(
      `the OSDs of this cluster have the store '${layout.store}' for good, not '${store}': leave --store out, or make a new cluster`,
    )
  }
  if (size !== undefined && size !== layout.size) {
    throw invalid(
      `this cluster was made with pools of size ${layout.size}, not ${size}: 'osd pool set POOL size ${size}' changes one, '--option osd_pool_default_size=${size}' those to come`,
    )
  }
  const options = Object.fromEntries(Object.entries(given).filter(([name, value]) => String(value) !== String(layout.options[name])))
  const type = placement && placement.chooseleafType !== layout.options['osd_crush_chooseleaf_type'] ? ['osd_crush_chooseleaf_type'] : []
  for (const name of [...Object.keys(options), ...type]) {
    if (FOR_NEW_CLUSTERS.includes(name)) throw invalid(`${name} is read when a cluster is made: leave it out, or make a new cluster`)
    if (FOR_NEW_OSDS.includes(name)) notes.push(`${name} counts for OSDs that come from now on; those that there are keep theirs`)
  }
  const newOsds = placement
    ? missingPlaces(layout, placement.osds)
    : new Array<OsdPlace>(Math.max(0, (osds ?? 0) - layout.osds.length)).fill({})
  if (osds !== undefined && osds < layout.osds.length) {
    notes.push(`this cluster has ${layout.osds.length} OSDs and keeps them, where ${osds} would do: 'osd purge' takes one away`)
  }
  const servers = await resize({ ...layout, options: { ...layout.options, ...options } }, mds, rgw)
  const s3 = s3SettingsOf(asked, layout.s3)
  if (s3.accessKeyId !== layout.s3.accessKeyId)
    notes.push(`the access key ${layout.s3.accessKeyId} stays valid until 'user key rm' takes it away`)
  const next = { ...withNewAddresses(servers, asked), s3 }
  const names = ({ mdss, rgws }: ClusterLayout): string[] => [...mdss.map(({ id }) => `mds.${id}`), ...rgws.map(({ id }) => `rgw.${id}`)]
  return { layout: next, newOsds, leastMons: mons, gone: names(layout).filter((name) => !names(next).includes(name)), options, notes }
}

/** Places of a topology where no OSD is yet. @throws SepiolaError EINVAL when a host stands elsewhere. */
function missingPlaces({ osds }: ClusterLayout, wanted: readonly Location[]): OsdPlace[] {
  const text = (location: Location | undefined): string => JSON.stringify(Object.entries(location ?? {}).sort())
  const there = osds.map(({ location }) => location)
  const missing: OsdPlace[] = []
  for (const place of wanted) {
    const elsewhere = there.find((location) => location?.['host'] === place['host'] && text(location) !== text(place))
    if (elsewhere) throw invalid(`host ${place['host']} of the topology stands elsewhere in this cluster: hosts move with 'osd crush move'`)
    const at = there.findIndex((location) => text(location) === text(place))
    if (at >= 0) there.splice(at, 1)
    else missing.push(Object.fromEntries(Object.entries(place).filter(([level]) => level !== 'root')))
  }
  return missing
}

/** Metadata servers and gateways keep nothing of their own: they come and go. */
export async function resize(layout: ClusterLayout, mds: number | undefined, rgw: number | undefined): Promise<ClusterLayout> {
  checkRange('the number of metadata servers', mds, 0, 16)
  checkRange('the number of gateways', rgw, 0, 16)
  if (mds === 0 && layout.mdss.length > 0)
    throw invalid('this cluster has a file system, which needs a metadata server: --mds is 1 at least')
  const taken = portsOf(layout)
  const resized = async (servers: ClusterLayout['rgws'], count = servers.length): Promise<ClusterLayout['rgws']> => {
    if (count <= servers.length) return servers.slice(0, count)
    const host = servers[0]?.host ?? hostOf(layout)
    const ids = [...letters].filter((id) => !servers.some((one) => one.id === id)).slice(0, count - servers.length)
    const ports = await portsAfter(host, servers.at(-1)?.port ?? 65_535, ids.length, taken)
    return [...servers, ...ids.map((id, i) => ({ id, host, port: ports[i] as number }))]
  }
  return { ...layout, mdss: await resized(layout.mdss, mds), rgws: await resized(layout.rgws, rgw) }
}

/** With other ports, or on another host. 0 are any ports: those that there are. */
export function withNewAddresses<L extends ClusterLayout>(
  layout: L,
  { portBase = 0, s3Port = 0, host, s3Host, machine }: ClusterOptions,
): L {
  const before = hostOf(layout)
  if (host !== undefined && host !== before && layout.tls && !machine) {
    throw new SepiolaError(
      'EINVAL',
      `the certificate of this cluster is for ${before}, not for ${host}: leave the host out, or make a new cluster`,
    )
  }
  const at = portSeries(portBase === layout.mons[0]?.port ? 0 : portBase)
  const placed = <T extends { readonly host: string; readonly port: number }>(servers: readonly T[], base: number): T[] =>
    servers.map((one, i) => ({
      ...one,
      host: host !== undefined && one.host === before ? host : one.host,
      port: base === 0 ? one.port : base + i,
    }))
  const mons = placed(layout.mons, at.mon).map((mon, i) => ({ ...mon, grpcPort: at.grpc === 0 ? mon.grpcPort : at.grpc + i }))
  const hostPortsNow = new Map(layout.mons.map((mon, i) => [hostPort(mon), hostPort(mons[i] ?? mon)]))
  return {
    ...layout,
    mons,
    // Its own, too: somebody may have changed a port in cluster.json by hand.
    monHosts: [...new Set([...layout.monHosts.map((at) => hostPortsNow.get(at) ?? at), ...mons.map(hostPort)])],
    ...(layout.machine && { machine: { ...layout.machine, host: host ?? before } }),
    osds: placed(layout.osds, at.osd),
    mdss: placed(layout.mdss, at.mds),
    rgws: placed(layout.rgws, s3Port === layout.rgws[0]?.port ? 0 : s3Port).map((rgw) => ({ ...rgw, host: s3Host ?? rgw.host })),
  }
}
