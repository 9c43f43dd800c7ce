// The session table. It opens, renews, reconnects and closes client sessions. An unresponsive client is blocklisted before its caps are
// issued to other clients.
// A client is identified by its authenticated messenger name and nonce. Its messages are validated before they are used.
import { CAP_LEASE_MS_MAX, CapOp, pb, SessionOp } from '../../../../proto/mod.ts'
import { mdsAccess } from '../../../base/mod.ts'
import { TABLES } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import { MalformedMessage } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { ClientMessage, Connection, Event } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import { isStillAllowed } from './access.ts'
import type { CapMessages } from './cap-messages.ts'
import { WRITE } from './cap-rules.ts'
import type { Caps } from './caps.ts'
import { Evictions } from './evictions.ts'
import type { FileSizes } from './file-sizes.ts'
import type { Liveness } from './liveness.ts'
import type { Locks } from './locks.ts'
import type { OutgoingMessages } from './outgoing.ts'
import { COMPLETED_MAX, completedKey, REQUESTS_MAX, Session, sessionKey } from './session.ts'
import { putSession, readSessions, removeSession } from './session-table.ts'
import type { WaitReports } from './wait-reports.ts'

const METADATA_MAX = 64
const CLOSED = 'closed by the client'
const SESSIONS_MAX = 4096
const RECALL_EVERY_MS = 5000
/** `HOST:PORT/NONCE` */
const ADDRESS = /^[0-9A-Za-z_.:[\]-]{1,255}:\d{1,5}\/\d{1,10}$/

export interface SessionsHost extends PartHost {
  readonly cache: Pick<Cache, 'size'>
  readonly capMessages: Pick<CapMessages, 'release' | 'update'>
  readonly caps: Pick<Caps, 'drop' | 'revoking'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly locks: Pick<Locks, 'dropSession'>
  readonly options: Pick<
    CoreOptions,
    'cacheMax' | 'capsPerClientMax' | 'fsName' | 'osdEpoch' | 'restoredMs' | 'isRestoredWhole' | 'sessionAutocloseMs' | 'sessionTimeoutMs'
  >
  readonly outgoing: Pick<OutgoingMessages, 'acknowledge' | 'send'>
  readonly liveness: Pick<Liveness, 'ended' | 'check'>
  readonly reclaims: { start(session: Session, uuid: string): void; ended(session: Session): void }
  readonly replay: { hasLostClient: boolean }
  request(session: Session, msg: pb.ClientRequest, replayed?: () => void): void
  readonly sizes: Pick<FileSizes, 'recover'>
  readonly startup: {
    readonly isReconnecting: boolean
    considerReconnected(): void
    keep(session: Session, msg: pb.ClientRequest): boolean
    reconnected(session: Session, body: pb.ClientReconnect): void
  }
  readonly waits: Pick<WaitReports, 'isGone'>
}

export class Sessions {
  readonly #core: SessionsHost
  readonly #byId = new Map<number, Session>()
  readonly #byKey = new Map<string, Session>()
  readonly #byConnection = new Map<number, Session>()
  readonly evictions: Evictions
  #nextId = 1
  #isBlocklisted: (addr: string) => boolean = () => false

  /** The OSD epoch barrier: an OSDMap epoch in which the OSDs refuse every write of an evicted client, and every cancelled write. */
  #barrier: number

  constructor(core: SessionsHost) {
    this.#core = core
    this.#barrier = core.options.osdEpoch
    this.evictions = new Evictions(core, {
      send: (session, body) => this.send(session, body),
      fenced: (epoch) => this.raiseBarrier(epoch),
      end: (session, why) => {
        this.#end(session, why)
        core.startup.considerReconnected()
      },
    })
  }
  byId(id: number): Session | undefined {
    return this.#byId.get(id)
  }
  get all(): Iterable<Session> {
    return this.#byId.values()
  }
  get count(): number {
    return this.#byId.size
  }

  /** Loads the sessions of the previous MDS. */
  load(records: Iterable<readonly [string, Uint8Array]>): void {
    const { sessions, nextId } = readSessions(records)
    this.#nextId = nextId
    for (const session of sessions) {
      // The previous MDS may have renewed the session just before it failed.
      this.#renew(session)
      this.#byId.set(session.id, session)
      this.#byKey.set(session.key, session)
    }
  }

