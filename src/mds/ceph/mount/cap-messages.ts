// The translation of cap messages in both directions.
import { CapOp, pb } from '../../../../proto/mod.ts'
import { encode, type Value } from '../../../ceph/encoding/mod.ts'
import { CAP_FLUSH_SYNC, CapCode, CLIENT_CAPS } from '../../../ceph/mod.ts'
import type { CapsMessage, CephCaps } from '../../core/runtime/ceph-messages.ts'
import { coreCaps, coreFscrypt, coreTime, coreWanted, coreXattrs, wireCaps, wireGrant } from './conversions.ts'
import type { WireRequest } from './requests.ts'

export type WireCaps = Value<typeof CLIENT_CAPS.front>

/** In an export, this value of `truncateSize` names no receiving MDS, so the client drops the cap. */
const NO_RECEIVER = 0xffff_ffff

/** `xattrs` is the middle segment. @throws BadEncoding. */
export function coreUpdate(tid: number, wire: WireCaps, xattrs: Uint8Array): CapsMessage {
  const { ino, capId, seq, size, maxSize, truncateSeq, timeWarpSeq, changeAttr, mode, uid, gid } = wire
  const ceph = {
    changeAttr,
    auth: { mode, uid, gid, btime: coreTime(wire.btime) },
    xattrs: xattrs.length > 0 ? { version: wire.xattrVersion, pairs: coreXattrs(xattrs) } : undefined,
    fscrypt: coreFscrypt(wire.newer),
  }
  const bits = { caps: coreCaps(wire.caps), wanted: coreWanted(wire.wanted), dirty: coreCaps(wire.dirty) }
  const times = { mtime: coreTime(wire.mtime), atime: coreTime(wire.atime), ctime: coreTime(wire.ctime) }
  const flush = { flushTid: wire.dirty === 0 ? 0 : tid, sync: (wire.flags & CAP_FLUSH_SYNC) !== 0 }
  const fields = { op: CapOp.update, ino, capId, seq, size, maxSize, truncateSeq, timeWarpSeq, ceph }
  return Object.assign(new pb.ClientCaps(), fields, bits, times, flush)
}

/** Converts the bits that a client releases along with a request. */
export const coreRelease = ({ ino, capId, seq, caps, wanted }: WireRequest['releases'][number]): pb.ClientCaps =>
  Object.assign(new pb.ClientCaps(), { op: CapOp.update, ino, capId, seq, caps: coreCaps(caps), wanted: coreWanted(wanted) })

/** `osdBarrier` is the OSDMap epoch that the client must have before it uses the caps. */
export function encodeCaps({ op, ino, capId, dirty, view }: CephCaps, osdBarrier: number): Uint8Array {
  if (view) return encode(CLIENT_CAPS.front, { ...wireGrant(view), op: op === CapOp.grant ? CapCode.grant : CapCode.revoke, osdBarrier })
  const cap = { ino: ino ?? 0, capId: capId ?? 0, osdBarrier }
  if (op === CapOp.flushAck) return encode(CLIENT_CAPS.front, { ...cap, op: CapCode.flushAck, dirty: wireCaps(dirty ?? 0) })
  return encode(CLIENT_CAPS.front, { ...cap, op: CapCode.export, truncateSize: NO_RECEIVER })
}

/** Acknowledges the flush of a snapshot's state. It has nothing new, because all writers flush before a snapshot is created. */
export const encodeSnapFlushAck = ({ ino, capId, follows, dirty }: WireCaps): Uint8Array =>
  encode(CLIENT_CAPS.front, { op: CapCode.flushSnapAck, ino, capId, follows, dirty })
