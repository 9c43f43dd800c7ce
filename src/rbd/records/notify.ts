// The messages between the clients of an image (librbd's WatchNotify), and their replies. They are sent as notifications on the header.
import { unlessMalformed } from '../../base/mod.ts'
import {
  bits64,
  bool,
  type Codec,
  decode,
  encode,
  type Input,
  optional,
  Reader,
  s32,
  section,
  snapNamespace,
  str,
  struct,
  trailing,
  u64,
  type Value,
  Writer,
} from '../../ceph/encoding/mod.ts'

/** Since this version (Ceph 16) every request has an id. */
const VERSION = 7

/** Identifies an open handle by a client number, which is only ever compared, and its watch cookie. */
const opener = struct({ instance: bits64, handle: bits64 })
export type Opener = Value<typeof opener>
const id = struct({ from: opener, number: bits64 })
export type RequestId = Value<typeof id>
const snapshot = { name: str, namespace: snapNamespace, id }

const ANNOUNCEMENTS = {
  acquiredLock: [0, struct({ from: opener })],
  releasedLock: [1, struct({ from: opener })],
  requestLock: [2, struct({ from: opener, force: trailing(bool) })],
  headerUpdate: [3, struct({ from: trailing(opener) })],
  progress: [4, struct({ id, done: u64, total: u64 })],
  complete: [5, struct({ id, result: s32 })],
  quiesce: [18, struct({ id })],
  unquiesce: [19, struct({ id })],
} as const
/** The requests from librbd to the lock owner that this library serves. */
const REQUESTS = {
  flatten: [6, struct({ id })],
  resize: [7, struct({ size: u64, id, allowShrink: bool })],
  createSnapshot: [8, struct({ ...snapshot, flags: u64 })],
  removeSnapshot: [9, struct(snapshot)],
  rebuildObjectMap: [10, struct({ id })],
  sparsify: [17, struct({ id, blockBytes: u64 })],
  setMetadata: [20, struct({ key: str, value: optional(str), id })],
} as const
export const SnapshotFlag = { skipObjectMap: 1, skipQuiesce: 2, ignoreQuiesceError: 4 } as const

const MESSAGES = { ...ANNOUNCEMENTS, ...REQUESTS }
export type NotifyOp = keyof typeof MESSAGES
export type NotifyFields<Op extends NotifyOp> = Input<(typeof MESSAGES)[Op][1]>
type Message<Op extends NotifyOp> = { [K in Op]: { readonly op: K } & Value<(typeof MESSAGES)[K][1]> }[Op]
export type Request = Message<keyof typeof REQUESTS> | { readonly op: 'unknown' }
export type NotifyMessage = Message<keyof typeof ANNOUNCEMENTS> | Request

export function encodeNotify<Op extends NotifyOp>(op: Op, fields: NotifyFields<Op>): Uint8Array {
  const [code, codec]: readonly [number, Codec<unknown, unknown>] = MESSAGES[op]
  return new Writer().section(VERSION, 1, (writer) => codec.write(writer.u32(code), fields)).finish()
}

/** As in librbd, an empty payload is a header update. @throws BadEncoding. */
export function decodeNotify(bytes: Uint8Array): NotifyMessage {
  if (bytes.byteLength === 0) return { op: 'headerUpdate', from: opener.absent }
  const reader = new Reader(bytes)
  return reader.section(VERSION, (version) => {
    const found = reader.u32()
    for (const [op, [code, codec]] of Object.entries(version < VERSION ? ANNOUNCEMENTS : MESSAGES)) {
      if (code === found) return { op, ...codec.read(reader) } as NotifyMessage
    }
    return { op: 'unknown' }
  })
}

const answer = section(1, 1, { result: s32 })
/** Encodes a result of 0 or a negative errno. A client that a message does not concern replies with an empty payload instead. */
export const encodeAnswer = (result: number): Uint8Array => encode(answer, { result })
/** Decodes the replies. Other watchers, such as `rados watch`, may reply with anything, and are ignored. */
export const decodeAnswers = (acks: readonly { readonly payload: Uint8Array }[]): number[] =>
  acks.flatMap(({ payload }) => {
    return unlessMalformed(() => [decode(answer, payload).result]) ?? []
  })
