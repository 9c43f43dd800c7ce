// The session of one of Ceph's file system clients. Its messages are translated into those of the core, and back.
import { LockRule, pb, SessionOp } from '../../../../proto/mod.ts'
import { negativeErrno, requireFormat, SepiolaError } from '../../../base/mod.ts'
import { AddrKind, BadEncoding, decode, encode, type Input, u32, u64, type Value, Writer } from '../../../ceph/encoding/mod.ts'
import {
  CapCode,
  type CephMessage,
  CLIENT_CAP_RELEASE,
  CLIENT_CAPS,
  CLIENT_QUOTA,
  CLIENT_RECLAIM,
  CLIENT_RECLAIM_REPLY,
  CLIENT_RECONNECT,
  CLIENT_REQUEST,
  CLIENT_SESSION,
  CLIENT_SNAP,
  inodeLocks,
  type LosslessCephHandler,
  type LosslessCephSession,
  ReclaimFlag,
  RequestFlag,
  SessionCode,
  SessionFeature,
  SNAP_SPLIT,
} from '../../../ceph/mod.ts'
import { instanceString, parseInstance } from '../../../maps/mod.ts'
import type { ClientGate, ClientLink } from '../../client-link.ts'
import type {
  CapsMessage,
  CephCaps,
  CephQuota,
  CephReply,
  CephSessionMessage,
  CephSplit,
  LockMessage,
  RequestMessage,
} from '../../core/runtime/ceph-messages.ts'
import type { ClientMessage, Connection, OutMessage } from '../../core/runtime/effects.ts'
import { type BarrierHost, BarrierQueue } from './barrier-queue.ts'
import { coreRelease, coreUpdate, encodeBarrier, encodeCaps, encodeSnapFlushAck } from './cap-messages.ts'
import { coreCaps, coreLock, coreWanted, sessionForm, wireRealms, wireTime } from './conversions.ts'
import { RequestTable } from './request-table.ts'

/** The features of the releases up to Mimic, and the later features that Sepiola supports. */
const FEATURES = encode(
  u64,
  Object.values(SessionFeature).reduce((all: number, bit) => all | (1 << bit), (1 << SessionFeature.replyEncoding) - 1),
)
/** The cluster format that introduced the records of Ceph's clients. */
const FORMAT = 3
const OPEN_RETRY_MS = 100
/** The limits on the messages that arrive before the session is open. */
const EARLY_MESSAGES_MAX = 20_000
const EARLY_BYTES_MAX = 64 << 20
/** A process that uses libcephfs has loaded this library. */
const CLIENT_LIBRARY = 'libceph-common'

export interface MountHost extends ClientGate, BarrierHost {
  readonly rados: BarrierHost['rados'] & { readonly osdMap: { readonly format: number } }
}

/** The first version whose last byte says whether further parts follow. */
const RECONNECT_IN_PARTS_FROM = 5
const RECONNECT_OLDEST_VERSION = 3

/**
 * The reconnect of one of Ceph's clients after a failover. The client first resends its unsafe requests and some flushes, and then reports
 * its caps. The core expects all three in one message.
 */
class Reconnect {
  readonly #unsafe: RequestMessage[] = []
  /** The resent flushes by inode, which are passed on with the inode's cap. */
  readonly #flushes = new Map<number, CapsMessage[]>()

  /** The client does not know the events of its requests, but their order is sufficient. */
  addUnsafe(msg: RequestMessage): void {
    this.#unsafe.push(Object.assign(msg, { event: this.#unsafe.length + 1 }))
  }
  addFlush(flush: CapsMessage): void {
    const earlier = this.#flushes.get(flush.ino)
    if (earlier) earlier.push(flush)
    else this.#flushes.set(flush.ino, [flush])
  }

