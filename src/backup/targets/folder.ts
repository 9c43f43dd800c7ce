// A repository in a folder.
import { posix } from 'node:path'
import { mapAhead, SepiolaError } from '../../base/mod.ts'
import type { Disk } from '../../env/mod.ts'
import { absent } from '../errors.ts'
import type { Target, TargetFile } from './types.ts'

/** @param root an absolute path. Its parent must exist, so that a backup never lands below the mount point of a missing disk. */
export function folderTarget(disk: Disk, root: string, parent = posix.dirname(root)): Target {
  const pathOf = (path: string): string => `${root}/${path}`
  const created = new Set<string>()

  async function createFolder(folder: string): Promise<void> {
    if (created.has(folder)) return
    if (!(await disk.stat(parent))) throw new SepiolaError('ENOENT', `cannot create ${root}: the folder ${parent} does not exist`)
    const isNew = !(await disk.stat(root))
    await disk.mkdir(folder)
    await disk.syncDirectory(root)
    if (isNew) await disk.syncDirectory(parent)
    created.add(folder)
  }

  return {
    location: root,
    async list(folder) {
      const names = (await absent(disk.list(folder ? pathOf(folder) : root))) ?? []
      const files: TargetFile[] = []
      const sized = async (name: string) => ({ name, size: (await disk.stat(pathOf(posix.join(folder, name))))?.size })
      for await (const { name, size } of mapAhead(names.sort(), 16, sized)) if (size !== undefined) files.push({ name, size })
      return files
    },
    async read(path, range) {
      const file = await disk.open(pathOf(path), 'r')
      try {
        return await file.read(range?.offset ?? 0, range?.length ?? (await file.size()))
      } finally {
        await file.close()
      }
    },
    async write(path, data) {
      const folder = posix.dirname(pathOf(path))
      const temporary = `${pathOf(path)}.tmp`
      await createFolder(folder)
      const file = await disk.open(temporary, 'create')
      try {
        await file.truncate(0)
        await file.write(0, [data], true)
        await file.sync()
      } catch (error) {
        await disk.unlink(temporary).catch(() => {})
        throw error
      } finally {
        await file.close()
      }
      await disk.rename(temporary, pathOf(path))
      await disk.syncDirectory(folder)
    },
    async remove(path) {
      await absent(disk.unlink(pathOf(path)).then(() => disk.syncDirectory(posix.dirname(pathOf(path)))))
    },
  }
}
