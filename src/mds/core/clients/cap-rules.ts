// The rules of capabilities (caps): which bits conflict, and which bits each of Ceph's clients is due.
// A native writer is always alone. Ceph's clients may share a file that is being written, and then read and write without caches.
import { Cap } from '../../../../proto/mod.ts'
import type { Cap as HeldCap, Inode } from '../metadata/inode.ts'

export const READ = Cap.fileRd | Cap.fileCache | Cap.fileShared
export const WRITE = Cap.fileWr | Cap.fileExcl | Cap.fileBuffer
export const FILE = READ | WRITE
export const SHARED = Cap.authShared | Cap.linkShared | Cap.xattrShared
/** The bits with which one of Ceph's clients changes a file's owner, mode and xattrs by itself. */
export const EXCLUSIVE = Cap.authExcl | Cap.xattrExcl
/** All bits under which a client may have changes that the MDS or the OSDs have not seen. */
export const CHANGING = WRITE | EXCLUSIVE | Cap.fileLazy
const IO = Cap.fileRd | Cap.fileWr
const CACHING = FILE & ~IO
const ANY_FILE = FILE | Cap.fileLazy
/** The time warp seq has 32 bits. A directory whose number has reached this value is never held exclusively, so the number cannot wrap. */
export const TIME_WARP_MAX = 2 ** 31

/** Returns the bits that a client of this kind can ever hold on the inode. */
export function possibleBits(inode: Inode, isCeph: boolean): number {
  const common = Cap.pin | SHARED | (inode.isFile ? FILE : Cap.fileShared)
  if (!isCeph) return common
  return common | (inode.isFile ? EXCLUSIVE | Cap.fileLazy : inode.isDir && inode.data.timeWarpSeq < TIME_WARP_MAX ? Cap.fileExcl : 0)
}

/** Adds the bits that must go with the given bits when an operation denies them. */
export function withStrongerBits(deny: number): number {
  let bits = deny
  if (deny & WRITE) bits |= Cap.fileLazy
  if (deny & Cap.fileShared) bits |= Cap.fileExcl
  if (deny & Cap.authShared) bits |= Cap.authExcl
  if (deny & Cap.xattrShared) bits |= Cap.xattrExcl
  return bits
}

/** Returns the bits that another client must not be granted while this cap is held. */
export function excludedBy({ issued, inode, isCeph }: HeldCap, isForCeph: boolean): number {
  let bits = 0
  if (issued & (Cap.authShared | Cap.authExcl)) bits |= issued & Cap.authExcl ? Cap.authShared | Cap.authExcl : Cap.authExcl
  if (issued & (Cap.xattrShared | Cap.xattrExcl)) bits |= issued & Cap.xattrExcl ? Cap.xattrShared | Cap.xattrExcl : Cap.xattrExcl
  if (issued & (Cap.fileExcl | Cap.fileBuffer)) return bits | ANY_FILE
  if (issued & (Cap.fileShared | Cap.fileCache)) bits |= WRITE | Cap.fileLazy
  if (!inode.isFile) return bits
  const isShareable = isCeph && isForCeph
  if (issued & (Cap.fileWr | Cap.fileLazy)) bits |= isShareable ? CACHING : ANY_FILE
  if (issued & Cap.fileRd) bits |= isShareable ? Cap.fileExcl | Cap.fileBuffer : WRITE | Cap.fileLazy
  return bits
}

/** Returns whether another of Ceph's clients has the file open, and at least one of the two wants to write. */
export function isContested(cap: HeldCap): boolean {
  for (const other of cap.inode.caps.values()) {
    if (other !== cap && other.isCeph && other.wanted & IO && (other.wanted | cap.wanted) & Cap.fileWr) return true
  }
  return false
}

/** Returns the file bits that one of Ceph's clients is due for what it has open. */
export function dueBits(cap: HeldCap): number {
  if ((cap.wanted & IO) === 0) return 0
  if (isContested(cap)) return cap.wanted & (IO | Cap.fileLazy)
  return cap.wanted & Cap.fileWr ? FILE : READ
}

/** Returns the bits that one of Ceph's clients waits for without asking. libcephfs also needs `As` for each write, to check the set-id bits. */
export function awaitedBits(cap: HeldCap): number {
  const due = dueBits(cap)
  return due & Cap.fileWr ? due | Cap.authShared : due
}

/** Returns the bits that a client of this kind must release before `grant` is granted to another client. */
export function deniedBy(grant: number, isCeph: boolean): number {
  const auth = grant & Cap.authShared ? Cap.authExcl : 0
  if ((grant & CACHING) === 0) return auth | (isCeph ? CACHING : FILE)
  return auth | (grant & WRITE ? ANY_FILE : WRITE | Cap.fileLazy)
}

/**
 * Returns the bits that one of Ceph's clients must itself release before it receives `grant`. Without `Fb`, libcephfs writes past its own
 * cache, so it must not hold `Fw` and `Fc` together.
 */
export function replacedBy(grant: number, { isCeph, pending }: HeldCap): number {
  if (!isCeph || (grant | pending) & Cap.fileBuffer) return 0
  return grant & Cap.fileWr ? CACHING : grant & Cap.fileCache ? WRITE : 0
}

/** Returns whether any client may be writing to the inode. */
export function hasWriter(inode: Inode): boolean {
  for (const cap of inode.caps.values()) if (cap.issued & (WRITE | Cap.fileLazy)) return true
  return false
}

/** Returns whether one of Ceph's clients holds a cap on the inode. Such a client may open the inode without a request. */
export function hasCephHolder(inode: Inode): boolean {
  for (const cap of inode.caps.values()) if (cap.isCeph) return true
  return false
}
