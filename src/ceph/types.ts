// The interface between messenger v2 and its users: the daemons and the client. The sessions of monitors and OSDs are lossy: they end with
// their connection. Those of an MDS are lossless: they continue on the client's next connection.
import type { Chunks, EntityName } from '../base/mod.ts'
import type { Endpoint } from '../env/mod.ts'

/** The header fields that identify a message type. */
export interface MessageKind {
  readonly type: number
  readonly version: number
  readonly compat: number
}

/** `front` and `middle` may be views into a receive buffer, so copy anything that is retained. The receiver owns `data`. */
export interface CephMessage {
  readonly type: number
  readonly version: number
  readonly tid: number
  readonly front: Uint8Array
  readonly middle: Uint8Array
  readonly data: Uint8Array
}

/** An authenticated client. */
export interface CephPeer {
  /** The entity name from the client's keyring, such as client.admin. */
  readonly name: EntityName
  /** The id assigned by a monitor. It is the same on all connections of one client instance. */
  readonly globalId: number
  /** The nonce of the client's address, by which the blocklist identifies the client. */
  readonly nonce: number
  readonly remote: Endpoint
  readonly features: bigint
  readonly caps: Readonly<Record<string, string>>
  /** The secret with which the client authenticated. Undefined if it presented a ticket or authentication is off. */
  readonly secret: Uint8Array | undefined
}

export interface CephSession<Peer = CephPeer> {
  readonly peer: Peer
  readonly closed: boolean
  /** The number of bytes waiting to be sent. */
  readonly pendingBytes: number
  /** Queues a message without copying it. Does nothing if the session is closed. `sent` may be called when `data` is no longer needed. */
  send(kind: MessageKind, tid: number, front: Uint8Array, data?: Chunks, sent?: () => void): void
  /** Flushes queued messages and closes the session. The handler is not notified. */
  close(): void
  /** Applies back-pressure. A message may still arrive in the same event-loop turn. */
  pause(): void
  resume(): void
}

export interface CephSessionHandler {
  /** Called in order of arrival. An exception closes only this session. */
  onMessage(message: CephMessage): void
  /** Called once, unless `close` was called. */
  onEnd(reason: 'lost' | 'queue-full' | 'bad-frame' | 'expired', error: Error | undefined): void
}

/** Accepts a session after its handshake. The function may send on the session or close it immediately. */
export type ServeCeph = (session: CephSession) => CephSessionHandler

/** A session whose messages arrive exactly once and in order in both directions, over any number of connections. */
export interface LosslessCephSession extends Pick<CephSession, 'closed' | 'pause' | 'resume'> {
  /** The client as it last authenticated. The name, global id and nonce never change, but the capabilities and the host can. */
  readonly peer: CephPeer
  readonly isConnected: boolean
  /** The number of bytes that the client has not acknowledged. */
  readonly pendingBytes: number
  /** Queues a message and retains it, without copying it, until it is acknowledged. Never calls the handler. */
  send(kind: MessageKind, tid: number, front: Uint8Array, data?: Chunks, middle?: Uint8Array): void
  /** Puts back the message that is being handled, and pauses the session. The returned function delivers it again and resumes. */
  defer(message: CephMessage): () => void
  /** Flushes queued messages if the client is connected, and ends the session. The handler is not notified. */
  close(): void
}

export interface LosslessCephHandler {
  /** Called in order of arrival. An exception ends only this session. */
  onMessage(message: CephMessage): void
  /** The connection is lost, or its ticket has expired. The client may or may not return. */
  onDisconnect(): void
  /** The client has authenticated on a new connection, so `peer` may have changed. Always follows `onDisconnect`. */
  onReconnect(): void
  /**
   * Called once, unless `close` was called. 'replaced' means that the client has begun a new session, and 'abandoned' that it stayed away
   * for too long.
   */
  onEnd(reason: 'replaced' | 'abandoned' | 'queue-full' | 'bad-message', error: Error | undefined): void
}

export type ServeLosslessCeph = (session: LosslessCephSession) => LosslessCephHandler
