// The session of a CephFS client with the MDS, as libcephfs keeps it: it follows the MDS map, renews its lease, and after a failover resends
// its unsafe requests and reports its caps. It never resends anything to the same MDS. The encoding uses the daemon's tables, which are
// checked against recorded messages.
import { type Codec, decode, encode, type Input, Reader, u64, type Value } from '../../../src/ceph/encoding/mod.ts'
import { mdsMapTable } from '../../../src/ceph/maps/fsmap-table.ts'
import {
  CLIENT_REPLY,
  CLIENT_REQUEST,
  CLIENT_SESSION,
  dentryStat,
  inodeStat,
  MDS_MAP,
  type MessageKind,
  plainRealms,
  RequestFlag,
  SessionCode,
  type SnapRealm,
} from '../../../src/ceph/mod.ts'
import type { CephRados } from '../ceph-client/rados.ts'
import { Entity } from '../ceph-client/wire/cephx.ts'
import { insist } from '../ceph-client/wire/encoding.ts'
import { Link, type ReceivedMessage } from '../ceph-client/wire/link.ts'

const [RECONNECT, ACTIVE] = [10, 13]
/** The session features of Ceph 16. */
const FEATURES = encode(u64, 0xffff)

export type WireRequest = Input<typeof CLIENT_REQUEST.front>
export interface Reply {
  readonly result: number
  readonly dentry: Value<typeof dentryStat> | undefined
  readonly inode: Value<typeof inodeStat> | undefined
  readonly realms: readonly SnapRealm[]
  readonly extra: Uint8Array
}
interface PendingRequest {
  /** Returns the request, with the caps that are released when it is first sent. */
  readonly build: (isFirst: boolean) => WireRequest
  readonly apply: (reply: Reply) => void
  state: 'new' | 'sent' | 'unsafe'
  made: number
}
export interface SessionOwner {
  onMessage(type: number, tid: number, front: Uint8Array): void
  /** Must send the early flushes and the reconnect. */
  onReconnect(): void
  onActive(): void
  /** The lease has been renewed or lost. */
  onLease(): void
}

export class MdsSession {
  /** The reason why the session has ended, if it has. */
  ended: string | undefined
  readonly #rados: CephRados
  readonly #owner: SessionOwner
  readonly #requests = new Map<number, PendingRequest>()
  /** The tids of the unsafe requests, in the order of their replies. */
  readonly #unsafe = new Set<number>()
  #link: Link | undefined
  #mds = { gid: 0, state: 0, epoch: 0 }
  /** A client that has only asked for a session also reconnects, and asks again if the new MDS does not know it. */
  #hasAsked = false
  #hasOpened = false
  #isOpen = false
  #timeoutMs = 0
  #leaseUntilMs = Number.NEGATIVE_INFINITY
  #renewal = { seq: 0, atMs: 0 }
  #lastTid = 0
  #isDeaf = false

  constructor(rados: CephRados, owner: SessionOwner) {
    this.#rados = rados
    this.#owner = owner
    rados.monitors.onMdsMap = (front) => this.#onMap(decode(mdsMapTable, decode(MDS_MAP.front, front).map))
    rados.monitors.want('mdsmap', { from: 0, once: false })
    this.#renewRegularly()
  }
  get hasLease(): boolean {
    return this.#rados.context.env.clock.monotonic() < this.#leaseUntilMs
  }
  get isActive(): boolean {
    return this.#isOpen && this.#mds.state === ACTIVE
  }
  get hasUnsafe(): boolean {
    return this.#unsafe.size > 0
  }
  /** Drops the connection as a network failure would. */
  interrupt(): void {
    this.#link?.interrupt()
  }
  /** Cuts the client off for good, without its noticing. */
  deafen(): void {
    this.#isDeaf = true
    this.#link?.close()
  }

