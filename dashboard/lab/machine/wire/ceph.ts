// Decodes a stream of Ceph's messenger v2 in crc mode, as used by the `ceph-*` workloads.
import { Reader } from '../../../../src/ceph/encoding/mod.ts'
import { CrcMode } from '../../../../src/ceph/messenger/crc-mode.ts'
import { type Frame, Tag } from '../../../../src/ceph/messenger/frames.ts'
import * as ceph from '../../../../src/ceph/mod.ts'
import { ByteQueue } from '../../../../src/msg/mod.ts'
import { meanings, ofBackoff, ofConnection } from './meanings.ts'
import type { DecodedMessage, Meaning, StreamReader } from './types.ts'
import { bytesText, nameIn, pgText, resultText } from './values.ts'

const BANNER_BYTES = 26
const FRAME_BYTES_MAX = 16 << 20
/** In an MOSDOpReply, between the object's name and the result. */
const PG_AND_FLAGS_BYTES = 25

type Kind = readonly [name: string, layout: { readonly type: number; readonly front: { read(reader: Reader): unknown } }, meaning: Meaning]
const kinds: readonly Kind[] = [
  ['MMonMap', ceph.MON_MAP, meanings.MonMaps],
  ['MConfig', ceph.CONFIG, meanings.ConfigUpdate],
  ['MOSDMap', ceph.OSD_MAP, meanings.OsdMaps],
  ['MMonSubscribe', ceph.MON_SUBSCRIBE, meanings.MonSubscribe],
  ['MMonGetVersion', ceph.MON_GET_VERSION, meanings.MonGetVersion],
  ['MMonGetVersionReply', ceph.MON_GET_VERSION_REPLY, meanings.MonGetVersionReply],
  ['MMonCommand', ceph.MON_COMMAND, meanings.MonCommand],
  ['MMonCommandAck', ceph.MON_COMMAND_ACK, meanings.MonCommandReply],
  ['MPoolOp', ceph.POOL_OP, meanings.MonCommand],
  ['MPoolOpReply', ceph.POOL_OP_REPLY, meanings.MonCommandReply],
  ['MWatchNotify', { ...ceph.WATCH_EVENT, front: ceph.watchEvent }, meanings.WatchNotify],
  ['MOSDBackoff', { ...ceph.OSD_BACKOFF, front: ceph.osdBackoff }, ofBackoff],
]

export class CephReader implements StreamReader {
  readonly #input = new ByteQueue()
  readonly #framing = new CrcMode()
  #hasBanner = false
  #takenBytes = 0

  push(bytes: Uint8Array): void {
    this.#input.push(bytes)
  }
  take(length: number): Uint8Array | undefined {
    return this.#counted(this.#input.take(length))
  }
  takeAlone(length: number): Uint8Array | undefined {
    return this.#counted(this.#input.takeAlone(length))
  }
  get begun(): Uint8Array {
    return this.#input.begun
  }
  #counted(bytes: Uint8Array | undefined): Uint8Array | undefined {
    this.#takenBytes += bytes?.length ?? 0
    return bytes
  }
  next(): DecodedMessage | undefined {
    this.#hasBanner ||= this.take(BANNER_BYTES) !== undefined
    const frame = this.#hasBanner && this.#framing.read(this, FRAME_BYTES_MAX)
    if (!frame) return undefined
    const bytes = this.#takenBytes
    this.#takenBytes = 0
    if (frame.tag === Tag.message) return { ...described(frame), bytes }
    return { type: 'msgr2', meaning: ofConnection, summary: nameIn(Tag, frame.tag), body: { head: bytesText(frame.head) }, bytes }
  }
}

function described(frame: Frame): Omit<DecodedMessage, 'bytes'> {
  const head = new Reader(frame.head)
  const header = { seq: head.u64(), tid: head.u64(), type: head.u16(), priority: head.u16(), version: head.u16() }
  const { tid, type } = header
  const data = bytesText(frame.data)
  if (type === ceph.OSD_OP.type) {
    const op = ceph.readOsdOp({ ...header, ...frame })
    const steps = op.steps.map(({ code }) => nameIn(ceph.StepCode, code)).join('+')
    const request = { tid, isWrite: (op.flags & ceph.OsdOpFlag.write) !== 0, object: op.name, pg: pgText(op.pg), steps }
    return { type: 'MOSDOp', meaning: meanings.OsdOp, summary: `${request.pg} ${op.name} ${steps}`, body: { ...op, steps, data }, request }
  }
  const front = new Reader(new Uint8Array(frame.front))
  if (type === ceph.OSD_OP_REPLY.type) {
    const name = front.str()
    front.skip(PG_AND_FLAGS_BYTES)
    const answer = { tid, result: front.s32() }
    const summary = `${name} ${resultText(answer.result)}`
    return { type: 'MOSDOpReply', meaning: meanings.OsdOpReply, summary, body: { name, ...answer, data }, answer }
  }
  const kind = kinds.find(([, layout]) => layout.type === type)
  if (!kind)
    return { type: 'msgr2', meaning: ofConnection, summary: `type ${type}`, body: { ...header, front: bytesText(frame.front), data } }
  const [name, layout, meaning] = kind
  return { type: name, meaning, summary: '', body: { tid, front: layout.front.read(front), data } }
}
