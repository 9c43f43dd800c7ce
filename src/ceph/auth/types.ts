// The interface between the handshake and the authentication methods.
import type { CephPeer, ServeCeph } from '../types.ts'

export const AuthMethod = { none: 1, cephx: 2 } as const

export interface AuthResult extends Pick<CephPeer, 'name' | 'globalId' | 'caps' | 'secret'> {
  /** The payload of AUTH_DONE. */
  readonly reply: Uint8Array
  /** The key that signs the handshake. */
  readonly sessionKey?: Uint8Array
  /** Whether the ticket that the client presented is still valid. */
  readonly isGood?: () => boolean
  /** Wraps the session handler to intercept the authentication method's own messages. */
  readonly wrapHandler?: (serve: ServeCeph) => ServeCeph
}

/** Processes one payload from the client. 'later' means that the caller must retry with the same payload. @throws BadEncoding. */
export type AuthStep = (
  payload: Uint8Array,
) => AuthResult | { readonly challenge: Uint8Array; readonly next: AuthStep } | { readonly refused: string } | 'later'

/** Starts authentication with a method. `connectionSecret` is passed to the client in secure mode and is empty in crc mode. */
export type Authenticator = (method: number, connectionSecret: Uint8Array) => AuthStep

export interface ClientAuthResult {
  /** The key that signs the handshake. Undefined if authentication is off. */
  readonly sessionKey: Uint8Array | undefined
  /** Empty in crc mode. */
  readonly connectionSecret: Uint8Array
}
/** A client's payloads in one handshake. The methods throw a SepiolaError if the daemon's payload is invalid. */
export interface ClientAuthSteps {
  readonly request: Uint8Array
  answer(challenge: Uint8Array): Uint8Array
  finish(globalId: number, payload: Uint8Array): ClientAuthResult
}
