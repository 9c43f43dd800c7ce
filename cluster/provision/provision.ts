// Creates the data directory of a new cluster, with its identity, keys and ports. The daemons create their own stores (daemons/mkfs.ts).

import { randomUUID } from 'node:crypto'
import { dirname, join } from 'node:path'
import { hostPort } from '../../src/base/mod.ts'
import { beginCreation } from '../../src/datadir/creation.ts'
import { formatDisk } from '../../src/datadir/disks.ts'
import { replaceFile, syncAll, syncFolder } from '../../src/datadir/files.ts'
import { ensureDaemonFolder } from '../../src/datadir/folder-ownership.ts'
import { entityOf, makeKeys } from '../../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, finishCreation, paths } from '../../src/datadir/layout.ts'
import { protectFiles } from '../../src/datadir/repair-files.ts'
import type { Env } from '../../src/env/mod.ts'
import type { MonMapSeed } from '../../src/mon/mod.ts'
import { formatKeyring, type KeyringEntry } from '../../src/msg/mod.ts'
import { type DaemonOptions, invalid } from '../config/options.ts'
import { assertPorts, freePorts, portSeries } from '../config/ports.ts'
import { checkCounts } from '../config/settings/checks.ts'
import type { Placement } from '../config/topology.ts'
import { requestMkfs } from '../daemons/mkfs.ts'

export interface ProvisionOptions {
  readonly mons: number
  readonly osds: number
  /** The checked disk of each OSD that has one, by id. */
  readonly disks?: readonly (string | undefined)[]
  readonly mds: number
  readonly rgw: number
  readonly size: number
  readonly store: 'block' | 'memory'
  /** The directory need not survive a power failure. */
  readonly temporary?: boolean
  readonly host: string
  /**
   * The first monitor port. The other monitors follow it. The gRPC ports start 100 higher, the OSD ports 200 and the MDS ports 300. 0 means
   * any free ports.
   */
  readonly portBase: number
  /** The first gateway's port. The other gateways follow it. 0 means any free ports. */
  readonly s3Port: number
  /** The address on which the gateways listen. Default: `host`. */
  readonly s3Host?: string
  readonly s3: ClusterLayout['s3']
  readonly options: DaemonOptions
  /** The number and locations of the OSDs, from a topology. */
  readonly placement?: Placement
  /** Makes final changes to the layout before anything is written. */
  readonly finish?: (layout: ClusterLayout) => ClusterLayout
}

const letters = 'abcdefghijklmnopqrstuvwxyz'

/** @throws SepiolaError EINVAL. */
function check(options: ProvisionOptions): void {
  checkCounts(options)
  const size = Number(options.options['osd_pool_default_size'] ?? options.size)
  if (size > options.osds) {
    throw invalid(`pools of size ${size} need at least ${size} OSDs, not ${options.osds}: use --osds ${size} or --size ${options.osds}`)
  }
  const apart = Number(options.options['osd_crush_chooseleaf_type'] ?? 0) > 0
  const domains = options.placement?.domains ?? (apart ? 1 : options.osds)
  if (size > domains) {
    const where = options.placement ? `the topology has only ${domains} with OSDs` : 'all OSDs are on one host'
    throw invalid(`pools of size ${size} need ${size} failure domains, but ${where}: use --size ${domains}`)
  }
  const least = Number(options.options['osd_pool_default_min_size'] ?? 0)
  if (least > size) throw invalid(`osd_pool_default_min_size ${least} is greater than the pool size ${size}: set it to ${size} or less`)
}

