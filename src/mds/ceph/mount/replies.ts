// The encoding of the core's replies for one of Ceph's clients.
import { EMPTY_BYTES } from '../../../base/mod.ts'
import { encode, u64, Writer } from '../../../ceph/encoding/mod.ts'
import {
  CLIENT_REPLY,
  dentryStat,
  fileLock,
  inodeStat,
  LISTING_BY_HASH,
  LISTING_END,
  listingPage,
  RequestCode as Op,
  virtualXattrValue,
} from '../../../ceph/mod.ts'
import type { CephReply } from '../../core/runtime/ceph-messages.ts'
import { type SessionForm, wireInode, wireLock, wireRealms } from './conversions.ts'

/** The size of a typical trace: a directory, a name and an inode. */
const TRACE_BYTES = 1024

function extraOf(op: number, reply: CephReply, form: SessionForm): Uint8Array {
  const { result, listing, dirEnd, isHashOrder, created, inode, value, lock } = reply
  if (result) return EMPTY_BYTES
  if (listing) {
    const entries = listing.map(({ name, inode }) => ({ name, inode: wireInode(inode, form) }))
    return encode(listingPage, { head: { flags: (dirEnd ? LISTING_END : 0) | (isHashOrder ? LISTING_BY_HASH : 0) }, entries })
  }
  if (op === Op.create && created && inode) return encode(u64, inode.data.ino)
  if (op === Op.getVirtualXattr) return encode(virtualXattrValue, { value: value ?? EMPTY_BYTES })
  return op === Op.getFileLock && lock ? encode(fileLock, wireLock(lock)) : EMPTY_BYTES
}

export function encodeReply(op: number, reply: CephReply, isSafe: boolean, form: SessionForm): Uint8Array {
  const { dentry, inode, realms } = reply
  const trace = new Writer(TRACE_BYTES)
  if (dentry) dentryStat.write(trace, { dir: wireInode(dentry.dir, form), name: dentry.name })
  if (inode) inodeStat.write(trace, wireInode(inode, form))
  return encode(CLIENT_REPLY.front, {
    op,
    result: reply.result ?? 0,
    isSafe,
    hasDentry: dentry !== undefined,
    hasTarget: inode !== undefined,
    trace: trace.finish(),
    extra: extraOf(op, reply, form),
    realms: realms && encode(form.realms, wireRealms(realms)),
  })
}

/** Encodes a reply that describes nothing: a refusal, or the confirmation that an earlier reply's change is durable. */
export const encodeBareReply = (op: number, result = 0): Uint8Array => encode(CLIENT_REPLY.front, { op, result, isSafe: true })
