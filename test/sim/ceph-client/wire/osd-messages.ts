// The messages between a client and an OSD.
import { HEAD, In, insist, NOTHING, out } from './encoding.ts'
import { FEATURES, type Message, type ReceivedMessage } from './link.ts'

export const FromOsd = { osdMap: 41, reply: 43, watchNotify: 44, backoff: 61 } as const
export const OpFlag = { commit: 4, again: 8, read: 0x10, write: 0x20, listing: 0x20400, always: 0x400000, fullTry: 0x800000 } as const
export const PING: Message = { type: 2 }

export interface Step {
  readonly code: number
  readonly flags?: number
  readonly args?: Buffer
  readonly input?: Uint8Array
}
export interface Name {
  readonly pool: number
  readonly hash: number
  readonly namespace: string
  /** The locator key, which is usually empty. */
  readonly key: string
  readonly oid: string
}
export interface Request extends Name {
  readonly flags: number
  readonly steps: readonly Step[]
  readonly snap: number
  readonly context: { readonly seq: number; readonly snaps: readonly number[] }
  readonly mtimeMs: number
}
export interface SendAttempt {
  readonly tid: number
  readonly attempt: number
  readonly epoch: number
  readonly pg: Buffer
}
export interface Reply {
  readonly result: number
  readonly version: number
  readonly outputs: readonly Buffer[]
}

export const pgBytes = (pool: number, { seed, shard }: { seed: number; shard: number }): Buffer =>
  out().section(1, 1, out().u8(1).u64(pool).u32(seed).u32(-1).u8(shard)).done
const PG_BYTES = 24
export const locatorBytes = ({ pool, key, namespace }: Omit<Name, 'oid' | 'hash'>, hash = -1): Buffer =>
  out().section(6, hash < 0 ? 3 : 6, out().u64(pool).u32(-1).bytes(key).bytes(namespace).u64(hash)).done

export function osdOp(request: Request, { tid, attempt, epoch, pg }: SendAttempt): Message {
  const { hash, oid, flags, steps, snap, context, mtimeMs } = request
  const front = out().raw(pg).u32(hash).u32(epoch)
  front.u32(flags | OpFlag.commit | OpFlag.always | (attempt > 0 ? OpFlag.again : 0))
  front.section(2, 2, out().zeros(21)).zeros(28).time(mtimeMs)
  front.raw(locatorBytes(request, flags & OpFlag.listing ? hash : -1))
  front.bytes(oid).u16(steps.length)
  for (const { code, flags = 0, args = NOTHING, input = NOTHING } of steps) {
    front
      .u16(code)
      .u32(flags)
      .raw(Buffer.concat([args], 28))
      .u32(input.length)
  }
  front.u64(snap).u64(context.seq)
  front.list(context.snaps, (to, id) => to.u64(id))
  front.u32(attempt).u64(FEATURES)
  return { type: 42, version: 8, compat: 3, tid, front: front.done, data: Buffer.concat(steps.map(({ input }) => input ?? NOTHING)) }
}

export function readReply({ front, data }: ReceivedMessage): Reply & { readonly attempt: number } {
  front.text()
  const result = front.skip(25).s32()
  const all = new In(data)
  const outputs = front.skip(16).list(() => all.raw(front.skip(34).u32()))
  const attempt = front.s32()
  const version = front.skip(4 * outputs.length + 12).s64()
  insist(front.u8() === 0 && front.left === 24 && all.left === 0, 'a reply has missing or trailing bytes')
  return { result, outputs, attempt, version }
}

/** A position in the sort order of all objects: Ceph's hobject. */
export interface Position extends Name {
  readonly snap: number
  readonly end: boolean
}
export const positionOf = (name: Name): Position => ({ ...name, snap: HEAD, end: false })
export const BEGINNING: Position = { pool: -(2 ** 63), hash: 0, namespace: '', key: '', oid: '', snap: 0, end: false }
export function readPosition(outer: In): Position {
  const from = outer.section(4)
  return {
    key: from.text(),
    oid: from.text(),
    snap: from.s64(),
    hash: from.u32(),
    end: from.u8() > 0,
    namespace: from.text(),
    pool: from.s64(),
  }
}
export const positionBytes = ({ key, oid, snap, hash, end, namespace, pool }: Position): Buffer =>
  out().section(4, 3, out().bytes(key).bytes(oid).u64(snap).u32(hash).u8(Number(end)).bytes(namespace).u64(pool)).done

const reversedBits = (hash: number): string => [...hash.toString(2).padStart(32, '0')].reverse().join('')
const order = <T>(a: T, b: T): number => Number(a > b) - Number(a < b)
export const comparePositions = (a: Position, b: Position): number =>
  order(a.end, b.end) ||
  order(a.pool, b.pool) ||
  order(reversedBits(a.hash), reversedBits(b.hash)) ||
  order(a.namespace, b.namespace) ||
  order(a.key || a.oid, b.key || b.oid) ||
  order(a.oid, b.oid) ||
  order(a.snap >>> 0, b.snap >>> 0)

export interface Backoff {
  readonly pg: Buffer
  readonly epoch: number
  readonly blocks: boolean
  readonly id: bigint
  readonly begin: Position
  readonly end: Position
}
export function readBackoff(from: In): Backoff {
  return {
    pg: from.raw(PG_BYTES),
    epoch: from.u32(),
    blocks: from.u8() === 1,
    id: from.big(),
    begin: readPosition(from),
    end: readPosition(from),
  }
}
export function backoffAck({ pg, epoch, id, begin, end }: Backoff): Message {
  return { type: FromOsd.backoff, front: out().raw(pg).u32(epoch).u8(2).u64(id).raw(positionBytes(begin)).raw(positionBytes(end)).done }
}

export const Event = { notify: 1, complete: 2, disconnect: 3 } as const
export interface WatchEvent {
  readonly kind: number
  readonly cookie: number
  readonly notifyId: bigint
  readonly payload: Buffer
  readonly result: number
  readonly answers: Buffer
}
export function readWatchEvent({ front, data }: ReceivedMessage): WatchEvent {
  const [kind, cookie] = [front.skip(1).u8(), front.s64()]
  return { kind, cookie, notifyId: front.skip(8).big(), payload: front.bytes(), result: front.s32(), answers: data }
}
