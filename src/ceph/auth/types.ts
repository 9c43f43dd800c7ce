// The contract between the handshake and the methods of authentication.
import type { CephPeer, ServeCeph } from '../types.ts'

export const AuthMethod = { none: 1, cephx: 2 } as const

export interface AuthResult extends Pick<CephPeer, 'name' | 'globalId' | 'caps' | 'secret'> {
  /** The payload of AUTH_DONE. */
  readonly reply: Uint8Array
  /** Signs the handshake. */
  readonly sessionKey?: Uint8Array
  /** Whether the ticket that it has shown is still good. */
  readonly isGood?: () => boolean
  /** Takes the method's own messages out of the session. */
  readonly wrapHandler?: (serve: ServeCeph) => ServeCeph
}

/** Answers a payload of the client; 'later': ask again with the same one. @throws BadEncoding. */
export type AuthStep = (
  payload: Uint8Array,
) => AuthResult | { readonly challenge: Uint8Array; readonly next: AuthStep } | { readonly refused: string } | 'later'

/** Begins a method. `connectionSecret` is for the client to learn in secure mode, and empty in crc mode. */
export type Authenticator = (method: number, connectionSecret: Uint8Array) => AuthStep