  // --- messages ---
  message(connection: Connection, message: Exclude<ClientMessage, { type: 'MdsCommand' }>): void {
    try {
      this.#message(connection, message)
    } catch (thrown) {
      if (!(thrown instanceof MalformedMessage)) throw thrown
      this.#core.log('warn', `${connection.peer} sent an invalid ${message.type}: ${thrown.why}`)
      const session = this.#byConnection.get(connection.id)
      if (session) this.evict(session, `it sent an invalid ${message.type}`)
      this.#core.emit({ type: 'close', connection: connection.id })
    }
  }
  #message(connection: Connection, message: Exclude<ClientMessage, { type: 'MdsCommand' }>): void {
    if (message.type === 'ClientSession' && message.body.op === SessionOp.requestOpen) {
      this.#open(connection, message.body)
      return
    }
    if (message.type === 'ClientReconnect') {
      this.#reconnect(connection, message.body)
      return
    }
    const session = this.#byConnection.get(connection.id)
    if (!session || session.state === 'closed') {
      // A late message for a closed session.
      this.#core.emit({ type: 'send', connection: connection.id, message: { type: 'ClientSession', body: { op: SessionOp.close } } })
      return
    }
    session.isConnected = true
    if (connection.caps !== session.keyCaps) this.#rekey(session, connection)
    if (session.state === 'evicting') {
      if (message.type === 'ClientSession' && message.body.op === SessionOp.flushMsgAck) this.evictions.cachesDropped(session)
      return
    }
    switch (message.type) {
      case 'ClientSession':
        this.#sessionOp(session, message.body)
        return
      case 'ClientRequest':
        this.request(session, message.body)
        return
      case 'ClientCaps':
        this.#core.capMessages.update(session, message.body)
        return
      case 'ClientCapRelease':
        for (const release of message.body.caps) this.#core.capMessages.release(session, new pb.CapRelease(release))
        return
      case 'ClientSnapAck':
        return
    }
  }

  /** Applies the caps of a new ticket. The session continues unless it holds something that the key no longer allows. */
  #rekey(session: Session, { caps, host }: Connection): void {
    const access = mdsAccess(caps, this.#core.options.fsName, host)
    session.keyCaps = caps
    if (access) session.access = access
    if (!access || ![...session.caps.values()].every((cap) => isStillAllowed(session, cap))) this.evict(session, 'its key has lost access')
  }
  #refuse(connection: Connection, error: string): void {
    this.#core.emit({ type: 'send', connection: connection.id, message: { type: 'ClientSession', body: { op: SessionOp.reject, error } } })
  }
  #open(connection: Connection, body: pb.ClientSession): void {
    const core = this.#core
    if (core.state !== 'active') {
      this.#refuse(connection, `EAGAIN: this MDS is ${core.state}`)
      return
    }
    if (!connection.peer.startsWith('client.') && !connection.peer.startsWith('mds.'))
      throw new MalformedMessage('the peer is not a client')
    const access = mdsAccess(connection.caps, core.options.fsName, connection.host)
    if (!access) {
      this.#refuse(connection, `EACCES: the mds caps of ${connection.peer} do not allow access to this file system`)
      return
    }
    if (body.fs !== '' && body.fs !== core.options.fsName) {
      this.#refuse(connection, `ENOENT: this MDS serves ${core.options.fsName}, not ${body.fs}`)
      return
    }
    if (!ADDRESS.test(body.radosAddr)) throw new MalformedMessage('rados_addr is missing or invalid')
    if (this.#isBlocklisted(body.radosAddr)) {
      this.#refuse(connection, `ESHUTDOWN: this client (${body.radosAddr}) is blocklisted`)
      return
    }
    if (Object.keys(body.metadata).length > METADATA_MAX || JSON.stringify(body.metadata).length > 16_384)
      throw new MalformedMessage('too much metadata')
    const earlier = this.#byKey.get(sessionKey(connection.peer, connection.nonce))
    if (earlier) this.#end(earlier, 'the client opened a new session')
    if (this.#byId.size >= SESSIONS_MAX) {
      this.#refuse(connection, 'ENOMEM: too many sessions')
      return
    }
    const { peer, nonce, process, ceph } = connection
    const { restoredMs } = core.options
    const metadata = { ...body.metadata, ...(restoredMs ? { restored_ms: String(restoredMs) } : {}) }
    const session = new Session({ id: this.#nextId++, peer, nonce, radosAddr: body.radosAddr, metadata, process, ceph })
    session.access = access
    this.#byId.set(session.id, session)
    this.#byKey.set(session.key, session)
    this.#attach(session, connection)
    core.change('session', (txn) => putSession(txn, session, this.#nextId))
    this.send(session, { op: SessionOp.open, seq: body.seq }, core.seq)
  }
  send(session: Session, body: pb.ClientSession.$Properties, gate = 0): void {
    const { sessionTimeoutMs, sessionAutocloseMs, capsPerClientMax } = this.#core.options
    const full = {
      clientId: session.id,
      timeoutMs: sessionTimeoutMs,
      autocloseMs: sessionAutocloseMs,
      maxCaps: capsPerClientMax,
      osdEpoch: this.#barrier,
      ...(session.ceph && { features: session.ceph.features }),
      ...body,
    }
    this.#core.outgoing.send(session, { type: 'ClientSession', body: full }, gate)
  }
  #attach(session: Session, connection: Connection): void {
    if (session.connection !== 0 && session.connection !== connection.id) {
      this.#byConnection.delete(session.connection)
      this.#core.emit({ type: 'close', connection: session.connection })
    }
    session.connection = connection.id
    session.keyCaps = connection.caps
    // Ceph's clients take the timeout from the map. An NFS server asks for a time that covers its restart.
    session.timeoutMs = session.ceph ? Number(session.metadata['timeout']) * 1000 || 0 : this.#core.options.sessionTimeoutMs
    session.isConnected = true
    this.#renew(session)
    this.#byConnection.set(connection.id, session)
  }
  #renew(session: Session): void {
    const { monoMs, options } = this.#core
    session.renewedAt = monoMs
    // A native session from the table has no timeout yet. The reconnect timeout covers its lease.
    const leaseMs = session.ceph ? options.sessionTimeoutMs : Math.min(session.timeoutMs, CAP_LEASE_MS_MAX)
    session.cachesValidUntil = Math.max(session.cachesValidUntil, monoMs + leaseMs)
  }

  #sessionOp(session: Session, body: pb.ClientSession): void {
    switch (body.op) {
      case SessionOp.renewCaps:
        this.#renew(session)
        this.send(session, { op: SessionOp.renewed, seq: body.seq })
        return
      case SessionOp.requestClose:
        this.#end(session, CLOSED, body.seq)
        return
      case SessionOp.requestSafe:
        this.sendSafe(session, body.seq)
        return
      case SessionOp.flushMsgAck:
        return
      case SessionOp.reclaim:
        if (!session.ceph) throw new MalformedMessage('a native client cannot reclaim a session')
        this.#core.reclaims.start(session, body.metadata['uuid'] ?? '')
        return
      case SessionOp.gone:
        this.#core.waits.isGone(session, body.process)
        return
      default:
        throw new MalformedMessage(`unexpected session op ${body.op}`)
    }
  }

  sendWait(session: Session, wait: pb.ClientSession.$Properties): void {
    this.send(session, { op: SessionOp.waits, ...wait })
  }
  /** Notifies the client as soon as an event is durable. */
  sendSafe(session: Session, event: number): void {
    const core = this.#core
    const seq = Math.min(event, core.seq)
    core.outgoing.acknowledge(session, { type: 'ClientSession', body: { op: SessionOp.safe, seq } }, seq, true)
  }

  /** Handles a permanently closed connection. The session remains until it times out, unless the client's process has exited. */
  disconnected(connection: number, isLast: boolean): void {
    const session = this.#byConnection.get(connection)
    if (!session) return
    this.#byConnection.delete(connection)
    session.connection = 0
    session.isConnected = false
    // The queued messages are lost, so the client's state is incomplete and it must open a new session.
    session.discard()
    if (isLast) this.#core.liveness.ended(session)
    else this.#core.liveness.check(session)
  }
  interrupted(connection: number): void {
    const session = this.#byConnection.get(connection)
    if (!session) return
    session.isConnected = false
    this.#core.liveness.check(session)
  }

  // --- requests ---
  request(session: Session, msg: pb.ClientRequest): void {
    const core = this.#core
    if (msg.tid === 0) throw new MalformedMessage('the request has no tid')
    for (const release of msg.releases) this.#core.capMessages.release(session, new pb.CapRelease(release))
    if (msg.oldestTid > session.settled) session.settled = msg.oldestTid
    if (session.requests.has(msg.tid)) return
    const done = session.completed.get(msg.tid)
    if (done && done.result < 0) {
      core.outgoing.send(session, { type: 'ClientReply', body: { tid: msg.tid, result: done.result } }, core.seq)
      return
    }
    // The oldest tid of Ceph's clients leaves out requests for locks.
    if (msg.tid < session.settled && !session.ceph) throw new MalformedMessage("the request's tid is below the client's oldest tid")
    if (session.requests.size >= REQUESTS_MAX) throw new MalformedMessage('too many requests in flight')
    if (session.state === 'reconnecting') throw new MalformedMessage('the request was sent before the reconnect')
    if (core.state !== 'active') {
      if (!core.startup.keep(session, msg)) throw new MalformedMessage('too many requests before the MDS is active')
      return
    }
    core.request(session, msg)
  }
  /** Trims the completed requests that the client will not retry, as part of this transaction. */
  settle(session: Session, txn: Txn): void {
    const { completed } = session
    for (const tid of completed.keys()) {
      if (tid >= session.settled && completed.size <= COMPLETED_MAX) break
      completed.delete(tid)
      txn.put(TABLES.sessions, completedKey(session.id, tid), undefined)
    }
  }

  // --- after a failover ---
  #reconnect(connection: Connection, body: pb.ClientReconnect): void {
    const core = this.#core
    const session = this.#byKey.get(sessionKey(connection.peer, connection.nonce))
    const mayReturn = session && (session.state === 'reconnecting' || session.connection === connection.id) && core.startup.isReconnecting
    if (!session || !mayReturn || session.ceph?.globalId !== connection.ceph?.globalId) {
      core.emit({
        type: 'send',
        connection: connection.id,
        message: { type: 'ClientSession', body: { op: SessionOp.close, error: 'ESTALE: no such session' } },
      })
      return
    }
    const access = mdsAccess(connection.caps, core.options.fsName, connection.host)
    if (!access) throw new MalformedMessage("the client's key no longer allows access to this file system")
    session.access = access
    this.#attach(session, connection)
    core.startup.reconnected(session, body)
  }
  /**
   * Closes the sessions that came from a restored state. Their clients are not blocklisted, because they have remounted or were never in
   * this cluster.
   */
  endRestored(): void {
    const { options, replay } = this.#core
    const { restoredMs = 0, isRestoredWhole } = options
    const { hasLostClient: someoneIsLost } = replay
    for (const session of [...this.#byId.values()]) {
      if (Number(session.metadata['restored_ms'] ?? 0) < restoredMs) this.#end(session, 'the cluster has been restored')
    }
    // Skip the search for lost files, which takes about a thousand reads.
    if (isRestoredWhole) replay.hasLostClient = someoneIsLost
  }
  /** Reopens a session once its client's state is fully restored. */
  reopen(session: Session): void {
    session.state = 'open'
    session.renewedAt = this.#core.monoMs
    this.send(session, { op: SessionOp.open })
  }

  // --- closing and eviction ---
  /** Closes a session and releases its caps and locks. */
  #end(session: Session, why: string, seq = 0): void {
    const core = this.#core
    if (session.state === 'closed') return
    session.state = 'closed'
    if (core.state !== 'active') core.replay.hasLostClient = true
    core.log('info', `closing session ${session.id} of ${session.peer}: ${why}`)
    session.dropRequests()
    core.locks.dropSession(session)
    for (const cap of [...session.caps.values()]) {
      const { inode } = cap
      // The client did not flush, so the size must be recovered from the objects.
      if ((cap.issued & WRITE) !== 0 && why !== CLOSED) core.sizes.recover(inode)
      core.caps.drop(cap)
    }
    core.change('session ends', (txn) => removeSession(txn, session))
    this.#byId.delete(session.id)
    if (this.#byKey.get(session.key) === session) this.#byKey.delete(session.key)
    if (session.connection !== 0) {
      this.#byConnection.delete(session.connection)
      session.discard()
      this.send(session, { op: SessionOp.close, seq }, core.seq)
    }
    core.reclaims.ended(session)
  }
  /** Evicts a session. The client is blocklisted before any other client receives its caps. */
  evict(session: Session, why: string): void {
    this.evictions.start(session, why)
  }
  /** Evicts a session whose client no longer runs. */
  evictDead(session: Session, why: string): void {
    this.evictions.cachesDropped(session)
    this.evict(session, why)
  }
  /** Clients use this map for their I/O, so an OSD must have it before it serves the next holder of a cap. */
  raiseBarrier(epoch: number): void {
    if (epoch <= this.#barrier) return
    this.#barrier = epoch
    for (const session of this.#byId.values()) if (session.state === 'open') this.send(session, { op: SessionOp.barrier })
  }
  /** Evicts the clients that an administrator has blocklisted. */
  blocklistChanged({ epoch, isBlocklisted }: Extract<Event, { type: 'osdMap' }>): void {
    this.#isBlocklisted = isBlocklisted
    for (const session of [...this.#byId.values()])
      if (isBlocklisted(session.radosAddr)) this.evictions.start(session, 'the client is blocklisted', epoch)
  }

  tick(): void {
    const core = this.#core
    this.evictions.tick()
    // Timeouts also apply during client replay, because a replayed request may wait for a client's caps.
    if (core.state !== 'active' && core.state !== 'clientreplay') return
    this.#evictUnresponsive()
    this.#recallExcessCaps()
  }
  #evictUnresponsive(): void {
    const core = this.#core
    const { sessionTimeoutMs, sessionAutocloseMs } = core.options
    for (const session of [...this.#byId.values()]) {
      if (session.state !== 'open') continue
      const silentMs = core.monoMs - session.renewedAt
      if (silentMs > sessionAutocloseMs) this.evict(session, `no cap renewal for ${Math.round(silentMs / 1000)} s`)
      else if (silentMs > Math.max(sessionTimeoutMs, session.timeoutMs) && this.isBlockingOthers(session))
        this.evict(session, 'the client is unresponsive and other clients are waiting for its caps')
    }
    for (const cap of core.caps.revoking) {
      const session = this.#byId.get(cap.client)
      if (session?.state === 'open' && core.monoMs - cap.revokedAt > sessionAutocloseMs)
        this.evict(session, 'the client has not responded to a cap revoke')
    }
  }
  #recallExcessCaps(): void {
    const core = this.#core
    const { capsPerClientMax } = core.options
    const crowded = core.cache.size > core.options.cacheMax
    for (const session of this.#byId.values()) {
      const max = crowded ? Math.min(capsPerClientMax, Math.floor(session.caps.size * 0.7)) : capsPerClientMax
      if (session.caps.size <= max || session.caps.size < 100 || core.monoMs - session.recalledAt < RECALL_EVERY_MS) continue
      session.recalledAt = core.monoMs
      this.send(session, { op: SessionOp.recallState, maxCaps: Math.floor(max * 0.9) })
    }
  }
  isBlockingOthers(session: Session): boolean {
    for (const cap of this.#core.caps.revoking) if (cap.client === session.id) return true
    return false
  }
  /** Drops the native clients' caps on a removed inode and notifies these clients. */
  dropHolders(inode: Inode): void {
    for (const cap of [...inode.caps.values()]) {
      if (cap.isCeph) continue
      const session = this.#byId.get(cap.client)
      const body = { op: CapOp.drop, ino: inode.ino, capId: cap.id, seq: cap.seq }
      if (session) this.#core.outgoing.send(session, { type: 'ClientCaps', body }, 0, true)
      this.#core.caps.drop(cap)
    }
  }
  shutDown(): void {
    for (const session of this.#byId.values())
      if (session.connection !== 0) this.#core.emit({ type: 'close', connection: session.connection })
  }
}
