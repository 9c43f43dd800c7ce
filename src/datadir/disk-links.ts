// The link from a data directory to an OSD's disk. `DIR/osd.N` is a symbolic link to the folder `sepiola-osd` in the disk's path.
//
// That folder is created only for a new OSD. If the disk is not mounted, the link dangles, so nothing can be written under the empty mount
// point. Links that users have made are never changed here.
import { lstatSync, readlinkSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import { linkFolder, removeFile } from '../env/node/mod.ts'
import { syncFolder } from './files.ts'

export const DISK_FOLDER = 'sepiola-osd'

/** Returns the absolute target of a symbolic link, or undefined if the path is not a link. */
export const linkTarget = (path: string): string | undefined =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? resolve(dirname(path), readlinkSync(path)) : undefined

/** Returns the path of the disk if a daemon's folder is Sepiola's link to a disk. */
export function linkedDisk(folder: string): string | undefined {
  const target = linkTarget(folder)
  return target !== undefined && basename(target) === DISK_FOLDER ? dirname(target) : undefined
}

/** Makes a daemon's folder, which must be absent or a link, a link to `target`. */
export function link(folder: string, target: string): void {
  if (linkTarget(folder) !== undefined) removeFile(folder)
  linkFolder(folder, target)
  syncFolder(dirname(folder))
}

/** Removes Sepiola's link to a disk. The data on the disk stays. */
export function unlinkDisk(folder: string): void {
  if (linkedDisk(folder) !== undefined) removeFile(folder)
}

/** Compares by device and inode, because a folder can be mounted at several paths. A path that cannot be read equals no other path. */
export function isSameFile(a: string, b: string): boolean {
  try {
    const [first, second] = [statSync(a, { bigint: true }), statSync(b, { bigint: true })]
    return first.dev === second.dev && first.ino === second.ino
  } catch (error) {
    logUnless(error, processLog, `cannot compare ${a} with ${b}`, isMissingPath)
    return false
  }
}
