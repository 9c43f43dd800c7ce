// The translation of cap messages in both directions.
import { CapOp, pb } from '../../../../proto/mod.ts'
import { encode, type Input, type Value } from '../../../ceph/encoding/mod.ts'
import { CAP_FLUSH_SYNC, CapCode, CLIENT_CAPS } from '../../../ceph/mod.ts'
import type { CapsMessage, CephCaps, CephFlushFields, InodeView } from '../../core/runtime/ceph-messages.ts'
import {
  coreCaps,
  coreFscrypt,
  coreTime,
  coreWanted,
  coreXattrs,
  wireCaps,
  wireLinks,
  wireSize,
  wireTime,
  wireTruncateSize,
} from './conversions.ts'

export type WireCaps = Value<typeof CLIENT_CAPS.front>

/** In an export, this value of `truncateSize` names no receiving MDS, so the client drops the cap. */
const NO_RECEIVER = 0xffff_ffff

/** `xattrs` is the middle segment. @throws BadEncoding. */
export function coreUpdate(tid: number, wire: WireCaps, xattrs: Uint8Array): CapsMessage {
  const { changeAttr, mode, uid, gid } = wire
  const update: pb.ClientCaps & { ceph?: CephFlushFields } = coreRelease(wire)
  update.size = wire.size
  update.maxSize = wire.maxSize
  update.truncateSeq = wire.truncateSeq
  update.timeWarpSeq = wire.timeWarpSeq
  update.mtime = coreTime(wire.mtime)
  update.atime = coreTime(wire.atime)
  update.ctime = coreTime(wire.ctime)
  update.dirty = coreCaps(wire.dirty)
  update.flushTid = wire.dirty === 0 ? 0 : tid
  update.sync = (wire.flags & CAP_FLUSH_SYNC) !== 0
  update.ceph = {
    changeAttr,
    auth: { mode, uid, gid, btime: coreTime(wire.btime) },
    xattrs: xattrs.length > 0 ? { version: wire.xattrVersion, pairs: coreXattrs(xattrs) } : undefined,
    fscrypt: coreFscrypt(wire.newer),
  }
  return update
}

/** Converts the bits that a client keeps and wants. It also reports them along with a request. */
export function coreRelease({ ino, capId, seq, caps, wanted }: Pick<WireCaps, 'ino' | 'capId' | 'seq' | 'caps' | 'wanted'>): pb.ClientCaps {
  const update = new pb.ClientCaps()
  update.op = CapOp.update
  update.ino = ino
  update.capId = capId
  update.seq = seq
  update.caps = coreCaps(caps)
  update.wanted = coreWanted(wanted)
  return update
}

/** Returns the fields of a grant or revoke. It needs no xattrs, because only replies add the cap that covers them. */
const wireGrant = (op: number, { data, cap }: InodeView, osdBarrier: number): Input<typeof CLIENT_CAPS.front> => ({
  op,
  osdBarrier,
  capId: cap?.id,
  seq: cap?.seq,
  realm: cap?.realm,
  caps: wireCaps(cap?.caps ?? 0),
  wanted: wireCaps(cap?.wanted ?? 0),
  ino: data.ino,
  mode: data.mode,
  uid: data.uid,
  gid: data.gid,
  nlink: wireLinks(data),
  size: wireSize(data),
  maxSize: data.maxSize,
  truncateSeq: data.truncateSeq,
  truncateSize: wireTruncateSize(data),
  mtime: wireTime(data.mtime),
  atime: wireTime(data.atime),
  ctime: wireTime(data.ctime),
  btime: wireTime(data.btime),
  timeWarpSeq: data.timeWarpSeq,
  changeAttr: data.changeAttr,
  layout: data.layout,
  poolNamespace: data.layout.poolNamespace,
  files: data.files,
  subdirs: data.subdirs,
})

/** `osdBarrier` is the OSDMap epoch that the client must have before it uses the caps. */
export function encodeCaps({ op, ino, capId, dirty, view }: CephCaps, osdBarrier: number): Uint8Array {
  if (view) return encode(CLIENT_CAPS.front, wireGrant(op === CapOp.grant ? CapCode.grant : CapCode.revoke, view, osdBarrier))
  const cap = { ino: ino ?? 0, capId: capId ?? 0, osdBarrier }
  if (op === CapOp.flushAck) return encode(CLIENT_CAPS.front, { ...cap, op: CapCode.flushAck, dirty: wireCaps(dirty ?? 0) })
  return encode(CLIENT_CAPS.front, { ...cap, op: CapCode.export, truncateSize: NO_RECEIVER })
}

/** A cap message about no inode. A client takes the barrier from it, and ignores the rest. */
export const encodeBarrier = (osdBarrier: number): Uint8Array => encodeCaps({ op: CapOp.flushAck }, osdBarrier)

/** Acknowledges the flush of a snapshot's state. It has nothing new, because all writers flush before a snapshot is created. */
export const encodeSnapFlushAck = ({ ino, capId, follows, dirty }: WireCaps): Uint8Array =>
  encode(CLIENT_CAPS.front, { op: CapCode.flushSnapAck, ino, capId, follows, dirty })