  send<In>(kind: MessageKind & { readonly front: Codec<unknown, In> }, tid: number, front: NoInfer<In>): void {
    this.sendEncoded(kind, tid, { front: Buffer.from(encode(kind.front, front)) })
  }
  sendEncoded({ type, version, compat }: MessageKind, tid: number, segments: { front?: Buffer; data?: Buffer }): void {
    this.#link?.send({ type, version, compat, tid, ...segments })
  }
  request(build: PendingRequest['build'], apply: PendingRequest['apply']): void {
    const request: PendingRequest = { build, apply, state: 'new', made: 0 }
    this.#requests.set(++this.#lastTid, request)
    if (this.isActive) this.#sendRequest(this.#lastTid, request)
  }
  #sendRequest(tid: number, request: PendingRequest): void {
    const { head, ...rest } = request.build(request.state === 'new')
    const [oldestTid] = this.#requests.keys()
    const replay = request.state === 'unsafe' && { flags: RequestFlag.replay, made: request.made }
    this.send(CLIENT_REQUEST, tid, { ...rest, head: { ...head, oldestTid, ...replay } })
    if (request.state === 'new') request.state = 'sent'
  }

  #onMap({ epoch, daemons, sessionTimeoutSeconds }: Value<typeof mdsMapTable>): void {
    if (epoch <= this.#mds.epoch || this.#isDeaf || this.ended) return
    this.#rados.monitors.got('mdsmap', epoch)
    this.#timeoutMs = 1000 * sessionTimeoutSeconds
    const { gid = 0, state = 0, addrs: [address] = [] } = daemons.find(([, { rank }]) => rank === 0)?.[1] ?? {}
    const before = gid === this.#mds.gid ? this.#mds.state : 0
    if (gid !== this.#mds.gid) {
      this.#link?.close()
      this.#link = undefined
      this.#isOpen = false
    }
    this.#mds = { gid, state, epoch }
    if (!address || state === before || state < RECONNECT) return
    if (!this.#hasAsked || (!this.#hasOpened && state > RECONNECT && before < RECONNECT)) {
      this.#hasAsked = state === ACTIVE
      if (state !== ACTIVE) return
      this.#connect(address)
      this.send(CLIENT_SESSION, 0, { op: SessionCode.requestOpen, features: FEATURES })
    } else if (state === RECONNECT) {
      this.#connect(address)
      this.#reconnect()
    } else if (before < RECONNECT) this.#end('the client missed the state up:reconnect')
    else if (this.isActive) this.#activate()
  }
  #connect(address: Link['address']): void {
    this.#link = new Link(this.#rados.context, Entity.mds, address, {
      authenticate: () => this.#rados.monitors.credentials.withService(Entity.mds),
      onRefused() {},
      onMessage: (message) => this.#onMessage(message),
      // libcephfs does nothing, and its requests hang.
      onReset: () => this.#rados.context.count('sessionsReset'),
    })
  }
  #reconnect(): void {
    const { count } = this.#rados.context
    const unanswered = [...this.#requests].filter(([, { state }]) => state === 'sent').map(([tid]) => tid)
    for (const tid of [...this.#unsafe, ...unanswered]) {
      count(this.#unsafe.has(tid) ? 'replayed' : 'resent')
      this.#sendRequest(tid, this.#requests.get(tid) as PendingRequest)
    }
    count('reconnects')
    this.#owner.onReconnect()
  }
  #activate(): void {
    for (const [tid, request] of this.#requests) if (request.state === 'new') this.#sendRequest(tid, request)
    this.#owner.onActive()
  }
  #end(why: string): void {
    this.ended = why
    this.#isOpen = false
    this.#leaseUntilMs = Number.NEGATIVE_INFINITY
    this.#link?.close()
    this.#owner.onLease()
  }

  #renewRegularly(): void {
    if (this.ended) return
    this.#renew()
    this.#rados.context.env.timers.after(this.#timeoutMs / 3 || 1000, () => this.#renewRegularly())
  }
  #renew(): void {
    if (!this.#isOpen) return
    this.#renewal = { seq: this.#renewal.seq + 1, atMs: this.#rados.context.env.clock.monotonic() }
    this.send(CLIENT_SESSION, 0, { op: SessionCode.requestRenew, seq: this.#renewal.seq })
  }

  #onMessage({ type, tid, front }: ReceivedMessage): void {
    const bytes = front.raw(front.left)
    if (type === CLIENT_SESSION.type) this.#onSession(decode(CLIENT_SESSION.front, bytes))
    else if (type === CLIENT_REPLY.type) this.#onReply(tid, decode(CLIENT_REPLY.front, bytes))
    else this.#owner.onMessage(type, tid, bytes)
  }
  #onSession({ op, seq }: Value<typeof CLIENT_SESSION.front>): void {
    if (op === SessionCode.open) {
      this.#hasOpened = true
      this.#isOpen = true
      this.#renew()
      if (this.isActive) this.#activate()
    } else if (op === SessionCode.renewed && seq === this.#renewal.seq) this.#leaseUntilMs = this.#renewal.atMs + this.#timeoutMs
    else if (op === SessionCode.stale) this.#leaseUntilMs = Number.NEGATIVE_INFINITY
    else if (op === SessionCode.flushMessages) this.send(CLIENT_SESSION, 0, { op: SessionCode.flushMessagesAck, seq })
    else if (op === SessionCode.close && !this.#hasOpened) {
      this.#hasAsked = false
      this.#link?.close()
      this.#mds = { gid: 0, state: 0, epoch: 0 }
      this.#rados.monitors.want('mdsmap', { from: 0, once: false })
    } else if (op === SessionCode.close || op === SessionCode.reject) this.#end('the MDS has closed the session')
    this.#owner.onLease()
  }
  #onReply(tid: number, { result, isSafe, hasDentry, hasTarget, trace, extra, realms }: Value<typeof CLIENT_REPLY.front>): void {
    const request = this.#requests.get(tid)
    insist(request !== undefined, `request ${tid} got a reply after its safe reply`)
    if (!request) return
    if (isSafe) this.#requests.delete(tid)
    if (request.state === 'unsafe') {
      insist(isSafe && trace.length === 0 && result === 0, `the second reply to request ${tid} is not a bare success (${result})`)
      this.#unsafe.delete(tid)
      this.#owner.onLease()
      return
    }
    const reader = new Reader(trace)
    const dentry = hasDentry ? dentryStat.read(reader) : undefined
    const inode = hasTarget ? inodeStat.read(reader) : undefined
    if (!isSafe) this.#unsafe.add(tid)
    Object.assign(request, { state: isSafe ? request.state : 'unsafe', made: inode?.ino ?? 0 })
    request.apply({ result, dentry, inode, extra, realms: decode(plainRealms, realms) })
  }
}
