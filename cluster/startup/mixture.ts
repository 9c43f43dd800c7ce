// Refuses a data directory whose stores come from different points in time or from different clusters, before anything is written to it.
// Damage is not its subject: a store that cannot be read gives no verdict, and its daemon repairs or reports it. The exception is
// a block file without a superblock, which its daemon would refuse only after it has opened, and thereby rewritten, the KV store.

import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename } from 'node:path'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { whyDiskMissing } from '../../src/datadir/disks.ts'
import { osdIdentity } from '../../src/datadir/folder-ownership.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { isDenied } from '../../src/datadir/permissions.ts'
import { MixedFiles } from '../../src/env/mod.ts'
import { onTrial } from '../../src/env/node/trial.ts'
import { type MonitorPeek, peekMonitor } from '../../src/mon/store/peek.ts'
import { peekOsd } from '../../src/osd/disk/peek.ts'
import { LostSuperblocks } from '../../src/store/mod.ts'
import { mixtureAdvice } from './mixture-advice.ts'

interface Finding {
  readonly folder: string
  /** The epoch of the newest OSD map, if the store can be read and is consistent in itself. */
  readonly epoch?: number | undefined
  /** For a monitor, the newest map that an OSD is known to have had. */
  readonly upThru?: number | undefined
  readonly evidence?: string
  /** No repair can make the store a part of this cluster. */
  readonly isForeign?: boolean
}

async function examine(dir: string, layout: ClusterLayout, name: string): Promise<Finding> {
  const folder = paths.data(dir, name)
  const foreign = (fsid: string): Finding => ({
    folder,
    evidence: `${folder} belongs to cluster ${fsid}, but ${paths.layout(dir)} describes cluster ${layout.fsid}`,
    isForeign: true,
  })
  try {
    if (existsSync(paths.mkfs(dir, name)) || whyDiskMissing(dir, name, layout) !== undefined) return { folder }
    const { fsid, epoch, upThru }: MonitorPeek = await (name.startsWith('mon.') ? peekMonitor : peekOsd)(onTrial, folder)
    const other = [fsid, osdIdentity(folder)?.ceph_fsid].find((one) => one !== undefined && one !== layout.fsid)
    return other === undefined ? { folder, epoch, upThru } : foreign(other)
  } catch (error) {
    if (error instanceof MixedFiles) return { folder, evidence: error.evidence }
    if (error instanceof SepiolaError && error.cause instanceof LostSuperblocks && layout.osds.length === 1)
      throw new SepiolaError('EIO', `${name} could not start: ${error.message}`, { cause: error })
    logUnless(
      error,
      processLog,
      `cannot examine a temporary copy of the store of ${name} in ${tmpdir()}`,
      isMissingPath,
      isDenied,
      'EBUSY',
      'EIO',
    )
    return { folder }
  }
}

const isMixed = ({ evidence }: Finding): boolean => evidence !== undefined

/** A monitor stores each map before an OSD receives it. */
function olderMonitors(mons: readonly Finding[], osd: Finding | undefined): Finding[] {
  const { epoch: ofOsd = 0, folder: other } = osd ?? {}
  if (!mons.every(({ epoch }) => epoch !== undefined && epoch < ofOsd)) return []
  return mons.map(({ folder, epoch }) => ({
    folder,
    evidence: `${folder} is older than ${other} (the monitor is at epoch ${epoch}, and the OSD at epoch ${ofOsd})`,
  }))
}

/**
 * An earlier copy of the only OSD is one consistent state, so it may start. A crash in the moment between the use of a map and its
 * write leaves the same evidence.
 */
function warningOfOlderOsd(mons: readonly Finding[], { folder, epoch }: Finding): string | undefined {
  const known = Math.max(...mons.map(({ upThru = 0 }) => upThru))
  if (epoch === undefined || known <= epoch) return undefined
  return `${folder} appears to be an earlier copy: it ends at epoch ${epoch}, but the OSD was active at epoch ${known}. It is used as it is, so the writes since that copy are missing. If you have a newer ${basename(folder)}, stop the cluster and put it back`
}

/**
 * A cluster that can start without the affected daemons is not refused. Those daemons then refuse their own stores.
 * @throws SepiolaError EINVAL with the remedies, or EIO if the only OSD has no superblock.
 */
export async function assertNoMixture(dir: string, layout: ClusterLayout, warn: (text: string) => void): Promise<void> {
  if (daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name)))) return
  const mons = await Promise.all(layout.mons.map(({ id }) => examine(dir, layout, `mon.${id}`)))
  const osds: Finding[] = []
  for (const { id } of layout.osds) if (osds.every(isMixed)) osds.push(await examine(dir, layout, `osd.${id}`))
  const older = olderMonitors(mons, osds.at(-1))
  const hasNoQuorum = mons.filter(isMixed).length * 2 >= mons.length
  // The OSDs come first, because a monitor is repaired from their maps.
  const mixed = [...osds, ...mons, ...older].filter(isMixed)
  const warning = mixed.length === 0 && layout.osds.length === 1 && warningOfOlderOsd(mons, osds[0] as Finding)
  if (warning) warn(warning)
  if (mixed.length === 0 || !(hasNoQuorum || osds.every(isMixed) || older.length > 0)) return
  const repairable = mixed.some(({ isForeign }) => isForeign) ? [] : mixed.map(({ folder }) => folder)
  const what = `${dir} mixes files from different points in time or from different clusters, as when an archive is unpacked over existing files. Nothing was changed.`
  throw new SepiolaError('EINVAL', [what, ...mixed.map(({ evidence }) => evidence), ...mixtureAdvice(dir, repairable)].join('\n  '))
}
