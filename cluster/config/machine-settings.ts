// A directory as one machine among several: the defaults of one that others are to join, and what may change of one that has joined.

import { crushLocation } from '../../src/datadir/identity.ts'
import { type ClusterLayout, hostOf } from '../../src/datadir/layout.ts'
import { isMachineName } from '../../src/mon/types.ts'
import { checkHost, isLoopback } from './addresses.ts'
import { type ClusterOptions, checkRange, invalid } from './options.ts'

/** @throws SepiolaError EINVAL. */
export function checkMachineName(name: string): void {
  if (!isMachineName(name)) throw invalid(`'${name}' is no name for a machine: up to 48 letters, digits, '_' and '-'`)
}
/** Its hostname, as far as a name may have it. */
export const defaultMachineName = (): string =>
  (crushLocation()['host'] as string)
    .replace(/[^\w-]/g, '-')
    .replace(/^[_-]+/, '')
    .slice(0, 48) || 'machine'

/**
 * When a machine that others are to join leaves loopback, it speaks TLS. A new one has one monitor: more of them here would outvote those on other machines.
 * @throws SepiolaError EINVAL, ENOENT (the host).
 */
export async function withMachineDefaults(asked: ClusterOptions, before: ClusterLayout | undefined): Promise<ClusterOptions> {
  const { machine, host } = asked
  if (!machine) return asked
  if (machine !== true) checkMachineName(machine)
  if (host === undefined) return asked
  await checkHost(host)
  if (isLoopback(host) || (before && !isLoopback(hostOf(before)))) return asked
  const { tls = true, s3Host = host } = asked
  const s3Tls = asked.s3Tls ?? (tls !== false && !isLoopback(s3Host) ? true : undefined)
  return { ...asked, tls, s3Tls, ...(before ? {} : { mons: asked.mons ?? 1 }) }
}

/** With a name for good: the hostname of a container is another at each start. @throws SepiolaError EINVAL. */
export function asMachine(layout: ClusterLayout, { machine }: ClusterOptions, isNew: boolean): ClusterLayout {
  const kept = layout.machine?.name ?? (isNew ? undefined : (crushLocation()['host'] as string))
  if (typeof machine === 'string' && kept !== undefined && kept !== machine)
    throw invalid(`this machine is named ${kept} for good, not ${machine}: leave --machine out`)
  if (!machine || layout.machine) return layout
  const name = kept ?? (machine === true ? defaultMachineName() : machine)
  const osds = layout.osds.map((osd) => ({ ...osd, location: osd.location ?? { root: 'default', host: name } }))
  return { ...layout, osds, machine: { name, host: hostOf(layout) } }
}

/** Daemons elsewhere find the monitors by their addresses, and cannot be told anything that they do not understand. @throws SepiolaError EINVAL. */
export function checkMultiHostChanges(before: ClusterLayout, next: ClusterLayout, { tls }: ClusterOptions): void {
  const places = ({ mons }: ClusterLayout): string => mons.map(({ host, port }) => `${host} ${port}`).join()
  if (places(before) !== places(next))
    throw invalid(`other machines know the monitors of this one at ${hostOf(before)}:${before.mons[0]?.port}: their host and ports stay`)
  if (tls !== undefined && Boolean(tls) !== Boolean(before.tls))
    throw invalid(`the other machines of this cluster speak ${before.tls ? 'TLS' : 'no TLS'}, and so must this one`)
}

/** Those that the first machine decides for all. */
const CLUSTER_WIDE_OPTIONS: Readonly<Partial<Record<keyof ClusterOptions, string>>> = {
  size: 'the size of pools',
  store: 'the store',
  topology: 'the topology',
  accessKey: 'the S3 keys',
  s3Region: 'the S3 region',
  s3Domains: 'the S3 domains',
  s3Tls: 'HTTPS for S3',
  s3Anonymous: 'S3 without signatures',
  buckets: 'the buckets',
  users: 'the S3 users',
}

/** @throws SepiolaError EINVAL. */
export function checkJoined(asked: ClusterOptions): void {
  const [, what] = Object.entries(CLUSTER_WIDE_OPTIONS).find(([option]) => asked[option as keyof ClusterOptions] !== undefined) ?? []
  if (what) throw invalid(`this machine has joined a cluster, whose first machine decides on ${what}: leave that out here`)
  checkRange('the number of OSDs', asked.osds, 0, 100)
  checkRange('the number of metadata servers', asked.mds, 0, 16)
  checkRange('the number of gateways', asked.rgw, 0, 16)
}
