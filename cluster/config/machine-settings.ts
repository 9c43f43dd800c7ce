// Settings for a cluster with several machines: the defaults of the first machine, and the options that a machine may change after joining.

import { crushLocation } from '../../src/datadir/identity.ts'
import { type ClusterLayout, hostOf } from '../../src/datadir/layout.ts'
import { isMachineName } from '../../src/mon/types.ts'
import { checkHost, isLoopback } from './addresses.ts'
import { type ClusterOptions, checkRange, invalid } from './options.ts'

/** @throws SepiolaError EINVAL. */
export function checkMachineName(name: string): void {
  if (!isMachineName(name)) throw invalid(`invalid machine name '${name}': use up to 48 letters, digits, '_' and '-'`)
}
/** Returns the hostname, converted to a valid machine name. */
export const defaultMachineName = (): string =>
  (crushLocation()['host'] as string)
    .replace(/[^\w-]/g, '-')
    .replace(/^[_-]+/, '')
    .slice(0, 48) || 'machine'

/**
 * Applies the defaults for a machine that others will join. It uses TLS when it leaves loopback. A new cluster gets one monitor, because
 * more monitors here would outvote those on other machines.
 * @throws SepiolaError EINVAL or ENOENT (the host).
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

/** Gives the machine a permanent name, because the hostname of a container changes at each start. @throws SepiolaError EINVAL. */
export function asMachine(layout: ClusterLayout, { machine }: ClusterOptions, isNew: boolean): ClusterLayout {
  const kept = layout.machine?.name ?? (isNew ? undefined : (crushLocation()['host'] as string))
  if (typeof machine === 'string' && kept !== undefined && kept !== machine)
    throw invalid(`cannot rename this machine from ${kept} to ${machine}: omit --machine`)
  if (!machine || layout.machine) return layout
  const name = kept ?? (machine === true ? defaultMachineName() : machine)
  const osds = layout.osds.map((osd) => ({ ...osd, location: osd.location ?? { root: 'default', host: name } }))
  return { ...layout, osds, machine: { name, host: hostOf(layout) } }
}

/** Rejects changes that would cut off the daemons on other machines: the monitor addresses and TLS. @throws SepiolaError EINVAL. */
export function checkMultiHostChanges(before: ClusterLayout, next: ClusterLayout, { tls }: ClusterOptions): void {
  const places = ({ mons }: ClusterLayout): string => mons.map(({ host, port }) => `${host} ${port}`).join()
  if (places(before) !== places(next))
    throw invalid(
      `cannot change the host or ports of this machine's monitors: other machines connect to them at ${hostOf(before)}:${before.mons[0]?.port}; omit the host and port options`,
    )
  if (tls !== undefined && Boolean(tls) !== Boolean(before.tls))
    throw invalid(
      `cannot ${before.tls ? 'disable' : 'enable'} TLS on this machine: the cluster's other machines ${before.tls ? 'use' : 'do not use'} TLS; omit the TLS options`,
    )
}

/** The options that the first machine sets for the whole cluster. */
const CLUSTER_WIDE_OPTIONS: Readonly<Partial<Record<keyof ClusterOptions, string>>> = {
  size: 'the pool size',
  store: 'the store',
  topology: 'the topology',
  adminUid: 'the S3 admin user',
  accessKey: 'the S3 keys',
  s3Region: 'the S3 region',
  s3Domains: 'the S3 domains',
  s3Tls: 'HTTPS for S3',
  s3Anonymous: 'anonymous S3 access',
  s3AnyCredentials: 'S3 access with any credentials',
  s3Webhooks: 'the webhook targets',
  publicBuckets: 'the public buckets',
  buckets: 'the buckets',
  users: 'the S3 users',
}

/** @throws SepiolaError EINVAL. */
export function checkJoined(asked: ClusterOptions): void {
  const [, what] = Object.entries(CLUSTER_WIDE_OPTIONS).find(([option]) => asked[option as keyof ClusterOptions] !== undefined) ?? []
  if (what)
    throw invalid(
      `cannot set ${what} on a machine that has joined a cluster: omit that option here, and set it on the cluster's first machine`,
    )
  checkRange('the number of OSDs', asked.osds, 0, 100)
  checkRange('the number of metadata servers', asked.mds, 0, 16)
  checkRange('the number of gateways', asked.rgw, 0, 16)
}
