// The interface between messenger v2 and a daemon that serves Ceph clients. Sessions are lossy: a session ends with its connection.
import type { Chunks, EntityName } from '../base/mod.ts'
import type { Endpoint } from '../env/mod.ts'

/** The header fields that identify a message type. */
export interface MessageKind {
  readonly type: number
  readonly version: number
  readonly compat: number
}

/** `front` may be a view into a receive buffer, so copy anything that is retained. The receiver owns `data`. */
export interface CephMessage {
  readonly type: number
  readonly version: number
  readonly tid: number
  readonly front: Uint8Array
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

export interface CephSession {
  readonly peer: CephPeer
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
