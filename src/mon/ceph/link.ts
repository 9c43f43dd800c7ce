// The adapter that presents a Ceph client to the monitor as a native session. Its requests take the same path (capability checks, waiting
// for a quorum, forwarding to the leader), and it is closed for the same reasons.
import { type MessageName, pb } from '../../../proto/mod.ts'
import { type Chunks, EMPTY_BYTES, type EntityName, joinChunks, type Logger } from '../../base/mod.ts'
import { type Codec, encode } from '../../ceph/encoding/mod.ts'
import type { CephSession, MessageKind } from '../../ceph/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import type { Reply } from '../requests/local-requests.ts'
import { decodeMessage, encodeMessage } from '../requests/nested-messages.ts'
import type { ClientSession } from '../sessions/client-session.ts'
import type { ClientSessions } from '../sessions/client-sessions.ts'

/** The monitor stops reading from a client that has this many unanswered requests. */
const PENDING_REQUESTS_MAX = 256

export interface LinkHost {
  readonly log: Logger
  readonly sessions: Pick<ClientSessions, 'opened' | 'isKeyValid' | 'mayRead' | 'handle' | 'ended'>
}
export interface LinkCommand {
  readonly args: object
  readonly data?: Uint8Array
  /** Identifies the request among this client's requests. A resent request has the same id. */
  readonly id?: string
  /** True for a `tell` command, which this monitor answers even without a quorum. */
  readonly tell?: boolean
}

export class Link implements ClientSession {
  readonly peer: EntityName
  readonly peerNonce: number
  readonly peerAddr: Endpoint
  readonly peerSecret: Uint8Array | undefined
  readonly grantedCaps: ClientSession['grantedCaps']
  readonly globalId: number
  /** Receives messages that are not replies, such as subscription updates. */
  onUpdate: (type: MessageName, body: object) => void = () => {}
  onEnd: () => void = () => {}
  readonly #wire: CephSession
  readonly #host: LinkHost
  readonly #pendingRequests = new Map<number, (body: object, data: Chunks) => void>()
  #tid = 0

  /** The session is closed when the key `secret` is revoked. */
  constructor(wire: CephSession, host: LinkHost, secret = wire.peer.secret) {
    this.#wire = wire
    this.#host = host
    this.peer = wire.peer.name
    this.peerNonce = wire.peer.nonce
    this.peerAddr = wire.peer.remote
    this.peerSecret = secret
    this.grantedCaps = secret ? undefined : wire.peer.caps
    this.globalId = wire.peer.globalId
  }

  // ---- called by the monitor

  get closed(): boolean {
    return this.#wire.closed
  }
  get pendingBytes(): number {
    return this.#wire.pendingBytes
  }
  close(): void {
    this.#wire.close()
    this.#host.sessions.ended(this)
    this.onEnd()
  }
  /** A translation error closes only this session. */
  send(type: MessageName, body: object, data: Chunks = []): void {
    try {
      if (type === 'MonCommandReply' || type === 'MonGetVersionReply') this.#onReply(body as { tid: number }, data)
      else this.onUpdate(type, body)
    } catch (error) {
      this.#host.log.error(
        { client: this.peer, type, error: String(error) },
        "cannot convert a message to Ceph's format; closing the session",
      )
      this.close()
    }
  }
  #onReply(body: { tid: number }, data: Chunks): void {
    const then = this.#pendingRequests.get(body.tid)
    if (this.#pendingRequests.delete(body.tid) && this.#pendingRequests.size === PENDING_REQUESTS_MAX - 1) this.#wire.resume()
    then?.(body, data)
  }

  // ---- called by the translators

  mayRead(service: string): boolean {
    return !this.closed && this.#host.sessions.mayRead(this, service)
  }
  toClient<In>(kind: MessageKind & { front: Codec<unknown, In> }, tid: number, front: NoInfer<In>, data?: Uint8Array): void {
    this.encodedToClient(kind, tid, encode(kind.front, front), data)
  }
  encodedToClient(kind: MessageKind, tid: number, front: Uint8Array, data?: Uint8Array): void {
    this.#wire.send(kind, tid, front, data?.length ? [data] : undefined)
  }
  toMonitor(type: MessageName, body: object, data: Uint8Array = EMPTY_BYTES): void {
    const encoded = encodeMessage(type, body)
    const message = decodeMessage(encoded.type, encoded.body, data)
    if (message && !this.closed) this.#host.sessions.handle(this, message)
  }

  command({ args, data, id = '', tell }: LinkCommand, then: (reply: Reply) => void): void {
    const cmd = JSON.stringify(args)
    const tid = this.#expect((body, out) => {
      const { rc, outs } = new pb.MonCommandReply(body)
      then({ rc, outs, out: joinChunks(out) })
    })
    this.toMonitor('MonCommand', { tid, cmd, tell, cephRequest: `${this.globalId}/${id}` }, data)
  }
  /** `then` runs while this monitor is readable, so its services are up to date. If access is denied, the versions are 0. */
  versions(what: string, then: (reply: pb.MonGetVersionReply) => void): void {
    this.toMonitor('MonGetVersion', { tid: this.#expect((body) => then(new pb.MonGetVersionReply(body))), what })
  }
  whenReadable(then: () => void): void {
    this.versions('monmap', then)
  }
  #expect(then: (body: object, data: Chunks) => void): number {
    this.#pendingRequests.set(++this.#tid, then)
    if (this.#pendingRequests.size === PENDING_REQUESTS_MAX) this.#wire.pause()
    return this.#tid
  }
}
