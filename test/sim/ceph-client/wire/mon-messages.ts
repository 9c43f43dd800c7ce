// The messages that a client sends to monitors, and the type numbers of the replies.
import { CEPHX } from './cephx.ts'
import { type Out, out } from './encoding.ts'
import type { Message } from './link.ts'

export const FromMon = {
  monMap: 4,
  authReply: 18,
  version: 20,
  mdsMap: 21,
  osdMap: 41,
  poolOpReply: 48,
  commandAck: 51,
  config: 62,
} as const
export const PoolOp = { create: 1, delete: 2, createSnap: 0x11, deleteSnap: 0x12, createOwnSnap: 0x21, deleteOwnSnap: 0x22 } as const
/** The size of the header that messages to and from the monitors' services begin with. */
export const SERVICE_BYTES = 18
const toService = (): Out => out().u64(0).u16(0xffff).u64(0)

export interface Subscription {
  readonly from: number
  readonly once: boolean
}
export interface PoolRequest {
  readonly op: number
  readonly pool?: number
  readonly snap?: number
  readonly name?: string
}

export function subscribe(wanted: ReadonlyMap<string, Subscription>): Message {
  const fields = out().list([...wanted], (to, [what, { from, once }]) => to.bytes(what).u64(from).u8(Number(once)))
  return { type: 15, version: 3, front: fields.bytes('simulated').done }
}
export const auth = (payload: Buffer): Message => ({ type: 17, front: toService().u32(CEPHX).bytes(payload).u32(0).done })
export const getVersion = (handle: number): Message => ({ type: 19, front: out().u64(handle).bytes('osdmap').done })
export function command(tid: number, fsid: Buffer, args: object): Message {
  return { type: 50, tid, front: toService().raw(fsid).u32(1).bytes(JSON.stringify(args)).done }
}
export function poolOp(tid: number, fsid: Buffer, { op, pool = 0, snap = 0, name = '' }: PoolRequest): Message {
  const fields = toService().raw(fsid).u32(pool).u32(op).u64(0).u64(snap).bytes(name).u8(0)
  return { type: 49, version: 4, compat: 2, tid, front: fields.u16(op === PoolOp.create ? -1 : 0).done }
}
