// A manually driven client of Ceph's protocol. It sends nothing on its own, and records every message from an OSD.
import { drawGlobalId, EMPTY_BYTES, type EntityName, utf8 } from '../../../../src/base/mod.ts'
import { decode, encode, SNAP_HEAD, Writer } from '../../../../src/ceph/encoding/mod.ts'
import {
  BackoffKind,
  type CephMessage,
  type CephPeer,
  type CephSession,
  type CephSessionHandler,
  type MessageKind,
  OSD_BACKOFF,
  OSD_OP,
  OSD_OP_REPLY,
  type OsdOp,
  OsdOpFlag,
  type OsdStep,
  osdBackoff,
  StepCode,
} from '../../../../src/ceph/mod.ts'
import { POOL, type TestCluster } from '../harness.ts'
import { type Reply, readReply, writeOp } from './wire.ts'

type Fill = (w: Writer) => Writer
const nothing: Fill = (w) => w
export const step = (code: number, args = nothing, input = nothing, flags = 0): OsdStep => ({
  code,
  flags,
  args: Buffer.concat([args(new Writer()).finish()], 28),
  input: input(new Writer()).finish(),
})
export const extent = (code: number, offset: number, length: number, text = ''): OsdStep =>
  step(
    code,
    (w) => w.u64(offset).u64(length),
    (w) => w.raw(utf8(text)),
  )
export const write = (text: string, offset = 0): OsdStep => extent(StepCode.write, offset, text.length, text)
export const append = (text: string): OsdStep => extent(StepCode.append, 0, text.length, text)
export const call = (name: string, method: string, input: Uint8Array = new Uint8Array()): OsdStep =>
  step(
    StepCode.call,
    (w) => w.u8(name.length).u8(method.length).u8(0).u32(input.length),
    (w) => w.raw(utf8(name + method)).raw(input),
  )
export const [read, remove] = [step(StepCode.read), step(StepCode.remove)]

export class HandClient {
  readonly peer: CephPeer
  readonly heard: CephMessage[] = []
  readonly #cluster: TestCluster
  readonly #sessions = new Map<number, CephSessionHandler>()
  #lastTid = 0

  constructor(cluster: TestCluster, caps = 'allow *') {
    const nonce = ++cluster.clients
    const [name, globalId] = ['client.hand' as EntityName, drawGlobalId({ below: () => nonce })]
    this.peer = { name, globalId, nonce, remote: { host: '127.0.0.1', port: 1 }, features: 0n, caps: { osd: caps }, secret: undefined }
    this.#cluster = cluster
  }

  say(osd: number, kind: MessageKind, tid: number, front: Uint8Array, data: Uint8Array = EMPTY_BYTES): void {
    if (!this.#sessions.has(osd)) this.#sessions.set(osd, this.#cluster.osd(osd).cephClients.serve(this.#wire()))
    this.#sessions.get(osd)!.onMessage({ ...kind, tid, front, middle: EMPTY_BYTES, data })
  }
  #wire(): CephSession {
    const wire: CephSession = {
      peer: this.peer,
      closed: false,
      pendingBytes: 0,
      send: (kind, tid, front, data = []) => this.heard.push({ ...kind, tid, front, middle: EMPTY_BYTES, data: Buffer.concat(data) }),
      close: () => Object.assign(wire, { closed: true }),
      pause() {},
      resume() {},
    }
    return wire
  }

  /** By the monitor's newest map. */
  op(name: string, steps: readonly OsdStep[], fields: Partial<OsdOp> = {}): OsdOp {
    const { map } = this.#cluster.mon
    const hash = fields.hash ?? map.objectHash(name, fields.locator?.namespace ?? '')
    const where = {
      name,
      hash,
      pg: map.hashToPg(map.pools.get(POOL)!, hash),
      shard: 255,
      locator: { pool: POOL, key: '', namespace: '', hash: -1 },
    }
    const when = { epoch: map.epoch, mtime: { seconds: 1000, nanoseconds: 123_456_789 }, snap: SNAP_HEAD, snapSeq: 0, snaps: [] }
    const flags = (fields.flags ?? 0) | (steps.some(({ code }) => code >= 0x2000) ? OsdOpFlag.write : OsdOpFlag.read)
    return {
      tid: ++this.#lastTid,
      attempt: 0,
      steps,
      data: Buffer.concat(steps.map(({ input }) => input)),
      ...where,
      ...when,
      ...fields,
      flags,
    }
  }
  again(op: OsdOp): OsdOp {
    return { ...op, attempt: op.attempt + 1, epoch: this.#cluster.mon.map.epoch }
  }
  send(op: OsdOp, osd = this.#cluster.acting(op.pg)[0]!): void {
    this.say(osd, OSD_OP, op.tid, writeOp(op), op.data)
  }
  async ask(op: OsdOp, osd?: number): Promise<Reply> {
    const from = this.heard.length
    const found = (): CephMessage | undefined =>
      this.heard.slice(from).find(({ type, tid }) => type === OSD_OP_REPLY.type && tid === op.tid)
    this.send(op, osd)
    await this.#cluster.world.run(() => found() !== undefined, 30_000)
    return readReply(found()!)
  }
  run(...op: Parameters<HandClient['op']>): Promise<Reply> {
    return this.ask(this.op(...op))
  }
  async result(...op: Parameters<HandClient['op']>): Promise<number> {
    return (await this.run(...op)).result
  }

  all(kind: MessageKind): CephMessage[] {
    return this.heard.filter(({ type }) => type === kind.type)
  }
  get backoffs(): number[] {
    return this.all(OSD_BACKOFF).map(({ front }) => decode(osdBackoff, front).kind)
  }
  heedBackoff(osd: number): void {
    const block = decode(osdBackoff, this.all(OSD_BACKOFF).at(-1)!.front)
    this.say(osd, OSD_BACKOFF, 0, encode(osdBackoff, { ...block, kind: BackoffKind.blocked }))
  }
}
