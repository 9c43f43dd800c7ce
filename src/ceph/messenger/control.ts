// The constants that both sides announce, and the payload tables of the handshake frames.
import { addr, addrs, bits64, bool, bytes, list, raw, s32, s64, struct, u8, u32, u64 } from '../encoding/mod.ts'

export const Mode = { crc: 1, secure: 2 } as const
export const LOSSY = 1
/** All messages have the same priority, so that clients process them in order. */
export const PRIORITY = 127

export const bannerFeatures = struct({ supported: bits64, required: bits64 })

const ident = { id: s64, sequence: u64, supported: bits64, required: bits64, flags: u64, cookie: bits64 }

/** The payloads, keyed by tag name. */
export const control = {
  hello: struct({ kind: u8, peer: addr }),
  authRequest: struct({ method: u32, modes: list(u32), payload: bytes }),
  authBadMethod: struct({ method: u32, result: s32, methods: list(u32), modes: list(u32) }),
  authReplyMore: bytes,
  authRequestMore: bytes,
  authDone: struct({ globalId: u64, mode: u32, payload: bytes }),
  authSignature: raw(32),
  clientIdent: struct({ addrs, dialled: addr, ...ident }),
  serverIdent: struct({ addrs, ...ident }),
  identMissingFeatures: bits64,
  /** `attempt` counts the reconnections of a session, and `received` is the number of the last message that the client has. */
  sessionReconnect: struct({ addrs, clientCookie: bits64, serverCookie: bits64, sequence: u64, attempt: u64, received: u64 }),
  sessionReset: bool,
  /** The attempt that the client must exceed. */
  sessionRetry: u64,
  /** The number of the last message that the server has. */
  sessionReconnectOk: u64,
}
