// The snapshots of a subvolume. They are taken of its base directory, so they include `.meta` and outlive the files.
import { SepiolaError, unless } from '../../base/mod.ts'
import { NO_SPACE, reworded } from '../results.ts'
import { isUuid } from '../uuid.ts'
import { removeIfEmpty } from './lifecycle.ts'
import { CLONE_INDEX, groupPath, NO_GROUP, subvolumeAt } from './paths.ts'
import { timeText } from './settings.ts'
import { incarnationOf, ownSnapshots, readMeta, Subvolume } from './subvolume.ts'

/** The section of `.meta` that maps the links in the clone index to the snapshots that are being cloned. */
export const CLONED_SNAPSHOTS = 'clone snaps'
export const metadataSection = (snapshot: string): string => `SNAP_METADATA_${snapshot}`

const snapshotPath = ({ base }: Subvolume, snapshot: string): string => `${base}/.snap/${snapshot}`
const missing = (snapshot: string): SepiolaError => new SepiolaError('ENOENT', `snapshot '${snapshot}' does not exist`)

export async function checkSnapshot(subvolume: Subvolume, snapshot: string): Promise<void> {
  if (!(await subvolume.snapshots()).includes(snapshot)) throw missing(snapshot)
}

/** Returns the directory with the snapshot's files. */
export async function snapshotFiles(subvolume: Subvolume, snapshot: string): Promise<string> {
  await checkSnapshot(subvolume, snapshot)
  const path = snapshotPath(subvolume, snapshot)
  const files = `${path}/${incarnationOf(await readMeta(subvolume.volume, path))}`
  if (files.endsWith('/') || !(await subvolume.volume.directory(files))) throw missing(snapshot)
  return files
}

/** Returns the unfinished clones of a snapshot. An entry whose clone has finished or was never created does not count. */
async function pendingClones(subvolume: Subvolume, snapshot: string): Promise<Subvolume[]> {
  const { volume, meta } = subvolume
  const clones = new Map<string, Subvolume>()
  for (const [link, cloned] of meta.entries(CLONED_SNAPSHOTS)) {
    if (cloned !== snapshot || !isUuid(link)) continue
    const name = subvolumeAt((await unless(volume.fs.readlink(`${CLONE_INDEX}/${link}`), 'ENOENT')) ?? '')
    const clone = name && (await Subvolume.find(volume, name))
    if (clone?.isCloning && clone.isCloneOf(subvolume, snapshot)) clones.set(clone.base, clone)
  }
  return [...clones.values()]
}

/** Succeeds if the snapshot already exists. */
export async function createSnapshot(subvolume: Subvolume, snapshot: string): Promise<void> {
  const { volume, meta } = subvolume
  if ((await subvolume.snapshots()).includes(snapshot)) return
  if ((await ownSnapshots(volume, groupPath(subvolume.group))).includes(snapshot))
    throw new SepiolaError('EINVAL', "subvolumegroup and subvolume snapshot name can't be same")
  // An interrupted removal may have left the metadata of an earlier snapshot with this name.
  if (meta.entries(metadataSection(snapshot)).length > 0) {
    meta.deleteSection(metadataSection(snapshot))
    await subvolume.save()
  }
  await reworded(volume.fs.mkdir(snapshotPath(subvolume, snapshot)), 'EINVAL', `snapshot name '${snapshot}' is invalid`)
}

export async function removeSnapshot(subvolume: Subvolume, snapshot: string): Promise<void> {
  const { volume, meta } = subvolume
  const exists = (await subvolume.snapshots()).includes(snapshot)
  if (exists) {
    if ((await pendingClones(subvolume, snapshot)).length > 0) throw new SepiolaError('EAGAIN', `snapshot '${snapshot}' has pending clones`)
    await volume.fs.rmdir(snapshotPath(subvolume, snapshot))
    const before = meta.toString()
    meta.deleteSection(metadataSection(snapshot))
    for (const [link, cloned] of meta.entries(CLONED_SNAPSHOTS)) if (cloned === snapshot) meta.delete(CLONED_SNAPSHOTS, link)
    // Entries for a snapshot that does not exist are never used, so they may remain.
    if (meta.toString() !== before) await unless(subvolume.save(), ...NO_SPACE)
  }
  // This also completes a removal of the last snapshot that was interrupted.
  await removeIfEmpty(subvolume)
  if (!exists) throw missing(snapshot)
}

export async function describeSnapshot(subvolume: Subvolume, snapshot: string): Promise<object> {
  const { volume, base } = subvolume
  if (snapshot.startsWith('_')) throw new SepiolaError('EINVAL', `snapshot name '${snapshot}' is invalid`)
  const { layout } = await volume.tree.inodeAt(await snapshotFiles(subvolume, snapshot))
  const stamp = (await volume.tree.snapshotsOf(await volume.tree.inodeAt(base), base)).find(({ name }) => name === snapshot)?.stamp
  const clones = (await pendingClones(subvolume, snapshot)).map(({ name, group }) => ({
    name,
    ...(group !== NO_GROUP && { target_group: group }),
  }))
  return {
    created_at: `${timeText((stamp?.sec ?? 0) * 1000)}.${String(Math.floor((stamp?.nsec ?? 0) / 1000)).padStart(6, '0')}`,
    data_pool: volume.poolName(layout?.objectSize ? layout.pool : undefined),
    has_pending_clones: clones.length > 0 ? 'yes' : 'no',
    ...(clones.length > 0 && { pending_clones: clones }),
  }
}
