// Keeps files and folders that hold secrets private to their owner, whatever the umask. Windows ignores modes.
import { chmodSync, chownSync, statSync } from 'node:fs'
import { codeOf, thisSystem } from './system.ts'

/** Removes all access of group and others. A path that is missing, is another user's, or is on a file system without modes stays as it is. */
export function makePrivate(path: string): void {
  if (thisSystem === 'windows') return
  try {
    const { mode } = statSync(path)
    if ((mode & 0o077) !== 0) chmodSync(path, mode & 0o7700)
  } catch (error) {
    if (!['ENOENT', 'EPERM', 'EACCES', 'EROFS', 'ENOTSUP', 'ENOSYS', 'ENOSPC'].includes(codeOf(error))) throw error
  }
}

/** Whether users other than the owner and the group may read a file or enter a folder. */
export const isOpenToAll = (path: string): boolean => {
  const found = thisSystem === 'windows' ? undefined : statSync(path, { throwIfNoEntry: false })
  return found !== undefined && (found.mode & (found.isDirectory() ? 0o001 : 0o004)) !== 0
}

/** For a process that belongs to Sepiola alone: LevelDB creates its files with the umask. */
export function createPrivateFiles(): void {
  if (thisSystem !== 'windows') process.umask(0o077)
}

/** Gives a file another owner. Only root can do that, so it does nothing for other users. */
export function setOwnerIfRoot(path: string, uid: number, gid: number): void {
  if (process.getuid?.() === 0) chownSync(path, uid, gid)
}