/** Chooses the ports of all daemons. */
async function choosePorts({ mons, osds, mds, rgw, portBase, s3Port, host, s3Host = host }: ProvisionOptions) {
  const series = (count: number, base: number): number[] => Array.from({ length: count }, (_, i) => base + i)
  const givenForS3 = s3Port === 0 ? undefined : series(rgw, s3Port)
  const free = await freePorts(host, portBase === 0 ? mons * 2 + osds + mds : 0, givenForS3)
  const take = (count: number, base: number): number[] => (base === 0 ? free.splice(0, count) : series(count, base))
  const at = portSeries(portBase)
  const ports = { mon: take(mons, at.mon), grpc: take(mons, at.grpc), osd: take(osds, at.osd), mds: take(mds, at.mds) }
  return { ...ports, s3: givenForS3 ?? (await freePorts(s3Host, rgw, Object.values(ports).flat())) }
}

/** The caller must hold the directory lock. @throws SepiolaError EINVAL (an option), EBUSY (a port), ENOSPC. */
export async function provision(env: Env, dir: string, options: ProvisionOptions): Promise<ClusterLayout> {
  check(options)
  const ports = await choosePorts(options)
  const { host } = options
  const plain: ClusterLayout = {
    formatVersion: 1,
    fsid: randomUUID(),
    createdAt: new Date().toISOString(),
    monHosts: ports.mon.map((port) => hostPort({ host, port })),
    mons: ports.mon.map((port, i) => ({ id: letters[i] as string, host, port, grpcPort: ports.grpc[i] as number })),
    osds: Array.from({ length: options.osds }, (_, id) => ({
      id,
      uuid: randomUUID(),
      host,
      port: ports.osd[id] as number,
      ...(options.placement ? { location: options.placement.osds[id] as Placement['osds'][number] } : {}),
    })),
    mdss: ports.mds.map((port, i) => ({ id: letters[i] as string, host, port })),
    rgws: ports.s3.map((port, i) => ({ id: letters[i] as string, host: options.s3Host ?? host, port })),
    sharesImages: true,
    store: options.store,
    size: options.size,
    s3: options.s3,
    options: {
      osd_pool_default_size: options.size,
      ...(options.placement ? { osd_crush_chooseleaf_type: options.placement.chooseleafType } : {}),
      ...options.options,
    },
  }
  const layout = options.finish?.(plain) ?? plain
  await assertPorts(layout)
  const written = [paths.run(dir), join(dir, 'log')]
  const write = (path: string, text: string): void => {
    replaceFile(path, text)
    written.push(path)
  }
  beginCreation(dir, write)
  for (const [id, disk] of options.disks?.entries() ?? []) if (disk !== undefined) formatDisk(dir, `osd.${id}`, disk)
  const keys = makeKeys(env, layout)
  const keyringOf = (name: string): string => formatKeyring(new Map([[name, keys.get(name) as KeyringEntry]]))
  write(paths.keyring(dir), keyringOf('client.admin'))
  const monmap = firstMonMap(layout, env.clock.now())
  for (const { name, kind } of daemonsOf(layout)) {
    ensureDaemonFolder(dir, name, write)
    written.push(paths.data(dir, name))
    write(paths.daemonKeyring(dir, name), keyringOf(entityOf(name)))
    if (kind === 'mon') requestMkfs(dir, name, write, { monmap, keyring: formatKeyring(keys) })
    if (kind === 'osd') requestMkfs(dir, name, write)
  }
  // Sync all other names before cluster.json, which marks the directory as complete. Then sync the directory's own name, which its creator
  // may not have done.
  if (!options.temporary) await syncAll([...written, dir])
  finishCreation(dir, layout, !options.temporary)
  if (options.temporary) return layout
  syncFolder(dirname(dir))
  protectFiles(dir, (text) => env.log.warn({}, text))
  return layout
}

export const firstMonMap = ({ fsid, mons }: ClusterLayout, nowMs: number): MonMapSeed => ({
  fsid,
  epoch: 1,
  createdMs: nowMs,
  modifiedMs: nowMs,
  mons: mons.map(({ id, host, port, grpcPort }, rank) => ({
    name: id,
    rank,
    addr: { host, port, nonce: 0 },
    grpcAddr: { host, port: grpcPort, nonce: 0 },
  })),
})
