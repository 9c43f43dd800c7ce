// The table of open files: where a file is that clients may come back for after a take-over, when they know it by another name, or by none.

import { pb } from '../../../../proto/mod.ts'
import { seal, TABLES } from '../format/records.ts'
import type { Inode } from './inode.ts'
import type { Txn } from './txn.ts'

/** Where a file is that may be written to, or that is open while its name changes: clients that come back know it by another name, or none. */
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
