// The encoding of the core's replies for one of Ceph's clients, in the layout of the table `CLIENT_REPLY`.
import { encode, Writer } from '../../../ceph/encoding/mod.ts'
import {
  CLIENT_REPLY,
  dirfrag,
  fileLock,
  LISTING_BY_HASH,
  LISTING_END,
  lease,
  listingHead,
  RequestCode as Op,
  virtualXattrValue,
} from '../../../ceph/mod.ts'
import type { CephReply } from '../../core/runtime/ceph-messages.ts'
import { type SessionForm, wireLock, wireRealms } from './conversions.ts'
import { writeInode } from './reply-inode.ts'

/** The size of a typical reply, with a directory, a name and an inode. */
const REPLY_BYTES = 1024
const ONLY_DIRFRAG = encode(dirfrag, {}).slice()
const NO_LEASE = encode(lease, {}).slice()

function writeTrace(writer: Writer, { dentry, inode }: CephReply, form: SessionForm): void {
  if (dentry) {
    writeInode(writer, dentry.dir, form)
    writer.raw(ONLY_DIRFRAG).str(dentry.name).raw(NO_LEASE)
  }
  if (inode) writeInode(writer, inode, form)
}

function writeExtra(writer: Writer, op: number, reply: CephReply, form: SessionForm): void {
  const { result, listing, dirEnd, isHashOrder, created, inode, value, lock } = reply
  if (result) return
  if (listing) {
    listingHead.write(writer, { count: listing.length, flags: (dirEnd ? LISTING_END : 0) | (isHashOrder ? LISTING_BY_HASH : 0) })
    for (const entry of listing) writeInode(writer.str(entry.name).raw(NO_LEASE), entry.inode, form)
  } else if (op === Op.create && created && inode) writer.u64(inode.data.ino)
  else if (op === Op.getVirtualXattr) virtualXattrValue.write(writer, { value: value ?? undefined })
  else if (op === Op.getFileLock && lock) fileLock.write(writer, wireLock(lock))
}

/** Writes bytes after their length. */
function withLength(writer: Writer, write: () => unknown): void {
  const start = writer.u32(0).length
  write()
  writer.setU32(start - 4, writer.length - start)
}

export function encodeReply(op: number, reply: CephReply, isSafe: boolean, form: SessionForm): Uint8Array {
  const { result, dentry, inode, realms } = reply
  const writer = new Writer(REPLY_BYTES)
  // Clients ignore the epoch of the MDSMap, which follows the result.
  writer
    .u32(op)
    .u32(result ?? 0)
    .u32(0)
  writer
    .bool(isSafe)
    .bool(dentry !== undefined)
    .bool(inode !== undefined)
  withLength(writer, () => writeTrace(writer, reply, form))
  withLength(writer, () => writeExtra(writer, op, reply, form))
  withLength(writer, () => realms && form.realms.write(writer, wireRealms(realms)))
  return writer.finish()
}

/** Encodes a reply that describes nothing: a refusal, or the confirmation that an earlier reply's change is durable. */
export const encodeBareReply = (op: number, result = 0): Uint8Array => encode(CLIENT_REPLY.front, { op, result, isSafe: true })
