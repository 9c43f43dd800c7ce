// The flushes of Ceph's clients. Under exclusive caps such a client lengthens files and sets times, modes, owners and xattrs by itself, and
// reports them later. Each part is applied only if the client held the cap that covers it.
import { Cap } from '../../../../proto/mod.ts'
import { laterTime, pairsBytes, S_IFMT, timeFrom } from '../format/records.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import type { CapsMessage } from '../runtime/ceph-messages.ts'
import { WRITE } from './cap-rules.ts'
import { isFscryptTooLarge, storeFscrypt } from './fscrypt.ts'

/** The maximum size of flushed xattrs. It exceeds the limit of a request, because Linux has already reported success for these. */
const FLUSHED_XATTR_BYTES_MAX = 1 << 20
/** Counters from this value on are ignored, so that the MDS can always increase them. */
const COUNTER_MAX = 2 ** 52

/** @throws MalformedMessage if the flush exceeds a limit. */
export function checkCephFlush({ ceph }: CapsMessage): void {
  if (pairsBytes(ceph?.xattrs?.pairs ?? []) > FLUSHED_XATTR_BYTES_MAX) throw new MalformedMessage('the xattrs of an inode exceed 1 MiB')
  if (ceph && isFscryptTooLarge(ceph.fscrypt)) throw new MalformedMessage('an fscrypt field exceeds 64 KiB')
}

/** `held` has the bits that the client may have changed the inode under. */
export function applyCephFlush(txn: Txn, inode: Inode, body: CapsMessage, held: number, maxFileSize: number): void {
  const { data } = inode
  const { ceph } = body
  const dirty = body.dirty & held
  if (!ceph || dirty === 0) return
  txn.touch(inode)
  if (dirty & WRITE) {
    const isExclusive = (held & Cap.fileExcl) !== 0
    const size = Math.min(body.size, maxFileSize, isExclusive ? body.size : data.maxSize)
    // Linux leaves the truncate seq at 0. Its size is current, because a truncation waits until every writer has flushed.
    const isCurrent = body.truncateSeq === 0 || body.truncateSeq >= data.truncateSeq
    if (inode.isFile && size > data.size && isCurrent) txn.resize(inode, size)
    applyTimes(inode, body, isExclusive)
    if (inode.isFile && dirty & Cap.fileExcl) storeFscrypt(data, { file: ceph.fscrypt.file })
  }
  if (dirty & Cap.authExcl) {
    Object.assign(data, ceph.auth, { mode: (data.mode & S_IFMT) | (ceph.auth.mode & 0o7777) })
    storeFscrypt(data, { auth: ceph.fscrypt.auth })
  }
  if (dirty & Cap.xattrExcl && ceph.xattrs && ceph.xattrs.version > data.xattrVersion && ceph.xattrs.version < COUNTER_MAX) {
    data.xattrs = ceph.xattrs.pairs
    data.xattrVersion = ceph.xattrs.version
  }
  txn.changed(inode, timeFrom(body.ctime))
  if (ceph.changeAttr < COUNTER_MAX) data.changeAttr = Math.max(data.changeAttr, ceph.changeAttr)
}

/** The time warp seq counts the explicit settings of the times, so the side with the higher number has the newer values. */
function applyTimes({ data, isFile }: Inode, { mtime, atime, timeWarpSeq }: CapsMessage, isExclusive: boolean): void {
  if (timeWarpSeq < data.timeWarpSeq) return
  // The MDS itself sets the mtime of a directory, so the client's value may be outdated unless the client has set it.
  const isExact = isExclusive && (isFile || timeWarpSeq > data.timeWarpSeq)
  data.mtime = isExact ? timeFrom(mtime) : laterTime(data.mtime, timeFrom(mtime))
  data.atime = isExact ? timeFrom(atime) : laterTime(data.atime, timeFrom(atime))
  if (isExclusive) data.timeWarpSeq = timeWarpSeq
}
