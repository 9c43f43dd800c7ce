// Creating and removing subvolumes. Each takes effect with one rename, so a manager that stops halfway leaves no partial subvolume.
import { Buffer } from 'node:buffer'
import { SepiolaError, unless } from '../../base/mod.ts'
import { isUuid } from '../uuid.ts'
import { MetaFile } from './meta-file.ts'
import { assertOwnAccessList, otherOwnerOfAccessList } from './name-collisions.ts'
import { accessListPath, basePath, groupPath, lastName, NAME_BYTES_MAX, type SubvolumeName, TRASH } from './paths.ts'
import { applySettings, poolOf, type Settings } from './settings.ts'
import { CLONE_FAILURE, GLOBAL, incarnationOf, openGroup, SOURCE, Subvolume, USER_METADATA, VERSION } from './subvolume.ts'
import type { Volume } from './volume.ts'

/**
 * Creates a subvolume that does not exist, or has only its snapshots left.
 * @param clone makes it a pending clone. It has the name of the link in the clone index, and the section `source` of `.meta`.
 */
export async function createSubvolume(
  volume: Volume,
  name: SubvolumeName,
  settings: Settings,
  clone?: { readonly id: string; readonly source: Readonly<Record<string, string>> },
): Promise<void> {
  const { fs } = volume
  const { id: incarnation = volume.uuid(), source } = clone ?? {}
  if (Buffer.byteLength(lastName(accessListPath(name))) > NAME_BYTES_MAX)
    throw new SepiolaError('ENAMETOOLONG', 'use shorter group or subvol name, combination of both should be less than 249 characters')
  const group = await openGroup(volume, name.group)
  await assertOwnAccessList(volume, name)
  const retained = await Subvolume.find(volume, name)
  if (await retained?.hasPendingPurges()) throw new SepiolaError('EAGAIN', 'asynchronous purge of subvolume in progress')
  await volume.ensureDirectory(groupPath(name.group), 0o755)

  const meta = retained?.meta ?? new MetaFile()
  const global = { version: VERSION, type: source ? 'clone' : 'subvolume', path: `${basePath(name)}/${incarnation}` }
  for (const [key, value] of Object.entries({ ...global, state: source ? 'pending' : 'complete' })) meta.set(GLOBAL, key, value)
  for (const section of [SOURCE, CLONE_FAILURE]) meta.deleteSection(section)
  for (const [key, value] of Object.entries(source ?? {})) meta.set(SOURCE, key, value)

  const { uid = group?.uid, gid = group?.gid, pool = await poolOf(volume, groupPath(name.group)) } = settings
  const createFilesIn = async (directory: string): Promise<void> => {
    await fs.mkdir(`${directory}/${incarnation}`, { mode: 0o700 })
    await applySettings(volume, `${directory}/${incarnation}`, { ...settings, uid, gid, pool })
  }
  await removeAccessList(volume, name)
  if (retained) {
    await removeAbandonedIncarnations(retained)
    await createFilesIn(retained.base)
    await retained.save()
    return
  }
  const staging = await volume.trashPath()
  await fs.mkdir(staging, { mode: 0o755 })
  await createFilesIn(staging)
  await fs.writeFile(`${staging}/.meta`, meta.toString(), { mode: 0o640, flush: true })
  // A metadata server of the previous release does not know the mark, which forbids snapshots further down.
  await unless(fs.setxattr(staging, 'ceph.dir.subvolume', '1'), 'ENOTSUP', 'EOPNOTSUPP')
  await fs.rename(staging, basePath(name))
}

/** An interrupted or failed creation in a retained subvolume leaves an empty directory. */
async function removeAbandonedIncarnations({ volume, base }: Subvolume): Promise<void> {
  for (const name of await volume.subdirectories(base)) if (isUuid(name)) await unless(volume.fs.rmdir(`${base}/${name}`), 'ENOTEMPTY')
}

async function moveToTrash({ volume, base }: Subvolume): Promise<void> {
  await volume.fs.rename(base, await volume.trashPath())
}

/** Removes a retained subvolume once its last snapshot and its files are gone. */
export async function removeIfEmpty(subvolume: Subvolume): Promise<void> {
  if (subvolume.isRetained && (await subvolume.snapshots()).length === 0 && !(await subvolume.hasPendingPurges()))
    await moveToTrash(subvolume)
}

export async function removeSubvolume(subvolume: Subvolume, retainsSnapshots: boolean): Promise<void> {
  const { volume, name, meta } = subvolume
  const hasSnapshots = (await subvolume.snapshots()).length > 0
  if (hasSnapshots && !retainsSnapshots) throw new SepiolaError('ENOTEMPTY', `subvolume '${name}' has snapshots`)
  if (subvolume.isCloning) throw new SepiolaError('EAGAIN', `${name} clone in-progress -- please cancel the clone and retry`)
  if (subvolume.isRetained) return removeIfEmpty(subvolume)
  if (hasSnapshots) {
    // The link comes first. If the manager stops, the purge finds it and completes or drops the removal, according to the state.
    const incarnation = incarnationOf(meta)
    await volume.ensureDirectory(TRASH, 0o700)
    await unless(volume.fs.symlink(`${subvolume.trash}/${incarnation}`, `${TRASH}/${incarnation}`), 'EEXIST')
    meta.set(GLOBAL, 'path', '')
    meta.set(GLOBAL, 'state', 'snapshot-retained')
    meta.deleteSection(USER_METADATA)
    await subvolume.save()
    await trashIncarnation(subvolume, incarnation)
  } else await moveToTrash(subvolume)
  await removeAccessList(volume, subvolume)
}

/** The last step of a removal. If that was interrupted, the next creation or removal of the same name calls this. */
export async function removeAccessList(volume: Volume, name: SubvolumeName): Promise<void> {
  if (await otherOwnerOfAccessList(volume, name)) return
  await unless(volume.fs.unlink(accessListPath(name)), 'ENOENT', 'ENAMETOOLONG')
}

/** Moves former files of a subvolume to its own trash, unless they are already there. */
export async function trashIncarnation({ volume, base, trash }: Subvolume, incarnation: string): Promise<void> {
  await volume.ensureDirectory(trash, 0o700)
  await unless(volume.fs.rename(`${base}/${incarnation}`, `${trash}/${incarnation}`), 'ENOENT')
}
