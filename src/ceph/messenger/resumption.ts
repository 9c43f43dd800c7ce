// The interface between the handshake and the lossless sessions that a client can continue.
import type { CephPeer } from '../types.ts'

/** What the two sides agreed when a session began. */
export interface SessionStart {
  readonly clientCookie: bigint
  readonly serverCookie: bigint
  /** The client's count of its connections, which orders two handshakes that overlap. */
  readonly sequence: number
}
export interface Reconnection {
  /** The client's count of its reconnections in this session. */
  readonly attempt: number
  /** The number of the last message that the client has. */
  readonly received: number
}

export interface ResumableSession {
  readonly peer: CephPeer
  readonly start: SessionStart
  readonly attempt: number
  /** The number of the last message received. */
  readonly inSeq: number
  /** Whether message `seq` was sent, and all later messages are still retained. */
  canResendAfter(seq: number): boolean
}

/** The name and the global id are authenticated, so a client can find only its own sessions. */
export type SessionOwner = Pick<CephPeer, 'name' | 'globalId' | 'nonce'>
export interface SessionDirectory {
  find(owner: SessionOwner): ResumableSession | undefined
}