  /** Converts one part of the reconnect. @throws BadEncoding. */
  part({ version, data }: CephMessage): pb.ClientReconnect {
    if (version < RECONNECT_OLDEST_VERSION) throw new BadEncoding(`the reconnect has version ${version}, which is older than Ceph 14`)
    const wire = decode(CLIENT_RECONNECT.data, data)
    const locks: LockMessage[] = []
    const caps = wire.caps.map(([ino, { capId, path, pathBase, wanted, issued, locks: encoded }]) => {
      const { fcntl, flock } = encoded.length > 0 ? decode(inodeLocks, encoded) : inodeLocks.absent
      for (const lock of fcntl) locks.push({ ...coreLock(lock, LockRule.fcntl), ino })
      for (const lock of flock) locks.push({ ...coreLock(lock, LockRule.flock), ino })
      const flushes = this.#flushes.get(ino) ?? []
      this.#flushes.delete(ino)
      return { ino, capId, path, pathBase, wanted: coreWanted(wanted), issued: coreCaps(issued), flushes }
    })
    const last = version < RECONNECT_IN_PARTS_FROM || wire.realms.at(-1) !== 1
    return Object.assign(new pb.ClientReconnect(), { caps, locks, last, unsafe: last ? this.#unsafe.splice(0) : [] })
  }
}

export class Mount implements LosslessCephHandler, ClientLink {
  readonly #wire: LosslessCephSession
  readonly #host: MountHost
  readonly #requests: RequestTable
  readonly #barriers: BarrierQueue
  #connection: Connection | undefined
  /** The state until the session is open: the request to open it, the reconnect, and the messages that must wait for the answer. */
  #opening: pb.ClientSession | undefined
  #reconnect: Reconnect | undefined = new Reconnect()
  #early: ClientMessage[] = []
  #earlyBytes = 0
  #earlyCount = 0
  #form = sessionForm(0)
  #osdBarrier = 0
  /** The client has been told that its session has ended. It then hangs up, which proves that it has heard. */
  #isOver = false

  constructor(wire: LosslessCephSession, host: MountHost) {
    this.#wire = wire
    this.#host = host
    this.#requests = new RequestTable(wire)
    this.#barriers = new BarrierQueue(host)
  }

  // --- the connection ---
  #connect(features = 0, process = ''): Connection {
    const { name, nonce, globalId, remote, caps } = this.#wire.peer
    const peer = { peer: name, nonce, host: remote.host, process, caps: caps['mds'] ?? '', ceph: { globalId, features } }
    this.#connection ??= this.#host.connect(peer, this)
    return this.#connection
  }
  #toCore(message: ClientMessage): void {
    this.#connect()
    this.#barriers.pass(() => this.#host.receive(this.#connect(), message))
  }
  /** Passes a message on, or keeps it until the session is open. */
  #whenOpen(message: ClientMessage): void {
    if (this.#reconnect) this.#early.push(message)
    else this.#toCore(message)
  }
  onDisconnect(): void {
    if (this.#isOver) this.close()
    else if (this.#connection) this.#host.interrupted(this.#connection)
  }
  onReconnect(): void {
    // The new ticket may have other caps. The core applies them with the next message.
    const { caps, remote } = this.#wire.peer
    if (this.#connection) this.#connection = { ...this.#connection, caps: caps['mds'] ?? '', host: remote.host }
  }
  onEnd(): void {
    this.#opening = undefined
    this.#barriers.close()
    if (this.#connection) this.#host.gone(this.#connection)
  }
  close(): void {
    this.#wire.close()
    this.onEnd()
  }

  // --- from the client ---
  /** @throws BadEncoding, which ends the session. */
  onMessage(message: CephMessage): void {
    const { type, tid, front, middle, data } = message
    const bytes = front.length + middle.length + data.length
    if (this.#reconnect) this.#countEarly(bytes)
    this.#barriers.count(bytes)
    if (type === CLIENT_REQUEST.type) this.#onRequest(tid, decode(CLIENT_REQUEST.front, front), data)
    else if (type === CLIENT_CAPS.type) this.#onCaps(tid, decode(CLIENT_CAPS.front, front), middle)
    else if (type === CLIENT_CAP_RELEASE.type) this.#onRelease(decode(CLIENT_CAP_RELEASE.front, front))
    else if (type === CLIENT_SESSION.type) this.#onSession(decode(CLIENT_SESSION.front, front))
    else if (type === CLIENT_RECONNECT.type) {
      // Linux also reconnects to the MDS that it already knows, after a reset.
      this.#toCore({ type: 'ClientReconnect', body: (this.#reconnect ?? new Reconnect()).part(message) })
    } else if (type === CLIENT_RECLAIM.type) this.#onReclaim(decode(CLIENT_RECLAIM.front, front))
    else throw new BadEncoding(`a file system client sent a message of type ${type}`)
  }
  #countEarly(bytes: number): void {
    this.#earlyBytes += bytes
    if (++this.#earlyCount > EARLY_MESSAGES_MAX || this.#earlyBytes > EARLY_BYTES_MAX)
      throw new SepiolaError('ENOMEM', 'the client has sent too much before its session is open')
  }

  #onRequest(tid: number, request: Value<typeof CLIENT_REQUEST.front>, data: Uint8Array): void {
    // Releases that arrive before the session is open refer to the caps of the previous MDS.
    if (!this.#reconnect) for (const release of request.releases) this.#toCore({ type: 'ClientCaps', body: coreRelease(release) })
    const body = this.#requests.admit(tid, request, data)
    if (!body) return
    if (this.#reconnect && request.head.flags & RequestFlag.replay) this.#reconnect.addUnsafe(body)
    else this.#whenOpen({ type: 'ClientRequest', body })
  }
  #onRelease(release: Value<typeof CLIENT_CAP_RELEASE.front>): void {
    this.#barriers.report(release.osdBarrier)
    const caps = release.caps.map(({ ino, capId, issueSeq }) => ({ ino, capId, seq: issueSeq }))
    this.#whenOpen({ type: 'ClientCapRelease', body: new pb.ClientCapRelease({ caps }) })
  }
  #onCaps(tid: number, caps: Value<typeof CLIENT_CAPS.front>, xattrs: Uint8Array): void {
    this.#barriers.report(caps.osdBarrier)
    if (caps.op === CapCode.flushSnap) {
      this.#wire.send(CLIENT_CAPS, tid, encodeSnapFlushAck(caps))
      return
    }
    if (caps.op !== CapCode.update && caps.op !== CapCode.flush) throw new BadEncoding(`a client sent the cap operation ${caps.op}`)
    const body = coreUpdate(tid, caps, xattrs)
    if (this.#reconnect && !this.#connection) this.#reconnect.addFlush(body)
    else this.#whenOpen({ type: 'ClientCaps', body })
  }
  #onSession({ op, seq, metadata, features }: Value<typeof CLIENT_SESSION.front>): void {
    const send = (fields: pb.ClientSession.$Properties): void =>
      this.#whenOpen({ type: 'ClientSession', body: new pb.ClientSession(fields) })
    if (op === SessionCode.requestOpen) this.#open(Object.fromEntries(metadata), features)
    else if (op === SessionCode.requestRenew) send({ op: SessionOp.renewCaps, seq })
    else if (op === SessionCode.requestClose) send({ op: SessionOp.requestClose, seq })
    else if (op === SessionCode.flushJournal) send({ op: SessionOp.requestSafe, seq: Number.MAX_SAFE_INTEGER })
    else if (op === SessionCode.flushMessagesAck)
      this.#toCore({ type: 'ClientSession', body: new pb.ClientSession({ op: SessionOp.flushMsgAck }) })
    else throw new BadEncoding(`a client sent the session operation ${op}`)
  }
  #open(metadata: Record<string, string>, featureBytes: Uint8Array): void {
    if (this.#connection) return
    const { env, rados } = this.#host
    const { remote, nonce } = this.#wire.peer
    const features = featureBytes.length >= 4 ? decode(u32, featureBytes) : 0
    try {
      requireFormat(rados.osdMap, FORMAT, "mounting with Ceph's clients")
      if ((features & (1 << SessionFeature.replyEncoding)) === 0) throw new Error('the client is too old: it needs Ceph 14 or Linux 5.1')
    } catch (error) {
      this.#reject((error as Error).message)
      return
    }
    const isLocal = metadata['hostname']?.split('.')[0] === env.machine?.['hostname']?.split('.')[0]
    this.#connect(features, (isLocal && env.processes?.find?.(Number(metadata['pid']), CLIENT_LIBRARY)) || '')
    this.#opening = new pb.ClientSession({
      op: SessionOp.requestOpen,
      radosAddr: instanceString({ host: remote.host, port: 0, nonce }),
      metadata,
    })
    this.#requestOpen()
  }
  #requestOpen(): void {
    if (this.#opening && !this.#wire.closed) this.#toCore({ type: 'ClientSession', body: this.#opening })
  }
  #onReclaim({ uuid, flags }: Value<typeof CLIENT_RECLAIM.front>): void {
    if (flags === ReclaimFlag.finish) return
    // As in Ceph, a reclaim can only end the old session.
    if (flags !== ReclaimFlag.reset || uuid === '') this.#sendReclaimed({ result: negativeErrno('EINVAL') })
    else this.#whenOpen({ type: 'ClientSession', body: new pb.ClientSession({ op: SessionOp.reclaim, metadata: { uuid } }) })
  }

  // --- to the client ---
  send({ type, body }: OutMessage): void {
    if (type === 'ClientReply') this.#requests.answer(body as CephReply, this.#form)
    else if (type === 'ClientCaps')
      this.#wire.send(CLIENT_CAPS, (body as CephCaps).flushTid ?? 0, encodeCaps(body as CephCaps, this.#osdBarrier))
    else if (type === 'ClientSession') this.#fromSession(body as CephSessionMessage)
    else if (type === 'ClientSnap') this.#sendSplit(body as CephSplit)
    else if (type === 'ClientQuota') this.#sendQuota(body as CephQuota)
  }
  #sendSession(fields: Input<typeof CLIENT_SESSION.front>): void {
    this.#wire.send(CLIENT_SESSION, 0, encode(CLIENT_SESSION.front, fields))
  }
  #fromSession(message: CephSessionMessage): void {
    const { timers } = this.#host.env
    const { op, seq, error, maxCaps, osdEpoch, radosAddr } = new pb.ClientSession(message)
    this.#osdBarrier = Math.max(this.#osdBarrier, osdEpoch)
    if (op === SessionOp.safe) this.#requests.confirm(seq)
    else if (op === SessionOp.renewed) this.#sendSession({ op: SessionCode.renewed, seq })
    else if (op === SessionOp.open) this.#opened(message.features ?? 0)
    else if (op === SessionOp.barrier) this.#sendBarrier()
    else if (op === SessionOp.recallState) this.#sendSession({ op: SessionCode.recall, maxCaps })
    else if (op === SessionOp.stale) this.#sendSession({ op: SessionCode.stale })
    else if (op === SessionOp.flushMsg) this.#sendSession({ op: SessionCode.flushMessages })
    else if (op === SessionOp.reclaimed) {
      const addr = parseInstance(radosAddr)
      this.#sendReclaimed({
        result: error === '' ? 0 : negativeErrno('EPERM'),
        osdEpoch,
        addrs: addr ? [{ ...addr, kind: AddrKind.any }] : [],
      })
    } else if (op === SessionOp.close) {
      this.#sendSession({ op: SessionCode.close, seq })
      this.#isOver = true
      // A rejected client never asks again, so it is not told that the MDS is merely not active yet.
    } else if (op === SessionOp.reject && error.startsWith('EAGAIN')) timers.after(OPEN_RETRY_MS, () => this.#requestOpen())
    else if (op === SessionOp.reject) this.#reject(error)
  }
  #opened(features: number): void {
    this.#opening = undefined
    this.#form = sessionForm(features)
    this.#sendSession({ op: SessionCode.open, features: FEATURES })
    this.#sendBarrier()
    // The core is in the middle of a step.
    this.#host.env.timers.soon(() => {
      this.#reconnect = undefined
      for (const message of this.#early.splice(0)) this.#toCore(message)
    })
  }
  /** The client's next caps may come in a reply, which has no field for the barrier. */
  #sendBarrier(): void {
    this.#wire.send(CLIENT_CAPS, 0, encodeBarrier(this.#osdBarrier))
  }
  #reject(reason: string): void {
    this.#opening = undefined
    this.#isOver = true
    this.#sendSession({ op: SessionCode.reject, metadata: [['error_string', reason]] })
  }
  #sendReclaimed(fields: Input<typeof CLIENT_RECLAIM_REPLY.front>): void {
    this.#wire.send(CLIENT_RECLAIM_REPLY, 0, encode(CLIENT_RECLAIM_REPLY.front, fields))
  }
  #sendSplit({ inos, realms }: CephSplit): void {
    const chain = encode(this.#form.realms, wireRealms(realms))
    const tail = new Writer()
    for (const ino of inos) tail.u64(ino)
    const head = { op: SNAP_SPLIT, split: realms[0]?.ino, inodeCount: inos.length, realmBytes: chain.length }
    this.#wire.send(CLIENT_SNAP, 0, encode(CLIENT_SNAP.front, { ...head, tail: tail.raw(chain).finish() }))
  }
  #sendQuota({ ino, rstat, quotaMaxBytes: maxBytes, quotaMaxFiles: maxFiles }: CephQuota): void {
    this.#wire.send(
      CLIENT_QUOTA,
      0,
      encode(CLIENT_QUOTA.front, { ino, ...rstat, rctime: wireTime(rstat.rctime), quota: { maxBytes, maxFiles } }),
    )
  }
}
