// Purges the trash of a file system. An entry is a removed subvolume, or a link to the former files of a retained subvolume.
import { forEachLimit, unless } from '../../base/mod.ts'
import { hasCode } from '../results.ts'
import { isUuid } from '../uuid.ts'
import { removeIfEmpty, trashIncarnation } from './lifecycle.ts'
import { subvolumeAt, TRASH } from './paths.ts'
import { incarnationOf, ownSnapshots, Subvolume } from './subvolume.ts'
import type { Volume } from './volume.ts'

const FILES_AT_A_TIME = 16
/** A directory with a longer path is moved to the top before it is emptied, because paths have a limit and trees do not. */
const PATH_CHARS_MAX = 800

/** Removes a tree without following its links. */
async function removeTree(volume: Volume, top: string): Promise<void> {
  const { fs } = volume
  const stack = [top]
  for (let directory = stack.at(-1); directory !== undefined; directory = stack.at(-1)) {
    const entries = (await unless(fs.readdir(directory, { withFileTypes: true }), 'ENOENT')) ?? []
    const files = entries.filter((entry) => !entry.isDirectory())
    await forEachLimit(files, FILES_AT_A_TIME, ({ name }) => unless(fs.unlink(`${directory}/${name}`), 'ENOENT'))
    for (const { name } of entries.filter((entry) => entry.isDirectory())) {
      const path = `${directory}/${name}`
      if (path.length <= PATH_CHARS_MAX || directory === top) stack.push(path)
      else await fs.rename(path, `${top}/${volume.uuid()}`)
    }
    if (entries.length > files.length) continue
    await unless(fs.rmdir(directory), 'ENOENT').catch(async (error) => {
      if (!hasCode(error, 'ENOTEMPTY')) throw error
      for (const name of await ownSnapshots(volume, directory)) await fs.rmdir(`${directory}/.snap/${name}`)
      await fs.rmdir(directory)
    })
    stack.pop()
  }
}

/** The link's target is followed only if it is the place of the same name in a subvolume's trash. */
async function purgeLinked(volume: Volume, incarnation: string): Promise<void> {
  const target = await volume.fs.readlink(`${TRASH}/${incarnation}`)
  const suffix = `/.trash/${incarnation}`
  const name = target.endsWith(suffix) ? subvolumeAt(target.slice(0, -suffix.length)) : undefined
  const isRemoved = await volume.locked(async () => {
    const subvolume = name && (await Subvolume.find(volume, name))
    if (subvolume && incarnationOf(subvolume.meta) !== incarnation) {
      await trashIncarnation(subvolume, incarnation)
      return true
    }
    await volume.fs.unlink(`${TRASH}/${incarnation}`)
    return false
  })
  if (!name || !isRemoved) return
  if (await volume.directory(target)) await removeTree(volume, target)
  await volume.locked(async () => {
    const subvolume = await Subvolume.find(volume, name)
    if (subvolume) await removeIfEmpty(subvolume)
    await volume.fs.unlink(`${TRASH}/${incarnation}`)
  })
}

/**
 * Purges entries until none are left. Names that the manager would not have given are left alone.
 * @throws the error of an entry that cannot be purged, after the others have been tried.
 */
export async function purgeTrash(volume: Volume): Promise<void> {
  // New subvolumes are assembled in the trash, under the lock.
  const list = (): Promise<string[]> =>
    volume.locked(async () => ((await volume.directory(TRASH)) ? (await volume.names(TRASH)).filter(isUuid) : []))
  for (let names = await list(); names.length > 0; names = await list()) {
    const errors: unknown[] = []
    for (const name of names) await purgeEntry(volume, name).catch((error) => errors.push(error))
    if (errors.length > 0) throw errors.find((error) => hasCode(error, 'ESHUTDOWN')) ?? errors[0]
  }
}

async function purgeEntry(volume: Volume, name: string): Promise<void> {
  const path = `${TRASH}/${name}`
  const stats = await volume.fs.lstat(path)
  if (stats.isSymbolicLink()) await purgeLinked(volume, name)
  else if (stats.isDirectory()) await removeTree(volume, path)
  else await volume.fs.unlink(path)
}
