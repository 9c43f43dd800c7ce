// The inode index, which finds a file by its number. Ceph's clients name everything by number, and NFS handles last for ever. A file enters
// the index when one of these clients first receives it. Directories need no entry, because their own objects record their locations.
import { pb } from '../../../../proto/mod.ts'
import { seal } from '../format/records.ts'
import type { LazyValue } from './batch.ts'
import type { Inode } from './inode.ts'

/** The number of consecutive inode numbers that share an object. */
const INODES_PER_OBJECT = 1 << 16

export const indexPlace = (ino: number): { oid: string; key: string } => ({
  oid: `mds0_inodes.${Math.floor(ino / INODES_PER_OBJECT).toString(16)}`,
  key: ino.toString(16),
})

/** Returns the entry for the inode's primary dentry, or undefined if it has none. */
export function indexEntry({ dentry }: Inode): LazyValue {
  if (!dentry) return undefined
  const link = { dir: dentry.frag.dir.ino, name: dentry.name }
  return () => seal(pb.MdsLink, link)
}
