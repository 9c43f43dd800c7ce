// The virtual `.snap` directory, which lists a directory's snapshots. It does not appear in listings. Requests to the MDS address it by its
// parent's inode number.
import { constants, isDirectoryMode } from './constants.ts'
import { Inode } from './inode.ts'

export const SNAP_DIR = '.snap'
/** The snapid that marks an inode as a `.snap` directory. */
export const SNAP_DIR_ID = -1

export function snapDirectory(of: Inode): Inode {
  const inode = new Inode(of.ino, SNAP_DIR_ID)
  inode.mode = constants.S_IFDIR | 0o755
  for (const name of ['uid', 'gid', 'mtime', 'ctime', 'atime', 'btime'] as const) Object.assign(inode, { [name]: of[name] })
  inode.nlink = 2
  return inode
}
export const isSnapDirectory = (inode: Inode): boolean => inode.snapid === SNAP_DIR_ID && isDirectoryMode(inode.mode)
