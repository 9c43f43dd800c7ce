// The OSD port on Sepiola's own protocol. It is the dispatcher of the messenger that it uses.
import type { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName } from '../../base/mod.ts'
import { type MapAddr, objectHash } from '../../maps/mod.ts'
import type { Dispatcher, Message, Messenger, PathStatus, Session } from '../../msg/mod.ts'
import { NoCapabilities } from '../../msg/monclient/ticket-cache.ts'
import type { Envelope, LoanUpdate, OsdEvents, OsdPort, OsdSession } from '../ports/osds.ts'
import type { CopyRequest, OpRequest, PgListRequest } from '../ports/requests.ts'
import { RadosError } from '../types.ts'

/** Together with a tid, it forms a unique request ID. */
interface Requester {
  readonly client: string
  readonly incarnation: number
}

/** Splits the reply's data segment into the part for each step. Returns undefined if the segment is shorter than the results state. */
function splitData(results: readonly pb.OpResult.$Properties[], data: Uint8Array): Uint8Array[] | undefined {
  let at = 0
  const parts = results.map(({ dataLen }) => (dataLen ? data.subarray(at, (at += dataLen)) : EMPTY_BYTES))
  return at <= data.length ? parts : undefined
}

class NativeSession implements OsdSession {
  readonly events: OsdEvents
  readonly #session: Session
  readonly #requester: Requester

  constructor(session: Session, requester: Requester, events: OsdEvents) {
    this.#session = session
    this.#requester = requester
    this.events = events
  }
  get closed(): boolean {
    return this.#session.closed
  }
  get path(): PathStatus {
    return this.#session.path ?? 'open'
  }
  operate(request: OpRequest, hash: number, { tid, attempt, map, pg, leader }: Envelope, traceparent: string): void {
    const { target, ops, data, flags, snapContext, mtimeMs = 0, mtimeNs = 0 } = request
    const { name, namespace, snap, key = '' } = target
    const { client, incarnation } = this.#requester
    const message = {
      reqid: { client, incarnation, tid },
      epoch: map.epoch,
      pg,
      oid: { name, namespace, hash, snap, key },
      ops,
      flags,
      attempt,
      snapSeq: snapContext.seq,
      snaps: snapContext.snaps,
      mtimeMs,
      mtimeNs,
      traceparent,
      leader,
    }
    this.#session.send('OsdOp', message, data)
  }
  list({ cursor, max, namespace, allNamespaces, snap = 0, withRemoved = false }: PgListRequest, { tid, map, pg }: Envelope): void {
    this.#session.send('PgList', { tid, epoch: map.epoch, pg, cursor, max, namespace, allNamespaces, snap, withRemoved })
  }
  queryCopy({ target: { name, namespace, snap, key }, byte }: CopyRequest, { tid, map, pg }: Envelope): void {
    const oid = { name, namespace, hash: objectHash(name, namespace, key), snap }
    this.#session.send('CopyQuery', { tid, epoch: map.epoch, pg, oid, byte: byte ?? null })
  }
  command(cmd: string, { tid, map, pg }: Envelope): void {
    this.#session.send('OsdCommand', { tid, epoch: map.epoch, cmd, ...(pg ? { pg } : {}) })
  }
  updateLoans(update: LoanUpdate): void {
    this.#session.send('OsdLoans', update)
  }
  /** The session keeps no record of requests. */
  withdraw(): void {}
  close(): void {
    this.#session.close()
  }
}

export class NativeOsds implements OsdPort, Dispatcher {
  readonly hasLinks = true
  readonly #messenger: Messenger
  readonly #requester: Requester
  readonly #sessions = new WeakMap<Session, NativeSession>()

  constructor(requester: Requester, createMessenger: (dispatcher: Dispatcher) => Messenger) {
    this.#requester = requester
    this.#messenger = createMessenger(this)
  }

  connect(osd: number, addr: MapAddr, events: OsdEvents): OsdSession {
    const session = this.#messenger.connect({ addr, peerType: 'osd', expect: `osd.${osd}` as EntityName, policy: 'lossy' })
    const opened = new NativeSession(session, this.#requester, events)
    this.#sessions.set(session, opened)
    return opened
  }
  close(): Promise<void> {
    return this.#messenger.close()
  }

  onMessage(session: Session, message: Message): void {
    const events = this.#sessions.get(session)?.events
    if (message.type === 'OsdOpReply') {
      const { reqid, attempt, result, epoch, retarget, userVersion, results, created } = message.body
      const data = splitData(results, message.data)
      if (data) events?.onOperationReply({ tid: reqid?.tid ?? 0, attempt, result, epoch, retarget, userVersion, results, data, created })
      else {
        // A reader would take the missing bytes for the end of the object, or for zeros. As after a bad checksum, the requests are resent.
        session.close()
        this.onReset(session)
      }
    } else if (message.type === 'PgListReply') events?.onQueryReply(message.body)
    else if (message.type === 'CopyReply') events?.onQueryReply(Object.assign(message.body, { retarget: false }))
    else if (message.type === 'OsdCommandReply') events?.onQueryReply(Object.assign(message.body, { data: message.data }))
    else if (message.type === 'WatchNotify') events?.onWatchEvent(message.body, message.data)
  }
  awaitsReply(session: Session): boolean {
    const opened = this.#sessions.get(session)
    return opened?.events.awaitsReply(opened) === true
  }
  onReset(session: Session, _reason?: string, error?: Error): void {
    const opened = this.#sessions.get(session)
    const isDenied = error instanceof NoCapabilities
    opened?.events.onReset(opened, isDenied ? new RadosError('EPERM', `cannot connect to the OSDs: ${error.message}`) : undefined)
  }
}
