// The messenger's shape: typed messages with a raw data segment over authenticated sessions.

import type { MessageBody, MessageName } from '../../proto/mod.ts'
import type { Chunks, EntityName } from '../base/mod.ts'
import type { Connection, Endpoint } from '../env/mod.ts'

/** Where a daemon listens. `nonce` differs in each life of the process, so that an old address never names a new life. */
export interface Addr {
  readonly host: string
  readonly port: number
  readonly nonce: number
}
export const addrString = (a: Addr): string => `${a.host}:${a.port}/${a.nonce}`

/**
 * A received message. `header` is the body's encoding as it travelled, `data` the raw segment in one piece. Nothing changes either while it is held,
 * unless its holder gives large data back; the header outlives that.
 *
 * The header, `bytes` fields of the body and small data are views into a receive buffer, of 64 KiB as a rule and 256 KiB at most. Buffers are filled
 * in order of arrival, so the messages of the last second pin no more than came in that second. Copy what is to be kept for long.
 */
export type Message = {
  [N in MessageName]: { readonly type: N; readonly body: MessageBody<N>; readonly header: Uint8Array; readonly data: Uint8Array }
}[MessageName]

/** A message ready to be sent, to several peers if need be: `encodeMessage` makes it. */
export interface EncodedMessage {
  readonly type: number
  /** The body's encoding, which the receiver gets as `Message.header`. It never changes. */
  readonly header: Uint8Array
  readonly data: Chunks
  readonly dataBytes: number
  /** Of header and data, once it is known: a second receiver or a replay does not hash again. */
  sum: bigint | undefined
}

/**
 * 'lossless': daemon to daemon. Messages arrive once and in order for as long as both processes live, across any number of
 *   reconnects (sequence numbers, acknowledgement, replay). A new life of the peer (other nonce) is a reset.
 * 'lossy': clients. The first failure ends the session; whoever needs the answer opens another and asks again.
 */
export type SessionPolicy = 'lossless' | 'lossy'

export interface Session {
  readonly peer: EntityName
  /** The peer's instance in this life; a client's is its global id and nonce. */
  readonly peerNonce: number
  readonly peerAddr: Endpoint | undefined
  readonly policy: SessionPolicy
  /** What the peer may do, from its key or ticket. Empty for monitors. */
  readonly peerCaps: Readonly<Record<string, string>>
  /** The key that the peer proved that it has; undefined where it showed a ticket. */
  readonly peerSecret?: Uint8Array | undefined
  /** The peer's process, for `Env.processes`; '' where it is not known. Of sessions that the peer has opened. */
  readonly peerProcess?: string
  /** The peer has said that its process ends: nobody comes back. */
  readonly peerEnded?: boolean
  /** The peer is one of Ceph's own clients, whose messages are translated on their way in and out. */
  readonly speaksCeph?: boolean
  readonly closed: boolean
  /** Bytes queued or unacknowledged. */
  readonly pendingBytes: number
  /**
   * Never throws for a broken connection: lossless sessions keep and replay, lossy ones drop. `data` is not copied: do not change it afterwards.
   * `sent` may be called once a lossy session does not need it any more.
   */
  send<N extends MessageName>(type: N, body: MessageBody<N> | object, data?: Chunks, sent?: () => void): void
  /** The same for what `encodeMessage` has made: encoded and hashed once, however many sessions it goes to. */
  sendEncoded(message: EncodedMessage): void
  /** Ends it for good, on both sides when the peer can be reached. The peer's dispatcher hears of it (onReset 'closed'), one's own does not. */
  close(): void
  /** Stops and resumes reading from this session (back-pressure): a message may still come in the turn of the call. */
  pause(): void
  resume(): void
  /** A free slot for whoever serves the session (e.g. its subscriptions). */
  context: unknown
}

export interface Dispatcher {
  /** Called in order of arrival. A throw closes this session only. */
  onMessage(session: Session, message: Message): void
  /** A peer finished the handshake with us: once for a session we accepted; for ours each time it reconnects. */
  onConnect?(session: Session): void
  /** A session has ended for good: lossy and broken, closed, or the peer lives a new life (then what was unacknowledged is lost). */
  onReset?(
    session: Session,
    reason: 'closed' | 'peer-restarted' | 'lost' | 'queue-full' | 'auth' | 'bad-frame' | 'expired',
    error: Error | undefined,
  ): void
  /** A lossless session that the peer has opened has no connection now. The peer may come back, or not. */
  onDisconnect?(session: Session): void
  /** Connecting was refused: nothing listens there, so that process is dead. Lossless sessions go on trying until closed. */
  onRefused?(session: Session): void
}

/** What an initiator shows. 'key': proves an entity's own secret (to monitors). 'ticket': proves a session key the monitors issued (to everyone else). */
export type Credential =
  | { readonly kind: 'key'; readonly name: EntityName; readonly secret: Uint8Array }
  | { readonly kind: 'ticket'; readonly name: EntityName; readonly ticket: Uint8Array; readonly sessionKey: Uint8Array }

export interface AuthClient {
  /** May wait for a ticket to be fetched. @throws SepiolaError EACCES when there is none to be had. */
  credentialFor(peerType: 'mon' | 'osd' | 'mds'): Promise<Credential>
  /** A peer did not accept it: do not give it out again where another can be had. */
  credentialRefused?(peerType: 'mon' | 'osd' | 'mds', credential: Credential): void
}
export interface OpenedTicket {
  readonly name: EntityName
  readonly globalId?: number
  readonly sessionKey: Uint8Array
  readonly caps: Readonly<Record<string, string>>
  /** Once it is not any more, a session has to show another one. */
  isGood(): boolean
}
export interface AuthServer {
  /** The secret and caps of an entity that shows a key, and the secret that is to take its place, if any; undefined: refuse. */
  lookupKey(
    name: EntityName,
  ): { secret: Uint8Array; pendingSecret?: Uint8Array | undefined; caps: Readonly<Record<string, string>> } | undefined
  /** Opens a ticket; undefined: refuse (wrong service secret, expired). @throws SepiolaError EAGAIN: its service secret has not come yet, ask again soon. */
  openTicket(blob: Uint8Array): OpenedTicket | undefined
}

/** A second protocol on a messenger's port, whose clients speak first. */
export interface OtherProtocol {
  /** How their first bytes begin. */
  readonly banner: Uint8Array
  /** Takes a connection over, with all that has come on it. */
  accept(connection: Connection, first: Uint8Array): void
  close(): void
}

export interface Messenger {
  readonly self: EntityName
  readonly nonce: number
  readonly addr: Addr | undefined
  listen(at: Endpoint): Promise<Addr>
  /**
   * The session with a peer; opened on first use, the same object for the same peer address afterwards while it lives.
   * Returns at once: the connection is made behind it. `expect` undefined: whoever proves to be of `peerType`.
   */
  connect(to: { addr: Endpoint & { nonce?: number }; peerType: 'mon' | 'osd' | 'mds'; expect?: EntityName; policy: SessionPolicy }): Session
  close(): Promise<void>
}
