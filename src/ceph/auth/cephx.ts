// The structures, encryption and key proofs of cephx. A "box" is a value encrypted with AES-128-CBC.
import { createCipheriv, createDecipheriv } from 'node:crypto'
import { cephKeyOf } from '../../msg/mod.ts'
import {
  bits64,
  bool,
  bytes,
  type Codec,
  decode,
  encode,
  list,
  Reader,
  raw,
  s32,
  str,
  struct,
  time,
  u8,
  u16,
  u32,
  u64,
  withDefault,
} from '../encoding/mod.ts'

export const SESSION_KEY_BYTES = 16
export const Request = { sessionKey: 0x100, tickets: 0x200 } as const
/** Fixed by the protocol. */
const IV = 'cephsageyudagreg'
const MAGIC = 0xff00_9cad_8826_aa55n

const version = withDefault(u8, 1)
const key = struct({
  type: withDefault(u16, 1),
  created: time,
  length: withDefault(u16, SESSION_KEY_BYTES),
  secret: raw(SESSION_KEY_BYTES),
})
/** `blob` is opaque to clients. */
export const ticket = struct({ version, secretId: u64, blob: bytes })

/** The first payload that a client sends to a monitor, and to an OSD when authentication is off. */
export const introduction = struct({ form: u8, kind: u32, id: str, globalId: u64 })
export const challenge = struct({ version, value: bits64 })
/** `services` is a bit mask of EntityKind values. */
export const keyProof = struct({ request: u16, version, challenge: bits64, proof: bits64, oldTicket: ticket, services: u32 })
export const grant = struct({ version, key, validity: time })
/** `grant` is encrypted. */
export const tickets = struct({ version, all: list(struct({ service: u32, version, grant: bytes, isBoxed: bool, ticket: bytes })) })
export const ticketsReply = struct({ request: u16, result: s32, tickets })
export const keyProofReply = struct({ first: ticketsReply, connectionSecret: bytes, otherTickets: bytes })

/** `claim` is encrypted with the ticket's session key. */
export const authorizer = struct({ version, globalId: u64, service: u32, ticket, claim: bytes })
export const claim = struct({ version, nonce: bits64, hasChallenge: bool, challengePlusOne: bits64 })
export const claimReply = struct({ version: withDefault(u8, 2), noncePlusOne: bits64, connectionSecret: bytes })
export const ticketsRequest = struct({ request: u16, authorizer, version, services: u32 })

/** Extracts the AES key from an entity's secret. */
export const aesKeyOf = (secret: Uint8Array): Uint8Array => decode(key, cephKeyOf(secret)).secret

const boxStart = struct({ version, magic: bits64 })

export function box<In>(aesKey: Uint8Array, codec: Codec<unknown, In>, value: NoInfer<In>): Uint8Array {
  const cipher = createCipheriv('aes-128-cbc', aesKey, IV)
  return Buffer.concat([cipher.update(encode(boxStart, { magic: MAGIC })), cipher.update(encode(codec, value)), cipher.final()])
}

/** Decrypts a box. Returns undefined if the key is wrong or the data is corrupt, without revealing which. */
export function unbox<T>(aesKey: Uint8Array, codec: Codec<T, never>, boxed: Uint8Array): T | undefined {
  try {
    const decipher = createDecipheriv('aes-128-cbc', aesKey, IV)
    const reader = new Reader(Buffer.concat([decipher.update(boxed), decipher.final()]))
    return boxStart.read(reader).magic === MAGIC ? codec.read(reader) : undefined
  } catch {
    return undefined
  }
}

const challenges = struct({ server: bits64, client: bits64 })

/** Computes the proof that a key is known: both challenges, encrypted and XOR-folded into 64 bits. */
export function proofOf(aesKey: Uint8Array, server: bigint, client: bigint): bigint {
  const words = new Reader(encode(bytes, box(aesKey, challenges, { server, client })))
  let proof = 0n
  while (words.left >= 8) proof ^= words.bits64()
  return proof
}
