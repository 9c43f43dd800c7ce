// The open file table. It records the location of files that clients may reclaim after a failover under an outdated name or without a name.

import { pb } from '../../../../proto/mod.ts'
import { seal, TABLES } from '../format/records.ts'
import type { Inode } from './inode.ts'
import type { Txn } from './txn.ts'

/** Records the location of a file that has write caps, or that is renamed while it is open. */
export function noteOpenFile(txn: Txn, inode: Inode): void {
  const { dentry } = inode
  if (!dentry) return
  const at = { dir: dentry.frag.dir.ino, name: dentry.name }
  txn.put(TABLES.openFiles, inode.ino.toString(16), () => seal(pb.MdsOpenFile, at), !inode.isNoted)
  inode.isNoted = true
}
export function forgetOpenFile(txn: Txn, inode: Inode): void {
  if (!inode.isNoted) return
  inode.isNoted = false
  inode.isMoved = false
  txn.put(TABLES.openFiles, inode.ino.toString(16), undefined)
}
